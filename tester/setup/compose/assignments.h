#pragma once

#include <string>
#include <string_view>

#include "tester/setup/compose/saved_values.h"

namespace redeliver::tester {
struct Options;
}  // namespace redeliver::tester

namespace redeliver::tester::compose {

/// Saves the values that a shell command gives to variables, and returns a command that does the
/// same with references: `TOKEN=x ./api` becomes `TOKEN="${ENV_TOKEN}" ./api`.
///
/// Finds `NAME=value` at the start of a command, after `env`, `export` and the like, and in the
/// script of `sh -c`. Expansions such as `$HOME` and placeholders such as `{port}` stay in place.
std::string save_assignments(std::string_view command, SavedValues& values);

/// Does the same to every command in the options. The worker's own command becomes a call of the
/// shell if it needs one to expand the references. The other secrets in them are saved too.
void save_assignments(Options& options, SavedValues& values);

}  // namespace redeliver::tester::compose
