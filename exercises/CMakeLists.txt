add_folder_library(exercises
    COLD
        answer_sandbox.cpp
        class_table.cpp
        exercise.cpp
        handout.cpp
        marks.cpp
        story_check.cpp
        worker_check.cpp
    USES explore reports tester scenarios fmt::fmt)

# The exercises, in the order of the lessons, and the code that students get with some of them.
embed_files(redeliver_exercises FUNCTION embedded_exercises FOLDER ${PROJECT_SOURCE_DIR}/scenarios/exercises FILES
    ack-first.json
    unique-key.json
    fresh-key.json
    mark-first.json
    idle-threshold.json
    new-name.json
    dead-letter.json
    outbox.json
    kafka-commit.json
    kafka-order.json
    kafka-acks.json
    kafka-exactly-once.json
    lost-update.json
    stale-overwrite.json
    acknowledge-last.json
    acknowledge-last.js
    acknowledge-last.grader.js
    harmless-repeat.json
    harmless-repeat.js
    harmless-repeat.grader.js
    three-deliveries.json
    three-deliveries.js
    three-deliveries.grader.js
    running-total.json
    running-total.js
    running-total.grader.js
    step-order.json
    outbox-steps.json
    lab.json
    client.py
    client.mjs
    fresh-key.py
    fresh-key.mjs
    lab.py
    lab.mjs)
