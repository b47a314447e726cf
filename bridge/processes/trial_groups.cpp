// When a trial with consumer groups is over, and the faults that hold a request while time passes.
//
// Lag says little here: a committed message may not be done, and a finished one may never be
// committed. The timers that matter are in the clients, so time passes in steps that are shorter
// than a session, for as long as something is missing. After a fault, one more message shows that
// the partition is not held up.

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "bridge/processes/trial.h"

namespace redeliver::bridge {
using namespace std::chrono_literals;

using processes::Fault;
using processes::Location;

std::uint16_t Trial::port_of(const Worker& worker) const {
    return gate.port_of(worker.client, broker);
}

void Trial::settle_groups() {
    if (publisher_ || awaits_lasting_fault() || awaits_processes()) return;
    if (quiet() < 2ms || awaits_servers() || !are_all_asleep() || awaits_outage()) return;
    if (message_count_ == 0) return settle_group_start_up();
    relocate();
    for (const auto& [number, list] : locations_)
        for (const Location& location : list)
            if (location.state != model::Item::State::untracked)
                effects.add_queue(location.pattern);
    if (held_) return settle_held_request();
    if (!postponed_.empty()) {
        if (!awaits_members()) publish(std::exchange(postponed_, {}));
        return;
    }
    if (!recount_effects()) return;
    const Messages missing = missing_effects();
    if (may_work_unseen(missing) || awaits_members() || awaits_progress(missing) || is_over_)
        return;
    if (paused_) {
        has_given_up_on_members_ = false;
        return resume();
    }
    if (publishes_late_duplicate() || awaits_group_probe(missing) || is_over_) return;
    finish_group_trial();
}

void Trial::settle_group_start_up() {
    if (!record_.ended.empty() && !record_.was_struck) {
        is_over_ = true;
        return;
    }
    // A worker that ignores the clock would lose its session in the first steps.
    if (!seen.has_baseline && skips_ == 0) pool.check_clock();
    clock_runs_ = !has_clock();
    if (awaits_members()) return;
    if (const auto unfetched = unfetched_partition())
        return give_up(fmt::format(
            "the consumer group is stable, but redeliver waited in vain for {}", *unfetched));
    if (!strangers().empty() || !groups->is_balanced())
        return give_up(broker.can_publish()
                           ? "the workers' consumer group never settled with an owner that reads "
                             "each partition"
                           : broker.why_cannot_publish());
    settle_start_up();
}

/// Lets time pass. Returns false once `limit` has passed without progress in this situation.
bool Trial::passes_time(Milliseconds limit, const std::string& what) {
    if (!stretch_ || stretch_->situation != what)
        stretch_ = Stretch{.awaited = Awaited::readers, .situation = what, .began = clock_time()};
    const Milliseconds elapsed = clock_time() - stretch_->began;
    if (elapsed >= limit) {
        record_.waited = std::max(record_.waited, elapsed);
        return false;
    }
    waiting_for_ = what;
    if (!has_clock()) return true;
    const Milliseconds step = std::min<Milliseconds>(measures_retry_delay() ? 1s
                                                     : elapsed < 30s        ? 3s
                                                                            : 10s,
                                                     limit - elapsed);
    advance(step, step);
    return true;
}

Trial::Milliseconds Trial::clock_time() const {
    return has_clock() ? record_.skipped : std::chrono::floor<Milliseconds>(trial_time());
}

Trial::Milliseconds Trial::group_horizon() const {
    if (!has_clock()) return setup.patience;
    return setup.horizon.value_or(short_horizon);
}

/// Long enough for a commit by timer, and for a worker that has lost its partition to notice.
Trial::Milliseconds Trial::commit_time() const {
    return has_clock() ? std::max<Milliseconds>(15s, 2 * seen.commit_delay)
                       : std::max(work_time(), 2 * seen.commit_delay);
}

std::vector<Worker*> Trial::strangers() {
    std::vector<Worker*> found;
    for (Worker& worker : pool.workers())
        if (worker.is_served() && !groups->is_member(port_of(worker))) found.push_back(&worker);
    return found;
}

/// Waits until every worker is a member, and every partition is being read.
bool Trial::awaits_members() {
    if (has_given_up_on_members_ || std::ranges::none_of(pool.workers(), &Worker::is_served) ||
        (strangers().empty() && groups->is_balanced()))
        return false;
    // A member that has gone unnoticed holds up a rebalance until its session ends.
    const Milliseconds limit = std::max(group_horizon(), groups->session_timeout() + 20s);
    has_given_up_on_members_ = !passes_time(limit, "the consumer group to rebalance");
    waiting_for_ = unfetched_partition().value_or(waiting_for_);
    return !has_given_up_on_members_;
}

/// What a stable group still lacks, in the form of `waiting_for_`.
std::optional<std::string> Trial::unfetched_partition() {
    const auto found = strangers().empty() ? groups->unfetched_partition() : std::nullopt;
    for (const Worker& worker : pool.workers())
        if (found && worker.child && port_of(worker) == found->owner)
            return fmt::format("{}, which owns partition {} of '{}' and never fetches it",
                               worker.name, found->partition, found->topic);
    return {};
}

/// Returns false if something has happened meanwhile.
bool Trial::recount_effects() {
    const Moment before = moved_;
    if (effects.runs_a_command() && now() < next_count_ &&
        counted_for_ == std::pair(moved_, skips_))
        return true;
    const std::size_t known = record_.effects.size();
    count_effects([&] { serve(); });
    counted_for_ = {before, skips_};
    next_count_ = now() + 50ms;
    if (record_.effects.size() > known) {
        last_work_ = trial_time();
        if (is_baseline() && skips_ == 0 && has_counted_)
            seen.lateness = std::max(seen.lateness, std::chrono::ceil<Milliseconds>(quiet()));
    }
    const auto has_effect = [&](std::uint32_t number) { return record_.effects.contains(number); };
    if (!first_effect_ && std::ranges::any_of(expected_, has_effect)) first_effect_ = clock_time();
    has_counted_ = true;
    return !is_over_ && moved_ == before;
}

processes::Messages Trial::missing_effects() const {
    Messages missing;
    for (const std::uint32_t number : expected_) {
        const auto lacks = [&](const auto& place) { return !place.second.contains(number); };
        if (std::ranges::count(second_round_, number) > 0) continue;
        if (!record_.effects.contains(number) ||
            std::ranges::any_of(record_.effects_by_place, lacks))
            missing.push_back(number);
    }
    return missing;
}

/// A worker may be waiting for a server that redeliver does not see. If time were skipped now, its
/// session could end in the middle of healthy work.
bool Trial::may_work_unseen(const Messages& missing) {
    if (is_skipping()) return false;
    const bool is_in_progress = std::ranges::any_of(
        missing, [&](std::uint32_t number) { return is_with_live_worker(number); });
    const bool is_held = std::ranges::any_of(pool.workers(), [](const Worker& worker) {
        return worker.is_served() && !worker.in_hand.empty();
    });
    if (!is_in_progress && !is_held) return waits(10ms, "late work");
    return waits(is_in_progress && !seen.has_baseline ? setup.patience : work_time(),
                 "a worker to finish its work");
}

/// Waits for effects that are missing, for commits, and after a fault for late duplicates.
bool Trial::awaits_progress(const Messages& missing) {
    if (has_given_up_on_members_ || group_probe_ > 0 ||
        std::ranges::none_of(pool.workers(), &Worker::is_served))
        return false;
    // A worker that is paused keeps what the others cannot take over.
    const Milliseconds horizon = paused_ ? commit_time() : group_horizon();
    for (const std::uint32_t number : unfinished()) {
        // Some clients never repeat a commit that has failed.
        const bool is_open = std::ranges::any_of(locations_[number], [&](const Location& each) {
            return is_unfinished(each) && !offered_.contains(each.record);
        });
        if (!is_open || (seen.futile_waits.contains("commit") && record_.effects.contains(number)))
            continue;
        if (passes_time(horizon, "a commit of " + record_.keys[number - 1])) return true;
        if (is_baseline() && missing.empty() && !poison) seen.futile_waits.insert("commit");
        return false;
    }
    for (const std::uint32_t number : missing)
        if (is_with_live_worker(number) &&
            std::ranges::none_of(locations_[number], [&](const Location& location) {
                return is_named_for_failures(location);
            }))
            return passes_time(horizon, "the effect of " + record_.keys[number - 1]);
    return (plan_.fault || !missing.empty()) && passes_time(commit_time(), "late work");
}

/// A client's own threads keep its session alive while the worker's loop is stuck.
bool Trial::awaits_group_probe(const Messages& missing) {
    // Effects that show no key would be counted for the trial's message.
    if (!plan_.fault || has_given_up_on_members_ || seen.needs_single_messages ||
        std::ranges::none_of(pool.workers(), &Worker::is_served))
        return false;
    if (group_probe_ == 0) {
        if (!missing.empty()) return false;
        group_probe_ = add_message(numbers.reserve(1), false, false);
        is_single_ = false;
        publish({group_probe_});
        return true;
    }
    if (record_.effects.contains(group_probe_) ||
        std::ranges::count(unfinished(), group_probe_) == 0)
        return false;
    const std::string what = "a worker to take " + record_.keys[group_probe_ - 1];
    if (passes_time(std::max<Milliseconds>(group_horizon(), 60s), what)) return true;
    has_given_up_on_members_ = true;
    return false;
}

void Trial::finish_group_trial() {
    const Moment before = moved_;
    count_effects([&] { serve(); });
    if (is_over_ || moved_ != before) return;
    if (is_baseline()) learn_resting_places();
    if (has_given_up_on_members_) {
        std::vector<Worker*> deaf = strangers();
        const auto served = std::ranges::count_if(pool.workers(), &Worker::is_served);
        record_.is_deafness_hidden = !deaf.empty() && std::ssize(deaf) < served;
        for (const Worker& worker : pool.workers()) {
            if (!worker.is_served() || (!deaf.empty() && std::ranges::count(deaf, &worker) == 0))
                continue;
            record_.deaf.push_back({worker.name, worker.log});
            log_event(processes::Event::Kind::deaf, worker.name, 0,
                      "is alive and takes no message");
        }
    }

    Messages left = unfinished();
    const Messages missing = missing_effects();
    std::erase_if(left, [&](std::uint32_t number) {
        return number == record_.poison ? is_set_aside(number)
                                        : std::ranges::count(missing, number) == 0;
    });
    note_new_group(missing, left);
    follow_missing(missing);
    if (left.empty()) check_poison();
    record_.effects.erase(group_probe_);
    if (!has_clock() && !left.empty() && record_.ended.empty() && record_.deaf.empty())
        return give_up(
            fmt::format("a message was not processed within {} s: if it is retried later, "
                        "shorten that delay for the test or raise --patience",
                        setup.patience.count()));
    leave_unfinished(left);
}

/// A worker may take another group at each start. What only a group without members has not
/// committed is lost, because nobody will read it.
void Trial::note_new_group(const Messages& missing, Messages& left) {
    const std::map<std::string, bool> now_reading = groups->groups_of_source();
    const auto is_new = [&](const auto& group) { return !first_groups_.contains(group.first); };
    const auto is_deserted = [&](const auto& group) { return !is_new(group) && !group.second; };
    record_.has_new_group = plan_.fault && std::ranges::any_of(now_reading, is_new);
    if (!record_.has_new_group || std::ranges::none_of(now_reading, is_deserted)) return;
    std::erase_if(left, [&](std::uint32_t number) {
        return std::ranges::count(missing, number) > 0 && !is_with_live_worker(number);
    });
}

/// Remembers which commits the workers have tried, and how long after the work they come.
void Trial::note_group_step(const Exchange& exchange, const model::Request& request) {
    using Meaning = model::Request::Meaning;
    note_forwarding(exchange, request);
    for (const std::string& id : request.item_ids) {
        if (request.meaning == Meaning::reads) offered_.erase(id);
        if (request.meaning == Meaning::settles) offered_.insert(id);
    }
    const auto delay = std::chrono::ceil<Milliseconds>(trial_time() - last_work_);
    if (is_baseline() && request.meaning == Meaning::settles)
        seen.commit_delay = std::max(seen.commit_delay, delay);
    last_work_ = trial_time();
}

void Trial::hold_request(Fault fault, ConnectionId id, Worker& worker) {
    if (held_) release_request();
    held_ = HeldRequest{fault,       id, &worker, worker.client, exchanges_.at(id).messages.back(),
                        clock_time()};
    if (fault != Fault::joined || pool.spare().child) return;
    pool.start(pool.spare());
    record_.logs.push_back(pool.spare().log);
    log_event(processes::Event::Kind::started, pool.spare().name, 0, "starts");
}

void Trial::settle_held_request() {
    const HeldRequest& held = *held_;
    const bool is_committed = std::ranges::count(unfinished(), held.message) == 0;
    // The default of auto.commit.interval.ms is 5 s, and that of a heartbeat 3 s.
    const Milliseconds late = has_clock() ? std::max<Milliseconds>(7s, 2 * seen.commit_delay)
                                          : work_time() + 2 * seen.commit_delay;
    const Milliseconds length =
        held.fault == Fault::killed_late ? (is_committed ? 0ms : late)
        : held.fault == Fault::joined
            ? 4s
            : std::max(groups->poll_interval(), groups->session_timeout()) + 10s;
    const Milliseconds left = length - (clock_time() - held.since);
    if (left <= 0ms || !held.worker->child || held.worker->client != held.client)
        return release_request();
    waiting_for_ = "the end of a request that is held";
    if (has_clock() && (is_skipping() || !waits(20ms, waiting_for_)))
        advance(left > 30s ? 10s : 2s, left > 30s ? 10s : 2s);
}

void Trial::release_request() {
    const HeldRequest held = *std::exchange(held_, std::nullopt);
    moved_ = now();
    stretch_.reset();
    if (!held.worker->child || held.worker->client != held.client) return;
    if (held.fault != Fault::killed_late) {
        log_event(processes::Event::Kind::resumed, held.worker->name, held.message, "goes on");
        return;
    }
    log_event(processes::Event::Kind::crashed, held.worker->name, held.message, "is killed");
    restart(*held.worker);
}

}  // namespace redeliver::bridge
