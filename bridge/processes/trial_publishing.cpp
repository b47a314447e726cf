// How the messages of a trial get into the broker: directly, or by the --publish command.

#include <algorithm>

#include <fmt/format.h>

#include "bridge/postgres/database_address.h"
#include "bridge/processes/trial.h"
#include "bridge/system/not_testable.h"

namespace redeliver::bridge {
using namespace std::chrono_literals;
using processes::Fault;

void Trial::name_messages() {
    if (message_count_ == 0) return;
    const std::uint64_t first = numbers.reserve(message_count_);
    message.begin_anew(first);
    if (poison) poison->begin_anew(first);
    const bool wants_single = has_single_message(plan_) || seen.needs_single_messages;
    for (std::uint32_t i = 0; i < message_count_; ++i) {
        const bool is_poison = poison && i == 0;
        // Steps keep the numbers of their messages, whichever messages a trial leaves out.
        const bool is_left_out = wants_single && (is_poison || !expected_.empty());
        const std::uint32_t number = add_message(first + i, is_poison, !is_poison && !is_left_out);
        if (is_left_out)
            record_.unpublished.insert(number);
        else
            postponed_.push_back(number);
    }
    is_single_ = postponed_.size() == 1;
    for (const std::uint32_t number : expected_)
        if (take_fault(Fault::published_twice, processes::publish_step, number))
            postponed_.insert(std::ranges::find(postponed_, number), number);
    begin_idle_outage();
    if (!outage_ || outage_->server->is_cached_by_clients()) publish_first_round();
}

/// A push is tested in both ways. The first message comes alone, so that the worker cannot run
/// ahead. The others come together, as far as the worker's prefetch allows.
void Trial::publish_first_round() {
    Messages messages = std::exchange(postponed_, {});
    if (broker.pushes() && !message.is_ordered() && !poison && !setup.is_producer) {
        const auto rest = std::ranges::upper_bound(messages, messages.front());
        second_round_.assign(rest, messages.end());
        messages.erase(rest, messages.end());
    }
    publish(messages);
}

void Trial::publish(const Messages& messages) {
    moved_ = now();
    if (setup.publish) return start_publisher(messages);
    to_publish_.insert(to_publish_.end(), messages.begin(), messages.end());
}

/// Whether this fault is planned for a moment that is no request. It then counts as injected.
bool Trial::take_fault(Fault fault, std::string_view step, std::uint32_t number) {
    const auto due = std::ranges::find_if(ahead_, [&](const processes::PlannedFault& each) {
        return each.fault == fault && each.at.command == step && each.at.message == number;
    });
    if (due == ahead_.end()) return false;
    ahead_.erase(due);
    record_.was_struck = ahead_.empty();
    log_event(processes::Event::Kind::other_fault, "", number,
              fmt::format("{}: {}", info_of(fault).name, step))
        .fault = fault;
    return true;
}

bool Trial::publishes_late_duplicate() {
    return std::ranges::any_of(expected_, [&](std::uint32_t number) {
        if (!take_fault(Fault::published_twice, processes::idle_step, number)) return false;
        // The copy starts like any new message: nobody has had it, and its fetch is a step.
        std::erase_if(touched_, [&](const auto& each) { return each.second == number; });
        publish({number});
        return true;
    });
}

std::uint32_t Trial::add_message(std::uint64_t number, bool is_poison, bool is_expected) {
    const std::string key = (is_poison ? *poison : message).key(number);
    numbers_.emplace_back(number, is_poison);
    record_.keys.push_back(key);
    effects.add_message(key, is_expected);
    for (model::Protocol* const protocol : protocols) protocol->expect(key);
    const std::uint32_t index = tracker_.add(key);
    if (is_expected) expected_.push_back(index);
    if (is_poison) record_.poison = index;
    return index;
}

void Trial::publish_next() {
    const std::uint32_t index = to_publish_.front();
    to_publish_.erase(to_publish_.begin());
    const auto [number, is_poison] = numbers_[index - 1];
    const processes::MessageTemplate& pattern = is_poison ? *poison : message;
    model::Broker::Fields fields = pattern.fields(number);
    if (setup.is_redis() && fields.front().first == "@value" && pattern.text().starts_with('{'))
        throw NotTestable(
            fmt::format("--message: found '{}', expected fields such as 'order=o-{{n}} cents=999', "
                        "because the broker is {}",
                        pattern.text(), broker.name()));
    // It comes first, so that a key of the user's replaces it.
    if (!setup.is_redis()) fields.insert(fields.begin(), {"@key", pattern.partition_key(number)});
    try {
        tracker_.add_item(index, broker.publish(fields));
    } catch (const model::ProtocolViolation& violation) {
        throw NotTestable(fmt::format("a worker {}", violation.what()));
    }
    if (std::ranges::count(published_, index) == 0) published_.push_back(index);
    producers_turn_ = ++turn_count_;
    moved_ = last_step_ = now();
    log_event(processes::Event::Kind::published, "producer", index, "published");
    relocate();
    log_tables();
    for (const processes::Location& location : locations_[index])
        if (location.state == model::Item::State::unread) {
            effects.add_queue(location.pattern);
            seen.sources.insert(location.pattern);
        }
}

void Trial::start_publisher(const Messages& messages) {
    std::string keys;
    for (const std::uint32_t index : messages)
        keys += fmt::format("{}'{}'", keys.empty() ? "" : " ",
                            replaced(record_.keys[index - 1], "'", "'\\''"));
    auto log = std::make_shared<processes::WorkerLog>("the --publish command");
    auto fence = pool.make_fence();
    const ClientId client = gate.add_client(log);
    std::string command = replaced(*setup.publish, "{keys}", keys);
    std::map<std::string, std::string> environment;
    for (model::Protocol* const server : protocols) {
        if (server != &broker && !server->is_cached_by_clients()) continue;
        const std::uint16_t port = gate.listen(client, *server, fence.get());
        environment.merge(server->environment(port));
        for (const auto& [placeholder, value] : server->placeholders(port))
            command = replaced(std::move(command), placeholder, value);
    }
    if (setup.postgres && setup.is_producer)
        environment.merge(DatabaseAddress(*setup.postgres).environment());
    // Libraries stamp a job with the publisher's time.
    auto clock = pool.make_clock();
    if (clock) environment.merge(clock->environment());
    Child::Command shell = {.words = {"/bin/sh", "-c", command}, .environment = environment};
    shell.fence = fence.get();
    shell.without_variables = pool.hidden_variables();
    publisher_ = Publisher{.client = client,
                           .log = std::move(log),
                           .messages = messages,
                           .started = now(),
                           .fence = std::move(fence),
                           .clock = std::move(clock),
                           .child = std::make_unique<Child>(shell)};
    // Its writes cannot be seen, and a producer should find all of its work at once.
    if (setup.is_producer) publisher_->first_write = now();
    for (const std::uint32_t index : messages)
        if (std::ranges::count(published_, index) == 0) published_.push_back(index);
}

void Trial::serve_publisher() {
    Publisher& publisher = *publisher_;
    waiting_for_ = publisher.log->worker();
    const auto end = publisher.child->end();
    if (end) gate.poll(0ms, {});
    publisher.log->append(publisher.child->read_output());
    for (const ConnectionId id : gate.connections_of(publisher.client))
        while (gate.find(id)) {
            const model::Request* const request = gate.request(id);
            if (!request || request->role == model::Request::Role::waiting) break;
            if (!publisher.first_write || !publisher.holds_workers)
                publisher.before = broker.places();
            gate.execute(id);
            const bool has_written = gate.find(id)->reply.changed_data;
            gate.answer(id);
            if (has_written && !publisher.first_write) publisher.first_write = now();
            if (has_written && !publisher.holds_workers) learn_publication();
        }
    if (end && (end->code != 0 || end->signal != 0))
        throw NotTestable("the --publish command failed with " + text(*end), publisher.log);
    if (end && !setup.is_producer && !gate.has_connected(publisher.client, broker))
        throw NotTestable(
            fmt::format(
                "the --publish command did not connect to {}: it must use the address in {}; to "
                "test a program that only produces, add --producer",
                broker.name(), broker.address_variable()),
            publisher.log);
    const auto timeout = std::max(setup.start_timeout.value_or(60s), setup.patience);
    if (!end && now() - publisher.started > timeout)
        throw NotTestable(fmt::format("the --publish command did not finish within {} s: it must "
                                      "close its connections and exit",
                                      timeout.count()),
                          publisher.log);
    // A publisher may wait for results, and workers' own timeouts run while they are held.
    const bool is_overdue = publisher.first_write && now() - *publisher.first_write > 1500ms;
    if (publisher.holds_workers && (end || is_overdue)) {
        learn_publication();
        publisher.holds_workers = false;
        for (const std::uint32_t index : publisher.messages)
            log_event(processes::Event::Kind::published, "producer", index, "published");
    }
    if (!end) return;
    // The outage must last for its whole time after the messages have arrived.
    if (outage_ && outage_->server->is_cached_by_clients()) outage_->began = now();
    gate.remove_client(publisher.client);
    publisher_.reset();
    moved_ = now();
}

void Trial::learn_publication() {
    using Kind = model::Place::Kind;
    const std::vector<model::Place> after = broker.places();
    const std::vector<model::Place>& before = publisher_->before;
    std::set<std::string>& common_ids = seen.requests.common_ids();
    tracker_.learn_ids(before, after, common_ids);
    relocate();
    moved_ = last_step_ = now();
    if (setup.is_producer || !publisher_->holds_workers || !publisher_->first_write) return;

    const auto is_line = [](Kind kind) {
        return kind == Kind::list || kind == Kind::sorted_set || kind == Kind::stream ||
               kind == Kind::topic || kind == Kind::queue;
    };
    const auto queued_items = [&](const std::vector<model::Place>& places) {
        std::size_t items = 0;
        for (const model::Place& place : places)
            items += is_line(place.kind) ? place.items.size() : 0;
        return items;
    };
    bool is_seen_in_line = false;
    for (const auto& [index, list] : locations_)
        for (const processes::Location& location : list) is_seen_in_line |= is_line(location.kind);
    const Messages& messages = publisher_->messages;
    const bool is_hidden =
        seen.has_baseline ? seen.has_hidden_keys
                          : locations_.empty() ||
                                (!is_seen_in_line && queued_items(after) > queued_items(before));
    if (is_hidden) {
        // The payload is encrypted, or in a format that redeliver cannot decode.
        seen.needs_single_messages = seen.has_hidden_keys = true;
        if (!is_single_ && probes_.empty()) return give_up("no key can be seen in the queue");
        tracker_.adopt_all(messages.front(), before, after, common_ids);
        relocate();
    }
    // Later, a message is also in the places that show its effect.
    if (seen.has_baseline) return;
    for (const auto& [index, list] : locations_)
        for (const processes::Location& location : list) {
            effects.add_queue(location.pattern);
            seen.sources.insert(location.pattern);
        }
}

}  // namespace redeliver::bridge
