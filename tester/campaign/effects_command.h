#pragma once

#include <optional>

#include "tester/sandbox/sandbox.h"
#include "tester/trial/server_set.h"

namespace redeliver::tester {

/// The --effects command, directed at the data that the workers use. The sandbox may be null.
std::optional<ShellCommand> effects_command(const Setup& setup, const Topology& topology,
                                            const ServerSet& servers, const Sandbox* sandbox);

}  // namespace redeliver::tester
