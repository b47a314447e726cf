#include "tester/trial/state/ledger.h"

#include <algorithm>
#include <set>
#include <utility>

#include "tester/evidence/excuses/questions.h"
#include "tester/trial/state/shared_publisher.h"
#include "tester/trial/state/worker_writes.h"
#include "tester/world/servers/http_stub.h"

namespace redeliver::tester {
namespace {

/// The first message's faults are tried with the others waiting behind it in its group. The faults
/// of the other messages are tried with a group for each, which lets workers run side by side.
bool shares_one_group(const TrialState& trial) {
    const std::optional<PlannedFault>& fault = trial.plan.fault;
    if (!trial.topology.may_share_group || !fault || !is_request(fault->at) ||
        fault->at.message != (trial.poison ? 2U : 1U) || trial.setup.is_application() ||
        trial.setup.publish)
        return false;
    const auto names_group = [](const auto& field) { return field.first == "@key"; };
    return !trial.message.is_ordered() &&
           std::ranges::none_of(trial.message.fields(1), names_group) &&
           trial.servers.entry().inbox()->has_message_groups();
}

}  // namespace

std::optional<std::string> last_resumed_with(std::uint32_t message,
                                             const std::vector<Event>& events) {
    std::set<std::string> holders;
    std::optional<std::string> resumed;
    for (const Event& event : events) {
        if (event.who.empty() || event.kind == Event::Kind::took_effect) continue;
        if (event.message == message) {
            holders.insert(event.who);
            resumed.reset();
        } else if (event.kind == Event::Kind::resumed && holders.contains(event.who)) {
            resumed = event.who;
        }
    }
    return resumed;
}

std::vector<Location> lasting(const Locations& locations, std::uint32_t message) {
    const auto found = locations.find(message);
    if (found == locations.end()) return {};
    std::vector<Location> list = found->second;
    std::erase_if(list, [](const Location& location) {
        return location.expires || location.state == model::Item::State::settled;
    });
    return list;
}

Messages Ledger::name_messages() {
    if (trial_.is_start_up()) return {};
    const std::uint64_t first =
        trial_.plan.number > 0
            ? trial_.plan.number
            : trial_.shared_publisher.reserve(trial_, trial_.plan, trial_.message_count);
    trial_.message.begin_anew(first);
    if (trial_.poison) trial_.poison->begin_anew(first);
    const bool wants_single =
        has_single_message(trial_.plan) || trial_.calibration.needs_single_messages;
    trial_.record.has_one_group = !wants_single && shares_one_group(trial_);
    if (trial_.message.is_ordered())
        trial_.effects.set_shared_word(trial_.message.partition_key(first));
    Messages wanted;
    for (std::uint32_t i = 0; i < trial_.message_count; ++i) {
        const bool is_poison = trial_.poison && i == 0;
        // Steps keep the numbers of their messages, whichever messages a trial leaves out.
        const bool is_left_out =
            is_poison ? wants_single || trial_.plan.is_serial : wants_single && !wanted.empty();
        const Role role = is_left_out ? Role::left_out : is_poison ? Role::poison : Role::expected;
        const std::uint32_t message = add(first + i, role, is_poison);
        if (is_left_out)
            trial_.record.unpublished.insert(message);
        else
            wanted.push_back(message);
    }
    is_single_ = wanted.size() == 1;
    return wanted;
}

std::uint32_t Ledger::add_extra(Role role) {
    // Only a request that shows a probe proves that a worker has taken it.
    if (role != Role::nudge) is_single_ = false;
    return add(trial_.numbers.reserve(1), role, false);
}

void Ledger::add_other_key() {
    // --prepare has then used the number after the trial's own.
    const std::uint64_t number =
        trial_.plan.number > 0 ? trial_.plan.number + 1 : trial_.numbers.reserve(1);
    trial_.record.unpublished.insert(add(number, Role::left_out, false));
}

std::uint32_t Ledger::add(std::uint64_t number, Role role, bool is_poison) {
    const auto position = static_cast<std::uint32_t>(entries_.size() + 1);
    if (is_poison) trial_.record.poison = position;
    entries_.push_back({number, role, input_of(trial_.setup, position)});
    const std::string key = template_of(position).key(number);
    trial_.record.keys.push_back(key);
    trial_.effects.add_message(key, role == Role::expected, entries_.back().input);
    for (model::Server* const server : trial_.servers.all()) server->expect(key);
    return tracker_.add(key);
}

MessageTemplate Ledger::template_of(std::uint32_t message) const {
    if (message == trial_.record.poison) return *trial_.poison;
    const std::size_t input = entries_.at(message - 1).input;
    return input == 0 ? trial_.message : input_template(trial_.setup.inputs.at(input - 1));
}

Messages Ledger::with_role(Role role) const {
    Messages messages;
    for (std::uint32_t i = 0; i < entries_.size(); ++i)
        if (entries_[i].role == role) messages.push_back(i + 1);
    return messages;
}

Messages Ledger::published() const {
    Messages messages;
    for (std::uint32_t i = 0; i < entries_.size(); ++i)
        if (entries_[i].is_published) messages.push_back(i + 1);
    return messages;
}

bool Ledger::has_messages() const { return std::ranges::any_of(entries_, &Entry::is_published); }

bool Ledger::is_with_live_worker(std::uint32_t message) const {
    return std::ranges::any_of(trial_.pool.workers(), [&](const Worker& worker) {
        return worker.is_served() && worker.touched.contains(message);
    });
}

bool Ledger::needs_look_after(const Gate::Connection& connection, bool is_step) const {
    // In an application, only the page of a trial needs the brokers' data, and only at its steps.
    return has_messages() && connection.reply.changed_data &&
           trial_.servers.is_broker(*connection.server) &&
           (is_step || (!trial_.setup.is_application() && !has_much_data()));
}

Messages Ledger::relocate() {
    using State = model::Item::State;
    constexpr std::size_t much_data = 5000;
    const Locations before = std::exchange(locations_, {});
    std::size_t items = 0;
    for (model::Server* const broker : trial_.servers.brokers()) {
        const std::size_t server = trial_.servers.index_of(*broker);
        const model::DeliveryStyle& style = trial_.servers.style_of(*broker);
        model::ServerBacklog backlog = broker->backlog();
        if (backlog.groups) groups_[server] = std::move(*backlog.groups);
        for (const model::Place& place : backlog.places) items += place.items.size();
        for (auto& [message, list] : tracker_.locate(backlog.places)) {
            if (trial_.record.unpublished.contains(message)) continue;
            for (Location& location : list) {
                location.server = server;
                location.is_tracked = style.is_tracked;
                location.is_in_log = style.has_groups;
                if (trial_.is_baseline()) trial_.calibration.visited.insert(location.pattern);
                if (trial_.is_baseline() && message != trial_.record.poison)
                    trial_.calibration.healthy_places.insert(location.pattern);
                const bool is_read = location.state != State::untracked;
                if (!location.is_own && (is_read || location.kind == model::Place::Kind::stream))
                    trial_.seen.reached.insert(location.place);
                // A retry topic, or the queue of the next service, shows no effect.
                if (is_read && (style.has_groups || broker != &trial_.servers.entry()))
                    trial_.effects.add_queue(location.pattern);
                locations_[message].push_back(std::move(location));
            }
        }
    }
    for (const auto& [message, list] : before)
        for (const Location& location : list)
            if (!std::ranges::contains(locations_of(message), location.pattern, &Location::pattern))
                left_places_[message].insert(location.pattern);
    has_much_data_ = items > much_data;
    timeline_.note_change(items);
    Messages moved = published();
    std::erase_if(moved, [&](std::uint32_t message) {
        return lasting(before, message) == lasting(locations_, message);
    });
    return moved;
}

std::vector<Location> Ledger::locations_of(std::uint32_t message) const {
    const auto found = locations_.find(message);
    return found == locations_.end() ? std::vector<Location>() : found->second;
}

Backlog Ledger::backlog() const {
    const Record& record = trial_.record;
    Backlog backlog = {.groups = groups_, .queues = trial_.effects.queues()};
    for (std::uint32_t message = 1; message <= entries_.size(); ++message) {
        const Entry& entry = entries_[message - 1];
        const auto lacks = [&](const auto& place) { return !place.second.contains(message); };
        MessageState& state = backlog.messages[message];
        state = {.key = record.keys[message - 1],
                 .role = entry.role,
                 .has_effect = record.effects.contains(message),
                 .is_ignored = !entry.has_named_step && (is_single_ || !entry.was_touched),
                 .locations = locations_of(message)};
        state.is_missing =
            entry.role == Role::expected && entry.is_published &&
            (!state.has_effect || std::ranges::any_of(record.effects_by_place, lacks));
        for (const Worker& worker : trial_.pool.workers())
            if (worker.is_served() && worker.touched.contains(message))
                state.holders.push_back(worker.index);
        if (left_places_.contains(message)) state.left_places = left_places_.at(message);
    }
    const auto is_unfinished = [](const auto& each) {
        return each.second.role == Role::expected &&
               (each.second.is_missing || !each.second.has_effect);
    };
    if (trial_.worker_writes != nullptr && std::ranges::none_of(backlog.messages, is_unfinished))
        if (const auto message = trial_.worker_writes->lacking_message(record))
            backlog.messages.at(*message).is_missing = true;
    return backlog;
}

std::map<std::size_t, std::vector<model::Place>> Ledger::used_places() {
    relocate();
    std::map<std::size_t, std::vector<model::Place>> places;
    for (const auto& [message, list] : locations_)
        for (const Location& each : list)
            places[each.server].push_back(
                {.kind = each.kind, .name = each.place, .database = each.database});
    return places;
}

void Ledger::count_effects(const std::function<void()>& meanwhile) {
    if (trial_.setup.compares_data()) return;
    Record& record = trial_.record;
    const Effects before = record.effects;
    const auto attend = [&] {
        trial_.attend("the --effects command");
        if (meanwhile) meanwhile();
    };
    const std::string problem = query_results_.may_reuse() ? trial_.effects.count_again(record)
                                                           : trial_.effects.count(record, attend);
    if (!problem.empty() && meanwhile && record.effects.size() < with_role(Role::expected).size())
        trial_.give_up(problem);
    // No producer can avoid sending again what was not acknowledged.
    if (trial_.setup.is_producer)
        for (auto& [message, times] : record.effects)
            trial_.seen.has_resent |= std::exchange(times, 1) > 1;
    log_new_effects(before);
    counted_at_ = trial_.time();
}

void Ledger::finish_writes() {
    if (trial_.is_start_up()) return;
    Record& record = trial_.record;
    const TrialPlan& plan = trial_.plan;
    std::vector<Write> calls;
    for (model::Server* const server : trial_.servers.all()) {
        record.assumptions.merge(assumptions_of(*server));
        if (!trial_.is_baseline() || plan.is_probe || trial_.servers.is_broker(*server)) continue;
        for (const model::Place& place : server->places())
            for (const model::Item& item : place.items)
                calls.push_back(write_of_call(*server, place, item));
    }
    if (!calls.empty()) trial_.calibration.call_ids.learn(calls);
    // After these faults, redeliver chooses how late a key comes again.
    if (record.lasting || plan.has(Fault::published_twice) || plan.has(Fault::request_repeated))
        std::erase_if(record.assumptions, [](const Assumption& each) {
            return claim_in(each.claim)->claim == Claim::remembers_keys;
        });
    if (trial_.worker_writes != nullptr)
        record.writes =
            std::make_shared<const TrialWrites>(trial_.worker_writes->finish(trial_, tracker_));
}

void Ledger::count_before_step() {
    const EffectCounter& effects = trial_.effects;
    if ((trial_.setup.effects || trial_.setup.effects_output) &&
        (trial_.setup.within || !effects.is_slow()) &&
        trial_.record.effects.size() < with_role(Role::expected).size())
        count_effects();
}

void Ledger::count_at_limit() {
    if (!trial_.setup.within) return;
    for (const std::uint32_t message : with_role(Role::expected)) {
        const auto published = published_at(message);
        if (!published || trial_.record.effects.contains(message)) continue;
        const auto limit = *published + *trial_.setup.within + timing::threshold_rounding;
        if (counted_at_ < limit && trial_.time() >= limit) return count_effects();
    }
}

std::optional<std::chrono::microseconds> Ledger::published_at(std::uint32_t message) const {
    for (const Event& event : trial_.record.events)
        if (event.kind == Event::Kind::published && event.message == message) return event.at;
    return {};
}

void Ledger::log_new_effects(const Effects& before) {
    Record& record = trial_.record;
    Messages messages;
    for (const auto& [message, times] : record.effects)
        if (!before.contains(message) || times > before.at(message)) messages.push_back(message);
    std::ranges::stable_sort(messages, {}, [&](std::uint32_t message) {
        return std::ranges::find(record.order.rbegin(), record.order.rend(), message).base();
    });
    for (const std::uint32_t message : messages) {
        const auto is_by_worker = [&](const Event& event) {
            return event.message == message && !event.who.empty() &&
                   event.kind != Event::Kind::published;
        };
        const auto last = std::find_if(record.events.rbegin(), record.events.rend(), is_by_worker);
        const std::string who = last == record.events.rend() ? "" : last->who;
        const std::optional<std::string> resumed = last_resumed_with(message, record.events);
        // The effect came after the last count, and not before the step that led to it.
        const auto earliest =
            last == record.events.rend() ? counted_at_ : std::max(counted_at_, last->at);
        if (const auto published = published_at(message);
            published && at(message).role == Role::expected)
            record.delays.emplace(message, std::chrono::floor<Milliseconds>(
                                               std::max(earliest, *published) - *published));
        if (!before.contains(message) || before.at(message) == 0)
            timeline_.log(Event::Kind::took_effect, who, message, "takes effect");
        if (record.effects.at(message) > 1)
            timeline_.log(Event::Kind::took_effect, resumed.value_or(who), message,
                          "takes effect again");
    }
}

void Ledger::learn_resting_places() {
    Calibration& known = trial_.calibration;
    const Record& record = trial_.record;
    for (const std::uint32_t message : with_role(Role::expected)) {
        if (!record.effects.contains(message)) continue;
        for (const Location& location : locations_of(message)) {
            known.resting.insert(location.pattern);
            if (!location.expires) known.lasting_records.insert(location.pattern);
        }
        if (!trial_.entry_style().is_tracked && record.settled_by.contains(message))
            known.settles.insert(record.settled_by.at(message));
    }
}

void Ledger::end_in_loop(std::uint32_t message) {
    Record& record = trial_.record;
    count_effects();
    relocate();
    // The trial ends early, so it says nothing about the other messages that are not done yet.
    for (const std::uint32_t other : with_role(Role::expected))
        if (other != message && !record.effects.contains(other)) record.unpublished.insert(other);
    record.is_cut_short = true;
    if (record.application) record.waited = trial_.memory.waited;
    record.left = {message};
    for (const Location& location : locations_of(message))
        if (trial_.calibration.is_unfinished(location))
            record.last_seen_in[message] = location.place;
    record.ending = Record::Ending::unfinished;
    trial_.is_over = true;
}

}  // namespace redeliver::tester
