#pragma once

#include <set>
#include <string>
#include <vector>

#include "tester/evidence/secrets/secrets.h"
#include "tester/setup/options.h"

/// The secrets that the user gives to a test, and their way back into cases and accept files.
namespace redeliver::tester {

/// Those in redeliver's environment, in the env file, and in the commands and URLs of the options.
Secrets given_secrets(const Options& options);
Secrets secrets_in_commands(const Options& options);

/// The options that may hold secrets. The second adds the words of the worker's command.
std::vector<std::string*> commands_of(Setup& setup);
std::vector<std::string*> all_commands_of(Options& options);

/// Replaces each masked command of a case with the one in a worker file that it was made from.
void take_commands_from(Setup file, Setup& setup);
/// Replaces the marks in the commands and in the replayed case. Call it once the env file is read.
void restore_secrets(Options& options);
/// The names of the marks in the commands, for which `restore_secrets` has found no value.
std::set<std::string> missing_secrets(const Options& options);
/// The text of an accept file with today's secrets. A mark without a plain value stays.
std::string with_secrets_of(const Options& options, std::string accepted);

}  // namespace redeliver::tester
