#include "tester/trial/publish_command.h"

#include <algorithm>
#include <csignal>
#include <utility>

#include <fmt/format.h>

#include "tester/world/process/not_testable.h"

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

bool hold_the_same(const model::Place& one, const model::Place& other) {
    const auto content = [](const model::Item& item) { return std::tie(item.text, item.value); };
    return one.name == other.name &&
           std::ranges::equal(one.items, other.items, {}, content, content);
}

}  // namespace

PublishCommand::PublishCommand(TrialState& trial, Timeline& timeline, Ledger& ledger,
                               Messages messages)
    : trial_(trial), timeline_(timeline), ledger_(ledger), messages_(std::move(messages)) {
    for (const std::uint32_t message : messages_) ledger_.at(message).is_published = true;
    is_whole_ = messages_.size() == message_count_of(trial_.setup) && !trial_.setup.is_producer &&
                messages_ == ledger_.with_role(Ledger::Role::expected);
    if (is_whole_) process_ = trial_.shared_publisher.take(trial_);
    is_shared_ = process_ != nullptr;
    if (!is_shared_) start_own_process();
    // Its writes cannot be seen, and a producer should find all of its work at once.
    if (trial_.setup.is_producer) first_write_ = trial_.now();
}

void PublishCommand::start_own_process() {
    std::vector<std::string> keys;
    for (const std::uint32_t message : messages_) keys.push_back(trial_.record.keys[message - 1]);
    process_ = std::make_unique<PublishProcess>(trial_, keys);
}

bool PublishCommand::serve() {
    trial_.waiting_for = process_->log->worker();
    const auto end = program().child->end();
    if (end) trial_.gate.poll({}, {});
    process_->log->append(program().child->read_output());
    execute_requests();
    const bool is_late = trial_.now() - started_ > trial_.setup.patience;
    if (is_shared_ && (has_deviated_ || (!has_written_all() && (end || is_late))))
        return stop_sharing();
    if (!is_shared_) check(end);
    const bool is_done = end || has_written_all();
    const bool is_overdue = first_write_ && trial_.now() - *first_write_ > timing::publisher_hold;
    if (!has_released_workers_ && (is_done || is_overdue)) {
        learn_ids();
        has_released_workers_ = true;
        for (const std::uint32_t message : messages_)
            timeline_.log(Event::Kind::published, "producer", message, "published");
    }
    SharedPublisher& shared = trial_.shared_publisher;
    if (is_done && is_shared_)
        shared.give_back(std::move(process_));
    else if (is_done && is_whole_ && !trial_.plan.fault)
        shared.learn(writes_, !has_deviated_ && !has_epilogue_ && !is_overdue &&
                                  process_->has_only_used_broker());
    return !is_done;
}

bool PublishCommand::has_written_all() const {
    return is_shared_ && writes_.size() == trial_.shared_publisher.pattern().size();
}

/// The command behaves differently with many keys. Returns whether the trial can go on.
bool PublishCommand::stop_sharing() {
    trial_.shared_publisher.give_up();
    if (first_write_) {
        trial_.repeat("the --publish command cannot serve several trials");
        return false;
    }
    is_shared_ = false;
    started_ = trial_.now();
    start_own_process();
    return true;
}

void PublishCommand::execute_and_compare(ConnectionId id, const model::Request& request) {
    model::Server& entry = trial_.servers.entry();
    Messages named = ledger_.tracker().named_by(request);
    const std::vector<model::Place> before =
        named.empty() && !is_shared_ ? entry.places() : std::vector<model::Place>();
    const std::size_t queued = named.empty() ? queued_items(entry.places()) : 0;
    trial_.gate.execute(id);
    const Gate::Connection& connection = trial_.gate.at(id);
    has_epilogue_ |= !connection.reply.changed_data;
    if (!connection.reply.changed_data) return;
    if (named.empty()) {
        // A library may store its settings whenever it connects, which changes an empty broker.
        has_deviated_ |= is_shared_ ? queued != queued_items(entry.places())
                                    : !std::ranges::equal(before, entry.places(), hold_the_same);
        return;
    }
    has_epilogue_ = false;
    const std::chrono::duration<double> now = trial_.shared_time.time_of_day().time_since_epoch();
    writes_.emplace_back(connection.request, std::move(named), now.count());
    if (is_shared_)
        has_deviated_ |=
            !trial_.shared_publisher.pattern().matches(writes_.size() - 1, writes_.back());
}

void PublishCommand::execute_requests() {
    Gate& gate = trial_.gate;
    for (const ConnectionId id : gate.connections_of(client()))
        while (gate.find(id) && !has_written_all()) {
            const model::Request* const request = gate.request(id);
            if (!request || request->role == model::Request::Role::waiting) break;
            if (!holds_workers()) before_ = trial_.servers.entry().places();
            if (is_whole_ && request->role != model::Request::Role::setup)
                execute_and_compare(id, *request);
            else
                gate.execute(id);
            const bool has_written = gate.at(id).reply.changed_data;
            const std::string name = gate.at(id).request.name;
            // It stops before it reads the reply, so its next message gets the next trial's time.
            if (has_written_all()) program().child->signal(SIGSTOP);
            gate.answer(id);
            // A command that does not wait for replies has made its later messages too early.
            if (const model::Request* const next = has_written_all() ? gate.request(id) : nullptr;
                next != nullptr &&
                (next->name == name || next->role == model::Request::Role::setup))
                trial_.shared_publisher.give_up();
            if (has_written && !first_write_) first_write_ = trial_.now();
            if (has_written && has_released_workers_) learn_ids();
        }
}

void PublishCommand::check(const std::optional<Child::End>& end) const {
    const Setup& setup = trial_.setup;
    model::Server& entry = trial_.servers.entry();
    const bool has_missed_broker =
        end && !setup.is_producer && !trial_.gate.has_connected(client(), entry);
    const auto listens = [](const Worker& worker) {
        return worker.child && !socket_use_of(worker.child->processes()).listening_ports.empty();
    };
    // The command has a network of its own, so it fails if it calls a worker.
    if (has_missed_broker && std::ranges::any_of(trial_.pool.workers(), listens))
        throw PublishesThroughService();
    if (end && (end->code != 0 || end->signal != 0))
        throw NotTestable("the --publish command failed with " + text(*end), process_->log);
    if (has_missed_broker)
        throw NotTestable(
            fmt::format(
                "the --publish command did not connect to {}: it must use the address in {}; to "
                "test a program that only produces, add --producer",
                entry.name(), entry.inbox()->address_variable()),
            process_->log);
    const auto timeout =
        std::max(setup.start_timeout.value_or(timing::start_timeout), setup.patience);
    if (!end && trial_.now() - started_ > timeout)
        throw NotTestable(fmt::format("the --publish command did not finish within {} s: it must "
                                      "close its connections and exit",
                                      timeout.count()),
                          process_->log);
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
