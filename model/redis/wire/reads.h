#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "model/redis/server/snapshot.h"
#include "model/redis/wire/frames.h"

/// The commands with which workers look for messages. They are parsed here and not by the model,
/// because a real server may know newer options.
namespace redeliver::model::redis::wire {

/// How long a command blocks. 0 means forever.
using BlockTime = std::chrono::milliseconds;

/// XREAD or XREADGROUP.
struct StreamRead {
    /// Empty for XREAD.
    std::string group = {};
    std::string consumer = {};
    std::size_t count = SIZE_MAX;
    std::optional<BlockTime> block = {};
    /// The CLAIM option of Redis 8.4.
    std::optional<Milliseconds> claim = {};
    /// Each key, and the id after which to read.
    std::vector<std::pair<std::string, std::string>> streams = {};
    /// The same command without BLOCK. The ids are its last words.
    Words without_block = {};
};

/// Parses XREAD or XREADGROUP. Returns nothing for another command, or if it cannot parse the
/// arguments. Unknown options are kept for the server to check.
std::optional<StreamRead> parse_stream_read(const Words& words);

/// A blocking pop from a list or sorted set, such as BLPOP, BLMOVE or BZPOPMIN.
struct BlockingPop {
    std::vector<std::string> keys = {};
    BlockTime block{};
};
std::optional<BlockingPop> parse_blocking_pop(const Words& words);

/// A list of stream entries, each as the stream's key and the entry's id.
using Entries = std::vector<std::pair<std::string, EntryId>>;

/// Predicts the entries that XREADGROUP would return now. Returns nothing if the command would fail
/// because a group is missing.
std::optional<Entries> entries_read(const StreamRead& read, const Snapshot& data, WallMillis now);

/// Like `entries_read`, but predicts the entries that XCLAIM or XAUTOCLAIM would return.
std::optional<Entries> entries_claimed(const Words& words, const Snapshot& data, WallMillis now);

/// Null if the stream or the group does not exist.
const GroupSnapshot* find_group(const Snapshot& data, const std::string& stream,
                                const std::string& group);

}  // namespace redeliver::model::redis::wire
