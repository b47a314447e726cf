add_folder_library(shards
    SOURCES
        shards.cpp
    USES system)

# Every story, in the order in which `redeliver list` shows them.
embed_files(redeliver_shards FUNCTION embedded_shard_stories FOLDER stories FILES
    users-on-shards.json
    group-reorders-a-user.json
    shards-keep-order.json
    paused-owner-writes-last.json
    token-stops-paused-owner.json
    shard-owner-dies.json
    failover-revives-an-update.json
    version-stops-revived-update.json
    one-owner-falls-behind.json
    four-owners-keep-up.json)
