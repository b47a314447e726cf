#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "tester/world/process/shell_command.h"

namespace redeliver::tester {

/// Everything that a jailed program can see. A `Sandbox` shows the whole machine and keeps writes
/// private. A jail shows only what is listed here, and has its own processes and network.
///
/// The program also gets /proc, a few devices and an empty /tmp. It has no privileges, and runs as
/// `nobody` if redeliver runs as root. What it writes is kept in memory, and vanishes with it.
struct Jail {
    /// The program's path in the jail, and its arguments.
    std::vector<std::string> words = {};
    /// All of its variables.
    std::map<std::string, std::string> environment = {};
    /// For each path in the jail, the machine's file or folder that is shown there, read-only.
    std::map<std::string, std::string> shown = {};
    /// The working folder, and the names and texts of its files.
    std::string folder = "/home";
    std::map<std::string, std::string> files = {};
};

/// Runs the program until it ends, or until `attend` throws. No process of the jail outlives this
/// call. Throws NotTestable if the jail cannot be built, with the fix if the system denies it.
///
/// The program is the jail's first process, and may create a `Sandbox`. The processes in that
/// sandbox do not see the program in /proc, so they cannot reach its files or its output.
Printed run_in_jail(const Jail& jail, const std::function<void()>& attend);

}  // namespace redeliver::tester
