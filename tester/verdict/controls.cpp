// The trials that must run before a fault is blamed for a new ending. If one of them shows that a
// value varies, `References` allows that, and the difference never comes here again.

#include <algorithm>

#include "tester/durations.h"
#include "tester/verdict/verdicts.h"

namespace redeliver::tester {
namespace {

/// Skipped hours add up from trial to trial, and a fault delays the work by more. So the controls
/// run at the time of the request, and at that of the last write.
std::vector<TimeOfDay> times_of_controls(const TrialWrites& writes, const Comparison& result) {
    std::vector<TimeOfDay> times = {writes.began};
    if (result.other_values.empty()) return times;
    for (const Write& write : writes.writes)
        if (const TimeOfDay time = write.clock.value_or(writes.ended);
            write.cause != Write::Cause::timer && time > times.back() + timing::right_after)
            times = {writes.began, time};
    return times;
}

TrialRequest repeat_of(const Observation& trial, std::uint32_t index) {
    TrialPlan plan = {.fault = trial.plan.fault, .then = trial.plan.then};
    if (plan.has(Fault::requests_overlap)) plan.replicated = trial.result().replicated;
    return {Purpose::repeat, trial.id, index, plan};
}

}  // namespace

/// One trial's controls serve all trials with its ending.
Verdicts::Blame Verdicts::blame(const Observation& trial, const Record& record) const {
    const Ending ending = ending_in(record);
    if (ending.rows.empty()) return Blame::fault;
    const auto blames_its_fault = [&](const Observation* peer) {
        try {
            return blame_by_own_controls(*peer, assessed(*peer)) == Blame::fault;
        } catch (const Missing&) {
            return false;
        }
    };
    try {
        return blame_by_own_controls(trial, record);
    } catch (const Missing&) {
        if (std::ranges::none_of(peers(ending, Purpose::control), blames_its_fault)) throw;
        return Blame::fault;
    }
}

Verdicts::Blame Verdicts::blame_by_own_controls(const Observation& trial,
                                                const Record& record) const {
    const ApplicationResult& result = record.application.value();
    const TrialPlan plan = {.processes = Processes::fresh, .serial_order = result.compared_order};
    const std::vector<TimeOfDay> times = times_of_controls(trial.writes(), result);
    for (std::uint32_t i = 0; i < times.size(); ++i) {
        const Observation& control = require({Purpose::control, trial.id, i, plan, times[i]});
        if (references_.widens(control)) continue;
        const Record seen = assessed(control);
        if (has_right_data(seen) || ending_in(seen) == baseline_ending()) continue;
        // The application works differently at that time, as a shop does at night.
        if (trial.plan.processes == Processes::kept) return Blame::time_of_day;
        if (i == 0 && ending_in(seen) == result.ending()) return Blame::unknown;
    }
    if (result.has_new_values) require(repeat_of(trial, 0));
    rule_out_chance(trial, result);
    return Blame::fault;
}

/// A rare random value, such as the group of an experiment, seldom shows in one control. If the
/// fault does not bring it back every time, it is either that or a race, and many samples decide.
void Verdicts::rule_out_chance(const Observation& trial, const ApplicationResult& result) const {
    constexpr std::uint32_t repeats = 3;
    constexpr std::uint32_t most_samples = 100;
    if (result.other_values.empty()) return;
    std::uint32_t samples = 0;
    std::chrono::milliseconds elapsed{0};
    for (const Observation* const sample : evidence_.with(Purpose::sample))
        if (sample->plan.serial_order == result.compared_order) {
            ++samples;
            elapsed += sample->elapsed;
        }
    if (samples >= most_samples || elapsed >= timing::longest_controls) return;
    for (std::uint32_t i = 0; i < repeats; ++i) {
        const Record again = assessed(require(repeat_of(trial, i)));
        if (!std::ranges::includes(again.application.value().other_values, result.other_values))
            throw Missing({Purpose::sample, 0, samples, {.serial_order = result.compared_order}});
    }
}

}  // namespace redeliver::tester
