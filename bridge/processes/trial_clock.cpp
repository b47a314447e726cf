// Skipping time on the clocks of the workers and the broker together.
//
// A step of the clock goes at least to the next deadline that a worker or the broker has. The
// longer nothing happens, the more deadlines one step may pass, so that hours take seconds. Between
// two steps, every worker runs until it sleeps again.

#include <algorithm>
#include <thread>

#include <fmt/format.h>

#include "bridge/processes/trial.h"

namespace redeliver::bridge {
using namespace std::chrono_literals;
using processes::Event;

/// Skips time until the horizon has passed without progress. Returns false once it has. For a
/// recovery, `situation` says where the message is and who has had it.
bool Trial::awaits_horizon(Awaited awaited, std::string_view what, const std::string& situation) {
    if (!stretch_ || stretch_->awaited != awaited) {
        end_stretch(RecoveryHistory::Result::unknown);
        stretch_ = Stretch{.awaited = awaited, .situation = situation, .began = record_.skipped};
    }
    waiting_for_ = std::string(what);
    Stretch& stretch = *stretch_;
    const Milliseconds horizon =
        setup.horizon.value_or(broker.pushes() ? short_horizon : processes::default_horizon);
    const Milliseconds elapsed =
        record_.skipped - stretch.began - stretch.broker_lead.value_or(0ms);
    const bool is_for_message = awaited == Awaited::recovery || awaited == Awaited::effect;
    if (is_for_message && !paused_ && elapsed >= horizon && !stretch.broker_lead) {
        const Milliseconds threshold = seen.longest_threshold.value_or(0ms);
        stretch.broker_lead =
            std::max(latest_expiry(), threshold >= horizon ? threshold + 1s - horizon : 0ms);
        skip_time(*stretch.broker_lead);
        log_skipped_time(*stretch.broker_lead, true);
    }

    // Some libraries recover messages at every thousandth poll, and not after a certain time. So
    // the second half of the horizon has thousands of steps, unless those have been in vain before.
    using Result = RecoveryHistory::Result;
    const bool is_looping = rounds_ > max_rounds;
    const bool is_polled = std::ranges::any_of(pool.workers(), [](const Worker& worker) {
        return worker.is_served() && worker.has_read_since_skip;
    });
    if (awaited == Awaited::recovery && elapsed >= horizon / 2 && elapsed < horizon &&
        !is_looping && (is_polled || stretch.earlier) &&
        stretch.earlier.value_or(Result::pending) == Result::pending) {
        stretch.earlier = seen.recoveries->claim(stretch.situation);
        if (stretch.earlier == Result::pending) {
            // The trial that finds out needs the processor.
            poll_timeout_ = 50ms;
            return true;
        }
    }
    const Milliseconds thorough_until = is_looping ? 0ms
                                        : stretch.earlier == Result::fruitful
                                            ? horizon + horizon / 2
                                        : stretch.earlier == Result::unknown ? horizon
                                                                             : 0ms;
    // Workers need time to notice what has expired.
    const Milliseconds end =
        std::max(thorough_until, horizon + (stretch.broker_lead > 0ms ? horizon / 2 : 0ms));
    if (nudges_blocked_workers(elapsed, end)) return true;
    if (elapsed >= end) {
        // The workers must have had their look at the last step.
        if (!are_all_asleep()) return true;
        if (stretch.earlier == Result::unknown) {
            stretch.earlier = Result::futile;
            seen.recoveries->set(stretch.situation, Result::futile);
        }
        record_.waited = elapsed;
        record_.waited_on_broker = record_.skipped - stretch.began;
        return false;
    }

    constexpr int thorough_steps = 7200;
    const int growth = awaited == Awaited::recovery && !is_looping ? 10 : 5;
    const Milliseconds least = std::clamp<Milliseconds>(
        elapsed < thorough_until ? horizon / thorough_steps : elapsed / growth, 250ms,
        seen.longest_step.value_or(horizon + 250ms));
    const Milliseconds goal = elapsed < horizon / 2 ? horizon / 2
                              : elapsed < horizon   ? horizon
                                                    : end;
    // Even with no deadline in sight it takes several steps, in case one was missed.
    advance(least, std::min<Milliseconds>(goal - elapsed, std::max(least, elapsed + 1s)));
    return true;
}

/// `result` counts if this trial was the first to wait thoroughly in its situation.
void Trial::end_stretch(RecoveryHistory::Result result) {
    if (stretch_ && stretch_->earlier == RecoveryHistory::Result::unknown)
        seen.recoveries->set(stretch_->situation, result);
    stretch_.reset();
}

/// The time until the last lock or lease in the broker has expired. Data that expires within
/// minutes is being renewed, and data that stays for more than a month is meant to stay.
Trial::Milliseconds Trial::latest_expiry() {
    const Messages left = unfinished();
    Milliseconds latest = 0ms;
    // A retry queue or a visibility timeout may outlast the horizon.
    if (const auto due = broker.next_deadline())
        latest = std::clamp<Milliseconds>(std::chrono::ceil<Milliseconds>(*due - broker_time_), 0ms,
                                          31 * 24h);
    for (const model::Place& place : broker.places()) {
        if (place.expires_in <= 10min || place.expires_in > 31 * 24h) continue;
        const auto is_of_finished_message = [&](const auto& each) {
            const auto& [number, list] = each;
            return record_.effects.contains(number) && std::ranges::count(left, number) == 0 &&
                   std::ranges::any_of(list, [&](const processes::Location& location) {
                       return location.is_own && location.place == place.name;
                   });
        };
        if (std::ranges::none_of(locations_, is_of_finished_message))
            latest = std::max<Milliseconds>(latest, *place.expires_in + 1s);
    }
    return latest;
}

/// A worker that blocks for ever looks at old messages only when a new one arrives.
bool Trial::nudges_blocked_workers(Milliseconds elapsed, Milliseconds end) {
    const Milliseconds due =
        stretch_->nudges == 0
            ? std::min<Milliseconds>(seen.longest_threshold.value_or(60s) + 1s, end)
            : end;
    const auto looks_by_itself = [&](const Worker& worker) {
        return worker.is_served() && !blocks_for_ever(worker);
    };
    if (!is_tracked() || broker.tracks_deliveries() || stretch_->awaited != Awaited::recovery ||
        stretch_->nudges >= 2 || elapsed < due ||
        std::ranges::any_of(pool.workers(), looks_by_itself))
        return false;
    ++stretch_->nudges;
    nudge_ = add_message(numbers.reserve(1), false, false);
    publish({nudge_});
    return true;
}

/// Takes one step to the next deadline, within these limits, if the workers are ready for it.
void Trial::advance(Milliseconds least, Milliseconds most) {
    if (!are_all_asleep()) return;
    // Every member must get to send a heartbeat before its session ends.
    if (groups) most = std::min({most, groups->session_timeout() / 3, Milliseconds(10s)});
    // A fetch of kafka-go times out after 10 s, even if its response has come.
    const auto is_go = [](const Worker& each) {
        return each.clock && each.clock->has_go_process();
    };
    if (groups && std::ranges::any_of(pool.workers(), is_go))
        most = std::min<Milliseconds>(most, 5s);
    most = std::min(most, broker.longest_time_step().value_or(most));
    const Milliseconds deadline = next_deadline();
    const Milliseconds step = std::min(std::max(deadline, least), most);
    if (!is_skipping()) {
        ++rounds_;
        fruitless_.clear();
    }
    for (Worker& worker : pool.workers()) {
        if (!worker.clock) continue;
        if (worker.clock->has_kernel_timers()) {
            pool.check_clock();
            if (!has_clock()) return repeat("a worker's timers run in the kernel");
        }
        worker.clock->prepare_for(pool.ahead() + step);
    }
    skip_time(step);
    gate.add_skipped_time(step);
    // The broker's heartbeat must be there before the workers look for it.
    pass_worker_time(step);
    if (broker.pushes()) gate.send_unasked(broker);
    std::vector<const Worker*> answered;
    for (Worker& worker : pool.workers())
        if (worker.is_served() && prepare_for_step(worker, step, step - deadline > 500ms))
            answered.push_back(&worker);
    pool.set_ahead(pool.ahead() + step);
    // Kafka's clients fetch in the background, and an empty response ends nobody's wait.
    for (const Worker* const worker : answered)
        if (!groups && worker->is_served()) await_hand_over(*worker);
    for (const Worker& worker : pool.workers())
        if (worker.clock) worker.clock->release_timeouts();

    log_skipped_time(step, false);
    are_asleep_ = false;
    ++skips_;
    ++skips_in_pause_;
    skipping_since_ = moved_;
    last_skip_ = now();
    poll_timeout_ = 0ms;
}

/// Ends the reads that time out in this step, so that the worker's own timeouts do not fire.
/// Returns whether there were any.
bool Trial::prepare_for_step(Worker& worker, Milliseconds step, bool overshoots) {
    if (std::exchange(worker.has_read_since_skip, false) || worker.waits_for_messages)
        worker.overshoot = overshoots ? step : 0ms;
    if (overshoots) {
        worker.reads = 0;
        worker.must_read_again = true;
    }
    std::size_t ended = 0;
    // A fault at one of these reads may end the worker, which empties the list.
    for (const ConnectionId id : std::vector(worker.waiting)) {
        const auto timeout = timeout_of(id);
        if (!timeout || now() - gate.find(id)->asked_at + gate.find(id)->skipped < *timeout)
            continue;
        std::erase(worker.waiting, id);
        gate.execute(id);
        finish_request(id, worker);
        ++ended;
    }
    // Another thread may be processing the message, and nothing shows it.
    const bool may_be_claimed = stretch_ && is_tracked() && seen.shortest_threshold &&
                                record_.skipped - stretch_->began > *seen.shortest_threshold;
    if (!may_be_claimed || worker.is_retrying || disturbed_.contains(worker.client))
        return ended > 0;
    for (auto& [number, hold] : worker.in_hand)
        if (hold.was_fetched && number != record_.poison && !std::exchange(hold.is_old, true))
            hold.is_outdated = worker.child->activity().threads > 1;
    return ended > 0;
}

/// How long one of a worker's `waiting` reads blocks. Since the last poll, a step of the clock may
/// have ended the read or closed its connection.
std::optional<Trial::Milliseconds> Trial::timeout_of(ConnectionId id) {
    const model::Request* const request = gate.find(id) ? gate.request(id) : nullptr;
    return request ? request->timeout : std::nullopt;
}

/// One thread may read a reply and hand it to another, which waits for it with a timeout. That
/// timeout must not fire first.
void Trial::await_hand_over(const Worker& worker) {
    if (worker.is_spinning || worker.clock->next_deadline().value_or(1s) > 0ms) return;
    const Moment limit = now() + 1s;
    // One look can miss a thread that wakes another and then sleeps.
    for (int idle_looks = 0; idle_looks < 2 && now() < limit;) {
        idle_looks = worker.child->runs() ? 0 : idle_looks + 1;
        if (idle_looks == 0) std::this_thread::sleep_for(50us);
    }
}

/// Whether every worker has done all that was due, and waits again.
bool Trial::are_all_asleep() {
    if (are_asleep_) return true;
    const auto waited = now() - std::max(last_skip_, moved_);
    for (Worker& worker : pool.workers()) {
        if (!worker.is_served() || !worker.clock) continue;
        const bool is_due = worker.clock->next_deadline().value_or(1s) <= 0ms;
        // No slice of a wait is as long as this, so that thread has stopped waiting.
        if (is_due && waited > 60ms && !worker.child->runs()) worker.clock->forget_overdue();
        if (!is_due && !worker.child->runs()) {
            worker.is_spinning = false;
            continue;
        }
        // A worker that polls or reconnects without a pause is never seen to sleep.
        const bool is_polling = worker.repeats > repeats_at_skip_[worker.client] + 20;
        // A member that only lacks the processor would miss its heartbeats, so it gets longer.
        if (groups && waited < (worker.is_spinning || is_polling ? 100ms : 3s)) return false;
        worker.is_spinning |= waited > (is_polling ? 20ms : outage_ ? 250ms : 1s + work_time());
        if (!worker.is_spinning || (!is_polling && waited < 2ms)) return false;
    }
    if (std::ranges::none_of(pool.workers(), &Worker::is_spinning) &&
        (gate.has_input() || std::ranges::any_of(protocols, &model::Protocol::owes_reply)))
        return false;
    for (const Worker& worker : pool.workers()) repeats_at_skip_[worker.client] = worker.repeats;
    return are_asleep_ = true;
}

Trial::Milliseconds Trial::next_deadline() {
    Moment::duration next = 366 * 24h;
    if (const auto due = broker.next_deadline())
        next = std::min<Moment::duration>(next, *due - broker_time_);
    for (const Worker& worker : pool.workers()) {
        if (!worker.is_served()) continue;
        next =
            worker.is_spinning ? 0ms : std::min(next, worker.clock->next_deadline().value_or(next));
        for (const ConnectionId id : worker.waiting)
            if (const auto timeout = timeout_of(id)) {
                const Gate::Connection& connection = *gate.find(id);
                next =
                    std::min(next, *timeout - (now() - connection.asked_at) - connection.skipped);
            }
    }
    return std::max(std::chrono::ceil<Milliseconds>(next), 1ms);
}

/// Steps that follow each other are one event.
void Trial::log_skipped_time(Milliseconds time, bool is_on_broker_alone) {
    if (time == 0ms) return;
    std::vector<Event>& events = record_.events;
    const bool continues = !is_on_broker_alone && skip_event_ > 0 && skip_event_ == events.size();
    const auto tables = continues ? events.back().tables : nullptr;
    if (continues) events.pop_back();
    logged_time_ = time + (continues ? logged_time_ : 0ms);
    log_event(Event::Kind::time_passed, "", 0,
              fmt::format("{} pass{}", processes::time_text(logged_time_),
                          is_on_broker_alone ? " in the broker" : ""));
    if (!events.back().tables) events.back().tables = tables;
    skip_event_ = is_on_broker_alone ? 0 : events.size();
}

/// A long step can fire a timeout that would never fire in real time. If the worker has exited or
/// stopped reading right after one, the trial is repeated with shorter steps.
bool Trial::blames_clock(const Worker& worker) {
    constexpr std::uint32_t max_limits = 3;
    if (groups || worker.overshoot == 0ms || seen.step_limits >= max_limits) return false;
    ++seen.step_limits;
    // If halving the step has not helped, the timeout may be far shorter.
    seen.longest_step = std::max<Milliseconds>(worker.overshoot / (1 << seen.step_limits), 250ms);
    repeat("a step of the clock was too long for " + worker.name);
    return true;
}

}  // namespace redeliver::bridge
