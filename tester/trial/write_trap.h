#pragma once

#include "tester/trial/state/trial_state.h"

/// For brokers that push messages, and do not answer acknowledgements.
///
/// Holding a request that has no reply does not hold its worker, which would run on into the work.
/// So the kernel stops the worker within each write to such a broker, and it goes on when none of
/// its steps waits.
namespace redeliver::tester {

/// Sets the trap on new connections, and lets workers go on.
void trap_writes(TrialState& trial);

/// SIGSTOP is exact only for the main thread, and SIGKILL for every thread. So if the worker's next
/// write after this step will be the step of a planned kill, that write itself kills it.
void arm_after(TrialState& trial, Worker& worker, const Step& step, const model::Request& request);

}  // namespace redeliver::tester
