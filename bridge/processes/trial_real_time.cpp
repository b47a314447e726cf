// Skipping time on the broker's clock alone, for workers that keep the machine's. Idle thresholds,
// leases and locks pass at once, and the workers' own timers are waited for.

#include <algorithm>

#include <fmt/format.h>

#include "bridge/processes/trial.h"

namespace redeliver::bridge {
using namespace std::chrono_literals;
namespace {

/// Each skip is ten times as long as the one before. After this many, no worker will react.
constexpr std::uint32_t max_idle_skips = 3;
/// A message that fails at every delivery is given up after this many.
constexpr std::uint32_t max_skips = 30;

}  // namespace

bool Trial::offers_recovery_in_real_time(const Messages& left) {
    const bool has_workers = std::ranges::any_of(pool.workers(), &Worker::is_served);
    if (!has_workers && paused_ && skips_in_pause_ == 0) skip_past_threshold();
    if (!has_workers) return false;
    return is_tracked() ? offers_claims(left) : offers_library_recovery(left);
}

bool Trial::offers_claims(const Messages& left) {
    if (wakes_batching_reader()) return true;
    // Many workers look for abandoned messages by a timer, which follows the machine's clock.
    if (idle_skips_ > 0 && !has_looked_ && !left.empty() && is_anybody_awake() &&
        waits_once("claim", setup.patience, seen.has_claims ? 1s : 0s,
                   "a worker to claim a pending message"))
        return true;
    if (paused_ && skips_in_pause_ >= 2) return false;
    if (idle_skips_ < max_idle_skips && skips_ < max_skips) {
        skip_past_threshold();
        return true;
    }
    // A message that nobody has read needs no claim, only a reader that is backing off.
    for (const std::uint32_t number : left)
        if (std::ranges::count(locations_.at(number), model::Item::State::unread,
                               &processes::Location::state) > 0)
            return !paused_ && is_anybody_awake() &&
                   waits_once("unread", setup.patience, 1s,
                              "a worker to read " + record_.keys[number - 1]);
    return false;
}

bool Trial::offers_library_recovery(const Messages& left) {
    const Milliseconds interval = std::max<Milliseconds>(2 * seen.gap, 1s);
    std::string place;
    for (const processes::Location& location : locations_[left.front()])
        if (place.empty() || is_unfinished(location)) place = location.pattern;
    const std::string name = (paused_ ? "pause " : "recovery ") + place;
    // A finding is confirmed only by the full wait.
    const bool is_short = seen.futile_waits.contains(name) &&
                          (paused_ || plan_.processes == processes::Processes::kept);
    const Milliseconds limit = std::min<Milliseconds>(
        setup.patience, is_short || !is_anybody_awake() ? 4 * interval : 24h);
    // The last skip also expires records that must outlast the library's own timers, so it is late.
    const Milliseconds due =
        idle_skips_ + 1 == max_idle_skips ? limit / 2 : std::min(idle_skips_ * interval, limit / 3);
    if (idle_skips_ < max_idle_skips && skips_ < max_skips && quiet() >= due) {
        skip_past_threshold();
        return true;
    }
    if (waits(limit, fmt::format("a worker to recover {} from '{}'", record_.keys[left.front() - 1],
                                 place)))
        return true;
    seen.futile_waits.insert(name);
    return false;
}

/// A worker that collects a batch returns to its messages when its blocking read ends, which is
/// long before others may claim them.
bool Trial::wakes_batching_reader() {
    Worker* next = nullptr;
    Milliseconds shortest = Milliseconds::max();
    for (Worker& worker : pool.workers()) {
        if (!worker.is_served() || worker.in_hand.empty() ||
            woken_batchers_.contains(worker.client))
            continue;
        for (const ConnectionId id : worker.waiting)
            if (const auto timeout = timeout_of(id); timeout && *timeout < shortest) {
                next = &worker;
                shortest = *timeout;
            }
    }
    if (!next) return false;
    woken_batchers_.insert(next->client);
    skip_time(shortest);
    wake_readers(*next, false);
    moved_ = now();
    return true;
}

void Trial::skip_time(Milliseconds time) {
    if (!broker.has_own_clock()) return;
    effects.keep_expiring([&] { set_broker_time(broker_time_ + time); });
    record_.skipped += time;
}

void Trial::skip_past_threshold() {
    // Where no claim has shown a threshold, a worker may still have one.
    Milliseconds time = std::min<Milliseconds>(seen.longest_threshold.value_or(60s), 24h * 365);
    for (std::uint32_t i = 0; i < idle_skips_; ++i) time *= 10;
    time += 1s;
    if (idle_skips_ + 1 == max_idle_skips)
        time = std::max<Milliseconds>(
            {time, setup.horizon.value_or(processes::default_horizon), latest_expiry()});
    skip_time(time);
    record_.waited_on_broker = (idle_skips_ == 0 ? 0ms : record_.waited_on_broker) + time;
    ++skips_;
    ++idle_skips_;
    ++skips_in_pause_;
    has_looked_ = false;
    fruitless_.clear();
    if (broker.has_own_clock())
        log_event(processes::Event::Kind::time_passed, "", 0,
                  fmt::format("{} s pass", std::chrono::ceil<std::chrono::seconds>(time).count()));
    bool will_look = false;
    for (Worker& worker : pool.workers()) {
        if (!worker.is_served()) continue;
        will_look |= !blocks_for_ever(worker);
        worker.forget_polls();
        wake_readers(worker, false);
        for (auto& [number, hold] : worker.in_hand)
            hold.is_outdated = is_tracked() && hold.was_fetched && !worker.is_retrying &&
                               worker.child->activity().threads > 1;
    }
    if (!is_tracked()) return;
    moved_ = now();
    // A worker that blocks for ever looks at old messages only when a new one arrives.
    if (!will_look && !broker.pushes() && std::ranges::any_of(pool.workers(), &Worker::is_served))
        publish({add_message(numbers.reserve(1), false, false)});
}

/// Ends blocking reads as if their time were over. Unless `wakes_all`, only those with a timeout.
void Trial::wake_readers(Worker& worker, bool wakes_all) {
    std::erase_if(worker.waiting, [&](ConnectionId id) {
        const model::Request* const request = gate.find(id) ? gate.request(id) : nullptr;
        if (!request || request->role != model::Request::Role::waiting) return true;
        if (!request->timeout && !wakes_all) return false;
        gate.execute(id);
        worker.heard = now();
        poll_timeout_ = 0ms;
        return true;
    });
}

bool Trial::blocks_for_ever(const Worker& worker) {
    return !worker.waiting.empty() && std::ranges::none_of(worker.waiting, [&](ConnectionId id) {
        return timeout_of(id).has_value();
    });
}

/// False if every worker is a single thread in a read without a timeout. No timer can fire there.
bool Trial::is_anybody_awake() {
    return std::ranges::any_of(pool.workers(), [&](const Worker& worker) {
        return worker.is_served() &&
               !(blocks_for_ever(worker) && worker.child->activity().awaits_one_reply);
    });
}

}  // namespace redeliver::bridge
