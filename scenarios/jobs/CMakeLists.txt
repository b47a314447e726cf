add_folder_library(jobs
    COLD
        brokers.cpp
        jobs.cpp
    USES system)

# Every story, in the order in which `redeliver list` shows them.
embed_files(redeliver_jobs FUNCTION embedded_job_stories FOLDER stories FILES
    three-jobs.json
    job-always-fails.json
    job-crashes-its-worker.json
    worker-dies-with-a-job.json
    jobs-of-one-key.json
    late-acknowledgement.json
    auto-ack.json
    manual-ack.json
    multiple-ack-covers-running-job.json
    one-ack-for-each-job.json
    requeue-for-ever.json
    nack-to-dead-letter-queue.json
    publish-without-confirms.json
    publish-with-confirms.json
    confirmed-but-unroutable.json
    mandatory-returns-unroutable.json
    dead-letter-exchange-missing.json
    dead-letter-exchange-declared.json
    visibility-shorter-than-work.json
    visibility-longer-than-work.json
    batch-outwaits-visibility.json
    one-job-per-receive.json
    fifo-group-blocked.json
    fifo-group-redriven.json)
