add_folder_library(streams
    SOURCES
        streams.cpp
    USES system)

# Every story, in the order in which `redeliver list` shows them.
embed_files(redeliver_streams FUNCTION embedded_stream_stories FOLDER stories FILES
    burst-without-a-queue.json
    burst-into-a-stream.json
    burst-into-a-table.json
    outage-reaches-users.json
    outage-behind-a-stream.json
    backoff-xack-first.json
    backoff-xadd-first.json
    backoff-copy-replies-twice.json
    backoff-copy-is-absorbed.json
    replay-with-a-new-key.json
    replay-with-the-same-key.json
    rewind-repeats-replies.json
    rewind-fills-only-the-gap.json
    read-from-0.json
    read-new-entries.json
    dev-worker-takes-production.json
    dev-worker-has-a-prefix.json
    derived-key-splits-a-retry.json
    client-key-joins-a-retry.json
    derived-key-merges-messages.json
    client-key-separates-messages.json
    xclaim-without-min-idle.json
    xclaim-with-min-idle.json)
