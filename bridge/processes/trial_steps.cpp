// What a step does to its messages, and which worker holds which message.

#include <algorithm>
#include <utility>

#include "bridge/processes/trial.h"

namespace redeliver::bridge {
using namespace std::chrono_literals;
namespace {

using processes::Fault;
using processes::Location;
using processes::Locations;

/// The locations that only a request can change, and that still matter.
std::vector<Location> lasting(const Locations& locations, std::uint32_t message) {
    const auto found = locations.find(message);
    if (found == locations.end()) return {};
    std::vector<Location> list = found->second;
    std::erase_if(list, [](const Location& location) {
        return location.expires || location.state == model::Item::State::settled;
    });
    return list;
}

/// Null if the broker does not track a delivery of the message.
const Location* delivery_in(const std::vector<Location>& locations) {
    const auto found =
        std::ranges::find(locations, model::Item::State::delivered, &Location::state);
    return found == locations.end() ? nullptr : &*found;
}

}  // namespace

Fault Trial::fault_of(model::ServerFault fault) {
    switch (fault) {
    case model::ServerFault::forgotten: return Fault::forgotten;
    case model::ServerFault::memory_full: return Fault::memory_full;
    case model::ServerFault::failed: return Fault::failed;
    case model::ServerFault::timed_out: return Fault::timed_out;
    case model::ServerFault::cancelled: return Fault::cancelled;
    case model::ServerFault::restarts: return Fault::broker_restarts;
    case model::ServerFault::failed_in_part: return Fault::failed_in_part;
    case model::ServerFault::ignored: return Fault::ignored;
    case model::ServerFault::delivered_twice: return Fault::delivered_twice;
    case model::ServerFault::slow: break;
    }
    return Fault::slow;
}

/// Records the step, and returns the fault that is planned for it.
std::optional<Fault> Trial::begin_step(ConnectionId id, Worker& worker,
                                       const model::Request& request, bool is_late) {
    Exchange& exchange = exchanges_.at(id);
    const model::Protocol& server = *gate.find(id)->protocol;
    const std::string name = name_of(exchange, request);
    const std::uint32_t first = exchange.messages.empty() ? 0 : exchange.messages.front();
    const processes::Step step = {name, first, ++occurrences_[{name, first, exchange.is_inferred}],
                                  exchange.is_inferred};
    // An idle worker polls for as long as its start-up is watched.
    if (first == 0 && step.occurrence > 1) return {};
    record_.steps.push_back(step);

    processes::StepTraits& traits = record_.traits[step];
    // Later trials know an inferred step by its name, before it is executed.
    traits.is_late = is_late && !exchange.is_inferred;
    traits.server = server.name();
    traits.is_for_broker = &server == &broker;
    for (const model::ServerFault fault : request.faults)
        traits.server_faults.insert(fault_of(fault));
    // Only the broker can be rolled back or filled up.
    if (!traits.is_for_broker)
        for (const Fault fault : {Fault::forgotten, Fault::memory_full})
            traits.server_faults.erase(fault);
    if (groups && first > 0) {
        note_group_step(exchange, request);
        const bool is_work = request.item_ids.empty() || !traits.is_for_broker;
        traits.server_faults.insert({Fault::expelled, Fault::joined});
        if (is_work) traits.server_faults.insert(Fault::killed_late);
        // In real time, it would take minutes to outlast the poll interval.
        traits.server_faults.erase(Fault::slow);
        if (is_work && has_clock()) traits.server_faults.insert(Fault::slow);
    }
    std::vector<processes::Step> addresses = {step};
    for (const std::string& each : request.former_names) {
        const std::string former = tracker_.generalised(each);
        if (exchange.is_inferred || std::ranges::count(traits.former_names, former) > 0) continue;
        addresses.push_back({former, first, ++former_occurrences_[{former, first}]});
        if (former != name) traits.former_names.push_back(former);
    }
    if (matches_batches_)
        for (const std::uint32_t number : exchange.messages)
            if (number != first) addresses.push_back({name, number, 1, exchange.is_inferred});
    if (exchange.is_inferred && !plan_.fault && step.occurrence == 1)
        seen.requests.add_inferred(name);

    if (first > 0) {
        note_push_step(worker, step, request);
        exchange.step = step;
        if (is_baseline() && !exchange.is_inferred)
            seen.gap = std::max(seen.gap, std::chrono::ceil<Milliseconds>(now() - last_step_));
        moved_ = last_step_ = now();
        worker.last_turn = ++turn_count_;
        worker.is_ready = true;
        worker.reads = 0;
    }
    const auto due = std::ranges::find_if(ahead_, [&](const processes::PlannedFault& fault) {
        return std::ranges::count(addresses, fault.at) > 0;
    });
    if (due == ahead_.end()) return {};
    const Fault fault = due->fault;
    const bool needs_undo = fault == Fault::killed_before || fault == Fault::request_lost ||
                            fault == Fault::renamed || fault == Fault::forgotten;
    const bool needs_notice = fault == Fault::memory_full || fault == Fault::failed ||
                              fault == Fault::slow || is_for_groups(fault) || is_for_queues(fault);
    // The step was early in the baseline. The fault is too late now, and counts as not fired.
    if (is_late && ((needs_undo && !exchange.has_checkpoint) || needs_notice)) return {};
    // A case that was edited by hand may name a fault that this step cannot have.
    if ((is_for_groups(fault) || is_for_queues(fault)) && !traits.server_faults.contains(fault))
        return {};
    exchange.step = step;
    ahead_.erase(due);
    record_.was_struck = ahead_.empty();
    return fault;
}

void Trial::finish_step(ConnectionId id, Worker& worker, const Locations& before,
                        const Messages& moved) {
    using Meaning = model::Request::Meaning;
    using Kind = processes::Event::Kind;
    const Gate::Connection& connection = *gate.find(id);
    const model::Request& request = connection.request;
    const model::Response& reply = connection.reply;
    const Exchange& exchange = exchanges_.at(id);
    const processes::Step& step = *exchange.step;
    processes::StepTraits& traits = record_.traits.at(step);
    const bool delivers = request.meaning == Meaning::reads || request.meaning == Meaning::claims;
    const Messages returned = tracker_.named_by(reply);

    // One request may finish a message and fetch the next.
    Messages messages = delivers ? tracker_.named_by(request) : exchange.messages;
    for (const std::uint32_t number : moved)
        if (std::ranges::count(returned, number) > 0 && std::ranges::count(messages, number) == 0)
            messages.push_back(number);
    bool settles_any = false;
    for (const std::uint32_t number : messages) {
        const bool is_named = std::ranges::count(exchange.messages, number) > 0;
        const bool is_returned = std::ranges::count(returned, number) > 0;
        const bool is_known = touched_.contains({worker.client, number});
        const bool is_fetch =
            delivers || !is_named ||
            (traits.is_late && !is_known && (is_returned || !is_with_live_worker(number)));
        const bool departs =
            !before.empty() && note_departure(number, before, step, is_known || is_fetch);
        settles_any |= departs;
        if (number == step.message) traits.is_fetch = is_fetch;

        const auto hold = worker.in_hand.find(number);
        if (hold != worker.in_hand.end() && hold->second.is_outdated && !is_fetch &&
            reply.changed_data)
            return give_up(
                "a worker was still processing a message after redeliver had taken it for idle and "
                "skipped time");
        const bool is_claim = request.idle_threshold.has_value();
        if (is_claim && plan_.clock == processes::Clock::runs && !plan_.fault &&
            std::ranges::count(expected_, number) > 0)
            for (const Worker& other : pool.workers())
                if (other.is_served() && other.in_hand.contains(number) &&
                    other.in_hand.at(number).was_fetched)
                    record_.taken.push_back({number, other.name, worker.name});
        const bool settles =
            !is_fetch && (request.meaning == Meaning::settles || (is_tracked() && departs) ||
                          seen.settles.contains(step.command));
        note_holder(worker, number, is_fetch, settles);

        const Kind kind = !is_fetch ? (settles ? Kind::acknowledged : Kind::asked)
                          : request.meaning == Meaning::claims ? Kind::claimed
                                                               : Kind::delivered;
        processes::Event& event = log_event(kind, worker.name, number, step.command);
        log_request(event, id);
        const std::vector<Location> now_in = lasting(locations_, number);
        const std::vector<Location> was_in = lasting(before, number);
        if (const Location* const delivery = delivery_in(now_in); delivery && is_fetch) {
            event.deliveries = delivery->deliveries;
            if (const Location* const earlier = delivery_in(was_in))
                event.from = consumers_[earlier->consumer];
            consumers_[delivery->consumer] = worker.name;
        }
        // Where the fetch has put a message, it is in progress. That place shows no effect.
        for (const Location& location : now_in)
            if (is_fetch && !is_tracked() && !before.empty() && is_baseline() &&
                std::ranges::count(was_in, location.place, &Location::place) == 0)
                effects.add_queue(location.pattern);
    }

    traits.changes_broker = connection.protocol == &broker && reply.changed_data;
    traits.can_undo =
        traits.is_late && !traits.is_fetch && connection.protocol == &broker && broker.can_undo();
    const ClientId first_sender =
        first_senders_.emplace(std::pair(step.command, step.message), worker.client).first->second;
    // Later messages are probes and wake-up calls, which not every trial has.
    const bool is_extra = step.message > message_count_;
    traits.is_incidental = is_extra || (first_sender != worker.client && !reply.changed_data) ||
                           (traits.is_late && !traits.is_fetch && !settles_any &&
                            seen.requests.is_background(exchange.shape));
    if (is_baseline()) {
        if (traits.is_fetch) seen.fetches.insert(step.command);
        seen.slowest_request =
            std::max(seen.slowest_request, std::chrono::ceil<Milliseconds>(now() - last_step_));
    }

    if (reply.changed_data) {
        fruitless_.clear();
        woken_batchers_.clear();
        idle_skips_ = 0;
        // Progress starts the wait again. A message that fails at every delivery must not do so for
        // ever.
        if (rounds_ <= max_rounds && step.message != nudge_)
            end_stretch(RecoveryHistory::Result::fruitful);
        has_onlooker_ = has_background_ = false;
    } else {
        auto& [times, answer] = fruitless_[{worker.client, exchange.shape, exchange.messages}];
        times += exchange.fault_after ? 0 : 1;
        answer = processes::masked(reply.content);
        has_onlooker_ |= idle_skips_ > 0 && connection.protocol == &broker;
    }
    worker.forget_polls();
    worker.is_retrying = false;
    moved_ = last_step_ = worker.heard = now();
    if (!effects.runs_a_command() && !has_much_data_) count_effects({});
}

/// Returns whether the step took the message out of a place, which may be what settles it.
bool Trial::note_departure(std::uint32_t number, const Locations& before,
                           const processes::Step& step, bool is_by_holder) {
    const std::vector<Location> now_in = lasting(locations_, number);
    const std::vector<Location> was_in = lasting(before, number);
    bool leaves_record = false;
    bool leaves_queue = false;
    for (const Location& location : was_in) {
        if (is_tracked() && location.state == model::Item::State::untracked) continue;
        if (std::ranges::count(now_in, location.place, &Location::place) <
            std::ranges::count(was_in, location.place, &Location::place))
            (location.is_own ? leaves_record : leaves_queue) = true;
    }
    // Deleting the job's record, or a clean-up by another worker, comes after the settlement.
    const bool is_first = !record_.settled_by.contains(number);
    if (!(leaves_queue && (is_by_holder || is_first)) && !(leaves_record && is_first)) return false;
    record_.settled_by[number] = step.command;
    return true;
}

void Trial::note_holder(Worker& worker, std::uint32_t number, bool is_fetch, bool settles) {
    worker.has_taken_probe |= std::ranges::count(probes_, number) > 0;
    const bool is_new = touched_.emplace(worker.client, number).second;
    if (is_fetch || is_new)
        worker.in_hand[number] = {.since = now(), .waited = worker.waited, .was_fetched = is_fetch};
    const auto hold = worker.in_hand.find(number);
    if (hold == worker.in_hand.end()) return;
    if (is_baseline() && hold->second.was_fetched && !is_fetch && skips_ == 0) {
        const auto held = now() - hold->second.since - (worker.waited - hold->second.waited);
        seen.hold = std::max(seen.hold, std::chrono::ceil<Milliseconds>(held));
    }
    if (settles) worker.in_hand.erase(hold);
}

/// Looks at the broker again, and returns the messages that have moved.
processes::Messages Trial::relocate() {
    constexpr std::size_t much_data = 5000;
    const std::vector<model::Place>& places = broker.places();
    std::size_t items = 0;
    for (const model::Place& place : places) items += place.items.size();
    has_much_data_ = items > much_data;
    item_count_ = items;
    are_tables_stale_ = true;
    const Locations before = std::exchange(locations_, tracker_.locate(places));
    for (const std::uint32_t number : record_.unpublished) locations_.erase(number);
    for (const auto& [number, list] : locations_)
        for (const Location& location : list)
            if (!location.is_own && (location.kind == model::Place::Kind::stream ||
                                     location.state != model::Item::State::untracked))
                seen.reached.insert(location.place);
    Messages moved;
    for (const std::uint32_t number : published_)
        if (lasting(before, number) != lasting(locations_, number)) moved.push_back(number);
    return moved;
}

bool Trial::is_with_live_worker(std::uint32_t number) const {
    return std::ranges::any_of(pool.workers(), [&](const Worker& worker) {
        return worker.is_served() && touched_.contains({worker.client, number});
    });
}

}  // namespace redeliver::bridge
