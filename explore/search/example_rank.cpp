#include "explore/search/example_rank.h"

namespace redeliver::scenarios {

namespace {

enum class Simplicity : std::uint8_t {
    no_fault,
    crash_between_steps,
    crash_within_step,
    crash_at_poll,
    fault_at_message,
    fault_at_poll,
    several_faults,
    count
};

Simplicity simplicity_of(const Scenario& story, const Attempt& attempt) {
    using enum Simplicity;
    if (!attempt.tried) return no_fault;
    if (attempt.plan.faults.size() > 1) return several_faults;
    const auto* const step = std::get_if<sim::AtStep>(&attempt.plan.faults.front().when);
    const bool is_at_message =
        step != nullptr && system_of(story).message_about(story, step->subject).has_value();
    if (attempt.tried->variant != FaultVariant::crash)
        return is_at_message ? fault_at_message : fault_at_poll;
    if (!is_at_message) return crash_at_poll;
    return attempt.tried->point == sim::Point::before_send ? crash_between_steps
                                                           : crash_within_step;
}

}  // namespace

std::uint8_t example_rank(const Scenario& story, const Attempt& attempt, const TrialResult& result,
                          const properties::Verdict& verdict) {
    // A failover can forget a run whose user then retries, and gets a reply under another id.
    const bool is_unnoticed =
        verdict.breach == properties::Breach::owed && result.outcomes.lost == 0;
    return static_cast<std::uint8_t>(static_cast<int>(simplicity_of(story, attempt)) +
                                     (is_unnoticed ? static_cast<int>(Simplicity::count) : 0));
}

}  // namespace redeliver::scenarios
