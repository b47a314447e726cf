#include "tester/verdict/checks.h"

#include <algorithm>
#include <array>
#include <set>

#include "tester/verdict/limits.h"

namespace redeliver::tester {
namespace {

/// What a trial did, and how often each message was to take effect.
struct History {
    const Record& record;
    const Effects& expected;
};

using Violations = std::vector<std::uint32_t>;

std::uint32_t count_of(const Effects& effects, std::uint32_t message) {
    const auto found = effects.find(message);
    return found == effects.end() ? 0 : found->second;
}

bool has_failed_request(const Record& record) {
    return record.application && !record.application->request_failure.empty();
}

bool differs(const Record& record, TableDifference::Kind kind) {
    return record.application &&
           std::ranges::count(record.application->differences, kind, &TableDifference::kind) > 0;
}

bool is_any_down(const Record& record) {
    return !std::ranges::all_of(record.ended, &EndedWorker::is_restarted);
}

bool has_stranded_job(const Record& record) {
    return record.application && !record.application->stranded.empty() &&
           !record.application->differences.empty();
}

/// A service that is down or deaf, or a message that is stuck, explains work that is not done.
bool has_work_pending(const Record& record) {
    return !record.left.empty() || has_stranded_job(record) || is_any_down(record) ||
           (!record.deaf.empty() && !record.is_deafness_hidden);
}

Violations half_done(const History& history) {
    const Record& record = history.record;
    if (!record.application || !has_failed_request(record) || has_work_pending(record)) return {};
    // A request that has done all of its work, and some of it twice, is not half done.
    if (differs(record, TableDifference::Kind::repeated) &&
        !differs(record, TableDifference::Kind::lost))
        return {};
    const ApplicationResult& result = *record.application;
    return result.changes.empty() || result.differences.empty() ? Violations() : Violations{1};
}

/// Work that is lost or repeated often leaves other values behind too.
Violations different(const History& history) {
    using Kind = TableDifference::Kind;
    const Record& record = history.record;
    const bool is_explained = has_failed_request(record) || differs(record, Kind::lost) ||
                              differs(record, Kind::repeated) || has_work_pending(record);
    return differs(record, Kind::different) && !is_explained ? Violations{1} : Violations();
}

Violations lost(const History& history) {
    const Record& record = history.record;
    if (record.application && has_work_pending(record)) return {};
    if (has_failed_request(record)) {
        const ApplicationResult& result = record.application.value();
        const bool is_undone =
            !record.effects.contains(1) || (result.changes.empty() && !result.differences.empty());
        return result.is_retried_in_vain && is_undone ? Violations{1} : Violations();
    }
    if (differs(record, TableDifference::Kind::lost)) return {1};
    Violations messages;
    for (const auto& [message, times] : history.expected) {
        std::uint32_t fewest = count_of(record.effects, message);
        for (const auto& [place, effects] : record.effects_by_place)
            fewest = std::min(fewest, count_of(effects, message));
        // A message that the broker still holds is not lost.
        if ((fewest < times || record.lost_writes.contains(message)) &&
            !record.unpublished.contains(message) && !record.given_up.contains(message) &&
            std::ranges::count(record.left, message) == 0)
            messages.push_back(message);
    }
    if (record.is_poison_dropped) messages.push_back(record.poison);
    if (record.skipped_probe > 0) messages.push_back(record.skipped_probe);
    return messages;
}

Violations repeated(const History& history) {
    if (const Record& record = history.record;
        differs(record, TableDifference::Kind::repeated) &&
        !(has_failed_request(record) &&
          (has_work_pending(record) || record.application.value().changes.empty())))
        return {1};
    Violations messages;
    for (const auto& [message, times] : history.expected)
        if ((count_of(history.record.effects, message) > times ||
             history.record.repeated_writes.contains(message)) &&
            !history.record.unpublished.contains(message))
            messages.push_back(message);
    return messages;
}

Violations stuck(const History& history) {
    const Record& record = history.record;
    Violations messages;
    if (record.held_up.count() > 0) messages.push_back(record.poison);
    // If no worker is there to take a message, the finding is about the workers.
    const bool are_all_deaf = !record.deaf.empty() && !record.is_deafness_hidden;
    for (const std::uint32_t message : has_stranded_job(record) ? Violations{1} : record.left)
        if (!is_any_down(record) && (!are_all_deaf || message == record.poison))
            messages.push_back(message);
    for (const auto& [message, time] : record.held_for)
        if (!std::ranges::contains(messages, message)) messages.push_back(message);
    return messages;
}

Violations taken(const History& history) {
    Violations messages;
    for (const TakenMessage& each : history.record.taken) messages.push_back(each.message);
    return messages;
}

Violations exits(const History& history) {
    return history.record.ended.empty() ? Violations() : Violations{0};
}

/// Those that take effect after a later one, for the first time or again.
Violations overtaken(const History& history) {
    std::set<std::uint32_t> all;
    std::uint32_t latest = 0;
    for (const std::uint32_t message : history.record.order) {
        if (!history.expected.contains(message)) continue;
        if (message < latest) all.insert(message);
        latest = std::max(latest, message);
    }
    return {all.begin(), all.end()};
}

Violations deafness(const History& history) {
    return history.record.deaf.empty() ? Violations() : Violations{0};
}

Violations failed_checks(const History& history) {
    const auto& result = history.record.application;
    return result && !result->failed_checks.empty() ? Violations{1} : Violations();
}

Violations late(const History& history) {
    const Record& record = history.record;
    Violations messages;
    for (const auto& [message, delay] : record.delays)
        if (record.within && delay > *record.within) messages.push_back(message);
    return messages;
}

bool is_delivery_of(const Event& event, std::uint32_t message) {
    return event.message == message &&
           (event.kind == Event::Kind::delivered || event.kind == Event::Kind::claimed);
}

/// The last service that the message has reached. An earlier one may get it again afterwards.
std::string furthest_service(const Record& record, std::uint32_t message) {
    std::vector<std::string> reached;
    for (const Event& event : record.events)
        if (is_delivery_of(event, message) && std::ranges::count(reached, event.service) == 0)
            reached.push_back(event.service);
    return reached.empty() ? "" : reached.back();
}

std::string owed_service(const Record& record, std::uint32_t message) {
    return record.owed_to.contains(message) ? record.owed_to.at(message) : "";
}

/// The only service that works on the message outside the brokers, if it has done so twice. A
/// service that passes a message on again is not to blame: that is at-least-once delivery.
std::string repeating_service(const Record& record, std::uint32_t message) {
    std::map<std::string, bool> repeats;
    for (const auto& [step, traits] : record.traits)
        if (step.message == message && !traits.is_for_broker)
            repeats[step.service] |= step.occurrence > 1;
    return repeats.size() == 1 && repeats.begin()->second ? repeats.begin()->first : "";
}

std::string ended_service(const Record& record, std::uint32_t /*message*/) {
    return record.ended.front().service;
}
std::string deaf_service(const Record& record, std::uint32_t /*message*/) {
    return record.deaf.front().service;
}

struct PromiseCheck {
    Promise promise;
    /// The messages for which the promise is broken, or 0 if it is about a worker.
    Violations (*violations)(const History& history);
    /// The service in which that happened to a message. Empty if the history does not show that.
    std::string (*service)(const Record& record, std::uint32_t message) = nullptr;
};

constexpr std::array promise_checks = {
    PromiseCheck{Promise::none_lost, lost, furthest_service},
    PromiseCheck{Promise::none_twice, repeated, repeating_service},
    PromiseCheck{Promise::none_stuck, stuck, owed_service},
    PromiseCheck{Promise::none_taken, taken},
    PromiseCheck{Promise::all_at_work, exits, ended_service},
    PromiseCheck{Promise::none_overtaken, overtaken},
    PromiseCheck{Promise::none_deaf, deafness, deaf_service},
    PromiseCheck{Promise::none_late, late},
    PromiseCheck{Promise::none_half_done, half_done},
    PromiseCheck{Promise::none_different, different},
    PromiseCheck{Promise::checks_hold, failed_checks},
};

}  // namespace

const WrongWrite* wrong_write_of(const Breach& breach, const Record& record) {
    if (breach.promise != Promise::none_lost && breach.promise != Promise::none_twice)
        return nullptr;
    const auto& all =
        breach.promise == Promise::none_lost ? record.lost_writes : record.repeated_writes;
    return all.contains(breach.message) ? &all.at(breach.message) : nullptr;
}

std::string place_of(const Breach& breach, const Record& record) {
    if (const WrongWrite* const write = wrong_write_of(breach, record)) return write->place;
    for (const auto& [place, effects] : record.effects_by_place) {
        const std::uint32_t count = count_of(effects, breach.message);
        if (breach.promise == (count == 0 ? Promise::none_lost : Promise::none_twice) && count != 1)
            return place;
    }
    return {};
}

std::vector<Breach> judge(const Record& record, const Effects& expected) {
    std::vector<Breach> breaches = every_violation(record, expected);
    if (record.only_measures())
        std::erase_if(breaches, [&](const Breach& each) {
            const bool is_held =
                each.promise == Promise::none_stuck && record.held_for.contains(each.message);
            return each.promise != Promise::none_deaf && !is_held &&
                   (each.promise != Promise::none_lost || !is_gone(record, each.message));
        });
    return breaches;
}

std::vector<Breach> every_violation(const Record& record, const Effects& expected) {
    std::vector<Breach> breaches;
    if (record.ending == Record::Ending::undecided) return breaches;
    for (const PromiseCheck& check : promise_checks)
        for (const std::uint32_t message : check.violations({record, expected})) {
            const bool is_stranded =
                check.promise == Promise::none_stuck && has_stranded_job(record);
            const bool has_ending =
                record.application && (is_about_data(check.promise) || is_stranded);
            // In an application, no message can be followed to a service.
            const bool has_service =
                check.service != nullptr && (!record.application || message == 0);
            breaches.push_back(
                {.promise = check.promise,
                 .message = message,
                 .is_about_poison = record.poison != 0 && message == record.poison,
                 .service = has_service ? check.service(record, message) : "",
                 .ending = has_ending ? record.application->ending() : Ending(),
                 .is_stranded = is_stranded,
                 .operation = record.application ? record.application->operation : ""});
        }
    return breaches;
}

}  // namespace redeliver::tester
