#include "tester/trial/supervisor.h"

#include <algorithm>
#include <csignal>

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace redeliver::tester {

void Supervisor::start(Worker& worker, std::string_view reason) {
    trial_.pool.start_service(worker, reason);
    trial_.record.logs.push_back(worker.log);
    timeline_.log(Event::Kind::started, worker.name, 0, "starts");
}

void Supervisor::add_replica(const std::string& service) {
    for (Worker& spare : trial_.pool.workers())
        if (spare.is_spare && spare.service == service && !spare.child)
            start(spare, start_reason::replica);
    if (auto& application = trial_.record.application) application->replicated = service;
}

void Supervisor::restart(Worker& worker, std::string_view reason) {
    trial_.pool.stop(worker);
    if (&worker == replaced_ && trial_.pool.promote_spare(worker)) return;
    if (trial_.faults.outage) return trial_.faults.outage->absent.push_back(worker.index);
    start(worker, reason);
    trial_.progress.moved = trial_.now();
}

void Supervisor::stop_stand_in(Worker& worker) {
    trial_.pool.stop(worker);
    timeline_.log(Event::Kind::stopped, worker.name, 0,
                  "is stopped, to see whether the others work");
}

void Supervisor::terminate(Worker& worker) {
    worker.child->signal(SIGTERM);
    worker.state = Worker::State::leaving;
    terminated_at_ = trial_.now();
}

void Supervisor::replace(Worker& worker) {
    terminate(worker);
    replaced_ = &worker;
}

void Supervisor::end_start_up() {
    for (Worker& worker : trial_.pool.workers())
        if (worker.child) {
            worker.child->mark_sleepers_as_background();
            if (trial_.setup.is_application()) trial_.pool.share_ports(worker);
        }
}

void Supervisor::end_probe() {
    // Each service of an application that has a part in a probe has done it.
    for (Worker& worker : trial_.pool.workers())
        if (worker.last_turn > 0 || trial_.record.application)
            worker.may_have_stale_connection = false;
}

void Supervisor::check_for_exits() {
    Gate& gate = trial_.gate;
    const auto has_request = [&](ConnectionId id) {
        const model::Request* const request = gate.request(id);
        return request && request->role != model::Request::Role::waiting;
    };
    for (Worker& worker : trial_.pool.workers()) {
        const bool may_have_ended = worker.child && (worker.child->is_end_known() ||
                                                     gate.has_found(worker.child->descriptors()));
        const auto end = may_have_ended ? worker.child->end() : std::nullopt;
        // What it sent just before it exited is still on its way to the server.
        if (end && !(worker.is_served() &&
                     std::ranges::any_of(gate.connections_of(worker.client), has_request)))
            handle_exit(worker, *end);
        if (trial_.must_be_repeated) return;
    }
}

void Supervisor::handle_exit(Worker& worker, const Child::End& end) {
    if (worker.is_request) {
        caller_.note_exit(worker, end);
        trial_.progress.moved = trial_.now();
        return trial_.pool.stop(worker);
    }
    // A launcher hides the signal. If the exit had another cause, it happens again.
    if (worker.is_armed) {
        trial_.memory.shortcuts.is_arming_unsafe = true;
        return trial_.repeat("a worker wrote something else before the step of a planned kill");
    }
    timeline_.log(Event::Kind::ended, worker.name, 0, "exits with " + text(end));
    trial_.progress.moved = trial_.now();
    const bool was_leaving = worker.state == Worker::State::leaving;
    trial_.pool.stop(worker);
    // A launcher exits with its only child, so the fault has been an ordinary kill.
    if (worker.has_lost_child) return restart(worker);
    // A service may refuse to run twice, for example by a lock.
    if (auto& application = trial_.record.application;
        application && worker.is_spare && worker.last_turn == 0 &&
        first_row(trial_.plan.fault.value().fault).site == WorkerFault::Site::by_role) {
        application->has_replica_exited = true;
        return;
    }
    if ((!worker.cut_off.empty() || trial_.record.only_measures()) && !was_leaving) {
        for (const auto& [server, connections] : worker.cut_off)
            trial_.seen.fatal_outages.emplace(trial_.servers.at(server).name());
        trial_.seen.was_restarted = true;
        return restart(worker, start_reason::exited);
    }
    constexpr std::uint32_t max_restarts = 15;
    // Many workers exit if their start-up fails, and leave the rest to a supervisor.
    constexpr std::uint32_t max_failed_starts = 3;
    const bool is_supervised = (trial_.setup.is_supervised || trial_.plan.is_probe) &&
                               !trial_.is_start_up() && restarts_++ < max_restarts;
    // The runner decides about an application whose start has failed without any fault.
    const bool has_had_its_start = !trial_.record.application || trial_.plan.idle_for.count() > 0;
    const bool may_start_again =
        trial_.is_start_up() &&
        (trial_.record.was_struck || (has_had_its_start && trial_.topology.services.size() > 2)) &&
        restarts_++ < max_failed_starts;
    trial_.seen.was_restarted |= is_supervised && !was_leaving;
    if (was_leaving) return restart(worker);
    if (is_supervised || may_start_again) return restart(worker, start_reason::exited);
    const bool goes_on =
        trial_.record.application && trial_.plan.fault && restarts_++ < max_failed_starts;
    trial_.record.ended.push_back({worker.name, text(end), worker.log, goes_on, worker.service});
    if (goes_on) restart(worker, start_reason::exited);
}

std::optional<std::string> Supervisor::attend() {
    std::optional<std::string> awaited;
    std::vector<Worker>& workers = trial_.pool.workers();
    for (Worker& worker : workers) {
        if (worker.state == Worker::State::leaving) {
            bool& ignores_sigterm = trial_.memory.shortcuts.ignores_sigterm;
            const Milliseconds grace =
                ignores_sigterm ? trial_.calibration.work_time() + timing::short_termination_grace
                                : timing::termination_grace;
            if (trial_.now() - terminated_at_ > grace) {
                ignores_sigterm = true;
                restart(worker);
            } else if (trial_.now() > next_wake_) {
                trial_.wake(worker, TrialState::Reads::all);
                next_wake_ = trial_.now() + timing::termination_wake;
            }
            awaited = worker.name + " to exit after SIGTERM";
        } else if (worker.state == Worker::State::starting) {
            // Newcomers go last, so that it does not matter how long they took to start.
            const auto owes_request = [&](const Worker& other) {
                return other.is_ready && other.owes_request(trial_.now(), false);
            };
            if (trial_.now() >= worker.started && (trial_.quiet() > timing::longest_turn_wait ||
                                                   std::ranges::none_of(workers, owes_request))) {
                worker.state = Worker::State::working;
                trial_.poll_timeout = {};
            }
            awaited = awaited.value_or("");
        } else if (worker.is_served() && !has_started(worker)) {
            // It cannot start before time has passed, which ends the outage.
            if (trial_.faults.outage) continue;
            awaited = worker.name + " to start";
            if (trial_.record.application) awaited->append(" ").append(worker.start_reason);
        }
    }
    return awaited;
}

bool Supervisor::has_started(Worker& worker) {
    if (worker.is_ready) return true;
    const auto has_connected = [&](const model::Server* server) {
        return trial_.gate.has_connected(worker.client, *server);
    };
    if (!worker.connected && has_connected(&trial_.broker_of(worker)))
        worker.connected = trial_.now();
    Start start = start_of_consumer(worker, trial_.now());
    if (trial_.setup.is_application())
        start = start_of_service(worker, trial_.now(), trial_.pool.share_ports(worker));
    if (trial_.setup.is_producer)
        start = std::max(
            start, start_of_producer(worker, trial_.now(),
                                     std::ranges::any_of(trial_.servers.all(), has_connected)));
    worker.is_ready = start == Start::done ||
                      (start == Start::unless_it_runs && !worker.child->threads().look().runs);
    if (worker.is_ready) {
        if (trial_.setup.is_application()) WorkerPool::add_all_to_clock(worker);
        trial_.progress.moved = trial_.now();
        if (!worker.account.is_paying()) worker.account = {};
    }
    const auto timeout =
        trial_.setup.start_timeout.value_or(std::max(timing::start_timeout, trial_.setup.patience));
    if (!worker.is_ready && !trial_.faults.outage && trial_.now() - worker.started > timeout)
        trial_.give_up(why_not_started(worker, timeout));
    return worker.is_ready;
}

std::string Supervisor::why_not_started(const Worker& worker, std::chrono::seconds timeout) const {
    if (trial_.setup.is_application())
        return fmt::format(
            "{} was still busy {} s after its start: if it needs longer, raise --start-timeout",
            worker.name, timeout.count());
    if (const auto trouble = trouble_with_other_broker()) return *trouble;
    model::Server& broker = trial_.broker_of(worker);
    const model::Inbox& inbox = *broker.inbox();
    const char* const producer_hint =
        trial_.setup.publish ? "; if it only produces, add --producer" : "";
    if (worker.style.has_groups && !inbox.can_publish() && !inbox.inputs().empty())
        return inbox.why_cannot_publish();
    if (!worker.connected)
        return fmt::format(
            "{} did not connect to {} within {} s: it must use the address in {}, and if it needs "
            "longer, raise --start-timeout{}{}",
            worker.name, broker.name(), timeout.count(), inbox.address_variable(),
            trial_.topology.is_entry_guessed ? "; for another broker, name it with --broker" : "",
            producer_hint);
    if (worker.style.has_groups)
        return fmt::format(
            "{} did not join a consumer group within {} s of its start: if it subscribes by a "
            "pattern, create a matching topic with --topic, and if it needs longer, raise "
            "--start-timeout{}",
            worker.name, timeout.count(), producer_hint);
    return fmt::format(
        "{} did not ask for messages within {} s of its start: if it needs longer, raise "
        "--start-timeout",
        worker.name, timeout.count());
}

std::optional<std::string> Supervisor::why_cannot_publish() const {
    const model::Inbox& inbox = *trial_.servers.entry().inbox();
    if (!inbox.can_publish())
        return trouble_with_other_broker().value_or(inbox.why_cannot_publish());
    for (const std::string& input : trial_.setup.inputs)
        if (std::ranges::count(inbox.inputs(), input_name(input)) == 0)
            return fmt::format("--input: found '{}', but the workers read only '{}'",
                               input_name(input), fmt::join(inbox.inputs(), "', '"));
    return {};
}

std::optional<std::string> Supervisor::trouble_with_other_broker() const {
    model::Server& entry = trial_.servers.entry();
    if (!trial_.topology.is_entry_guessed || !entry.inbox()->inputs().empty()) return {};
    const auto is_used = [&](const model::Server& server) {
        return trial_.seen.servers.contains(std::string(server.name()));
    };
    for (model::Server* const server : trial_.servers.all()) {
        const model::Inbox* const inbox = server->inbox();
        if (!inbox || server == &entry || !is_used(*server) ||
            (inbox->inputs().empty() && (is_used(entry) || trial_.setup.publish)))
            continue;
        if (!inbox->can_publish())
            return fmt::format("on {}, {}", server->name(), inbox->why_cannot_publish());
        return fmt::format("the workers read from {}: choose that broker with --broker",
                           server->name());
    }
    return {};
}

}  // namespace redeliver::tester
