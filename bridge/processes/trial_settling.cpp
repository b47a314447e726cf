// When a trial is over. Every function here runs only while no step waits for its turn.

#include <algorithm>

#include <fmt/format.h>

#include "bridge/processes/trial.h"

namespace redeliver::bridge {
using namespace std::chrono_literals;
using processes::Location;

void Trial::settle() {
    if (publisher_ || awaits_lasting_fault() || awaits_processes()) return;
    if (message_count_ == 0) return settle_start_up();
    if (quiet() < 2ms || awaits_servers()) return;
    if ((is_skipping() && !are_all_asleep()) || awaits_outage()) return;
    if (!is_skipping() && awaits_readers()) return;
    if (!postponed_.empty()) {
        // A group that is created after its messages may rightly skip them.
        if (!awaits_listeners()) publish_first_round();
        return;
    }
    if (awaits_probe() || is_over_) return;
    relocate();
    const Messages left = unfinished();
    if (paused_) {
        // The others get the chance to take over what the paused worker holds.
        const bool needs_skip = !left.empty() || (is_tracked() && skips_in_pause_ == 0);
        if (may_be_working(false) || (needs_skip && offers_recovery(left))) return;
        return resume();
    }
    if (may_be_working(left.empty())) return;
    if (waited_until_ != moved_ && (left.empty() ? awaits_effects() : offers_recovery(left)))
        return;
    if (is_over_ || publishes_late_duplicate()) return;
    if (!second_round_.empty()) {
        // The first count after it says nothing about how late effects come.
        has_counted_ = false;
        return publish(std::exchange(second_round_, {}));
    }
    waited_until_ = moved_;
    if (checks_for_deafness(left)) return;
    finish(left);
}

/// Counts the effects for the last time, unless a worker makes progress meanwhile.
void Trial::finish(const Messages& left) {
    const Moment before = moved_;
    if (!left.empty() || skips_ > 0) count_effects([&] { serve(); });
    if (is_over_ || moved_ != before) return;
    if (is_baseline() && left.empty()) learn_resting_places();
    for (const std::uint32_t probe : probes_) record_.effects.erase(probe);
    leave_unfinished(left);
    find_stranded_records();
}

/// A job that is in no queue any more is stuck, and not lost, if the library still has its record.
void Trial::find_stranded_records() {
    if (is_tracked() || !seen.has_baseline) return;
    for (const std::uint32_t number : expected_) {
        const std::vector<Location>& list = locations_[number];
        const auto is_record = [&](const Location& location) {
            return location.is_own && !location.expires && effects.is_queue(location.pattern) &&
                   !seen.lasting_records.contains(location.pattern);
        };
        const auto record = std::ranges::find_if(list, is_record);
        if (record == list.end() || record_.effects.contains(number) ||
            std::ranges::count(record_.left, number) > 0 ||
            std::ranges::any_of(list,
                                [&](const auto& each) { return is_named_for_failures(each); }))
            continue;
        record_.left.push_back(number);
        record_.last_seen_in[number] = record->place;
        if (record_.ending == processes::Record::Ending::settled)
            record_.ending = processes::Record::Ending::unfinished;
    }
}

/// Gives the workers the chance to recover messages. Returns false once they have had every chance.
bool Trial::offers_recovery(const Messages& left) {
    if (!has_clock()) return offers_recovery_in_real_time(left);
    const bool has_workers = std::ranges::any_of(pool.workers(), &Worker::is_served);
    if (paused_ && (left.empty() || !has_workers)) {
        // Nobody can take anything over, but the pause must still outlast leases and thresholds.
        if (skips_in_pause_ > 0) return false;
        const Milliseconds length = seen.longest_threshold.value_or(60s) + 1s;
        advance(length, length);
        return true;
    }
    if (!has_workers) return false;
    std::string place;
    for (const Location& location : locations_[left.front()])
        if (place.empty() || is_unfinished(location)) place = location.pattern;
    // A library may recover the messages of dead or paused workers, and never those of live ones.
    const char* const holder = is_with_live_worker(left.front()) ? "live" : "dead";
    return awaits_horizon(
        Awaited::recovery,
        fmt::format("a worker to recover {} from '{}'", record_.keys[left.front() - 1], place),
        fmt::format("{} {}", holder, place));
}

void Trial::settle_start_up() {
    auto& workers = pool.workers();
    if (!record_.ended.empty() && !record_.was_struck) {
        is_over_ = true;
    } else if (is_tracked() && !broker.can_publish()) {
        const bool all_wait = std::ranges::all_of(
            workers, [](const Worker& worker) { return !worker.child || worker.last_waiting; });
        if (!waits(all_wait ? 2s : setup.patience, "the workers to read messages"))
            give_up(trouble_with_other_broker().value_or(broker.why_cannot_publish()));
    } else if (now() - began_ >= plan_.idle_for &&
               std::ranges::none_of(
                   workers, [&](const Worker& each) { return awaits_next_request(each); })) {
        for (Worker& worker : workers)
            if (worker.child) worker.child->mark_sleepers_as_background();
        is_over_ = true;
    }
}

bool Trial::awaits_servers() {
    const auto limit = std::max<Milliseconds>(setup.patience, 3 * seen.slowest_request);
    for (const Worker& worker : pool.workers()) {
        if (!worker.is_served()) continue;
        for (const ConnectionId id : gate.connections_of(worker.client)) {
            const Gate::Connection& connection = *gate.find(id);
            const Exchange& exchange = exchanges_[id];
            // A request to join a group waits for the other members, and so for their timers.
            if (connection.state != Gate::Connection::State::running ||
                (groups && connection.protocol == &broker) ||
                (!exchange.step && seen.requests.is_background(exchange.shape)))
                continue;
            const auto running = now() - std::max(connection.asked_at, moved_);
            if ((paused_ || held_) && running > 50ms && now() > next_lock_check_) {
                // A worker that is paused or held releases its locks only when it goes on.
                const bool is_overdue = running > 3 * seen.slowest_request + 1s;
                if (connection.protocol->waits_for_lock(id).value_or(is_overdue))
                    paused_ ? resume() : release_request();
                next_lock_check_ = now() + 250ms;
                return true;
            }
            waiting_for_ = fmt::format("{} to answer {}", connection.protocol->name(),
                                       connection.request.name);
            if (running > limit)
                give_up(fmt::format(
                    "{} did not answer {} within {} s: if it needs longer, raise --patience",
                    connection.protocol->name(), connection.request.name,
                    std::chrono::ceil<std::chrono::seconds>(limit).count()));
            return true;
        }
    }
    for (model::Protocol* const protocol : protocols) {
        if (paused_ || !protocol->has_orphaned_requests()) continue;
        waiting_for_ = "a query of a killed worker to end";
        if (now() - std::max(without_orphans_, moved_) > limit)
            give_up("a query of a killed worker is still running");
        return true;
    }
    without_orphans_ = now();
    return false;
}

/// Waits by the machine's clock for workers that have not come back to ask for messages.
bool Trial::awaits_readers() {
    for (const Worker& worker : pool.workers()) {
        if (!worker.is_served() || worker.is_retrying || worker.has_taken_probe) continue;
        if (has_clock()
                ? !is_tracked() || is_listening(worker) || disturbed_.contains(worker.client)
                : (!is_tracked() && !worker.must_read_again) || is_listening(worker))
            continue;
        // A standby polls for something else, such as a lock.
        if (!worker.must_read_again && worker.in_hand.empty() && is_idle(worker)) continue;
        const std::string what = worker.name + " to ask for messages again";
        const Milliseconds limit = std::max<Milliseconds>(setup.patience, 3 * seen.hold);
        if (!has_clock()) {
            // It may only be between two reads, however long the trial has been quiet.
            const bool has_just_read = worker.last_waiting && now() - *worker.last_waiting < 1s;
            if (has_just_read || waits(limit, what)) return true;
            continue;
        }
        // It may be waiting for a server that redeliver does not see. A sleep can be skipped.
        const bool only_sleeps = seen.has_baseline && worker.child->activity().sleeps;
        if (only_sleeps ? waits(work_time(), what) : waits_once("reader", limit, work_time(), what))
            return true;
    }
    return false;
}

bool Trial::is_idle(const Worker& worker) {
    // A worker that usually blocks is only between two reads, unless it has stopped blocking.
    const bool blocks = worker.last_waiting && now() - *worker.last_waiting < 1s;
    return !worker.waiting.empty() || (worker.repeats >= 2 && !blocks);
}

Trial::Milliseconds Trial::work_time() const {
    return std::max({3 * seen.hold, 3 * seen.lateness, 250ms});
}

/// Whether a worker may still be processing a message, where no request shows it. Unless
/// `counts_all`, only workers that hold a message count.
bool Trial::may_be_working(bool counts_all) {
    if (is_skipping()) return false;
    if (has_clock() && !counts_all && waits(std::max(3 * seen.lateness, 10ms), "late work"))
        return true;
    for (const Worker& worker : pool.workers()) {
        if (!worker.is_served()) continue;
        const bool is_suspect = !worker.in_hand.empty() || (counts_all && !is_idle(worker));
        if (!is_suspect && (!counts_all || quiet() > work_time())) continue;
        const Child::Activity activity = worker.child->activity();
        if (activity.awaits_one_reply && !worker.waiting.empty()) continue;
        const std::string what = worker.name + " to finish its work";
        if (!is_suspect) {
            // The work may come after the acknowledgement, while another thread reads again.
            const bool is_alone = activity.threads == 1 && !worker.last_waiting;
            if (!is_alone && (activity.runs || quiet() < 3 * seen.lateness) &&
                waits(work_time(), what))
                return true;
            continue;
        }
        // Nothing is known yet about how long the work takes.
        const bool is_unknown = is_tracked() && !seen.has_baseline && skips_ == 0 &&
                                std::ranges::any_of(expected_, [&](auto number) {
                                    return worker.in_hand.contains(number);
                                });
        // A worker that sleeps waits for nothing but time, so skipping that time does no harm.
        const bool only_sleeps = has_clock() && activity.sleeps && activity.threads == 1;
        if (waits(is_unknown ? setup.patience : only_sleeps ? 3 * seen.hold : work_time(), what))
            return true;
        // During an outage, a worker that runs is most likely reconnecting without a pause.
        if (!outage_ && (activity.runs || (activity.sleeps && !has_clock())) &&
            waits_once("busy", setup.patience, work_time(), what))
            return true;
    }
    return false;
}

/// Returns whether an effect may still come.
bool Trial::awaits_effects() {
    const bool may_count = now() >= next_count_;
    if (!may_count && !is_skipping()) return true;
    const Moment before = moved_;
    const Moment::duration waited = quiet();
    const std::size_t known = record_.effects.size();
    if (may_count) {
        count_effects([&] { serve(); });
        next_count_ = now() + std::clamp<Moment::duration>(waited / 4, 20ms, 500ms);
    }
    if (is_over_ || moved_ != before) return true;

    const Messages missing = missing_effects();
    if (has_counted_ && record_.effects.size() > known && skips_ == 0)
        seen.lateness = std::max(
            seen.lateness,
            std::chrono::ceil<Milliseconds>(std::min<Moment::duration>(waited, setup.patience)));
    has_counted_ = true;
    if (!missing.empty() && awaits_missing_effects(missing, waited)) return true;
    if (missing.empty() && !seen.has_baseline && !is_tracked()) {
        // Only this trial can show what is left of a finished message, so it must not end early.
        bool is_in_queue = false;
        for (const auto& [number, list] : locations_)
            for (const Location& location : list)
                is_in_queue |= !location.is_own && effects.is_queue(location.pattern) &&
                               location.kind != model::Place::Kind::stream;
        const Milliseconds limit = locations_.empty() ? 250ms : is_in_queue ? 10s : 1500ms;
        if (waits(std::min<Milliseconds>(limit, setup.patience), "the workers to finish"))
            return true;
    }
    return false;
}

/// An effect may come after the last step, so a message is not lost at once.
bool Trial::awaits_missing_effects(const Messages& missing, Moment::duration waited) {
    using Kind = model::Place::Kind;
    waiting_for_ = "the effect of " + record_.keys[missing.front() - 1];
    if (!seen.has_baseline) {
        const bool is_unread = !is_tracked() && !is_with_live_worker(missing.front());
        return waited < std::min<Milliseconds>(is_unread ? 30s : 10s, setup.patience) ||
               (has_clock() && awaits_horizon(Awaited::effect, waiting_for_));
    }
    const bool is_with_nobody = std::ranges::none_of(
        missing, [&](std::uint32_t number) { return is_with_live_worker(number); });
    if (!is_skipping() && !(has_clock() && is_with_nobody) &&
        waited <
            std::max(work_time(), plan_.processes == processes::Processes::fresh ? 1000ms : 0ms))
        return true;

    // It may wait in the broker for another attempt, or behind a lock that will expire.
    Messages lingering;
    const Location* schedule = nullptr;
    for (const std::uint32_t number : missing)
        for (const Location& location : locations_[number]) {
            if (seen.resting.contains(location.pattern)) continue;
            record_.last_seen_in[number] = location.place;
            const bool is_line = location.kind == Kind::list || location.kind == Kind::sorted_set;
            if (is_named_for_failures(location) || (is_tracked() && !is_line)) continue;
            lingering.push_back(number);
            if (location.kind == Kind::sorted_set) schedule = &location;
        }
    if (!lingering.empty() && (has_clock() || !is_tracked())) return offers_recovery(lingering);
    if (has_clock()) return awaits_horizon(Awaited::effect, waiting_for_);
    record_.waited = std::chrono::ceil<Milliseconds>(waited);
    if (!lingering.empty()) {
        clock_runs_ = true;
        if (waited < setup.patience) return true;
        if (schedule)
            give_up(
                fmt::format("a message still waited in '{}' after {} s: if it is retried later, "
                            "raise --patience",
                            schedule->place, setup.patience.count()));
        return is_over_;
    }
    // A worker that has seen an error may retry in memory.
    for (const Worker& worker : pool.workers())
        if (worker.is_served() && disturbed_.contains(worker.client) &&
            !(worker.child->activity().awaits_one_reply && !worker.waiting.empty()))
            return waits_once("retry", std::min<Milliseconds>(setup.patience, 10s), 0s,
                              waiting_for_);
    return false;
}

void Trial::learn_resting_places() {
    for (const std::uint32_t number : expected_) {
        if (!record_.effects.contains(number)) continue;
        for (const Location& location : locations_[number]) {
            seen.resting.insert(location.pattern);
            if (!location.expires) seen.lasting_records.insert(location.pattern);
        }
        if (!is_tracked() && record_.settled_by.contains(number))
            seen.settles.insert(record_.settled_by.at(number));
    }
}

bool Trial::is_unfinished(const Location& location) const {
    using State = model::Item::State;
    if (location.state != State::untracked) return location.state != State::settled;
    return !is_tracked() && seen.has_baseline && !location.is_own && !location.expires &&
           !seen.resting.contains(location.pattern);
}

processes::Messages Trial::unfinished() const {
    Messages left;
    for (const auto& [number, list] : locations_)
        if (std::ranges::count(probes_, number) == 0 &&
            std::ranges::any_of(list, [&](const Location& each) { return is_unfinished(each); }))
            left.push_back(number);
    return left;
}

/// Ends the trial. No worker takes the messages that are left.
void Trial::leave_unfinished(const Messages& left) {
    if (!has_clock()) record_.waited = std::chrono::ceil<Milliseconds>(quiet());
    is_over_ = true;
    for (const std::uint32_t number : left)
        for (const Location& location : locations_.at(number)) {
            if (!is_unfinished(location)) continue;
            const bool is_set_aside = !is_tracked() && is_named_for_failures(location);
            if (is_set_aside && record_.effects.contains(number))
                seen.taken_for_dead_letters.insert(location.pattern);
            if (!is_set_aside && std::ranges::count(record_.left, number) == 0)
                record_.left.push_back(number);
            if (!is_set_aside || !record_.last_seen_in.contains(number))
                record_.last_seen_in[number] = location.place;
        }
    if (record_.left.empty()) return;
    record_.ending = processes::Record::Ending::unfinished;
    if (has_clock() || !record_.ended.empty() || !record_.deaf.empty()) return;
    if (is_tracked() && has_onlooker_)
        return give_up(
            "a worker keeps looking at a pending message and leaves it, however far the broker's "
            "clock advances: in real time, timers on the worker's own clock are not tested");
    // A library may well recover the message later, by a timer of its own.
    const auto may_have_timers = [&](const Worker& worker) {
        return worker.is_served() && worker.child->activity().threads > 1 &&
               !blocks_for_ever(worker);
    };
    if (!is_tracked() && (has_background_ || std::ranges::any_of(pool.workers(), may_have_timers)))
        give_up(
            fmt::format("a message stayed in '{}' for {} s: if the library recovers it later, "
                        "shorten that timer for the test or raise --patience",
                        processes::masked(record_.last_seen_in.at(record_.left.front())),
                        setup.patience.count()));
}

bool Trial::waits(Moment::duration limit, std::string_view what) {
    if (quiet() >= limit) return false;
    waiting_for_ = std::string(what);
    return true;
}

bool Trial::waits_once(const std::string& name, Moment::duration limit,
                       Moment::duration short_limit, std::string_view what) {
    if (waits(seen.futile_waits.contains(name) ? std::min(limit, short_limit) : limit, what))
        return true;
    seen.futile_waits.insert(name);
    return false;
}

}  // namespace redeliver::bridge
