#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <string>

#include "tester/world/process/child.h"

namespace redeliver::tester {

struct ShellCommand {
    std::string text;
    /// Added to redeliver's own environment.
    std::map<std::string, std::string> environment = {};
    /// What error messages call it: `the --effects command`.
    std::string name = {};
    /// Has the last word before the shell starts.
    std::function<void(Child::Command&)> prepare = {};
};

/// What a shell command printed, and how it ended.
struct Printed {
    std::string text;
    std::string errors;
    int exit_code = 0;
};

/// Runs the command with /bin/sh. `attend` is called about once a millisecond, and may throw.
/// Throws NotTestable if the command takes longer than `timeout` or prints more than 64 MiB.
Printed run_shell(const ShellCommand& command, std::chrono::seconds timeout,
                  const std::function<void()>& attend);
/// The same without a shell.
Printed run_program(Child::Command command, const std::string& name, std::chrono::seconds timeout,
                    const std::function<void()>& attend);

}  // namespace redeliver::tester
