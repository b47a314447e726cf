// Work and effects that no request shows.

#include <algorithm>

#include <fmt/format.h>

#include "tester/trial/decide/decider.h"

namespace redeliver::tester {

/// Whether a worker may still be processing a message. Unless `counts_all`, only workers that hold
/// a message count.
bool Decider::may_be_working(bool counts_all) {
    if (is_skipping()) return false;
    const Milliseconds work_time = known_.work_time();
    if (trial_.has_clock && !counts_all &&
        waits(std::max(3 * known_.lateness, timing::late_work), "late work"))
        return true;
    for (const WorkerView& worker : trial_.workers) {
        if (!worker.is_served()) continue;
        const bool is_suspect =
            !worker.in_hand.empty() || (counts_all && !worker.is_idle(trial_.now));
        if (!is_suspect && (!counts_all || quiet() > work_time)) continue;
        const Activity threads = activity(worker);
        if (threads.awaits_one_reply && !worker.waiting.empty()) continue;
        const std::string what = worker.name + " to finish its work";
        if (!is_suspect) {
            // The work may come after the acknowledgement, while another thread reads again.
            const bool is_alone = threads.threads == 1 && !worker.last_waiting;
            if (!is_alone && (threads.runs || quiet() < 3 * known_.lateness) &&
                waits(work_time, what))
                return true;
            continue;
        }
        // Nothing is known yet about how long the work takes.
        const bool is_unknown = worker.style.is_tracked && !known_.has_baseline &&
                                trial_.progress.jumps == 0 &&
                                std::ranges::any_of(worker.in_hand, [&](const auto& held) {
                                    return message(held.first).role == MessageState::Role::expected;
                                });
        // A worker that sleeps waits for nothing but time, so skipping that time does no harm.
        const bool only_sleeps = trial_.has_clock && threads.sleeps && threads.threads == 1;
        const Milliseconds limit = is_unknown    ? trial_.plan.patience
                                   : only_sleeps ? 3 * known_.hold
                                                 : work_time;
        if (waits(limit, what)) return true;
        // During an outage, a worker that runs is most likely reconnecting without a pause.
        if (!trial_.faults.outage && (threads.runs || (threads.sleeps && !trial_.has_clock)) &&
            waits_once("busy", trial_.plan.patience, work_time, what))
            return true;
    }
    return false;
}

bool Decider::awaits_effects() {
    if (!trial_.count.at && trial_.now >= trial_.count.next)
        return look({.fact = Look::Fact::effects,
                     .interval = std::clamp(std::chrono::ceil<Milliseconds>(quiet() / 4),
                                            timing::least_recount, timing::most_recount),
                     .measures_lateness = true});
    if (!trial_.count.at && !is_skipping()) return act(Wait());
    const Messages missing = missing_effects();
    return missing.empty() ? awaits_clean_up() : awaits_missing_effects(missing);
}

/// Only the first trial can show what is left of a finished message, so it must not end early.
bool Decider::awaits_clean_up() {
    if (known_.has_baseline || trial_.plan.entry.is_tracked) return false;
    Milliseconds limit = timing::clean_up_of_nothing;
    for (const auto& [number, each] : backlog().messages)
        for (const Location& location : each.locations) {
            const bool is_in_queue = !location.is_own &&
                                     backlog().queues.contains(location.pattern) &&
                                     location.kind != model::Place::Kind::stream;
            limit = std::max(limit,
                             is_in_queue ? timing::clean_up_of_queue : timing::clean_up_of_records);
        }
    return waits(std::min<Milliseconds>(limit, trial_.plan.patience), "the workers to finish");
}

/// An effect may come after the last step, so a message is not lost at once.
bool Decider::awaits_missing_effects(const Messages& missing) {
    using Kind = model::Place::Kind;
    const std::string what = "the effect of " + message(missing.front()).key;
    const std::chrono::seconds patience = trial_.plan.patience;
    const bool is_tracked = trial_.plan.entry.is_tracked;
    // A slow command shows the effects as they were when it began.
    const Elapsed waited = trial_.count.at.value_or(trial_.now) - trial_.progress.moved;
    if (!known_.has_baseline) {
        const bool is_unread = !is_tracked && message(missing.front()).holders.empty();
        const Milliseconds limit =
            is_unread ? timing::first_effect_if_unread : timing::first_effect;
        if (waited < std::min<Milliseconds>(limit, patience)) return act(Wait(), what);
        return trial_.has_clock && awaits_horizon(Awaited::effect, what);
    }
    const bool is_with_nobody = std::ranges::all_of(
        missing, [&](std::uint32_t number) { return message(number).holders.empty(); });
    const Milliseconds least =
        trial_.plan.is_fresh ? timing::confirming_effect : Milliseconds::zero();
    if (!is_skipping() && !(trial_.has_clock && is_with_nobody) &&
        waited < std::max(known_.work_time(), least))
        return act(Wait(), what);

    // It may wait in the broker for another attempt, or behind a lock that will expire.
    Messages lingering;
    const Location* schedule = nullptr;
    for (const std::uint32_t number : missing)
        for (const Location& location : message(number).locations) {
            if (location.is_in_log || known_.resting.contains(location.pattern)) continue;
            memory_.last_seen_in[number] = location.place;
            const bool is_line = location.kind == Kind::list || location.kind == Kind::sorted_set;
            if (known_.is_named_for_failures(location) || (location.is_tracked && !is_line))
                continue;
            lingering.push_back(number);
            if (location.kind == Kind::sorted_set) schedule = &location;
        }
    if (!lingering.empty() && (trial_.has_clock || !is_tracked)) return offers_recovery(lingering);
    if (trial_.has_clock) return awaits_horizon(Awaited::effect, what);

    memory_.waited = std::chrono::ceil<Milliseconds>(waited);
    if (!lingering.empty()) {
        memory_.needs_running_clock = true;
        if (waited < patience) return act(Wait(), what);
        return schedule != nullptr &&
               give_up(fmt::format("a message still waited in '{}' after {} s: if it is retried "
                                   "later, raise --patience",
                                   schedule->place, patience.count()));
    }
    // A worker that has seen an error may retry in memory.
    for (const WorkerView* const worker : readers())
        if (worker->is_disturbed &&
            !(activity(*worker).awaits_one_reply && !worker->waiting.empty()))
            return waits_once("retry", std::min<Milliseconds>(patience, timing::retry_in_memory),
                              Elapsed::zero(), what);
    return false;
}

}  // namespace redeliver::tester
