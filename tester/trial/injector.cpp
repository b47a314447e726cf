#include "tester/trial/injector.h"

#include <algorithm>
#include <csignal>
#include <utility>

#include <fmt/format.h>

#include "sim/ensure.h"
#include "tester/evidence/held_request.h"
#include "tester/trial/fault_controls.h"
#include "tester/trial/watches/stalls.h"

namespace redeliver::tester {

Injector::Injector(TrialState& trial, Timeline& timeline, Ledger& ledger, Caller& caller,
                   Publisher& publisher, Supervisor& supervisor, Requests& requests,
                   FinishRequest finish_request)
    : trial_(trial),
      timeline_(timeline),
      ledger_(ledger),
      caller_(caller),
      publisher_(publisher),
      supervisor_(supervisor),
      requests_(requests),
      finish_request_(std::move(finish_request)) {}

void Injector::begin(Messages messages) {
    if (messages.empty()) return;
    if (trial_.plan.fault) children_.count();
    for (const std::uint32_t message : ledger_.with_role(Ledger::Role::expected))
        if (fires_at(Fault::published_twice, publish_step, message))
            messages.insert(std::ranges::find(messages, message), message);
    publisher_.postpone(std::move(messages));
    for (model::Server* const server : trial_.servers.all()) {
        const std::string moment = server == &trial_.servers.entry() ? std::string(idle_step)
                                                                     : idle_step_of(server->name());
        if (fires_at(Fault::short_outage, moment, 0)) begin_outage(*server, timing::short_outage);
        if (fires_at(Fault::long_outage, moment, 0)) begin_outage(*server, timing::long_outage);
        if (!fires_at(Fault::empty_restart, moment, 0)) continue;
        begin_outage(*server, timing::short_outage);
        server->reset();
        trial_.faults.has_lost_data = trial_.has_marked_workers = true;
        ledger_.relocate();
        timeline_.log_tables();
    }
    for (const WorkerFault* const row : trial_.servers.idle_faults()) {
        if ((row->needs_clock && !trial_.pool.has_clock()) ||
            !fires_at(Fault{row->name}, idle_step, 0))
            continue;
        Controls controls(*this, *row);
        row->when_idle(controls);
    }
    inject_at_schedule();
    break_idle_connections();
    const auto& outage = trial_.faults.outage;
    if (!add_planned_replica() && publisher_.has_postponed() && !recovery_breaks_.is_active() &&
        !trial_.faults.idle_wait &&
        (!outage || trial_.servers.at(outage->server).is_cached_by_clients()))
        publisher_.publish_first_round();
}

void Injector::inject_at_schedule() {
    restart_all(schedule_step);
    if (!fires_at(Fault::second_replica, schedule_step, 1)) return;
    trial_.record.events.back().sentence = "a second replica starts";
    for (const Service& service : trial_.topology.services)
        if (service.replicas == 1 && trial_.plan.staging.replicas.contains(service.name))
            supervisor_.add_replica(service.name);
    trial_.record.application.value().may_run_twice = trial_.plan.staging.replicas;
}

void Injector::break_idle_connections() {
    if (!trial_.pool.has_clock()) return;
    const auto fires = [&](Fault fault, std::string_view moment) {
        return fires_at(fault, moment, moment == schedule_step ? 1 : 0);
    };
    if (fires(Fault::idle_break, idle_step) || fires(Fault::idle_break, schedule_step))
        return idle_break_.begin(IdleBreak::How::reset, trial_.servers.all());
    std::vector<model::Server*> silenced;
    for (model::Server* const server : trial_.servers.all()) {
        if (!trial_.servers.can_go_silent(*server)) continue;
        silenced.push_back(server);
        if (fires(Fault::silent_connection, idle_step_of(server->name())))
            return idle_break_.begin(IdleBreak::How::silence, {server});
    }
    if (fires(Fault::silent_connection, schedule_step))
        idle_break_.begin(IdleBreak::How::silence, silenced);
}

const PlannedFault* Injector::break_in_wait() const {
    const auto found = std::ranges::find_if(trial_.ahead, [](const PlannedFault& each) {
        return each.fault == Fault::idle_break && each.at.command == idle_step &&
               each.at.message > 0;
    });
    return found == trial_.ahead.end() ? nullptr : &*found;
}

void Injector::await_middle_of_wait() {
    const bool is_application = trial_.setup.is_application();
    if (break_in_wait() == nullptr || trial_.faults.idle_wait || publisher_.has_postponed() ||
        (is_application && !caller_.is_done()))
        return;
    const Milliseconds middle =
        is_application ? trial_.plan.staging.strikes_after : trial_.calibration.middle_of_wait;
    trial_.faults.idle_wait = {trial_.progress.skipped,
                               middle - std::chrono::floor<Milliseconds>(trial_.time())};
}

void Injector::continue_idle_break() {
    const PlannedFault* const fault = break_in_wait();
    if (fault == nullptr) return idle_break_.proceed();
    fires_at(fault->fault, idle_step, fault->at.message);
    trial_.record.events.back().sentence = "idle connections break while delayed work waits";
    idle_break_.break_all();
}

std::optional<Milliseconds> Injector::wait_before_restart() const {
    const auto is_restart = [](const PlannedFault& each) {
        return each.fault == Fault::deployment && each.at.command == idle_step &&
               each.at.message == 1;
    };
    if (!caller_.is_done() || std::ranges::none_of(trial_.ahead, is_restart)) return {};
    if (trial_.time() < trial_.plan.staging.strikes_after) return {};
    return Milliseconds::zero();
}

void Injector::restart_all(std::string_view moment) {
    if (!fires_at(Fault::deployment, moment, 1)) return;
    trial_.record.events.back().sentence = moment == idle_step
                                               ? "all services restart while delayed work waits"
                                               : "all services restart";
    rollout_.restart_all();
}

bool Injector::add_planned_replica() {
    std::optional<std::string> service = trial_.plan.replicated;
    if (fires_at(Fault::second_replica, idle_step, 0)) {
        service = trial_.plan.fault.value().at.service;
        trial_.record.events.back().sentence = "a second replica starts {}";
    }
    if (!service) return false;
    const auto is_replica = [&](const Worker& each) {
        return each.child && each.service == *service;
    };
    trial_.record.application.value().replicated = service;
    if (std::ranges::count_if(trial_.pool.workers(), is_replica) > 1) return false;
    supervisor_.add_replica(*service);
    return true;
}

bool Injector::fires_at(Fault fault, std::string_view moment, std::uint32_t message) {
    const auto due = std::ranges::find_if(trial_.ahead, [&](const PlannedFault& each) {
        return each.fault == fault && each.at.command == moment && each.at.message == message;
    });
    if (due == trial_.ahead.end()) return false;
    trial_.mark_fired(due);
    Event& event = timeline_.log(Event::Kind::other_fault, "", message,
                                 fmt::format("{}: {}", fault.name, moment));
    event.fault = fault;
    event.sentence = first_row(fault).sentence;
    return true;
}

void Injector::inject(const WorkerFault& fault, ConnectionId id, Worker& worker) {
    Controls controls(*this, fault, id, worker);
    requests_.of(id).fault_after = fault.after ? &fault : nullptr;
    if (fault.before) {
        log(fault, id, worker);
        return fault.before(controls);
    }
    if (fault.if_executed == WorkerFault::IfExecuted::needs_undo &&
        trial_.gate.at(id).state == Gate::Connection::State::reading)
        controls.server().checkpoint();
    controls.execute();
}

void Injector::inject_after(ConnectionId id, Worker& worker) {
    const WorkerFault& fault = *std::exchange(requests_.of(id).fault_after, nullptr);
    if (!fault.before) log(fault, id, worker);
    Controls controls(*this, fault, id, worker);
    fault.after(controls);
}

void Injector::log(const WorkerFault& row, ConnectionId id, const Worker& worker) {
    const Step& step = *requests_.of(id).step;
    const Fault fault{row.name};
    const bool cuts = fault == Fault::request_lost || fault == Fault::answer_lost;
    const bool crashes =
        kills(fault) || fault == Fault::killed_twice || fault == Fault::child_killed;
    const Event::Kind kind = crashes                           ? Event::Kind::crashed
                             : cuts                            ? Event::Kind::cut
                             : base_of(fault) == Fault::paused ? Event::Kind::paused
                                                               : Event::Kind::other_fault;
    Event& event = timeline_.log(kind, worker.name, step.message,
                                 fmt::format("{}: {}", fault.name, step.command));
    event.fault = fault;
    event.sentence = row.sentence;
    timeline_.add_request(event, id);
}

bool Injector::breaks_at(ConnectionId id, Worker& worker, const model::Request& request) {
    if (idle_break_.strikes_at(id, worker)) return true;
    if (!publisher_.has_postponed()) recovery_breaks_.end();
    return recovery_breaks_.is_active() && recovery_breaks_.breaks_at(id, worker, request);
}

void Injector::after_poll() {
    continue_resumed();
    silent_.attend();
    note_takebacks(trial_, timeline_, ledger_);
    limits_.attend();
}

bool Injector::holds(ConnectionId id) {
    return backlog_.holds(id) || (trial_.faults.held && trial_.faults.held->connection == id) ||
           (held_reply_ && held_reply_->connection == id);
}

std::optional<std::string> Injector::attend() {
    if (backlog_.is_filling()) return "";
    await_middle_of_wait();
    if (std::ranges::any_of(trial_.pool.workers(),
                            [](const Worker& worker) { return worker.child && worker.resumed_at; }))
        return "";
    if (server_fault_) {
        if (trial_.now() < server_fault_->until && trial_.progress.steps < server_fault_->last_step)
            return "";
        server_fault_->server->heal(server_fault_->name);
        server_fault_.reset();
        trial_.progress.moved = trial_.now();
    }
    if (!held_reply_) return {};
    const Gate::Connection* const connection = trial_.gate.find(held_reply_->connection);
    const auto& threshold = trial_.calibration.longest_threshold;
    const Milliseconds length = threshold ? *threshold + timing::margin : trial_.setup.patience;
    // A worker that has taken over may retry without pause for as long as it gets 409.
    const bool has_retried = trial_.record.steps.back().occurrence > 10;
    if (!connection || connection->has_left || trial_.now() - held_reply_->since >= length ||
        has_retried) {
        const HeldReply held = *std::exchange(held_reply_, std::nullopt);
        held.server->heal(held.name);
        trial_.progress.moved = trial_.now();
        trial_.gate.answer(held.connection);
    }
    return "the idle threshold, to end a slow reply";
}

void Injector::end_overdue() {
    attend();
    const auto& outage = trial_.faults.outage;
    if (outage)
        trial_.faults.steps_in_fault =
            static_cast<std::uint32_t>(trial_.progress.steps - outage->steps);
    if (outage && (trial_.faults.open_end
                       ? limits_.finds_no_pause()
                       : outage->left(trial_.progress, trial_.now()) <= Milliseconds::zero()))
        end_outage();
}

bool Injector::has_late_duplicate() const {
    return std::ranges::any_of(trial_.ahead, [&](const PlannedFault& each) {
        return each.fault == Fault::published_twice && each.at.command == idle_step &&
               std::ranges::count(ledger_.with_role(Ledger::Role::expected), each.at.message) > 0;
    });
}

void Injector::publish_late_duplicate() {
    for (const std::uint32_t message : ledger_.with_role(Ledger::Role::expected)) {
        if (!fires_at(Fault::published_twice, idle_step, message)) continue;
        // The copy starts like any new message: nobody has had it, and its fetch is a step.
        ledger_.at(message).was_touched = false;
        for (Worker& worker : trial_.pool.workers()) worker.touched.erase(message);
        return publisher_.publish({message});
    }
}

void Injector::pause(ConnectionId id, Worker& worker, Length length) {
    Gate& gate = trial_.gate;
    // One at a time, so that another worker is there to take over.
    if (trial_.faults.pause) resume();
    worker.child->signal(SIGSTOP);
    trial_.faults.pause = {worker.index, std::exchange(worker.state, Worker::State::paused),
                           trial_.progress.skipped, length == Length::brief};
    trial_.progress.jumps_in_pause = 0;
    // A push is on its way already, so the worker has it when it wakes up.
    if (const model::Request* const request =
            trial_.servers.style_of(*gate.at(id).server).pushes ? gate.request(id) : nullptr;
        request && request->meaning == model::Request::Meaning::reads) {
        gate.execute(id);
        finish_request_(id, worker);
        gate.answer(id);
    }
    if (length == Length::brief) return;
    for (model::Server* const broker : trial_.servers.brokers()) {
        broker->time_out_client(gate.port_of(worker.client, *broker));
        // Such a broker closes the connection.
        if (trial_.servers.style_of(*broker).pushes) trial_.disturb(worker);
    }
}

void Injector::resume() {
    sim::ensure(trial_.faults.pause.has_value(), "only a paused worker resumes");
    const ActiveFaults::Pause pause = *std::exchange(trial_.faults.pause, std::nullopt);
    Worker& worker = trial_.pool.workers().at(pause.worker);
    if (worker.state != Worker::State::paused) return;
    worker.state = pause.state_before;
    trial_.record.paused_for = trial_.progress.skipped - pause.skipped;
    worker.must_read_again = trial_.pool.has_clock() && trial_.progress.jumps_in_pause > 0;
    worker.has_read_since_jump = false;
    worker.overshoot = {};
    worker.forget_polls();
    worker.resumed_at = worker.heard = trial_.progress.moved = trial_.now();
    trial_.memory.restart_waits();
    trial_.progress.idle_jumps = 0;
    timeline_.log(Event::Kind::resumed, worker.name, 0, "resumes");
}

/// If the worker woke up before its reply was there, its timeout would fire after skipped time.
void Injector::continue_resumed() {
    for (Worker& worker : trial_.pool.workers()) {
        if (!worker.child || !worker.resumed_at) continue;
        const auto is_unanswered = [&](ConnectionId id) {
            return trial_.gate.at(id).number != 0 && std::ranges::count(worker.waiting, id) == 0;
        };
        if (trial_.now() - *worker.resumed_at < timing::resume_reply &&
            std::ranges::any_of(trial_.gate.connections_of(worker.client), is_unanswered))
            continue;
        if (worker.state != Worker::State::paused) worker.child->signal(SIGCONT);
        worker.resumed_at.reset();
        worker.heard = trial_.progress.moved = trial_.now();
    }
}

void Injector::release_request() {
    sim::ensure(trial_.faults.held.has_value(), "only a held request is released");
    const ActiveFaults::HeldRequest held = *std::exchange(trial_.faults.held, std::nullopt);
    trial_.progress.moved = trial_.now();
    trial_.memory.restart_waits();
    if (trial_.faults.open_end) return release_reply(held);
    Worker& worker = trial_.pool.workers().at(held.worker);
    if (!worker.child || worker.client != held.client) return;
    const Gate::Connection* const connection = trial_.gate.find(held.connection);
    if (held.length) {
        const bool has_lock_wait = has_running_query();
        if (auto& application = trial_.record.application)
            application->has_lock_wait = has_lock_wait;
        timeline_.log(
            Event::Kind::resumed, worker.name, held.message,
            has_lock_wait ? "goes on, because another query waits for its lock" : "goes on");
        // The sender has timed out and must send it again. A mail has no idempotency key, so the
        // copy would be the doing of the hold, and no race.
        const bool has_timed_out = connection != nullptr && connection->has_left;
        if (has_timed_out && connection->server->name() == "SMTP") trial_.gate.cut(held.connection);
        if (has_timed_out && trial_.plan.has(Fault::requests_overlap))
            timeline_.log(Event::Kind::other_fault, worker.name, held.message, given_up_event);
        if (held.is_replaced) {
            timeline_.log(Event::Kind::other_fault, worker.name, 0, "gets SIGTERM");
            supervisor_.replace(worker);
        }
        return;
    }
    if (connection == nullptr || connection->has_left)
        timeline_.log(Event::Kind::other_fault, worker.name, held.message, given_up_event);
    timeline_.log(Event::Kind::crashed, worker.name, held.message, "is killed");
    supervisor_.restart(worker);
}

void Injector::release_reply(const ActiveFaults::HeldRequest& held) {
    limits_.end(has_running_query() ? LastingFault::End::lock : LastingFault::End::horizon);
    trial_.progress.rounds = 0;
    timeline_.log(Event::Kind::resumed, "", held.message,
                  fmt::format("the reply to {} is sent", trial_.record.lasting.value().call));
    trial_.gate.answer(held.connection);
}

bool Injector::has_running_query() const {
    for (const Worker& worker : trial_.pool.workers())
        for (const ConnectionId id :
             worker.child ? trial_.gate.connections_of(worker.client) : std::vector<ConnectionId>())
            if (const Gate::Connection& connection = trial_.gate.at(id);
                connection.state == Gate::Connection::State::running && requests_.of(id).step &&
                !connection.server->leads_to_service() &&
                !trial_.servers.is_broker(*connection.server))
                return true;
    return false;
}

void Injector::begin_outage(model::Server& server, Milliseconds length) {
    // The last event is that of the fault.
    trial_.record.events.back().server = server.name();
    if (trial_.faults.outage) end_outage();
    const std::size_t index = trial_.servers.index_of(server);
    trial_.faults.has_had_outage = true;
    trial_.faults.outage = {.server = index,
                            .server_name = std::string(server.name()),
                            .length = length,
                            .began = trial_.now(),
                            .skipped = trial_.progress.skipped,
                            .steps = trial_.progress.steps};
    for (Worker& worker : trial_.pool.workers()) {
        if (!worker.child || worker.is_request) continue;
        worker.cut_off.emplace(index, connections_to(worker, server));
        trial_.gate.begin_outage(worker.client, server);
        trial_.disturb(worker);
        std::erase_if(worker.waiting, [&](ConnectionId id) { return !trial_.gate.find(id); });
    }
}

void Injector::end_outage() {
    sim::ensure(trial_.faults.outage.has_value(), "only an outage that has begun ends");
    const ActiveFaults::Outage outage = *std::exchange(trial_.faults.outage, std::nullopt);
    // The servers' clocks have stood still for the part that passed in real time.
    if (!trial_.do_server_clocks_run() && trial_.servers.have_own_clocks())
        trial_.pass_server_time(std::chrono::floor<Milliseconds>(trial_.now() - outage.began));
    if (trial_.faults.open_end) limits_.end(LastingFault::End::horizon);
    trial_.gate.end_outage();
    timeline_.log(Event::Kind::server_back, "", 0, outage.server_name + " is back").server =
        outage.server_name;
    for (Worker& worker : trial_.pool.workers())
        if (worker.child && worker.broker == outage.server) trial_.disturb(worker);
    // The time for a start begins again, because the outage may have kept it from connecting.
    for (Worker& worker : trial_.pool.workers())
        if (worker.is_served() && !worker.is_ready) worker.started = trial_.now();
    for (const std::size_t index : outage.absent)
        supervisor_.restart(trial_.pool.workers().at(index), start_reason::exited);
    trial_.progress.moved = trial_.now();
    trial_.progress.rounds = 0;
    if (!trial_.faults.has_lost_data && publisher_.has_postponed())
        publisher_.publish_first_round();
}

void Injector::end_server_faults() {
    trial_.gate.end_outage();
    if (const auto fault = std::exchange(server_fault_, std::nullopt))
        fault->server->heal(fault->name);
    trial_.pool.prefer_last_replica(false);
}

void Injector::end_all() {
    if (trial_.faults.pause) resume();
    limits_.finish();
    children_.find_missing();
    note_missed_purpose();
    end_server_faults();
    silent_.reset_all();
    if (held_reply_) trial_.gate.answer(held_reply_->connection);
    for (Worker& worker : trial_.pool.workers()) {
        // Its group would wait for it in the next trial. An application gets time for that.
        trial_.has_marked_workers |= worker.is_spare && worker.child && worker.style.has_groups &&
                                     !worker.is_request &&
                                     !(trial_.record.application && trial_.pool.has_clock());
        // A flow or a --prepare command may last for several trials, so its runner stops it.
        const bool is_script = worker.is_request && worker.service == prepare_name;
        if (worker.is_spare && !is_script) trial_.pool.stop(worker);
        if (!worker.child) continue;
        if (std::exchange(worker.resumed_at, std::nullopt)) worker.child->signal(SIGCONT);
        // A connection that an outage has closed fails only when the worker uses it again.
        for (const auto& [server, before] : worker.cut_off)
            worker.may_have_stale_connection |=
                connections_to(worker, trial_.servers.at(server)) < before;
    }
}

void Injector::note_missed_purpose() {
    Record& record = trial_.record;
    const auto has_moved_partition = [](model::Server* broker) {
        const auto groups = broker->backlog().groups;
        return groups && groups->has_moved_partition;
    };
    if (trial_.plan.has(Fault{"joined"}) &&
        std::ranges::none_of(trial_.servers.brokers(), has_moved_partition))
        record.missed_purpose =
            "a rebalance that moves a partition, because none has moved when a worker joined (give "
            "the topic more partitions with --topic NAME:3)";
    if (trial_.plan.has(Fault::silent_connection) && silent_.has_had_none())
        record.missed_purpose = fmt::format(
            "a silent connection to {}, because no process waits or listens there (use --with "
            "silent-connection)",
            server_of(trial_.plan.fault.value().at,
                      {.broker = std::string(trial_.servers.entry().name())}));
}

std::size_t Injector::connections_to(const Worker& worker, const model::Server& server) const {
    return static_cast<std::size_t>(std::ranges::count_if(
        trial_.gate.connections_of(worker.client),
        [&](ConnectionId id) { return trial_.gate.at(id).server == &server; }));
}

std::vector<PlannedFault> injected_faults(const TrialPlan& plan) {
    std::vector<PlannedFault> faults = faults_of(plan);
    for (PlannedFault& each : faults) {
        if (each.fault == Fault::backlog)
            each.at.occurrence += each.other * plan.staging.steps_per_job;
        each.fault = each.injected();
    }
    return faults;
}

}  // namespace redeliver::tester
