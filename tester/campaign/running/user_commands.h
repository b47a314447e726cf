#pragma once

#include "tester/trial/state/trial_context.h"

/// The commands with which a user sets up, counts and checks the data.
namespace redeliver::tester {

/// Runs the --set-up command in real time, in a network like a service's. Returns what it has sent
/// to the brokers. Throws NotTestable if it fails.
std::vector<Gate::Input> run_set_up(const Setup& setup, const ServerSet& servers, Gate& gate,
                                    WorkerPool& pool, const std::function<void()>& attend);

/// The --effects command, directed at the data that the workers use. The sandbox may be null.
std::optional<ShellCommand> effects_command(const Setup& setup, const Topology& topology,
                                            const ServerSet& servers, const Sandbox* sandbox);

/// Runs each --check against the private copies. Throws NotTestable if one cannot run at all.
std::vector<ApplicationResult::FailedCheck> run_user_checks(const TrialContext& context,
                                                            const Sandbox* sandbox,
                                                            const std::string& key);

}  // namespace redeliver::tester
