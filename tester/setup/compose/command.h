#pragma once

#include <string>
#include <vector>

#include "tester/setup/compose/project.h"
#include "tester/setup/compose/saved_values.h"

namespace redeliver::tester::compose {

/// A shell command, and sentences about what the user must check in it.
struct Command {
    std::string text;
    std::vector<std::string> checks = {};
};

/// Stands where only the user knows the command. The shell's error then shows it.
inline constexpr std::string_view missing_command = "WRITE_THE_COMMAND_HERE";

/// The start of a command, such as `env A="${ENV_A}" `, that gives a program in the current folder
/// the container's variables.
Command environment_of(const Container& container, const Project& project, SavedValues& values);

/// The start of a command, such as `cd ./api && env A="${ENV_A}" `, that runs a program in the
/// container's working folder, with its variables.
std::string context_of(const Container& container, const Project& project, SavedValues& values);

/// Runs the container's process on this machine: `cd ./api && env A="${ENV_A}" python3 api.py`.
Command command_of(const Container& container, const Project& project, SavedValues& values);

}  // namespace redeliver::tester::compose
