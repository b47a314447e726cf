#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "model/redis/wire/frames.h"

/// Gives Redis requests the readable step names that reports show.
namespace redeliver::model::redis::wire {

/// Returns the command's name in upper case, as in `XACK`. For SCRIPT, and for commands whose
/// subcommands the model knows, the subcommand follows: `XGROUP CREATE`.
std::string command_name(const Words& words);

/// Whether the command is on a list of common read-only commands. All others count as writes.
bool is_read_only(std::string_view command);

/// Names a transaction after its queued commands, as in `EXEC (ZADD HSET)`.
std::string transaction_name(const std::vector<std::string>& queued);

/// Names a call of a Lua script. In order of preference: by the comment that it starts with
/// (`EVAL (Finish the job)`), by an argument that it switches on (`EVAL ack`), or by the commands
/// with which it writes (`EVAL (LREM ZADD)`). A licence or a list of parameters is not used.
std::string script_name(std::string_view source, const Words& call);

}  // namespace redeliver::model::redis::wire
