#include "tester/campaign/confirming/failing_message.h"

#include <algorithm>

#include <fmt/format.h>

#include "tester/evidence/excuses/questions.h"
#include "tester/evidence/messages/request_history.h"
#include "tester/plan/plans.h"

namespace redeliver::tester {
namespace {

using RowState = PromiseRow::State;

/// `allowed` means that the message is gone without a record.
std::pair<RowState, std::string> fate_of(const Record& record, const Step& step) {
    if (record.ending == Record::Ending::undecided) return {RowState::not_tested, record.why};
    if (!record.was_struck) return {RowState::not_tested, "its step did not come: " + step.name()};
    const std::size_t attempts = record.fault_positions.size();
    const std::string after =
        fmt::format("after {} failure{} of {}", attempts, attempts == 1 ? "" : "s", step.name());
    const ApplicationResult result = record.application.value_or(ApplicationResult());
    const auto place = record.given_up.find(step.message);
    const bool is_given_up = place != record.given_up.end() && result.unfinished_jobs.empty();
    if (record.is_still_retried) return {RowState::not_required, "it is still retried " + after};
    if (is_given_up && !place->second.empty())
        return {RowState::held, fmt::format("it ends in {} {}", masked(place->second), after)};
    // Nothing says what a worker that is no longer restarted would have done next.
    if (!record.is_cut_short && !record.ended.empty() && !record.ended.back().is_restarted)
        return {RowState::not_required, "its worker exits " + after};
    if (is_given_up) {
        if (record.application && !result.writes)
            return {RowState::not_tested,
                    "an option names the effects, so no record of a failure can be seen"};
        return {RowState::allowed, "it is gone without a record " + after};
    }
    if (record.is_cut_short) return {RowState::not_required, "it is still retried " + after};
    if (!record.left.empty() || !result.unfinished_jobs.empty() || !result.stranded.empty())
        return {RowState::not_required, "it still waits " + after};
    if (!result.differences.empty())
        return {RowState::not_required,
                fmt::format("{}, {}", after, difference_text(result.differences.front()))};
    const auto lacks_it = [&](const auto& each) { return !each.second.contains(step.message); };
    if (!record.effects.contains(step.message) ||
        std::ranges::any_of(record.effects_by_place, lacks_it))
        return {RowState::allowed, "it is gone without a record " + after};
    return {RowState::not_tested, "it has an effect all the same " + after};
}

}  // namespace

std::vector<PlannedFault> plan_failing_messages(const Record& baseline, const Effects& expected) {
    const std::vector<PlannedFault> faults =
        plan_singles(baseline, {Fault::always_fails}, expected);
    if (faults.empty()) return {};
    // A call is what fails for one message alone in real life, and a read may only fill a cache.
    const auto rank_of = [&](const PlannedFault& each) {
        const StepTraits& traits = baseline.traits.at(each.at);
        return std::pair(traits.access == model::Access::reads,
                         traits.row_of(Fault{"failed"}) == nullptr);
    };
    std::vector<PlannedFault> chosen = {std::ranges::min(faults, {}, rank_of)};
    for (const PlannedFault& each : faults)
        if (rank_of(each) == std::pair(false, false) &&
            !baseline.traits.at(each.at).is_for_broker &&
            std::ranges::none_of(chosen,
                                 [&](const auto& known) { return known.at.repeats(each.at); }))
            chosen.push_back(each);
    return chosen;
}

void note_failing_message(const Record& record, const UserAnswers& answers, Tried& tried) {
    auto [state, text] = fate_of(record, tried.fault.at);
    if (state == RowState::allowed && !is_denied(answers, Claim::may_be_dropped))
        tried.assumptions.insert({.table = std::string(all_messages) + " that keep failing",
                                  .claim = claim_text(Claim::may_be_dropped, all_messages),
                                  .seen = text});
    tried.failing_message = {
        .subject = PromiseRow::Subject::poison, .state = state, .reasons = {text}};
}

}  // namespace redeliver::tester
