#include "explore/search/example_rank.h"

#include <algorithm>
#include <variant>
#include <vector>

namespace redeliver::explore {

bool is_server(const Scenario& story, const std::string& target) {
    if (target.empty()) return false;
    const std::vector<Member> members = system_of(story).members(story);
    const auto member = std::ranges::find(members, target, &Member::name);
    // A target that is not a member is a selector, such as `leader`, and always means a server.
    return member == members.end() || member->part != nullptr || member->role == Role::service;
}

Plainness plainness_of(const Scenario& story, const sim::Fault& fault) {
    using enum Plainness;
    const auto* const step = std::get_if<sim::AtStep>(&fault.when);
    const bool is_at_message =
        step != nullptr && system_of(story).message_about(story, step->subject).has_value();
    const bool is_at_server = is_server(story, fault.target);
    if (const auto* const crash = std::get_if<sim::Crash>(&fault.what);
        crash != nullptr && crash->of == sim::CrashOf::process && !is_at_server) {
        if (!is_at_message) return crash_at_poll;
        return step->point == sim::Point::before_send ? crash_between_steps : crash_within_step;
    }
    if (!is_at_message) return fault_at_poll;
    if (std::holds_alternative<sim::Drop>(fault.what)) return lost_request_or_reply;
    if (std::holds_alternative<sim::Fail>(fault.what)) return failed_step;
    return std::holds_alternative<sim::Pause>(fault.what) && !is_at_server ? pause
                                                                           : fault_at_message;
}

std::uint8_t example_rank(const Scenario& story, const Attempt& attempt, const TrialResult& result,
                          const properties::Verdict& verdict) {
    // A user may not notice a violation: a failover forgets a message, but the user retries and
    // gets a reply under another id.
    const bool is_unnoticed =
        verdict.breach == properties::Breach::owed && result.outcomes.lost == 0;
    Plainness plainness = Plainness::no_fault;
    if (attempt.tried)
        plainness = attempt.plan.faults.size() > 1
                        ? Plainness::several_faults
                        : plainness_of(story, attempt.plan.faults.front());
    return static_cast<std::uint8_t>(static_cast<int>(plainness) +
                                     (is_unnoticed ? static_cast<int>(Plainness::count) : 0));
}

}  // namespace redeliver::explore
