#include "tester/trial/fault_controls.h"

#include "sim/ensure.h"

#include <csignal>

namespace redeliver::tester {

Injector::Controls::Controls(Injector& injector, const WorkerFault& fault, ConnectionId id,
                             Worker& worker)
    : injector_(injector),
      trial_(injector.trial_),
      fault_(fault),
      id_(id),
      worker_(worker),
      server_(fault.site == WorkerFault::Site::consumer_step ||
                      fault.site == WorkerFault::Site::consumer_work
                  ? trial_.broker_of(worker)
                  : *trial_.gate.at(id).server) {}

Injector::Controls::Controls(Injector& injector, const WorkerFault& fault)
    : injector_(injector),
      trial_(injector.trial_),
      fault_(fault),
      worker_(trial_.pool.workers().front()),
      server_(trial_.servers.entry()) {}

bool Injector::Controls::is_executed() const {
    return trial_.gate.at(id_).state != Gate::Connection::State::reading;
}

void Injector::Controls::execute() {
    if (!is_executed()) trial_.gate.execute(id_);
}

void Injector::Controls::inject_for(Milliseconds time, std::size_t steps) {
    std::optional<ServerFault>& active = injector_.server_fault_;
    if (active) active->server->heal(active->name);
    inject();
    active = {&server_, fault_.name, trial_.now() + time, trial_.progress.steps + steps};
}

void Injector::Controls::disturb_all() {
    for (Worker& worker : trial_.pool.workers())
        if (worker.child) trial_.disturb(worker);
}

void Injector::Controls::allow_exits() {
    for (Worker& worker : trial_.pool.workers())
        if (worker.child)
            worker.cut_off.emplace(trial_.servers.index_of(server_),
                                   injector_.connections_to(worker, server_));
}

void Injector::Controls::kill_and_rename() {
    trial_.pool.stop(worker_);
    trial_.pool.rename(worker_);
    kill();
}

void Injector::Controls::cut() {
    disturb();
    trial_.gate.cut(id_);
}

void Injector::Controls::take_down(Milliseconds time) {
    // A step that is known only by its result gets its reply first.
    if (is_executed()) trial_.gate.answer(id_);
    injector_.begin_outage(server_, time);
}

void Injector::Controls::take_down_for_long() {
    take_down(timing::far_future);
    injector_.limits_.begin_outage(server_, worker_);
}

void Injector::Controls::pause_briefly() {
    if (trial_.record.application && trial_.topology.replicas_of(worker_.service) == 1)
        add_replica();
    injector_.pause(id_, worker_, Injector::Length::brief);
}

void Injector::Controls::fail_over() {
    Gate& gate = trial_.gate;
    disturb();
    gate.answer(id_);
    for (Worker& worker : trial_.pool.workers()) {
        if (!worker.child) continue;
        if (!worker.waiting.empty()) trial_.disturb(worker);
        for (const ConnectionId id : gate.connections_of(worker.client))
            if (gate.at(id).server == &server_) gate.cut(id);
    }
    server_.roll_back();
    injector_.ledger_.relocate();
    injector_.timeline_.log_tables();
}

void Injector::Controls::hold(std::optional<Milliseconds> length) {
    const Messages& messages = injector_.requests_.of(id_).messages;
    const std::uint32_t message = messages.empty() ? 0 : messages.back();
    if (trial_.faults.held) injector_.release_request();
    trial_.faults.held = {.connection = id_,
                          .worker = worker_.index,
                          .client = worker_.client,
                          .message = message,
                          .since = trial_.clock_time(),
                          .length = length};
}

/// A worker has no work at a fetch, so what happens meanwhile could harm none.
void Injector::Controls::hold_request(Milliseconds time) {
    const model::Request* const request = trial_.gate.request(id_);
    request != nullptr && request->meaning == model::Request::Meaning::reads ? execute()
                                                                             : hold(time);
}

void Injector::Controls::overlap() {
    hold(injector_.caller_.send_rival());
    trial_.faults.held.value().awaited = step();
}

void Injector::Controls::deploy() {
    add_replica();
    hold(timing::both_replicas);
    trial_.faults.held.value().is_replaced = true;
}

void Injector::Controls::slow_down() {
    hold(timing::far_future);
    trial_.faults.held.value().awaited = step();
}

void Injector::Controls::kill_twice() {
    trial_.faults.recurring = {.at = step(), .row = general_row(Fault::killed_before), .most = 2};
    kill();
}

void Injector::Controls::kill_sender() {
    const pid_t sender = WorkerPool::sender_of(worker_, trial_.gate.at(id_));
    if (sender == 0) return kill();
    ::kill(sender, SIGKILL);
    worker_.child->threads().forget_sleep();
    worker_.has_lost_child = trial_.has_marked_workers = true;
    cut();
}

/// A stub answers with an error. Other servers cannot, so the connection breaks.
void Injector::Controls::fail_always() {
    const WorkerFault* const error = trial_.record.traits.at(step()).row_of(Fault{"failed"});
    const WorkerFault* const row = error != nullptr ? error : general_row(Fault::request_lost);
    trial_.faults.recurring = {.at = step(), .row = row, .most = most_failed_attempts};
    Controls controls(injector_, *row, id_, worker_);
    row->before(controls);
}

void Injector::Controls::silence() {
    Gate& gate = trial_.gate;
    const bool is_idle = id_ == ConnectionId{};
    bool has_written = false;
    if (!is_idle && !is_executed()) {
        // It is worse if the broker has handed out a message, and if it has not heard the rest.
        const model::Request* const request = gate.request(id_);
        has_written = request && request->meaning != model::Request::Meaning::reads;
        if (!has_written) execute();
    }
    for (Worker& worker : trial_.pool.workers()) {
        if (!worker.child || (!is_idle && &worker != &worker_)) continue;
        for (const ConnectionId id : gate.connections_of(worker.client))
            if (gate.at(id).server == &server_)
                injector_.silent_.add(id, worker, SilentSockets::Peer::gone,
                                      has_written && id == id_);
        trial_.disturb(worker);
    }
    injector_.ledger_.relocate();
    injector_.timeline_.log_tables();
}

void Injector::Controls::ignore() {
    disturb();
    injector_.silent_.add(id_, worker_, SilentSockets::Peer::alive, false);
}

void Injector::Controls::hold_reply() {
    const bool is_strict = Fault{fault_.name} != Fault::slow_reply;
    if (is_strict && (!trial_.pool.has_clock() || !trial_.topology.has_open_ends))
        return hold_reply_until_threshold();
    disturb();
    hold(timing::far_future);
    injector_.limits_.begin_reply(id_, step(), worker_, is_strict);
}

void Injector::Controls::hold_reply_until_threshold() {
    std::optional<HeldReply>& held = injector_.held_reply_;
    if (held) trial_.gate.answer(held->connection);
    held = {&server_, fault_.name, id_, trial_.now()};
    // The worker's own timeout follows the machine's clock, so the servers' must do so too.
    trial_.plan.clock = Clock::runs;
    // Messages grow old only from here on.
    for (Worker& worker : trial_.pool.workers())
        for (auto& [message, hold] : worker.in_hand) hold.since = trial_.now();
    trial_.sought.clear();
}

}  // namespace redeliver::tester
