#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "model/redis/protocol/commands.h"
#include "model/redis/server/snapshot.h"

/// The admin commands that Redis takes in a sim::Order: XTRIM, XDEL, XSETID, XACK, XGROUP, DEL and
/// FLUSHALL, as redis-cli would send them, and `CONFIG SET maxmemory BYTES`, which is taken back
/// when the order is over.
namespace redeliver::model::redis_orders {

/// Where a command names a stream, a group or a consumer: whichever there are.
inline constexpr std::string_view anything = "*";

/// Bytes below which whatever there is is too much: `CONFIG SET maxmemory 1`.
std::string limit_memory(std::uint64_t bytes);

/// What such words say; nothing if they are other words.
std::optional<std::uint64_t> memory_limit_in(std::string_view words);
std::optional<redis::Command> command_in(std::string_view words);
/// The same for a server that holds this: a command for each thing that `*` stands for.
std::vector<redis::Command> commands_in(std::string_view words, const redis::Snapshot& data);

}  // namespace redeliver::model::redis_orders
