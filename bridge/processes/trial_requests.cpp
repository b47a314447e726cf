// Which requests are steps, and of which message.
//
// A request is a step if it names a message, by its key or by an id. It is a late step if only its
// result shows a message: the reply has one, or one has moved in the broker. In a trial with a
// single message, any other request that does something is an inferred step, unless it is
// background.

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "bridge/processes/trial.h"

namespace redeliver::bridge {
using namespace std::chrono_literals;
namespace {

using Role = model::Request::Role;
using Meaning = model::Request::Meaning;
using Skipped = processes::RequestHistory::Skipped;

}  // namespace

/// How many steps of one name a message may have. A batch of rows repeats one statement thousands
/// of times, and each repeat would cost a trial for every kind of fault.
std::uint32_t Trial::max_occurrences(const Exchange& exchange) const {
    constexpr std::uint32_t usual = 50;
    // Retries during an outage or after skipped time are no sign of a loop.
    return exchange.is_inferred ? 3 : usual + 3 * rounds_ + (cut_off_.empty() ? 0 : usual);
}

void Trial::serve_connection(ConnectionId id, Worker& worker) {
    using State = Gate::Connection::State;
    // A client that sends without end must not keep the loop from its other duties.
    constexpr int burst = 200;
    for (int i = 0; i < burst; ++i) {
        const Gate::Connection* const connection = gate.find(id);
        if (!connection || !worker.is_served() || is_over_ || connection->state == State::running)
            return;
        if (held_ && held_->connection == id) return;
        if (connection->state == State::answered) {
            if (slow_ && slow_->first == id) return;
            finish_request(id, worker);
        } else if (const model::Request* const request = gate.request(id);
                   !request || !begin_request(id, worker, *request)) {
            return;
        }
    }
    poll_timeout_ = 0ms;
}

/// Returns whether the request was executed.
bool Trial::begin_request(ConnectionId id, Worker& worker, const model::Request& request) {
    const Gate::Connection& connection = *gate.find(id);
    Exchange& exchange = exchanges_[id];
    if (exchange.step && exchange.number == connection.number) {
        // It was held by a fault.
        gate.execute(id);
        return true;
    }
    if (exchange.number != connection.number) {
        exchange = {.number = connection.number, .shape = processes::shape_of(request)};
        seen.servers.emplace(connection.protocol->name());
        if (connection.protocol == &broker) pool.check_reach(worker, connection);
        if (id > worker.last_connection) pool.add_to_clock(worker, connection);
        worker.last_connection = std::max(worker.last_connection, id);
        const bool shows_other_broker =
            connection.protocol != &broker &&
            (setup.is_producer ? request.produces : request.joins_group);
        if (shows_other_broker && !setup.broker && !seen.has_baseline &&
            !(is_tracked() && broker.can_publish()))
            throw OtherBrokerFound(connection.protocol->name());
        observe_request(worker, request);
        note_read(worker, request, true);
        if (message_count_ == 0 && connection.protocol == &broker && request.role != Role::setup &&
            plan_.idle_for == 0ms)
            if (const auto fault = begin_step(id, worker, request, false)) {
                inject(*fault, id, worker);
                return true;
            }
        attribute(id, request);
    } else if (exchange.item_ids != request.item_ids) {
        attribute(id, request);
    }

    if (request.role == Role::waiting) {
        worker.last_waiting = now();
        worker.has_read |= !groups;
        seen.blocks = true;
        if (connection.has_left) {
            gate.cut(id);
            return false;
        }
        // The broker's clock may stand still, but the client's own timeouts do not.
        if (!request.timeout ||
            now() - connection.asked_at + connection.skipped < *request.timeout) {
            note_read(worker, request, false);
            worker.waiting.push_back(id);
            return false;
        }
    } else if (wants_turn(exchange, worker, request)) {
        turns_.push_back({id, &worker, request.name});
        return false;
    }
    if (is_over_) return false;
    // If it turns out to be the step of a planned fault, it must be taken back.
    if (connection.protocol == &broker && broker.can_undo() && request.role != Role::setup &&
        std::ranges::any_of(ahead_, [&](const processes::PlannedFault& fault) {
            return fault.at.command == request.name;
        })) {
        broker.checkpoint();
        exchange.has_checkpoint = true;
    }
    gate.execute(id);
    return true;
}

void Trial::observe_request(Worker& worker, const model::Request& request) {
    if (message_count_ == 0) seen.requests.add_background(request);
    for (const std::string& text : request.texts) numbers.avoid(text);
    if (groups ? request.joins_group
               : request.meaning == Meaning::reads || seen.fetches.contains(request.name))
        worker.has_read = true;
    if (request.idle_threshold || request.meaning == Meaning::claims ||
        request.meaning == Meaning::lists_pending)
        has_looked_ = seen.has_claims = true;
    if (request.meaning == Meaning::lists_pending) {
        has_onlooker_ |= idle_skips_ > 0;
        // What it does with these messages next is recovery, and not work that was under way.
        for (auto& [number, hold] : worker.in_hand) hold.is_outdated = false;
    }
    if (const auto threshold = request.idle_threshold) {
        if (*threshold > 0ms)
            seen.longest_threshold = std::max(seen.longest_threshold.value_or(0ms), *threshold);
        if (request.meaning != Meaning::lists_pending)
            seen.shortest_threshold =
                std::min(seen.shortest_threshold.value_or(*threshold), *threshold);
    }
}

void Trial::attribute(ConnectionId id, const model::Request& request) {
    Exchange& exchange = exchanges_.at(id);
    exchange.item_ids = request.item_ids;
    if (!request.continues_transaction) transactions_.erase(id);
    if (request.role != Role::ordinary || !has_messages()) {
        exchange.messages.clear();
        return;
    }
    exchange.messages = tracker_.named_by(request);
    std::erase_if(exchange.messages,
                  [&](auto number) { return record_.unpublished.contains(number); });
    exchange.is_inferred = false;
    if (!exchange.messages.empty()) {
        transactions_[id] = {exchange.messages, false};
    } else if (const auto open = transactions_.find(id); open != transactions_.end()) {
        // What follows in a transaction is about the same message, and its commit most of all.
        exchange.messages = open->second.messages;
        exchange.is_inferred = open->second.is_inferred;
    } else if (is_single_ && plan_.fault && !seen.requests.is_background(exchange.shape) &&
               seen.requests.is_inferred_step(processes::inferred_name(request))) {
        exchange.messages = published_;
        exchange.is_inferred = true;
        transactions_[id] = {exchange.messages, true};
    }
}

bool Trial::wants_turn(const Exchange& exchange, const Worker& worker,
                       const model::Request& request) {
    if (exchange.messages.empty() || request.role != Role::ordinary) return false;
    // Asking again and again for something that does not change is a poll, whatever it names.
    const auto fruitless = fruitless_.find({worker.client, exchange.shape, exchange.messages});
    if (fruitless != fruitless_.end() && fruitless->second.first >= 2) return false;
    const std::string name = name_of(exchange, request);
    if (occurrences_[{name, exchange.messages.front(), exchange.is_inferred}] <
        max_occurrences(exchange))
        return true;
    if (broker.tracks_deliveries() && exchange.messages.front() == record_.poison) {
        leave_looping(record_.poison);
        return false;
    }
    const bool is_delivery =
        request.meaning == Meaning::reads || request.meaning == Meaning::claims;
    if (!is_delivery && (is_baseline() || exchange.is_inferred)) seen.frequent.insert(name);
    if (!seen.frequent.contains(name))
        give_up(fmt::format(
            "a worker sends {} for one message again and again, and gets no further", name));
    seen.requests.add_skipped(name, Skipped::repeated);
    return false;
}

std::string Trial::name_of(const Exchange& exchange, const model::Request& request) const {
    if (exchange.is_inferred) return processes::inferred_name(request);
    const bool has_path = request.name.find(" /") != std::string::npos;
    return has_path ? processes::without_path_ids(tracker_.generalised(request.name))
                    : request.name;
}

void Trial::finish_request(ConnectionId id, Worker& worker) {
    const Gate::Connection& connection = *gate.find(id);
    Exchange& exchange = exchanges_[id];
    if (exchange.number != connection.number) exchange = {.number = connection.number};
    if (std::exchange(exchange.is_finished, true) || connection.request.role == Role::setup) {
        if (!worker.is_ready) worker.heard = now();
        return gate.answer(id);
    }

    const bool moves = has_messages() && connection.protocol == &broker &&
                       connection.reply.changed_data && (exchange.step || !has_much_data_);
    const processes::Locations before = moves ? locations_ : processes::Locations();
    const Messages moved = moves ? relocate() : Messages();
    std::optional<processes::Fault> late_fault;
    if (!exchange.step && has_messages() && attribute_by_result(id, worker, moved))
        late_fault = begin_step(id, worker, connection.request, true);
    if (!exchange.step || message_count_ == 0) count_skipped(connection, exchange, worker);

    using processes::Fault;
    if (late_fault == Fault::killed_before || late_fault == Fault::request_lost ||
        late_fault == Fault::renamed) {
        if (exchange.has_checkpoint) broker.roll_back();
        relocate();
        return inject(*late_fault, id, worker);
    }
    if (exchange.step && message_count_ > 0) finish_step(id, worker, before, moved);
    if (late_fault) inject(*late_fault, id, worker);
    if (!gate.find(id)) return;
    if (exchange.fault_after) return inject_after(*exchange.fault_after, id, worker);
    if (worker.state != Worker::State::paused) gate.answer(id);
}

/// Returns whether the result of a request shows that it was a step.
bool Trial::attribute_by_result(ConnectionId id, const Worker& worker, const Messages& moved) {
    const model::Request& request = gate.find(id)->request;
    const model::Response& reply = gate.find(id)->reply;
    Exchange& exchange = exchanges_.at(id);
    Messages messages = exchange.messages;
    if (!messages.empty()) {
        // It was taken for a poll or a repeat.
        const auto last = fruitless_.find({worker.client, exchange.shape, messages});
        if (last == fruitless_.end() ||
            (!reply.changed_data && last->second.second == processes::masked(reply.content)))
            return false;
    } else if (messages = moved; messages.empty()) {
        // A query or a poll also returns messages that other workers are processing.
        messages = tracker_.named_by(reply);
        std::erase_if(messages, [&](auto number) {
            return is_with_live_worker(number) || std::ranges::count(published_, number) == 0;
        });
    }
    if (messages.empty() && request.role == Role::ordinary && !plan_.fault &&
        !seen.requests.is_background(exchange.shape)) {
        const bool is_new = seen.requests.is_new(request, reply);
        if (is_single_ && (is_new || reply.changed_data)) {
            messages = published_;
            exchange.is_inferred = true;
        }
    }
    if (messages.empty()) return false;
    exchange.messages = std::move(messages);
    transactions_[id] = {exchange.messages, exchange.is_inferred};
    const std::string name = name_of(exchange, request);
    if (occurrences_[{name, exchange.messages.front(), exchange.is_inferred}] <
        max_occurrences(exchange))
        return true;
    seen.requests.add_skipped(name, Skipped::repeated);
    return false;
}

void Trial::count_skipped(const Gate::Connection& connection, const Exchange& exchange,
                          Worker& worker) {
    const model::Request& request = connection.request;
    const bool is_background = seen.requests.is_background(exchange.shape);
    const bool is_named = !exchange.messages.empty();
    const bool is_poll = request.role != Role::ordinary || seen.fetches.contains(request.name);
    constexpr std::size_t max_shapes = 10'000;
    if (worker.polls.size() > max_shapes) worker.polls.clear();
    const std::uint32_t repeats = ++worker.polls[exchange.shape];
    const std::string name = is_named ? name_of(exchange, request) : request.name;

    // Work that is no step still shows that the worker is busy. Only a write about a message counts
    // for ever: anything else that repeats may be a heartbeat.
    const bool may_have_message =
        !seen.has_baseline ||
        std::ranges::count(touched_, worker.client, &std::pair<ClientId, std::uint32_t>::first) > 0;
    const bool is_work =
        has_messages() && !is_poll && !is_background &&
        (is_named ? connection.reply.changed_data
                  : repeats <= 3 && !is_skipping() && (may_have_message || !has_clock()));
    if (is_work) moved_ = now();
    if (is_work || repeats == 1) worker.heard = now();
    if (!is_work) worker.repeats = std::max(worker.repeats, repeats);
    if (!is_work && is_named) worker.is_retrying = true;
    has_background_ |= !is_poll || request.is_script;
    if (is_baseline() && is_work)
        seen.slowest_request = std::max(
            seen.slowest_request, std::chrono::ceil<Milliseconds>(now() - connection.asked_at));

    if (is_poll || (is_named && !is_work))
        seen.requests.add_skipped(name, Skipped::poll);
    else if (!worker.is_ready)
        seen.requests.add_skipped(name, Skipped::start_up);
    else if (!is_named)
        seen.requests.add_skipped(processes::inferred_name(request),
                                  is_background ? Skipped::background : Skipped::no_message);
}

}  // namespace redeliver::bridge
