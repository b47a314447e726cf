#include "tester/trial/publish_command.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "tester/process/not_testable.h"
#include "tester/servers/database_address.h"

namespace redeliver::tester {
namespace {

bool keeps_order(model::Place::Kind kind) {
    using Kind = model::Place::Kind;
    return kind == Kind::list || kind == Kind::sorted_set || kind == Kind::stream ||
           kind == Kind::topic || kind == Kind::queue;
}

std::size_t queued_items(const std::vector<model::Place>& places) {
    std::size_t items = 0;
    for (const model::Place& place : places)
        items += keeps_order(place.kind) ? place.items.size() : 0;
    return items;
}

}  // namespace

PublishCommand::PublishCommand(TrialState& trial, Timeline& timeline, Ledger& ledger,
                               Messages messages)
    : trial_(trial), timeline_(timeline), ledger_(ledger), messages_(std::move(messages)) {
    const Setup& setup = trial_.setup;
    std::string keys;
    for (const std::uint32_t message : messages_) {
        keys += fmt::format("{}'{}'", keys.empty() ? "" : " ",
                            replaced(trial_.record.keys[message - 1], "'", "'\\''"));
        ledger_.at(message).is_published = true;
    }
    std::string text = replaced(*setup.publish, "{keys}", keys);
    Child::Command command = {.words = {},
                              .fence = program_.fence.get(),
                              .without_variables = trial_.topology.hidden_variables};
    for (model::Server* const server : trial_.servers.all()) {
        if (server != &trial_.servers.entry() && !server->is_cached_by_clients()) continue;
        const std::uint16_t port = trial_.gate.listen(client_, *server, program_.fence.get());
        command.environment.merge(server->environment(port));
        for (const auto& [placeholder, value] : server->placeholders(port))
            text = replaced(std::move(text), placeholder, value);
    }
    if (setup.postgres && setup.is_producer)
        command.environment.merge(DatabaseAddress(*setup.postgres).environment());
    if (program_.clock) command.environment.merge(program_.clock->environment());
    command.words = {"/bin/sh", "-c", text};
    trial_.pool.network().admit(client_, command);
    program_.child = std::make_unique<Child>(command);
    // Its writes cannot be seen, and a producer should find all of its work at once.
    if (setup.is_producer) first_write_ = trial_.now();
}

bool PublishCommand::serve() {
    trial_.waiting_for = log_->worker();
    const auto end = program_.child->end();
    if (end) trial_.gate.poll({}, {});
    log_->append(program_.child->read_output());
    execute_requests();
    check(end);
    const bool is_overdue = first_write_ && trial_.now() - *first_write_ > timing::publisher_hold;
    if (!has_released_workers_ && (end || is_overdue)) {
        learn_ids();
        has_released_workers_ = true;
        for (const std::uint32_t message : messages_)
            timeline_.log(Event::Kind::published, "producer", message, "published");
    }
    return !end;
}

void PublishCommand::execute_requests() {
    Gate& gate = trial_.gate;
    for (const ConnectionId id : gate.connections_of(client_))
        while (gate.find(id)) {
            const model::Request* const request = gate.request(id);
            if (!request || request->role == model::Request::Role::waiting) break;
            if (!holds_workers()) before_ = trial_.servers.entry().places();
            gate.execute(id);
            const bool has_written = gate.find(id)->reply.changed_data;
            gate.answer(id);
            if (has_written && !first_write_) first_write_ = trial_.now();
            if (has_written && has_released_workers_) learn_ids();
        }
}

void PublishCommand::check(const std::optional<Child::End>& end) const {
    const Setup& setup = trial_.setup;
    model::Server& entry = trial_.servers.entry();
    if (end && (end->code != 0 || end->signal != 0))
        throw NotTestable("the --publish command failed with " + text(*end), log_);
    const bool has_missed_broker =
        end && !setup.is_producer && !trial_.gate.has_connected(client_, entry);
    const auto listens = [](const Worker& worker) {
        return worker.child && !socket_use_of(worker.child->processes()).listening_ports.empty();
    };
    if (has_missed_broker && std::ranges::any_of(trial_.pool.workers(), listens))
        throw PublishesThroughService();
    if (has_missed_broker)
        throw NotTestable(
            fmt::format(
                "the --publish command did not connect to {}: it must use the address in {}; to "
                "test a program that only produces, add --producer",
                entry.name(), entry.inbox()->address_variable()),
            log_);
    const auto timeout =
        std::max(setup.start_timeout.value_or(timing::start_timeout), setup.patience);
    if (!end && trial_.now() - started_ > timeout)
        throw NotTestable(fmt::format("the --publish command did not finish within {} s: it must "
                                      "close its connections and exit",
                                      timeout.count()),
                          log_);
}

void PublishCommand::learn_ids() {
    Calibration& known = trial_.calibration;
    const std::vector<model::Place> after = trial_.servers.entry().places();
    std::set<std::string>& common_ids = trial_.seen.requests.common_ids();
    ledger_.tracker().learn_ids(before_, after, common_ids);
    ledger_.relocate();
    trial_.progress.moved = trial_.progress.last_step = trial_.now();
    if (trial_.setup.is_producer || !holds_workers()) return;

    bool is_seen_in_line = false;
    for (const auto& [message, list] : ledger_.locations())
        is_seen_in_line |= std::ranges::any_of(list, keeps_order, &Location::kind);
    const bool is_hidden =
        known.has_baseline ? known.has_hidden_keys
                           : ledger_.locations().empty() ||
                                 (!is_seen_in_line && queued_items(after) > queued_items(before_));
    if (is_hidden) {
        // The payload is encrypted, or in a format that redeliver cannot decode.
        known.needs_single_messages = known.has_hidden_keys = true;
        if (!ledger_.is_single() && ledger_.with_role(Ledger::Role::probe).empty())
            return trial_.give_up("no key can be seen in the queue");
        ledger_.tracker().adopt_all(messages_.front(), before_, after, common_ids);
        ledger_.relocate();
    }
    // Later, a message is also in the places that show its effect.
    if (known.has_baseline) return;
    for (const auto& [message, list] : ledger_.locations())
        for (const Location& location : list) {
            trial_.effects.add_queue(location.pattern);
            known.sources.insert(location.pattern);
        }
}

}  // namespace redeliver::tester
