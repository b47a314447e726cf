#pragma once

#include <string>
#include <vector>

#include "tester/compose/project.h"

namespace redeliver::tester::compose {

/// A shell command, and sentences about what the user must check in it.
struct Command {
    std::string text;
    std::vector<std::string> checks = {};
};

/// Stands where only the user knows the command. The shell's error then shows it.
inline constexpr std::string_view missing_command = "WRITE_THE_COMMAND_HERE";

/// A path as a shell word that is neither an option nor looked up in PATH.
std::string path_word(const Path& path);

/// The start of a command, such as `env A=b `, that gives a program the container's variables. It
/// runs in `folder`.
Command environment_of(const Container& container, const Project& project, const Path& folder);

/// Runs the container's process on this machine: `cd ./api && env A=b python3 api.py`.
Command command_of(const Container& container, const Project& project);

}  // namespace redeliver::tester::compose
