#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "model/redis/protocol/commands.h"
#include "model/redis/server/snapshot.h"

/// The admin commands that the simulated Redis accepts as the text of a sim::Order, written as for
/// redis-cli: XTRIM, XDEL, XSETID, XACK, XGROUP, DEL, FLUSHALL and `CONFIG SET maxmemory BYTES`.
/// The memory limit is lifted when the command's duration is over.
namespace redeliver::model::redis_orders {

/// A wildcard for the name of a stream, a group or a consumer. It matches all that exist.
inline constexpr std::string_view anything = "*";

/// Returns the command `CONFIG SET maxmemory BYTES`. With 1 byte, any data exceeds the limit.
std::string limit_memory(std::uint64_t bytes);

/// These two parse an admin command. Each returns nothing if `words` is not of its kind.
std::optional<std::uint64_t> memory_limit_in(std::string_view words);
std::optional<redis::Command> command_in(std::string_view words);
/// Parses an admin command and expands each `*` into one command per matching name in `data`.
std::vector<redis::Command> commands_in(std::string_view words, const redis::Snapshot& data);

}  // namespace redeliver::model::redis_orders
