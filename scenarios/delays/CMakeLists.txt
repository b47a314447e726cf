add_folder_library(delays
    SOURCES
        delays.cpp
        mechanisms.cpp
        timing_wheel.cpp
    USES system)

# Every story, in the order in which `redeliver list` shows them.
embed_files(redeliver_delays FUNCTION embedded_delay_stories FOLDER stories FILES
    cancel-and-remind.json
    two-short-delays.json
    delays-under-crashes.json
    delay-level-rounds-up.json
    timer-keeps-the-time.json
    delayed-send-not-flushed.json
    delayed-send-flushed.json
    short-ttl-waits-behind-long.json
    one-queue-for-each-delay.json
    broker-clock-fires-early.json
    worker-checks-due-time.json
    zrem-claim-loses-task.json
    leased-claim-keeps-task.json
    sorted-set-misses-a-row.json
    sorted-set-is-reconciled.json
    slow-poll-is-late.json
    fast-poll-is-in-time.json
    pollers-without-a-lock.json
    pollers-lock-the-row.json
    pollers-wait-for-each-other.json
    pollers-skip-locked-rows.json
    crash-empties-the-wheel.json
    wheel-rebuilt-from-database.json
    wheel-fires-early.json
    wheel-rounds-up.json)
