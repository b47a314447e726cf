#pragma once

#include <span>
#include <string>
#include <vector>

#include "model/redis/part/scripted.h"
#include "scenarios/script/trial/task.h"

/// What a script's Redis commands mean to the simulator: their names, their messages and their
/// steps.
namespace redeliver::script {

class Script;

/// A command's name in lower case, and its arguments.
using RedisWords = std::vector<std::string>;

/// Splits the arguments of a call into commands. An absent argument ends one.
std::vector<RedisWords> commands_in(const Call& call);
/// The name by which faults refer to the command, such as `XACK` or `SET NX`.
std::string operation_of(const RedisWords& words);
/// The command and its arguments on one line.
std::string text_of(const RedisWords& words);
std::string resp_of(const model::redis::Reply& reply);
/// A reply in RESP2 as a person would write it, such as `nil` or `"a", "b"`.
std::string shown(std::string_view resp);

/// Parses the command, and tells the trial about its times. An entry that it adds belongs to the
/// message that it names, or else to `owner`. Throws std::logic_error for an entry that cannot
/// work.
model::redis::Command command_of(Script& script, const RedisWords& words, MessageId owner,
                                 const Call& call);

/// Runs a command inside a model::Script, for the client that sent the request.
model::redis::Reply run_on_server(model::ScriptContext& server, model::redis::Command command);
/// Records a step if the reply shows that the command has changed a key, and returns whether it
/// has.
bool record_change(Script& script, model::ScriptContext& server, const RedisWords& words,
                   const model::redis::Command& command, std::string_view reply);

}  // namespace redeliver::script
