#include "scenarios/pipeline/history.h"

#include <algorithm>
#include <ranges>

namespace redeliver::pipeline {

namespace {

using own::RowChange;

properties::Occurrence occurrence_of(const own::Moment& moment) {
    return {moment.step, moment.at, moment.subject};
}

}  // namespace

History::History(const Design& design, own::SystemContext& system_context)
    : design_(design), system_context_(system_context) {
    const auto keep = [&](const std::string& name) {
        const Table* const table = find_named(design.tables, name);
        places_.try_emplace(
            name, Place{name, children_at(design, name), table != nullptr && table->is_keyed});
    };
    for (const Table& table : design.tables)
        if (table.is_keyed) keep(table.name);
    for (const Promise& promise : design.promises) {
        if (!promise.other.name.empty()) keep(promise.other.name);
        if (!promise.other.name.empty() || promise.kind == Promise::Kind::ends_as ||
            children_at(design, promise.effect.name) > 0)
            keep(promise.effect.name);
    }
}

std::string History::event_of(const std::string& effect, Count count) {
    return effect + '/' + std::to_string(static_cast<int>(count));
}

void History::will_delete(const Step& step, MessageId message) {
    const auto place = places_.find(step.name);
    if (place == places_.end()) return;
    if (step.undoes)
        place->second.undoing.insert(message);
    else
        place->second.undoing.erase(message);
}

void History::will_update(const std::string& table, MessageId message, const KeyedRow* seen) {
    std::map<MessageId, KeyedRow>& all = places_.at(table).seen;
    if (seen == nullptr)
        all.erase(message);
    else
        all[message] = *seen;
}

KeyedRow History::row_of(const std::string& table, std::uint32_t key) const {
    const auto& all = updates(table);
    if (const auto found = all.find(key); found != all.end())
        for (const Update& update : found->second | std::views::reverse)
            if (!update.is_lost) return update.after;
    return {.counter = find_named(design_.tables, table)->counter};
}

sim::StepNumber History::write_behind_miss(const Step& step, Item item) const {
    const auto found = writes_.find({step.target, item.message});
    if (found == writes_.end()) return sim::no_step;
    // Skip writes that would have matched. They were committed after the step's query, while its
    // answer was in flight.
    for (const Write& write : found->second | std::views::reverse) {
        const bool is_its_row = item.child == 0 || write.child == 0 || write.child == item.child;
        const bool matches = write.status && (step.where.empty() || write.status == step.where);
        if (is_its_row && !matches) return write.step;
    }
    return sim::no_step;
}

void History::record_write(std::size_t table, RowChange change, model::database::RowView row,
                           const own::Moment& moment) {
    const Table& written = design_.tables[table];
    // The inbox is skipped, because its status column holds a handler's name and not a status.
    if (written.is_keyed || written.name == inbox_table) return;
    Write write{.step = moment.step,
                .child = static_cast<std::uint32_t>(written.children > 0 ? row[3].integer() : 0)};
    if (change != RowChange::deleted && change != RowChange::lost) write.status = row[1].text();
    writes_[{table, moment.subject}].push_back(std::move(write));
}

void History::record_effect(const Effect& effect, const own::Moment& moment) {
    model::Recording* const recording = system_context_.annotated();
    if (recording == nullptr || effect.name == inbox_table) return;
    recording->effects[moment.subject].push_back(
        {effect.name, noun_of(design_, effect),
         find_named(design_.services, effect.name) != nullptr, moment.at});
}

void History::note_counted(const std::string& place, const own::Moment& moment) {
    model::Recording* const recording = system_context_.annotated();
    if (recording == nullptr || place.empty()) return;
    for (const Promise& promise : design_.promises) {
        if (promise.effect.name != place && promise.other.name != place) continue;
        model::Recording::Counted& counted = recording->counted[promise.name];
        counted.steps.insert(moment.step);
        // Every earlier buyer has helped to empty the stock, so the chain shows their writes.
        if (promise.kind == Promise::Kind::never_negative) counted.tables.insert(place);
    }
}

void History::erase_effects(const std::string& place, MessageId message) {
    if (model::Recording* const recording = system_context_.annotated();
        recording != nullptr && !place.empty())
        std::erase_if(recording->effects[message],
                      [&](const model::Recording::Effect& each) { return each.place == place; });
}

void History::on_row(std::size_t table, RowChange change, model::database::RowView row,
                     const own::Moment& moment) {
    const std::string& name = design_.tables[table].name;
    if (system_context_.annotated() != nullptr) {
        record_write(table, change, row, moment);
        note_counted(name, moment);
        // The inbox's status column holds a handler's name, so describe the row without it.
        if (name == inbox_table && change == RowChange::inserted)
            system_context_.annotated()->remarks[moment.step].sentence =
                "postgres commits a row in " + name + " for " +
                system_context_.world().text(moment.subject);
        if (change == RowChange::inserted) record_effect({name}, moment);
        if (change == RowChange::updated) record_effect({name, std::string(row[1].text())}, moment);
        if (change == RowChange::deleted || change == RowChange::lost)
            erase_effects(name, moment.subject);
    }
    const auto found = places_.find(name);
    if (found == places_.end()) return;
    Place& place = found->second;
    if (place.is_keyed) return on_keyed_row(place, change, row, moment);

    const Status status{std::string(row[1].text()), occurrence_of(moment)};
    const std::int64_t due = row[2].integer();
    const auto child = static_cast<std::uint32_t>(place.children > 0 ? row[3].integer() : 0);
    std::vector<Instance>& entries = place.entries[moment.subject];
    if (change == RowChange::inserted) entries.push_back({child, due, {status}});
    const auto entry = std::find_if(entries.rbegin(), entries.rend(), [&](const Instance& each) {
        return each.child == child && each.due == due && !each.is_lost;
    });
    if (entry == entries.rend()) return;
    if (change == RowChange::lost) entry->is_lost = true;
    if (change == RowChange::deleted) entry->is_undone = place.undoing.contains(moment.subject);
    if (change == RowChange::restored) entry->is_undone = false;
    if (change != RowChange::lost && entry->statuses.back().name != status.name)
        entry->statuses.push_back(status);
    count(place, moment);
}

void History::on_keyed_row(Place& place, RowChange change, model::database::RowView row,
                           const own::Moment& moment) {
    const auto key = static_cast<std::uint32_t>(std::stoul(std::string(row[1].text())));
    const KeyedRow now{std::string(row[2].text()), row[3].integer(), row[4].integer()};
    if (change == RowChange::reverted) {
        // A failover reports only the row that survived, and not the updates that it lost. Mark
        // updates as lost, newest first, until one matches that row.
        for (Update& update : place.updates[key] | std::views::reverse) {
            if (update.is_lost) continue;
            if (update.after == now) return;
            update.is_lost = place.entries[update.when.message][update.entry].is_lost = true;
            count(place, {moment.step, moment.at, update.when.message});
        }
        return;
    }
    const KeyedRow before = row_of(place.name, key);
    const auto seen = place.seen.find(moment.subject);
    std::vector<Instance>& entries = place.entries[moment.subject];
    if (model::Recording* const recording = system_context_.annotated();
        recording != nullptr && !place.updates[key].empty())
        recording->remarks[moment.step].depends_on = place.updates[key].back().when.step;
    place.updates[key].push_back({.when = occurrence_of(moment),
                                  .before = before,
                                  .after = now,
                                  .is_stale = seen != place.seen.end() && seen->second != before,
                                  .entry = entries.size()});
    const auto child = static_cast<std::uint32_t>(place.children > 0 ? row[5].integer() : 0);
    entries.push_back({child, 0, {{"", occurrence_of(moment)}}});
    count(place, moment);
}

void History::on_call(const Service& service, std::uint32_t child, const own::Moment& moment) {
    record_effect({service.name}, moment);
    erase_effects(service.undoes, moment.subject);
    note_counted(service.name, moment);
    note_counted(service.undoes, moment);
    if (const auto place = places_.find(service.name); place != places_.end()) {
        place->second.entries[moment.subject].push_back({child, 0, {{"", occurrence_of(moment)}}});
        count(place->second, moment);
    }
    const auto undone = places_.find(service.undoes);
    if (undone == places_.end()) return;
    // A compensating call undoes one earlier call, or one for each child. It does not undo a call
    // that is made later.
    std::set<std::uint32_t> children;
    for (Instance& entry : undone->second.entries[moment.subject])
        if (!entry.is_undone && (child == 0 || entry.child == 0 || entry.child == child))
            entry.is_undone = children.insert(entry.child).second;
}

void History::count(Place& place, const own::Moment& moment) {
    // The PromiseBook already counts the rows and calls of whole messages.
    if (place.children == 0 && !place.is_keyed) return;
    std::vector<int> of_child(std::max(place.children, 1U));
    for (const Instance& entry : place.entries[moment.subject])
        if (!entry.is_lost) ++of_child[std::max(entry.child, 1U) - 1];
    const auto [fewest, most] = std::ranges::minmax(of_child);
    own::PromiseBook& book = system_context_.promises();
    for (const auto& [kind, now] : {std::pair{Count::most, most},
                                    {Count::fewest, fewest},
                                    {Count::strict, most > 1 ? most : fewest}}) {
        const own::PromiseBook::Channel channel = book.channel(event_of(place.name, kind));
        for (int& told = place.counted[moment.subject][static_cast<std::size_t>(kind)];
             told != now;) {
            const int change = told < now ? 1 : -1;
            told += change;
            book.on_event(channel, moment, change, nullptr);
        }
    }
}

}  // namespace redeliver::pipeline
