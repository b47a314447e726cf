#include "tester/trial/watches/requeue_loop.h"

namespace redeliver::tester {

bool RequeueLoop::includes(const Step& last, const std::string& shape, bool may_repeat) {
    // In an application, each round of a loop that sleeps would begin the horizon again.
    constexpr std::uint32_t most_rounds = 200;
    const ActiveFaults& faults = trial_.faults;
    if (!trial_.record.was_struck || !trial_.pool.has_clock() || trial_.setup.is_scheduled ||
        faults.outage || faults.pause || faults.held || trial_.plan.has(Fault::always_fails) ||
        last.message == trial_.record.poison || trial_.calibration.frequent.contains(last.command))
        return false;
    const bool is_slow_loop = trial_.setup.is_application() && !trial_.record.lasting &&
                              last.occurrence > most_rounds && trial_.progress.rounds > most_rounds;
    if (may_repeat && !is_slow_loop && !steps_.contains(last.name())) return false;
    if (steps_.empty()) slowed_ = shape;
    steps_.insert(last.name());
    return true;
}

bool RequeueLoop::is_running() const {
    // One round of the loop may need several jumps, and the last of them are the longest.
    return last_taken_ && 2 * (trial_.progress.skipped - *last_taken_) < trial_.memory.waited;
}

}  // namespace redeliver::tester
