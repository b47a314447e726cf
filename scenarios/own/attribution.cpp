#include "scenarios/own/attribution.h"

#include "model/actor_steps.h"
#include "model/redis/part/scripted.h"
#include "model/subjects.h"
#include "sim/happenings.h"

namespace redeliver::own {

using model::Meaning;
using sim::Step;
using sim::Subject;

bool Attribution::is_message(Subject subject) const {
    return model::is_run(subject) && inputs_.messages.get(subject).is_known;
}

void Attribution::note(const Step& step, Subject message) {
    if (message != Subject::none && message != step.subject)
        recording_.remarks[step.number].handles = message;
}

void Attribution::observe(const Step& step) {
    const sim::Process* const self = sim::Process::current();
    if (self != nullptr && self->node() == step.actor)
        observe_own(processes_.try_emplace(self, step.actor).first->second, step);
    else
        note(step, behind(step));
    if (kinds_.meaning(step.kind) != Meaning::settled) return;
    for (auto& [address, process] : processes_)
        if (process.node == step.actor && process.message == step.subject)
            process = {.node = process.node, .last_step = process.last_step};
}

void Attribution::observe_own(Handling& process, const Step& step) {
    receive(process, step);
    const Step* const last = recording_.find(std::exchange(process.last_step, step.number));
    const auto handle = [&](Subject message, bool is_guess) {
        process = {process.node, message, is_guess, {}, step.number};
    };
    const auto* const sent = step.as<sim::Sent>();
    if (step.kind == model::MessageArrived::kind) {
        handle(step.subject, false);
    } else if (kinds_.meaning(step.kind) == Meaning::delivered) {
        const bool is_batch = last != nullptr && last->kind == step.kind && last->at == step.at;
        handle(is_batch ? Subject::none : step.subject, is_batch);
    } else if (is_message(step.subject)) {
        const bool starts_work = step.kind == model::WorkStarted::kind;
        if (step.subject != process.message && (process.is_guess || starts_work))
            handle(step.subject, true);
    } else if (sent != nullptr) {
        const bool asks_broker =
            roles_[static_cast<std::size_t>(sent->server)] == model::Role::broker;
        if (process.is_guess ? asks_broker : sent->operation == process.fetch)
            handle(Subject::none, true);
    }
    // After a guess, the request may be the next poll, whose reply is no part of this message.
    if (sent != nullptr)
        requests_[{sent->operation, step.subject, sent->occurrence}] =
            process.is_guess ? Subject::none : process.message;
    // A broker's steps name their own message, also when a client library records them.
    // A script gives each request its message, so a guess would add nothing.
    const bool is_useful = !process.is_guess || recording_.script == nullptr;
    if (kinds_.meaning(step.kind) == Meaning::none && is_useful) note(step, process.message);
}

void Attribution::receive(Handling& process, const Step& next) {
    std::vector<Subject> received;
    const Step* cause = recording_.find(next.cause);
    if (cause != nullptr && process.is_guess)
        if (const auto remark = recording_.remarks.find(cause->number);
            remark != recording_.remarks.end() &&
            remark->second.access == model::Recording::Remark::Access::poll) {
            const std::vector<Subject>& rows = remark->second.found;
            process.message = rows.size() == 1 ? rows.front() : Subject::none;
        }
    for (; cause != nullptr && cause->number != process.last_step && cause->kind != sim::Sent::kind;
         cause = recording_.find(cause->cause))
        if (kinds_.meaning(cause->kind) == Meaning::delivered && cause->actor == process.node)
            received.push_back(cause->subject);
    const auto* const request = cause == nullptr ? nullptr : cause->as<sim::Sent>();
    // The handler of a service works for the message of its caller.
    if (request != nullptr && request->server == process.node)
        received = {recording_.owner_of(*cause)};
    if (received.empty()) return;
    const bool is_known = received.size() == 1 && is_message(received.front());
    process.message = is_known ? received.front() : Subject::none;
    process.is_guess = !is_known;
    const Step* const last = recording_.find(process.last_step);
    const auto* const fetch = last == nullptr ? nullptr : last->as<sim::Sent>();
    process.fetch = fetch == nullptr || is_message(last->subject) ? std::nullopt
                                                                  : std::optional(fetch->operation);
}

Subject Attribution::behind(const Step& step) const {
    const auto of_request = [&](const auto* answer) {
        const auto found = requests_.find({answer->operation, step.subject, answer->occurrence});
        return found == requests_.end() ? Subject::none : found->second;
    };
    if (const auto* const reply = step.as<sim::Arrived>()) return of_request(reply);
    if (const auto* const dropped = step.as<sim::Dropped>()) return of_request(dropped);
    if (const auto* const cut = step.as<sim::Cut>()) return of_request(cut);
    const Step* const cause = recording_.find(step.cause);
    if (step.kind != model::KeyCommand::kind || cause == nullptr) return Subject::none;
    return is_message(recording_.owner_of(*cause)) ? recording_.owner_of(*cause) : Subject::none;
}

}  // namespace redeliver::own
