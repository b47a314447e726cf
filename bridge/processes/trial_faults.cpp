// Faults, and workers that start and end.

#include <algorithm>
#include <csignal>
#include <utility>

#include <fmt/format.h>

#include "bridge/processes/trial.h"

namespace redeliver::bridge {
using namespace std::chrono_literals;
using model::ServerFault;
using processes::Event;
using processes::Fault;

/// The request of a late step has been executed already. Any other request has not.
void Trial::inject(Fault fault, ConnectionId id, Worker& worker) {
    model::Protocol& server = *gate.find(id)->protocol;
    const bool is_executed = gate.find(id)->state != Gate::Connection::State::reading;
    Exchange& exchange = exchanges_.at(id);
    const bool fires_after =
        fault == Fault::killed_after || fault == Fault::answer_lost || fault == Fault::forgotten;
    if (!fires_after) log_fault(fault, id, worker);
    switch (fault) {
    case Fault::renamed:
        pool.stop(worker);
        pool.rename(worker);
        return restart(worker);
    case Fault::killed_before: return restart(worker);
    case Fault::request_lost: disturb(worker); return gate.cut(id);
    case Fault::paused:
        // One at a time, so that another worker is there to take over.
        if (paused_) resume();
        worker.child->signal(SIGSTOP);
        paused_.emplace(&worker, std::exchange(worker.state, Worker::State::paused));
        skips_in_pause_ = 0;
        if (groups) groups->end_sessions(port_of(worker));
        if (!broker.pushes()) return;
        // The delivery is on its way already, so the worker has it when it wakes up.
        if (!is_executed && gate.request(id)->meaning == model::Request::Meaning::reads) {
            gate.execute(id);
            finish_request(id, worker);
            gate.answer(id);
        }
        broker.client_paused(port_of(worker));
        disturb(worker);
        return;
    case Fault::terminated:
        worker.child->signal(SIGTERM);
        worker.state = Worker::State::leaving;
        terminated_at_ = now();
        break;
    case Fault::failed:
        server.inject(ServerFault::failed, id);
        disturb(worker);
        break;
    case Fault::memory_full:
        server.inject(ServerFault::memory_full, id);
        memory_full_.emplace(now(), record_.steps.size());
        disturb(worker);
        break;
    case Fault::timed_out:
    case Fault::cancelled:
    case Fault::broker_restarts:
    case Fault::failed_in_part:
    case Fault::ignored:
    case Fault::delivered_twice:
        for (const ServerFault each : std::set(gate.request(id)->faults))
            if (fault_of(each) == fault) server.inject(each, id);
        for (Worker& each : pool.workers())
            if (each.child && (&each == &worker || fault == Fault::broker_restarts)) disturb(each);
        break;
    case Fault::killed_late:
    case Fault::joined: return hold_request(fault, id, worker);
    case Fault::expelled:
        groups->end_sessions(port_of(worker));
        disturb(worker);
        break;
    case Fault::slow:
        if (groups) return hold_request(fault, id, worker);
        server.inject(ServerFault::slow, id);
        exchange.fault_after = fault;
        break;
    case Fault::short_outage:
    case Fault::long_outage:
        // A step that is known only by its result gets its reply first.
        if (is_executed) gate.answer(id);
        return begin_outage(fault, server);
    case Fault::published_twice:
    case Fault::empty_restart: break;
    case Fault::forgotten:
        if (!is_executed) broker.checkpoint();
        [[fallthrough]];
    case Fault::killed_after:
    case Fault::answer_lost: exchange.fault_after = fault; break;
    }
    if (!is_executed) gate.execute(id);
}

void Trial::inject_after(Fault fault, ConnectionId id, Worker& worker) {
    exchanges_.at(id).fault_after.reset();
    if (fault == Fault::slow) {
        if (slow_ && gate.find(slow_->first)) gate.answer(slow_->first);
        slow_.emplace(id, now());
        // The worker's own timeout follows the machine's clock, so the broker's must do so too.
        clock_runs_ = true;
        plan_.clock = processes::Clock::runs;
        // Messages grow old only from here on.
        for (Worker& each : pool.workers())
            for (auto& [number, hold] : each.in_hand) hold.since = now();
        sought_.clear();
        return;
    }
    log_fault(fault, id, worker);
    if (fault == Fault::killed_after) return restart(worker);
    disturb(worker);
    if (fault == Fault::answer_lost) return gate.cut(id);
    gate.answer(id);
    for (Worker& each : pool.workers()) {
        if (!each.child) continue;
        if (!each.waiting.empty()) disturb(each);
        for (const ConnectionId other : gate.connections_of(each.client))
            if (gate.find(other)->protocol == &broker) gate.cut(other);
    }
    broker.roll_back();
    relocate();
    log_tables();
}

void Trial::log_fault(Fault fault, ConnectionId id, const Worker& worker) {
    const processes::Step& step = *exchanges_.at(id).step;
    const bool kills =
        fault == Fault::killed_before || fault == Fault::killed_after || fault == Fault::renamed;
    const bool cuts = fault == Fault::request_lost || fault == Fault::answer_lost;
    const Event::Kind kind = kills                    ? Event::Kind::crashed
                             : cuts                   ? Event::Kind::cut
                             : fault == Fault::paused ? Event::Kind::paused
                                                      : Event::Kind::other_fault;
    Event& event = log_event(kind, worker.name, step.message,
                             fmt::format("{}: {}", info_of(fault).name, step.command));
    event.fault = fault;
    log_request(event, id);
}

/// The worker has seen an error. It may back off, and the trial is not over before it is back.
void Trial::disturb(Worker& worker) {
    worker.must_read_again = true;
    worker.waits_for_messages = worker.has_read_since_skip = false;
    worker.reads = 0;
    worker.overshoot = 0ms;
    end_stretch(RecoveryHistory::Result::unknown);
    worker.forget_polls();
    worker.heard = moved_ = now();
    disturbed_.insert(worker.client);
}

void Trial::resume() {
    const auto [worker, state] = *std::exchange(paused_, std::nullopt);
    if (worker->state != Worker::State::paused) return;
    if (resumed_ && resumed_->first->child) resumed_->first->child->signal(SIGCONT);
    resumed_.emplace(worker, now());
    worker->state = state;
    worker->must_read_again = has_clock() && skips_in_pause_ > 0;
    worker->has_read_since_skip = false;
    worker->overshoot = 0ms;
    end_stretch(RecoveryHistory::Result::unknown);
    worker->forget_polls();
    worker->heard = moved_ = now();
    idle_skips_ = 0;
    log_event(Event::Kind::resumed, worker->name, 0, "resumes");
}

/// If the worker woke up before its reply was there, its timeout would fire after skipped time.
void Trial::continue_resumed() {
    const auto [worker, since] = *resumed_;
    const auto is_unanswered = [&](ConnectionId id) {
        return gate.find(id)->number != 0 && std::ranges::count(worker->waiting, id) == 0;
    };
    if (worker->child && now() - since < 200ms &&
        std::ranges::any_of(gate.connections_of(worker->client), is_unanswered))
        return;
    if (worker->child && worker->state != Worker::State::paused) worker->child->signal(SIGCONT);
    resumed_.reset();
    worker->heard = moved_ = now();
}

void Trial::restart(Worker& worker) {
    pool.stop(worker);
    if (outage_) return outage_->absent.push_back(&worker);
    pool.start(worker);
    record_.logs.push_back(worker.log);
    moved_ = now();
    log_event(Event::Kind::started, worker.name, 0, "starts");
}

void Trial::check_for_exits() {
    for (Worker& worker : pool.workers()) {
        const auto end = worker.child ? worker.child->end() : std::nullopt;
        if (!end) continue;
        // What it sent just before it exited is still on its way to the server.
        const auto has_request = [&](ConnectionId id) {
            if (!gate.find(id)) return false;
            const model::Request* const request = gate.request(id);
            return request && request->role != model::Request::Role::waiting;
        };
        if (worker.is_served() &&
            std::ranges::any_of(gate.connections_of(worker.client), has_request))
            continue;
        // A launcher hides the signal. If the exit had another cause, it happens again.
        if (worker.is_armed) {
            seen.is_arming_unsafe = true;
            return repeat("a worker wrote something else before the step of a planned kill");
        }
        log_event(Event::Kind::ended, worker.name, 0, "exits with " + text(*end));
        moved_ = now();
        const bool was_leaving = worker.state == Worker::State::leaving;
        pool.stop(worker);
        if (worker.has_seen_outage && !was_leaving) {
            for (const auto& [key, connections] : cut_off_)
                if (key.first == worker.client) seen.fatal_outages.emplace(key.second->name());
            restart(worker);
            continue;
        }
        if (!was_leaving && is_skipping() && blames_clock(worker)) return;
        constexpr std::uint32_t max_restarts = 15;
        // Many workers exit if their start-up fails, and leave the rest to a supervisor.
        constexpr std::uint32_t max_failed_starts = 3;
        const bool is_supervised =
            setup.is_supervised && message_count_ > 0 && restarts_++ < max_restarts;
        const bool may_start_again =
            message_count_ == 0 && record_.was_struck && restarts_++ < max_failed_starts;
        seen.was_restarted |= is_supervised && !was_leaving;
        if (was_leaving || is_supervised || may_start_again)
            restart(worker);
        else
            record_.ended.push_back({worker.name, text(*end), worker.log});
    }
}

/// Ends the faults that last for a while. Returns whether one still does.
bool Trial::awaits_lasting_fault() {
    if (resumed_) return true;
    if (memory_full_) {
        const auto [since, steps] = *memory_full_;
        if (now() - since < 250ms && record_.steps.size() < steps + 10) return true;
        broker.heal(ServerFault::memory_full);
        memory_full_.reset();
        moved_ = now();
    }
    if (!slow_) return false;
    const auto [id, since] = *slow_;
    const Gate::Connection* const connection = gate.find(id);
    const auto duration = seen.longest_threshold ? *seen.longest_threshold + 1s : setup.patience;
    waiting_for_ = "the idle threshold, to end a slow reply";
    // A worker that has taken over may retry without pause for as long as it gets 409.
    const bool has_retried = record_.steps.back().occurrence > 10;
    if (connection && !connection->has_left && now() - since < duration && !has_retried)
        return true;
    for (model::Protocol* const protocol : protocols) protocol->heal(ServerFault::slow);
    slow_.reset();
    moved_ = now();
    if (connection) gate.answer(id);
    return true;
}

/// Returns whether a worker is still shutting down or starting up.
bool Trial::awaits_processes() {
    bool awaits = false;
    for (Worker& worker : pool.workers()) {
        if (worker.state == Worker::State::leaving) {
            // Ten seconds, as with `docker stop`.
            const bool is_known_to_stay = seen.futile_waits.contains("SIGTERM");
            if (now() - terminated_at_ > (is_known_to_stay ? work_time() + 1s : 10s)) {
                seen.futile_waits.insert("SIGTERM");
                restart(worker);
            } else if (now() > next_wake_) {
                // A worker in a blocking read notices the signal when the read ends.
                wake_readers(worker, true);
                next_wake_ = now() + 20ms;
            }
            waiting_for_ = worker.name + " to exit after SIGTERM";
            awaits = true;
        } else if (worker.state == Worker::State::starting) {
            // Newcomers go last, so that it does not matter how long they took to start.
            if (quiet() > 300ms || std::ranges::none_of(pool.workers(), [&](const Worker& other) {
                    return other.is_ready && awaits_next_request(other);
                }))
                worker.state = Worker::State::working;
            awaits = true;
        } else if (worker.is_served() && !has_started(worker)) {
            waiting_for_ = worker.name + " to start";
            awaits = true;
        }
    }
    return awaits;
}

/// A producer may connect to the broker only when it has something to send.
bool Trial::has_producer_started(const Worker& worker) const {
    const bool has_connected = std::ranges::any_of(protocols, [&](const model::Protocol* server) {
        return gate.has_connected(worker.client, *server);
    });
    return now() - worker.heard > (has_connected ? 100ms : 1000ms) &&
           (worker.repeats >= 3 || !worker.child->runs());
}

std::optional<std::string> Trial::trouble_with_other_broker() const {
    if (setup.broker || !broker.inputs().empty()) return {};
    const bool uses_broker = seen.servers.contains(std::string(broker.name()));
    for (const model::Protocol* const protocol : protocols) {
        const auto* const other = dynamic_cast<const model::Broker*>(protocol);
        if (!other || other == &broker || !seen.servers.contains(std::string(other->name())) ||
            (other->inputs().empty() && (uses_broker || setup.publish)))
            continue;
        if (!other->can_publish())
            return fmt::format("on {}, {}", other->name(), other->why_cannot_publish());
        return fmt::format("the workers read from {}: choose that broker with --broker",
                           other->name());
    }
    return {};
}

bool Trial::has_started(Worker& worker) {
    if (worker.is_ready) return true;
    if (!worker.connected && gate.has_connected(worker.client, broker)) worker.connected = now();
    const auto since = now() - worker.connected.value_or(now());
    // A worker that polls slowly, or only subscribes, shows nothing but that it has gone quiet.
    const bool is_silent = !is_tracked() && since > 2s && now() - worker.heard > 1s;
    worker.is_ready = worker.has_read || (!groups && worker.repeats >= 3 && since > 300ms) ||
                      (is_silent && !worker.child->activity().runs) ||
                      (setup.is_producer && has_producer_started(worker));
    if (worker.is_ready) {
        moved_ = now();
        return true;
    }
    const auto timeout =
        setup.start_timeout.value_or(std::max<std::chrono::seconds>(60s, setup.patience));
    if (now() - worker.started <= timeout) return false;
    if (const auto trouble = trouble_with_other_broker())
        give_up(*trouble);
    else if (groups && !broker.can_publish() && !broker.inputs().empty())
        give_up(broker.why_cannot_publish());
    else if (groups && worker.connected)
        give_up(
            fmt::format(
                "{} did not join a consumer group within {} s of its start: if it subscribes by a "
                "pattern, create a matching topic with --topic, and if it needs longer, raise "
                "--start-timeout",
                worker.name, timeout.count()) +
            (setup.publish ? "; if it only produces, add --producer" : ""));
    else
        give_up(
            worker.connected
                ? fmt::format("{} did not ask for messages within {} s of its start: if it needs "
                              "longer, raise --start-timeout",
                              worker.name, timeout.count())
                : fmt::format("{} did not connect to {} within {} s: it must use the address in "
                              "{}, and if it needs longer, raise --start-timeout",
                              worker.name, broker.name(), timeout.count(),
                              broker.address_variable()) +
                      (setup.broker ? "" : "; for another broker, name it with --broker") +
                      (setup.publish ? "; if it only produces, add --producer" : ""));
    return false;
}

}  // namespace redeliver::bridge
