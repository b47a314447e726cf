#include "tester/trial/trial.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "sim/ensure.h"
#include "tester/trial/decide/conclude.h"
#include "tester/trial/watches/stale_maps.h"
#include "tester/trial/write_recorder.h"
#include "tester/trial/write_trap.h"
#include "tester/world/servers/harmless_requests.h"

namespace redeliver::tester {

Trial::Trial(const TrialContext& context, const TrialPlan& plan, std::uint32_t messages)
    : state_{context, plan, messages, injected_faults(plan)},
      injector_(state_, timeline_, ledger_, caller_, publisher_, supervisor_, requests_,
                [this](ConnectionId id, Worker& worker) { finish_request(id, worker); }),
      timekeeper_(state_, flow_, timeline_, requests_, heartbeats_,
                  [this](ConnectionId id, Worker& worker) { finish_request(id, worker); }),
      observer_(
          state_,
          {ledger_, requests_, commits_, caller_, publisher_, supervisor_, injector_, timekeeper_},
          [this](Moment began) {
              serve();
              flow_.pass_while_counting(began);
          }) {}

/// Other trials may be waiting for the result of this one's thorough wait.
Trial::~Trial() {
    state_.memory.end_stretch();
    share_recoveries();
}

Record Trial::run() try {
    begin();
    // Every wait has its own limit. This one ends workers that make progress for ever.
    const std::chrono::seconds limit = state_.setup.start_timeout.value_or(timing::start_timeout) +
                                       (20 + state_.message_count) * state_.setup.patience +
                                       2 * timing::long_outage;
    while (!state_.is_over) {
        state_.attend(state_.waiting_for);
        serve();
        heartbeats_.note_missed();
        if (!state_.calibration.has_baseline) state_.pool.watch_sockets();
        if (auto decision = next_decision()) {
            state_.memory = std::move(decision->memory);
            if (!decision->reason.empty()) state_.waiting_for = decision->reason;
            std::visit([&](const auto& action) { carry_out(action, decision->reason); },
                       decision->action);
        } else {
            flow_.pass({});
        }
        share_recoveries();
        // The client's bytes were dropped, so the ending says nothing about the fault. A process
        // that is only starting can connect again.
        if (!state_.gate.violation().empty() && state_.record.why.empty() &&
            (state_.plan.fault || !state_.is_start_up()))
            state_.give_up(state_.gate.violation());
        if (real_now() - began_ > limit && !state_.is_over)
            state_.give_up(fmt::format("the workers were still busy after {} s", limit.count()));
    }
    finish();
    return std::move(state_.record);
} catch (const std::exception&) {
    // The next trial may use the same servers.
    injector_.end_server_faults();
    throw;
}

void Trial::begin() {
    Progress& progress = state_.progress;
    progress.began = progress.moved = progress.last_step = state_.memory.without_orphans =
        state_.now();
    state_.memory.shortcuts = state_.shortcuts;
    if (state_.setup.is_application()) state_.record.application.emplace();
    timekeeper_.rewind();
    state_.forget_last_trial();
    if (state_.is_start_up()) timekeeper_.end_old_reads();
    observer_.begin();
    timeline_.skip_output();
    injector_.begin(ledger_.name_messages());
}

void Trial::finish() {
    timekeeper_.check_jumps();
    repeat_if_map_is_stale(state_);
    Record& record = state_.record;
    sim::ensure((record.ending == Record::Ending::undecided) != record.why.empty(),
                "exactly the undecided trials have a reason");
    sim::ensure(!record.was_struck || state_.ahead.empty(), "no fault is left once all have fired");
    timeline_.flush_output();
    steps_.end();
    injector_.end_all();
    if (state_.plan.is_probe) supervisor_.end_probe();
    state_.pool.find_other_servers(state_.is_baseline());
    if (state_.is_baseline() && !state_.is_start_up() && !state_.plan.is_probe &&
        record.ending == Record::Ending::settled)
        state_.gate.expect_whole_requests();
    ledger_.finish_writes();
    state_.has_marked_workers |= state_.may_workers_be_busy() || requests_.loop().may_go_on();
    state_.finish();
    record.later_timers = timekeeper_.later_timers();
    record.took = std::chrono::duration_cast<std::chrono::microseconds>(real_now() - began_);
}

/// Serves whatever is there. Leaves the poll timeout at 0 if more may be there at once.
void Trial::serve() {
    poll();
    if (state_.is_over || !take_turn()) return;
    state_.poll_timeout = {};
    injector_.end_overdue();
}

/// Serves everything but steps, which it collects in `turns`.
void Trial::poll() {
    Gate& gate = state_.gate;
    std::vector<int> descriptors = state_.pool.descriptors();
    std::ranges::copy(publisher_.descriptors(), std::back_inserter(descriptors));
    gate.poll(flow_.poll_timeout(), descriptors);
    const auto since_jump =
        std::chrono::ceil<std::chrono::microseconds>(state_.now() - state_.progress.last_jump);
    state_.poll_timeout = state_.progress.is_skipping()
                              ? std::clamp<std::chrono::microseconds>(
                                    since_jump / 3, timing::shortest_poll, timing::quiet_poll)
                          : state_.quiet() < timing::lull ? timing::busy_poll
                                                          : timing::quiet_poll;
    timekeeper_.tick();
    state_.pool.read_output();
    timeline_.read_output();
    supervisor_.check_for_exits();
    state_.turns.clear();
    publisher_.serve_command();
    if (publisher_.holds_workers()) return;

    // The worker that has waited longest gets the next message, as in a real broker.
    std::multimap<std::uint64_t, std::pair<ConnectionId, Worker*>> in_order;
    for (Worker& worker : state_.pool.workers()) {
        worker.waiting.clear();
        worker.waits_for_messages = false;
        if (!worker.is_served()) continue;
        for (const ConnectionId id : gate.connections_of(worker.client))
            in_order.emplace(gate.at(id).number - 1, std::pair(id, &worker));
    }
    for (const auto& [number, each] : in_order) serve_connection(each.first, *each.second);
    // A fault at a late step may have ended a worker or a connection meanwhile.
    const auto is_gone = [&](ConnectionId id) { return gate.find(id) == nullptr; };
    std::erase_if(state_.turns, [&](const Turn& turn) {
        return is_gone(turn.connection) || !turn.worker->is_served();
    });
    for (Worker& worker : state_.pool.workers()) std::erase_if(worker.waiting, is_gone);
    injector_.after_poll();
    trap_writes(state_);
}

void Trial::serve_connection(ConnectionId id, Worker& worker) {
    using State = Gate::Connection::State;
    // A client that sends without end must not keep the loop from its other duties.
    constexpr int burst = 200;
    for (int i = 0; i < burst; ++i) {
        const Gate::Connection* const connection = state_.gate.find(id);
        if (!connection || !worker.is_served() || state_.is_over ||
            connection->state == State::running || injector_.holds(id))
            return;
        if (connection->state == State::answered) {
            finish_request(id, worker);
        } else if (const model::Request* const request = state_.gate.request(id);
                   !request || !begin_request(id, worker, *request)) {
            return;
        }
    }
    state_.poll_timeout = {};
}

/// Returns whether the request was executed.
bool Trial::begin_request(ConnectionId id, Worker& worker, const model::Request& request) {
    using Role = model::Request::Role;
    const Gate::Connection& connection = state_.gate.at(id);
    Exchange& exchange = requests_.of(id);
    if (exchange.number != connection.number) {
        if (injector_.breaks_at(id, worker, request)) return false;
        requests_.observe(id, worker, request);
        const bool is_start_step = state_.is_start_up() && state_.plan.idle_for.count() == 0 &&
                                   connection.server == &state_.broker_of(worker) &&
                                   request.role != Role::setup;
        if (const WorkerFault* const fault =
                is_start_step ? steps_.begin(id, worker, request, Steps::Timing::early) : nullptr) {
            injector_.inject(*fault, id, worker);
            return true;
        }
        requests_.attribute(id, worker, request);
    } else if (exchange.step) {
        // It was held by a fault.
        state_.gate.execute(id);
        return true;
    } else if (exchange.item_ids != request.item_ids || state_.setup.is_application()) {
        requests_.attribute(id, worker, request);
    }

    if (request.role == Role::waiting && requests_.keeps_waiting(id, worker, request)) return false;
    if (requests_.is_step(id, worker, request)) {
        state_.turns.push_back({id, &worker, request.name});
        return false;
    }
    if (state_.is_over || requests_.slows_loop(id, worker)) return false;
    // If it turns out to be the step of a planned fault, it must be taken back.
    const auto is_planned = [&](const PlannedFault& each) {
        return each.at.command == request.name;
    };
    if (request.role != Role::setup && state_.servers.is_broker(*connection.server) &&
        connection.server->can_undo() && std::ranges::any_of(state_.ahead, is_planned)) {
        connection.server->checkpoint();
        exchange.has_checkpoint = true;
    }
    state_.gate.execute(id);
    return true;
}

/// Lets one step through, or publishes one message. Returns false if it is nobody's turn.
bool Trial::take_turn() {
    if (caller_.has_waiting_flow() && flow_.is_at_rest()) {
        caller_.advance_flow();
        return true;
    }
    Gate& gate = state_.gate;
    const std::vector<Turn>& turns = state_.turns;
    if ((turns.empty() && !publisher_.has_next()) || !flow_.is_at_rest()) return false;
    const auto owes_request = [&](const Worker& worker) {
        return worker.owes_request(state_.now(),
                                   std::ranges::count(turns, &worker, &Turn::worker) > 0);
    };
    if (state_.plan.clock == Clock::stands && !publisher_.goes_first() &&
        std::ranges::any_of(state_.pool.workers(), owes_request))
        return false;
    const auto next = std::ranges::min_element(turns, {}, [&](const Turn& turn) {
        return std::tie(turn.worker->last_turn, turn.worker->name, turn.name,
                        requests_.of(turn.connection).messages);
    });
    if (next == turns.end() || publisher_.goes_before(*next->worker)) {
        publisher_.publish_next();
        return true;
    }
    const ConnectionId id = next->connection;
    Worker& worker = *next->worker;
    sim::ensure(worker.is_served(), "only a live worker's request gets a turn");
    // The timeline of a finding shows between which steps an effect came.
    if (state_.effects.runs_a_command() &&
        (state_.effects.needs_every_count() ||
         (!state_.effects.is_slow() && state_.plan.processes == Processes::fresh)))
        ledger_.count_effects();
    // A request that was served after this one had been queued may have changed what it will do.
    const model::Request* const request = gate.request(id);
    if (!request || request->item_ids != requests_.of(id).item_ids) return true;
    worker.waited += state_.now() - std::max(gate.at(id).asked_at, state_.progress.began);
    constexpr std::size_t slow_steps = 100;
    if (state_.plan.is_slow && state_.shared_time.stands() &&
        state_.record.steps.size() < slow_steps)
        state_.shared_time.pass(timing::slow_step);
    const WorkerFault* const fault = steps_.begin(id, worker, *request, Steps::Timing::early);
    if (const auto& step = requests_.of(id).step)
        state_.record.traits.at(*step).state_before = kill_states_.before(id, worker);
    if (fault)
        injector_.inject(*fault, id, worker);
    else
        gate.execute(id);
    if (gate.at(id).state == Gate::Connection::State::answered) finish_request(id, worker);
    return true;
}

void Trial::finish_request(ConnectionId id, Worker& worker) {
    Gate& gate = state_.gate;
    if (!gate.find(id)) return;
    const Gate::Connection& connection = gate.at(id);
    Exchange& exchange = requests_.of(id);
    if (exchange.number != connection.number) exchange = {.number = connection.number};
    if (std::exchange(exchange.is_finished, true) ||
        connection.request.role == model::Request::Role::setup) {
        if (!worker.is_ready) worker.heard = state_.now();
        kill_states_.after(id, worker, false, connection.reply.changed_data);
        return gate.answer(id);
    }

    const bool moves = ledger_.needs_look_after(connection, exchange.step.has_value());
    const Locations before = moves ? ledger_.locations() : Locations();
    const Messages moved = moves ? ledger_.relocate() : Messages();
    const WorkerFault* late_fault = nullptr;
    if (!exchange.step && ledger_.has_messages() && requests_.is_late_step(id, worker, moved)) {
        if (state_.record.application && ledger_.needs_look_after(connection, true))
            ledger_.relocate();
        late_fault = steps_.begin(id, worker, connection.request, Steps::Timing::late);
        state_.record.traits.at(*exchange.step).state_before = kill_states_.before(id, worker);
    }
    if (!exchange.step || state_.is_start_up()) requests_.count_skipped(id, worker);

    if (late_fault && late_fault->before &&
        late_fault->if_executed == WorkerFault::IfExecuted::needs_undo) {
        sim::ensure(exchange.has_checkpoint, "a request is taken back only with a checkpoint");
        connection.server->roll_back();
        ledger_.relocate();
        return injector_.inject(*late_fault, id, worker);
    }
    requests_.note_writes(id, worker);
    const bool is_log_empty =
        state_.writes != nullptr && state_.writes->note(state_, connection, worker, exchange.step);
    if (state_.writes != nullptr && !is_log_empty) requests_.note_logged_write(id);
    if (!exchange.step && connection.reply.changed_data && !is_log_empty)
        requests_.note_write_without_step(id, worker);
    const bool leaves_trace = !leaves_no_trace(connection.server->name(), connection.request,
                                               connection.reply, is_log_empty);
    const std::uint32_t kill_state =
        kill_states_.after(id, worker, exchange.step.has_value(), leaves_trace);
    if (exchange.step && !state_.is_start_up()) {
        StepTraits& traits = state_.record.traits.at(*exchange.step);
        traits.leaves_trace = leaves_trace;
        traits.has_default_reply = connection.reply.is_default;
        traits.state_after = kill_state;
        steps_.finish(id, worker, before, moved);
    }
    if (late_fault) injector_.inject(*late_fault, id, worker);
    if (!gate.find(id)) return;
    if (exchange.fault_after) return injector_.inject_after(id, worker);
    if (worker.state != Worker::State::paused) gate.answer(id);
}

/// Nothing while there is more to serve.
std::optional<Decision> Trial::next_decision() {
    if (state_.is_over || state_.poll_timeout.count() == 0 || !state_.turns.empty() ||
        publisher_.has_next() || !flow_.is_at_rest())
        return {};
    if (state_.shared_time.stands()) state_.poll_timeout = timing::first_look;
    const Moment moved = state_.progress.moved;
    std::optional<std::string> busy_with =
        publisher_.runs_command() ? std::optional<std::string>("") : injector_.attend();
    if (!busy_with) busy_with = supervisor_.attend();
    if (!busy_with && injector_.continue_rollout()) return {};
    // A process may have been started or woken since the look.
    if (state_.progress.moved != moved) state_.poll_timeout = {};
    if (state_.is_over || state_.poll_timeout.count() == 0) return {};
    Snapshot snapshot = observer_.take(std::move(busy_with));
    // Each fact is asked for once before the effects are counted, and once after.
    const std::size_t most_looks = 2 * (snapshot.workers.size() + 5);
    for (std::size_t looks = 0;; ++looks) {
        Decision decision = decide(snapshot, state_.calibration);
        const Look* const look = std::get_if<Look>(&decision.action);
        if (!look) return decision;
        sim::ensure(looks < most_looks, "decide asks for no fact that it has");
        if (!observer_.add(*look, snapshot)) return {};
    }
}

void Trial::carry_out(const Wait& wait, const std::string& /*reason*/) { flow_.pass(wait.length); }

void Trial::carry_out(const Look& /*look*/, const std::string& /*reason*/) {
    sim::ensure(false, "a look is over before a decision is carried out");
}

void Trial::carry_out(const Jump& jump, const std::string& /*reason*/) {
    timekeeper_.jump(jump);
    ledger_.count_at_limit();
    if (jump.needs_nudge) publisher_.publish({ledger_.add_extra(Ledger::Role::nudge)});
}

void Trial::carry_out(const Probe& probe, const std::string& /*reason*/) {
    for (const std::size_t index : probe.stopped)
        supervisor_.stop_stand_in(state_.pool.workers().at(index));
    state_.has_marked_workers |= probe.role == Ledger::Role::probe;
    publisher_.publish({ledger_.add_extra(probe.role)});
}

void Trial::carry_out(Proceed next, const std::string& /*reason*/) {
    switch (next) {
    case Proceed::publish_postponed: return publisher_.publish_first_round();
    case Proceed::publish_second_round:
        observer_.forget_count();
        return publisher_.publish_second_round();
    case Proceed::publish_duplicate: return injector_.publish_late_duplicate();
    case Proceed::send_request: return caller_.send_next();
    case Proceed::restart_all: return injector_.restart_all();
    case Proceed::resume: return injector_.resume();
    case Proceed::release_request: return injector_.release_request();
    case Proceed::end_outage: return injector_.end_outage();
    case Proceed::continue_idle_break: return injector_.continue_idle_break();
    case Proceed::ask_about_recovery:
        share_recoveries();
        Memory::Stretch& stretch = state_.memory.stretch.value();
        stretch.earlier = state_.recoveries.claim(stretch.situation);
        if (stretch.earlier == Recovery::pending) state_.poll_timeout = timing::yielding_poll;
    }
}

void Trial::carry_out(const End& end, const std::string& reason) {
    if (end.kind == End::Kind::undecided) return state_.give_up(reason);
    if (end.kind == End::Kind::spoilt) return state_.repeat(reason);
    if (end.kind == End::Kind::started) {
        supervisor_.end_start_up();
        state_.is_over = true;
        return;
    }
    const ActiveFaults& faults = state_.faults;
    sim::ensure(!faults.pause && !faults.outage && !faults.held && !publisher_.has_postponed() &&
                    !publisher_.has_second_round(),
                "a trial settles only when all faults are over and all messages are published");
    if (state_.record.application && requests_.loop().is_running()) return ledger_.end_in_loop(1);
    const std::optional<Snapshot> last = observer_.take_last(end.left);
    if (!last) return;
    if (state_.is_baseline() && end.left.empty()) ledger_.learn_resting_places();
    Conclusion conclusion = conclude(*last, state_.calibration, end.left, state_.record);
    state_.seen.taken_for_dead_letters.merge(conclusion.taken_for_dead_letters);
    for (const std::size_t index : conclusion.deaf) {
        const Worker& worker = state_.pool.workers().at(index);
        state_.record.deaf.push_back({worker.name, worker.log, worker.service});
        timeline_.log(Event::Kind::deaf, worker.name, 0, "is alive and takes no message");
    }
    state_.is_over = true;
}

void Trial::share_recoveries() {
    for (const auto& [situation, result] : std::exchange(state_.memory.recoveries, {}))
        state_.recoveries.set(situation, result);
}

}  // namespace redeliver::tester
