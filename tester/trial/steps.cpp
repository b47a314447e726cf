#include "tester/trial/steps.h"

#include <algorithm>
#include <ranges>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "tester/trial/watches/stalls.h"
#include "tester/trial/write_trap.h"

namespace redeliver::tester {
namespace {

/// Null if no broker tracks a delivery of the message.
const Location* delivery_in(const std::vector<Location>& locations) {
    const auto found =
        std::ranges::find(locations, model::Item::State::delivered, &Location::state);
    return found == locations.end() ? nullptr : &*found;
}

std::ptrdiff_t copies_at(const Location& place, const std::vector<Location>& locations) {
    return std::ranges::count_if(locations, [&](const Location& each) {
        return each.server == place.server && each.place == place.place;
    });
}

}  // namespace

const WorkerFault* Steps::begin(ConnectionId id, Worker& worker, const model::Request& request,
                                Timing timing) {
    Exchange& exchange = requests_.of(id);
    Progress& progress = trial_.progress;
    const model::Server& server = *trial_.gate.at(id).server;
    const Step step = requests_.next_step(exchange, worker, request);
    // An idle worker polls for as long as its start-up is watched.
    if (step.message == 0 && step.occurrence > 1) return nullptr;
    // An effect from before a jump must not be taken for one of this step.
    if (progress.is_skipping() && trial_.plan.fault) ledger_.count_before_step();
    trial_.record.steps.push_back(step);
    ++progress.steps;

    StepTraits& traits = trial_.record.traits[step];
    // Later trials know an inferred step by its name, before it is executed.
    traits.is_late = timing == Timing::late && !step.is_inferred;
    traits.is_quick_poll = traits.is_late && requests_.is_polled_quickly(worker, exchange);
    traits.server = server.name();
    traits.is_for_broker = trial_.servers.is_broker(server);
    traits.is_unconfirmed = request.is_unconfirmed;
    traits.is_from_temporary_queue = request.is_from_temporary_queue;
    traits.access = request.access;
    traits.locks_rows = request.locks_rows;
    if (const Store* const store = trial_.servers.store_of(server))
        traits.store =
            store->has_write_log() ? StepTraits::Store::with_log : StepTraits::Store::without_log;
    if (step.message > 0) note_role(traits, worker, trial_.gate.at(id));
    note_catching_up(step);
    if (!exchange.stacks.empty()) trial_.record.stacks[step] = exchange.stacks;
    add_server_faults(traits, server, worker, request, step.message > 0);
    const std::vector<Step> addresses = addresses_of(step, exchange, request);
    if (step.is_inferred && !trial_.plan.fault && step.occurrence == 1)
        trial_.seen.requests.add_inferred(step.command);

    if (step.message > 0) {
        if (worker.style.has_groups) commits_.note_step(exchange.messages, request);
        if (trial_.servers.style_of(server).pushes) arm_after(trial_, worker, step, request);
        exchange.step = step;
        ledger_.at(step.message).has_named_step |= !step.is_inferred;
        if (Milliseconds& gap = trial_.calibration.gap; trial_.is_baseline() && !step.is_inferred)
            gap = std::max(gap, std::chrono::ceil<Milliseconds>(trial_.now() - progress.last_step));
        progress.moved = progress.last_step = trial_.now();
        worker.last_turn = ++trial_.turn_count;
        // A service may take a job before it listens for requests.
        const bool shows_start =
            !trial_.setup.is_application() || worker.has_read || trial_.setup.is_scheduled;
        if (shows_start && !std::exchange(worker.is_ready, true)) worker.account = {};
        worker.reads = 0;
    }
    const auto due = std::ranges::find_if(trial_.ahead, [&](const PlannedFault& planned) {
        return std::ranges::count(addresses, planned.at) > 0;
    });
    // Another statement on the same table may be the one that marks the job as failed.
    const std::string statement =
        !traits.is_for_broker && trial_.servers.store_of(server) ? exchange.shape : "";
    if (auto& again = trial_.faults.recurring; again && again->is_due(step) &&
                                               statement == recurring_statement_ &&
                                               timing == Timing::early) {
        ++again->times;
        // The job may need as long to come back as it did the first time.
        trial_.memory.restart_waits();
        trial_.record.fault_positions.push_back(trial_.record.steps.size());
        return again->row;
    }
    if (due == trial_.ahead.end()) return nullptr;
    const WorkerFault* fault = traits.row_of(due->fault);
    for (const WorkerFault* const row : trial_.servers.faults_of(server))
        if (row->fires_anywhere && row->name == due->fault.name) fault = row;
    // A case that was edited by hand may name a fault that this step cannot have.
    if (!fault || (fault->needs_clock && !trial_.pool.has_clock())) return nullptr;
    // The step was early in the baseline. The fault is too late now, and counts as not fired.
    using IfExecuted = WorkerFault::IfExecuted;
    if (timing == Timing::late && fault->if_executed != IfExecuted::fires &&
        !(fault->if_executed == IfExecuted::needs_undo && exchange.has_checkpoint))
        return nullptr;
    exchange.step = step;
    if (!trial_.faults.recurring) recurring_statement_ = statement;
    trial_.mark_fired(due);
    // The step may come at the end of a horizon, and its recovery needs a whole one.
    trial_.memory.restart_waits();
    trial_.record.fault_positions.push_back(trial_.record.steps.size());
    return fault;
}

void Steps::note_role(StepTraits& traits, const Worker& worker,
                      const Gate::Connection& connection) const {
    const auto is_running_request = [](const Worker& each) {
        return each.is_request && each.child;
    };
    traits.is_during_request = std::ranges::any_of(trial_.pool.workers(), is_running_request);
    traits.is_job =
        !traits.is_during_request || !trial_.pool.called_services().contains(worker.service);
    traits.is_work = !traits.is_for_broker;
    if (trial_.is_baseline() && !trial_.plan.is_probe &&
        (trial_.setup.is_application() || trial_.setup.publish))
        traits.is_from_child = WorkerPool::is_sent_by_child(worker, connection);
}

void Steps::note_catching_up(const Step& step) {
    if (auto& pause = trial_.faults.pause;
        pause && trial_.pool.workers().at(pause->worker).service == step.service)
        pause->overtaken = trial_.progress.skipped;
    std::optional<ActiveFaults::HeldRequest>& held = trial_.faults.held;
    if (held && held->awaited && step.repeats(*held->awaited))
        held->length = std::min(held->length.value(),
                                trial_.clock_time() - held->since + timing::after_catching_up);
}

void Steps::add_server_faults(StepTraits& traits, const model::Server& server, const Worker& worker,
                              const model::Request& request, bool has_message) const {
    using Site = WorkerFault::Site;
    for (const WorkerFault* const row : trial_.servers.faults_of(server))
        if (row->site == Site::any_step ||
            (row->site == Site::own_request && request.faults.contains(row->name)))
            traits.server_faults.push_back(row);
    const model::Server& broker = trial_.broker_of(worker);
    const bool is_work = request.item_ids.empty() || &server != &broker;
    for (const WorkerFault* const row : trial_.servers.faults_of(broker)) {
        if (!has_message || (row->site != Site::consumer_step && row->site != Site::consumer_work))
            continue;
        // To a consumer, the name means what its broker says.
        std::erase_if(traits.server_faults,
                      [&](const WorkerFault* each) { return each->name == row->name; });
        if ((is_work || row->site == Site::consumer_step) && broker.has_use_for(row->name))
            traits.server_faults.push_back(row);
    }
}

std::vector<Step> Steps::addresses_of(const Step& step, const Exchange& exchange,
                                      const model::Request& request) {
    std::vector<Step> addresses = {step};
    std::vector<std::string>& batch_names = trial_.record.traits.at(step).batch_names;
    for (const std::string& each : request.batch_names) {
        const std::string name = ledger_.tracker().generalised(each);
        // An inferred step is named after its target.
        if (step.is_inferred || std::ranges::contains(batch_names, name)) continue;
        addresses.push_back({name, step.message,
                             ++batch_occurrences_[{name + step.service, step.message}], false,
                             step.service, step.request});
        if (name != step.command) batch_names.push_back(name);
    }
    if (!matches_batches_) return addresses;
    std::set<std::uint32_t> batch(exchange.messages.begin(), exchange.messages.end());
    // A COMMIT names no message, and covers all that its transaction has worked on.
    for (const Step& earlier : trial_.record.steps | std::views::reverse | std::views::drop(1)) {
        if (request.access != model::Access::commits || earlier.command == step.command) break;
        if (earlier.service == step.service && !trial_.record.traits.at(earlier).is_for_broker)
            batch.insert(earlier.message);
    }
    for (const std::uint32_t message : batch)
        if (message != step.message)
            addresses.push_back({step.command, message, 1, step.is_inferred, step.service});
    return addresses;
}

void Steps::finish(ConnectionId id, Worker& worker, const Locations& before,
                   const Messages& moved) {
    if (trial_.setup.is_application()) return finish_in_application(id, worker);
    const Gate::Connection& connection = trial_.gate.at(id);
    const model::Request& request = connection.request;
    const Exchange& exchange = requests_.of(id);
    const Step& step = *exchange.step;
    StepTraits& traits = trial_.record.traits.at(step);
    const bool delivers = request.meaning == model::Request::Meaning::reads ||
                          request.meaning == model::Request::Meaning::claims;
    const Messages returned = ledger_.tracker().named_by(connection.reply);

    // One request may finish a message and fetch the next.
    Messages messages = delivers ? ledger_.tracker().named_by(request) : exchange.messages;
    for (const std::uint32_t message : moved)
        if (std::ranges::count(returned, message) > 0 && std::ranges::count(messages, message) == 0)
            messages.push_back(message);
    bool settles_any = false;
    for (const std::uint32_t message : messages) {
        const bool is_named = std::ranges::count(exchange.messages, message) > 0;
        const bool is_returned = std::ranges::count(returned, message) > 0;
        const bool is_fetch = delivers || !is_named ||
                              (traits.is_late && !worker.touched.contains(message) &&
                               (is_returned || !ledger_.is_with_live_worker(message)));
        if (message == step.message) traits.is_fetch = is_fetch;
        const auto hold = worker.in_hand.find(message);
        if (hold != worker.in_hand.end() && hold->second.is_outdated && !is_fetch &&
            connection.reply.changed_data)
            return trial_.give_up(fmt::format(
                "a worker was still processing a message after redeliver had taken it for idle and "
                "skipped time: if a job takes longer than {} s, raise --patience above that time",
                trial_.setup.patience.count()));
        settles_any |= follow_message(message, id, worker, before, is_fetch);
    }

    traits.changes_broker = traits.is_for_broker && connection.reply.changed_data;
    traits.can_undo =
        traits.is_late && !traits.is_fetch && traits.is_for_broker && connection.server->can_undo();
    const ClientId first_sender =
        first_senders_.emplace(std::pair(step.name(), step.message), worker.client).first->second;
    // Later messages are probes and nudges, which not every trial has.
    const bool is_extra = step.message > trial_.message_count;
    traits.is_incidental = is_extra ||
                           (first_sender != worker.client && !connection.reply.changed_data) ||
                           (traits.is_late && !traits.is_fetch && !settles_any &&
                            trial_.seen.requests.is_background(exchange.shape));
    if (Calibration& known = trial_.calibration; trial_.is_baseline()) {
        if (step.message != trial_.record.poison) known.healthy_steps.insert(step.command);
        if (traits.is_fetch) known.fetches.insert(step.command);
        known.slowest_request =
            std::max(known.slowest_request,
                     std::chrono::ceil<Milliseconds>(trial_.now() - trial_.progress.last_step));
    }
    note_progress(id, worker);
    if (trial_.effects.runs_a_command() || ledger_.has_much_data()) return;
    const Effects effects = trial_.record.effects;
    ledger_.count_effects();
    traits.is_work |= effects != trial_.record.effects && !traits.is_fetch && !settles_any;
}

void Steps::finish_in_application(ConnectionId id, Worker& worker) {
    using Meaning = model::Request::Meaning;
    // A loop over many rows would cost a trial for each row and each kind of fault.
    constexpr std::uint32_t most_occurrences = 10;
    const Gate::Connection& connection = trial_.gate.at(id);
    const Meaning meaning = connection.request.meaning;
    const Step& step = requests_.of(id).step.value();
    StepTraits& traits = trial_.record.traits.at(step);
    traits.is_fetch = meaning == Meaning::reads || meaning == Meaning::claims;
    traits.changes_broker = traits.is_for_broker && connection.reply.changed_data;
    traits.is_incidental = step.occurrence > most_occurrences;
    traits.settles = meaning == Meaning::settles;
    rounds_.note(step);
    requests_.learn_from_step(id);
    if (traits.is_incidental && !trial_.record.lasting && !trial_.plan.has(Fault::always_fails))
        trial_.seen.requests.add_skipped(step.name(), RequestHistory::Skipped::repeated);
    const Event::Kind kind = traits.is_fetch               ? Event::Kind::delivered
                             : meaning == Meaning::settles ? Event::Kind::acknowledged
                                                           : Event::Kind::asked;
    timeline_.add_request(timeline_.log(kind, worker.name, step.message, step.command), id);
    note_progress(id, worker);
}

bool Steps::follow_message(std::uint32_t message, ConnectionId id, Worker& worker,
                           const Locations& before, bool is_fetch) {
    using Kind = Event::Kind;
    const model::Request& request = trial_.gate.at(id).request;
    const Step& step = *requests_.of(id).step;
    const bool departs =
        !before.empty() &&
        note_departure(message, before, step, is_fetch || worker.touched.contains(message));
    if (request.idle_threshold && trial_.plan.clock == Clock::runs && !trial_.plan.fault &&
        ledger_.at(message).role == Ledger::Role::expected)
        for (const Worker& other : trial_.pool.workers())
            if (other.is_served() && other.in_hand.contains(message) &&
                other.in_hand.at(message).was_fetched)
                trial_.record.taken.push_back({message, other.name, worker.name});
    const bool settles = !is_fetch && (request.meaning == model::Request::Meaning::settles ||
                                       (worker.style.is_tracked && departs) ||
                                       trial_.calibration.settles.contains(step.command));
    trial_.record.traits.at(step).settles |= settles;
    note_holder(worker, message, is_fetch, settles);

    const Kind fetch =
        request.meaning == model::Request::Meaning::claims ? Kind::claimed : Kind::delivered;
    const Kind kind = is_fetch ? fetch : settles ? Kind::acknowledged : Kind::asked;
    Event& event = timeline_.log(kind, worker.name, message, step.command);
    timeline_.add_request(event, id);
    if (!is_fetch) return departs;

    std::vector<Location> now_in = lasting(ledger_.locations(), message);
    std::vector<Location> was_in = lasting(before, message);
    // An earlier service may still hold the message in its own broker.
    for (std::vector<Location>* const list : {&now_in, &was_in})
        std::erase_if(*list, [&](const Location& each) { return each.server != worker.broker; });
    if (const Location* const delivery = delivery_in(now_in)) {
        event.deliveries = delivery->deliveries;
        if (const Location* const earlier = delivery_in(was_in))
            event.from = consumers_[earlier->consumer];
        consumers_[delivery->consumer] = worker.name;
    }
    // Where the fetch has put a message, it is in progress. That place shows no effect.
    for (const Location& location : now_in)
        if (!location.is_tracked && !before.empty() && trial_.is_baseline() &&
            copies_at(location, was_in) == 0)
            trial_.effects.add_queue(location.pattern);
    return departs;
}

bool Steps::note_departure(std::uint32_t message, const Locations& before, const Step& step,
                           bool is_by_holder) {
    const std::vector<Location> now_in = lasting(ledger_.locations(), message);
    const std::vector<Location> was_in = lasting(before, message);
    bool leaves_record = false;
    bool leaves_queue = false;
    for (const Location& location : was_in) {
        if (location.is_tracked && location.state == model::Item::State::untracked) continue;
        if (copies_at(location, now_in) < copies_at(location, was_in))
            (location.is_own ? leaves_record : leaves_queue) = true;
    }
    // Deleting the job's record, or a clean-up by another worker, comes after the settlement.
    const bool is_first = !trial_.record.settled_by.contains(message);
    if (!(leaves_queue && (is_by_holder || is_first)) && !(leaves_record && is_first)) return false;
    trial_.record.settled_by[message] = step.command;
    return true;
}

void Steps::note_holder(Worker& worker, std::uint32_t message, bool is_fetch, bool settles) {
    Ledger::Entry& entry = ledger_.at(message);
    entry.was_touched = true;
    worker.has_taken_probe |= entry.role == Ledger::Role::probe;
    const bool is_new = worker.touched.insert(message).second;
    if (is_fetch || is_new)
        worker.in_hand[message] = {
            .since = trial_.now(), .waited = worker.waited, .was_fetched = is_fetch};
    const auto hold = worker.in_hand.find(message);
    if (hold == worker.in_hand.end()) return;
    if (trial_.is_baseline() && hold->second.was_fetched && !is_fetch &&
        trial_.progress.jumps == 0) {
        const Elapsed held =
            trial_.now() - hold->second.since - (worker.waited - hold->second.waited);
        trial_.calibration.hold =
            std::max(trial_.calibration.hold, std::chrono::ceil<Milliseconds>(held));
    }
    // The work took longer than --patience, so the clock has jumped and its length is unknown.
    if (Calibration& known = trial_.calibration;
        trial_.is_baseline() && hold->second.is_old && !is_fetch && known.shortest_threshold)
        known.hold = std::max(known.hold, *known.shortest_threshold);
    if (settles) worker.in_hand.erase(hold);
}

void Steps::note_progress(ConnectionId id, Worker& worker) {
    const Gate::Connection& connection = trial_.gate.at(id);
    const Exchange& exchange = requests_.of(id);
    Progress& progress = trial_.progress;
    if (connection.reply.changed_data) {
        requests_.forget_fruitless();
        for (Worker& each : trial_.pool.workers()) each.was_woken = false;
        progress.idle_jumps = 0;
        progress.has_onlooker = progress.has_background = false;
        // Progress starts the wait again. A message that fails at every delivery must not do so for
        // ever.
        if ((progress.rounds <= Progress::max_rounds || trial_.setup.is_scheduled) &&
            !trial_.record.traits.at(*exchange.step).is_routine &&
            ledger_.at(exchange.step->message).role != Ledger::Role::nudge)
            trial_.memory.restart_waits(Recovery::fruitful);
    } else {
        requests_.note_fruitless(exchange, worker, connection.reply);
        progress.has_onlooker |=
            progress.idle_jumps > 0 && trial_.servers.is_broker(*connection.server);
    }
    // A service also sends steps of its own when it connects again.
    if ((connection.reply.changed_data || trial_.record.traits.at(*exchange.step).is_fetch) &&
        (!trial_.setup.is_application() || trial_.seen.requests.is_of_job(exchange.shape)))
        note_work(trial_, timeline_, worker);
    worker.forget_polls();
    worker.is_retrying = false;
    progress.moved = progress.last_step = worker.heard = trial_.now();
}

}  // namespace redeliver::tester
