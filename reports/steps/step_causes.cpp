#include "reports/steps/step_causes.h"

#include <algorithm>
#include <optional>
#include <ranges>
#include <string>

#include "model/actor_steps.h"
#include "model/subjects.h"
#include "reports/steps/describe.h"
#include "sim/happenings.h"

namespace redeliver::reports {

namespace {

using scenarios::Recording;
using sim::Step;
using sim::StepNumber;

std::optional<model::Decision> decision_at(const Recording& recording, const Step& step) {
    const auto decision = info_of(recording, step).decision;
    if (decision == nullptr) return {};
    return decision({recording, step});
}

}  // namespace

StepNumber obstacle_to(const Recording& recording, const Step& step) {
    const auto* const refused = step.as<sim::Refused>();
    if (refused == nullptr) return sim::no_step;
    for (StepNumber number = step.number - 1; number != sim::no_step; --number) {
        const Step& before = *recording.find(number);
        const auto* const partition = before.as<sim::Partitioned>();
        if (partition != nullptr && before.actor == step.actor && partition->to == refused->server)
            return number;
        const bool is_outage = before.as<sim::Crashed>() != nullptr ||
                               before.as<sim::FailedOver>() != nullptr ||
                               before.as<sim::Disturbed>() != nullptr;
        if (is_outage && before.actor == refused->server) return number;
    }
    return sim::no_step;
}

std::set<StepNumber> ancestry(const Recording& recording, const properties::Verdict& verdict) {
    std::set<StepNumber> met;
    std::vector<StepNumber> next = {verdict.step};
    const Step* const violation = recording.find(verdict.step);
    if (violation == nullptr) return met;
    const sim::Subject message = recording.message_of(
        verdict.subject == sim::Subject::none ? violation->subject : verdict.subject);
    while (!next.empty()) {
        const Step* const step = recording.find(next.back());
        next.pop_back();
        if (step == nullptr || !met.insert(step->number).second) continue;
        next.push_back(step->cause);
        next.push_back(obstacle_to(recording, *step));
        if (model::is_run(step->subject) && recording.message_of(step->subject) == message)
            next.push_back(step->previous);
    }
    return met;
}

StepNumber first_effect(const Recording& recording, const Step& fired) {
    std::set<StepNumber> caused = {fired.number};
    const Step* first = nullptr;
    for (const Step& step : recording.steps | std::views::drop(fired.number)) {
        if (first != nullptr && step.at != first->at) break;
        if (!caused.contains(step.cause)) continue;
        caused.insert(step.number);
        // Skip WorkStarted: work that a fault makes fail still starts normally.
        if (!is_shown(recording, step) || step.as<model::WorkStarted>() != nullptr) continue;
        // Prefer the fault's own step: a server may finish a request before its crash is recorded.
        if (weight_of(recording, step) == weight_of_fault) return step.number;
        if (first == nullptr) first = &step;
    }
    return first == nullptr ? fired.number : first->number;
}

StepNumber first_effect(const Recording& recording, std::uint32_t fault) {
    for (const Step& step : recording.steps)
        if (const auto* const fired = step.as<sim::FaultFired>();
            fired != nullptr && fired->fault == fault)
            return first_effect(recording, step);
    return sim::no_step;
}

const Step* request_behind(const Recording& recording, const Step& step) {
    if (const auto remark = recording.remarks.find(step.number);
        remark != recording.remarks.end() && remark->second.request != sim::no_step)
        return recording.find(remark->second.request);
    const auto is_of_engine = [](const Step& each) { return each.kind < sim::first_free_kind; };
    // One request can have several effects at once, and each is recorded as the cause of the next.
    const Step* cause = recording.find(step.cause);
    while (cause != nullptr && !is_of_engine(*cause) && cause->at == step.at)
        cause = recording.find(cause->cause);
    const auto* const sent = cause == nullptr ? nullptr : cause->as<sim::Sent>();
    if (sent == nullptr || is_of_engine(step)) return nullptr;
    const model::StepInfo& info = info_of(recording, step);
    if (step.actor != sent->server && (info.node == nullptr || step.actor != cause->actor))
        return nullptr;
    if (info.meaning == model::Meaning::settled) return cause;
    if (cause->subject != step.subject) return nullptr;
    // A commit also unblocks statements that waited for its locks. If the server answers such a
    // statement at this instant, the step may belong to that one, so name no request.
    for (const Step& later : recording.steps | std::views::drop(step.number)) {
        if (later.at != step.at) break;
        const Step* const answered = request_of(recording, later);
        if (answered != nullptr && answered != cause && later.subject == step.subject &&
            later.actor == sent->server)
            return nullptr;
    }
    return cause;
}

Step executed_at(const Recording& recording, const Step& step) {
    const Step* reply = &step;
    if (step.as<sim::Arrived>() == nullptr) {
        const auto remark = recording.remarks.find(step.number);
        if (remark == recording.remarks.end() || remark->second.finding.empty()) return step;
        reply = recording.find(step.cause);
    }
    if (reply == nullptr || reply->as<sim::Arrived>() == nullptr) return step;
    const Step* const execution = recording.find(reply->cause);
    return execution == nullptr ? step : *execution;
}

const Step* request_of(const Recording& recording, const Step& reply) {
    const auto* const replied = reply.as<sim::Replied>();
    if (replied == nullptr) return nullptr;
    for (const Step* step = recording.find(reply.previous); step != nullptr;
         step = recording.find(step->previous))
        if (const auto* const sent = step->as<sim::Sent>(); sent != nullptr &&
                                                            sent->operation == replied->operation &&
                                                            sent->occurrence == replied->occurrence)
            return step;
    return nullptr;
}

std::vector<const Step*> decisions_behind(const Recording& recording,
                                          const std::set<StepNumber>& ancestry) {
    std::vector<const Step*> latest;
    std::set<std::string> settings;
    for (const StepNumber number : ancestry | std::views::reverse) {
        const Step* const step = recording.find(number);
        const auto decision = decision_at(recording, *step);
        if (decision && settings.insert(decision->setting).second) latest.push_back(step);
    }
    return latest;
}

std::vector<const Step*> suspect_decisions(const Recording& recording,
                                           const std::set<StepNumber>& ancestry) {
    constexpr std::size_t most = 2;
    const std::vector<const Step*> taken = decisions_behind(recording, ancestry);
    std::vector<const Step*> suspects;
    for (const Step* const step : taken)
        if (suspects.size() < most && !decision_at(recording, *step).value().is_default)
            suspects.push_back(step);
    if (!suspects.empty() || taken.empty()) return suspects;
    const auto about_message =
        std::ranges::find_if_not(taken, [](const Step* step) { return is_poll(*step); });
    return {about_message == taken.end() ? taken.front() : *about_message};
}

StepNumber root_of(const Recording& recording, const properties::Verdict& verdict) {
    StepNumber root = sim::no_step;
    for (const StepNumber number : ancestry(recording, verdict)) {
        const Step& step = *recording.find(number);
        const Step* const cause = recording.find(step.cause);
        const bool is_own_crash = step.as<sim::Crashed>() != nullptr &&
                                  (cause == nullptr || cause->as<sim::FaultFired>() == nullptr);
        if (step.as<sim::FaultFired>() != nullptr || decision_at(recording, step) || is_own_crash)
            root = number;
    }
    return root;
}

}  // namespace redeliver::reports
