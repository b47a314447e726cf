#include "reports/steps/involved_messages.h"

#include <algorithm>
#include <ranges>
#include <string>
#include <string_view>
#include <utility>

#include "model/step_info.h"
#include "model/subjects.h"
#include "reports/steps/step_causes.h"
#include "sim/happenings.h"

namespace redeliver::reports {

namespace {

using model::Recording;
using sim::Step;
using sim::StepNumber;
using sim::Subject;
using Access = Recording::Remark::Access;

/// A reader cannot follow more messages than this at once.
constexpr std::size_t most_messages = 4;

/// The messages that the evidence names: `was answered after run-5, which came later`.
std::set<Subject> named_in(const Recording& recording, std::string_view evidence) {
    std::set<Subject> named;
    for (std::size_t at = 0; at < evidence.size();) {
        const std::size_t end = std::min(evidence.find_first_of(" ,;:.'()", at), evidence.size());
        if (const auto message =
                sim::parse_subject(recording.series, evidence.substr(at, end - at));
            message && model::is_run(*message))
            named.insert(recording.message_of(*message));
        at = end + 1;
    }
    return named;
}

/// The message that a violation is about. If there is none, as for an exception, returns the last
/// message among the steps that led to the violation.
Subject message_behind(const Recording& recording, const properties::Verdict& verdict) {
    if (model::is_run(verdict.subject)) return verdict.subject;
    const std::set<StepNumber> before = ancestry(recording, verdict);
    for (const StepNumber number : before | std::views::reverse)
        if (const Subject subject = recording.find(number)->subject; model::is_run(subject))
            return subject;
    return Subject::none;
}

/// The message whose earlier write or request determined the outcome of this step, or
/// Subject::none.
Subject decided_by(const Recording& recording, const Step& step) {
    const auto remark = recording.remarks.find(step.number);
    if (remark != recording.remarks.end())
        if (const Step* const earlier = recording.find(remark->second.depends_on))
            return earlier->subject;
    // A cumulative acknowledgement also settles messages other than the one it was sent for.
    const Step* const request = request_behind(recording, step);
    const bool settles = info_of(recording, step).meaning == model::Meaning::settled;
    return request != nullptr && settles ? request->subject : Subject::none;
}

/// The messages that the same process last found before the poll `miss`. They may have moved its
/// cursor past the missed row.
std::vector<Subject> found_before(const Recording& recording, StepNumber miss) {
    const sim::NodeId poller = recording.find(miss)->actor;
    for (const auto& [number, remark] : recording.remarks | std::views::reverse)
        if (number < miss && !remark.found.empty() && recording.find(number)->actor == poller)
            return remark.found;
    return {};
}

}  // namespace

void InvolvedMessages::add(const Recording& recording, Subject message) {
    if (model::is_run(message) && all.size() < most_messages)
        all.insert(recording.message_of(message));
}

HeldMessages held_at_crashes(const Recording& recording) {
    HeldMessages all;
    std::map<sim::NodeId, std::set<Subject>> held;
    for (const Step& step : recording.steps) {
        if (step.as<sim::Crashed>() != nullptr)
            all[step.number] = std::exchange(held[step.actor], {});
        if (!model::is_run(recording.owner_of(step))) continue;
        const Subject message = recording.message_of(recording.owner_of(step));
        const model::StepInfo& info = info_of(recording, step);
        if (step.as<sim::Cut>() != nullptr)
            all[step.cause].insert(message);
        else if (info.meaning == model::Meaning::delivered)
            held[step.actor].insert(message);
        else if (info.meaning == model::Meaning::settled || info.mark == model::Mark::claim ||
                 info.mark == model::Mark::set_aside)
            held[step.actor].erase(message);
    }
    return all;
}

std::vector<StepNumber> polls_that_miss(const Recording& recording, Subject message) {
    // The polls that missed the message's current row, by table and then by polling node.
    std::map<std::string, std::map<sim::NodeId, std::vector<StepNumber>>> misses;
    std::map<std::string, StepNumber> written;
    for (const auto& [number, remark] : recording.remarks) {
        const Step* const step = recording.find(number);
        if (step == nullptr) continue;
        const bool changes_row =
            remark.access == Access::committed_write || remark.access == Access::removal;
        if (changes_row && step->subject == message) {
            misses.erase(remark.table);
            written[remark.table] = remark.access == Access::removal ? sim::no_step : number;
        }
        const StepNumber write = written[remark.table];
        if (remark.access != Access::poll || write == sim::no_step ||
            executed_at(recording, *step).number < write)
            continue;
        if (std::ranges::count(remark.found, message) > 0)
            misses.erase(remark.table);
        else if (remark.found.empty())
            misses[remark.table][step->actor].push_back(number);
    }
    std::vector<StepNumber> all;
    for (const auto& [table, by_poller] : misses)
        for (const auto& [poller, polls] : by_poller)
            all.insert(all.end(), polls.begin(), polls.end());
    std::ranges::sort(all);
    return all;
}

InvolvedMessages involved_messages(const Recording& recording, const properties::Verdict& verdict,
                                   StepNumber horizon, const std::set<Subject>& needed) {
    InvolvedMessages involved{.main = named_in(recording, verdict.evidence), .all = {}};
    const Subject own = recording.message_of(message_behind(recording, verdict));
    if (own != Subject::none) involved.main.insert(own);
    involved.all = involved.main;
    const auto add = [&](Subject other) { involved.add(recording, other); };
    const auto is_main = [&](Subject subject) {
        return involved.main.contains(recording.message_of(subject));
    };

    const bool is_this_case = needed.contains(own) || !model::is_run(verdict.subject);
    if (is_this_case && needed.size() <= most_messages) std::ranges::for_each(needed, add);
    for (const auto& [number, messages] : held_at_crashes(recording))
        if (const Step* const crash = recording.find(number);
            crash != nullptr && number <= horizon && std::ranges::any_of(messages, is_main))
            if (const Step* const cause = recording.find(crash->cause)) add(cause->subject);
    // Go backwards: the number of messages is limited, and later steps are closer to the violation.
    for (const Step& step : recording.steps | std::views::take(horizon) | std::views::reverse)
        if (is_main(step.subject)) add(decided_by(recording, step));
    // Skip pipelines: their polls keep no cursor, so earlier polls explain nothing.
    if (verdict.breach == properties::Breach::owed && recording.handler_lines.empty())
        if (const auto misses = polls_that_miss(recording, own); !misses.empty())
            std::ranges::for_each(found_before(recording, misses.front()), add);
    return involved;
}

}  // namespace redeliver::reports
