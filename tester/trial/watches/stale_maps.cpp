#include "tester/trial/watches/stale_maps.h"

#include <fmt/format.h>

#include "tester/world/sandbox/sandbox.h"

namespace redeliver::tester {

void repeat_if_map_is_stale(TrialState& trial) {
    const Sandbox* const sandbox = trial.pool.network().sandbox();
    if (!sandbox || trial.is_start_up()) return;
    const auto file = sandbox->take_stale_map([&] { return trial.pool.processes(); });
    if (!file) return;
    trial.has_marked_workers = true;
    trial.repeat(fmt::format(
        "a read-only map of {0} does not show writes in the sandbox: add --set-up 'touch {0}'",
        *file));
}

}  // namespace redeliver::tester
