#include "tester/verdict/endings/background.h"

#include <algorithm>
#include <cmath>
#include <deque>

#include "tester/evidence/values/values.h"

namespace redeliver::tester {
namespace {

Row old_key_of(const Write& write) {
    Row key = write.before.value_or(Row());
    std::erase_if(key,
                  [&](const auto& cell) { return std::ranges::count(write.key, cell.first) == 0; });
    return key;
}

/// 0 unless the write changes a number that is no time.
Number step_size(const Write& write, const std::string& column, double now,
                 const ColumnRoles& roles) {
    if (!write.before || !write.after || !write.before->contains(column) ||
        !write.after->contains(column))
        return 0;
    const Cell cell = {.value = write.after->at(column),
                       .old = write.before->at(column),
                       .is_plain_number = roles.plain_numbers.contains(column_id(write, column)),
                       .span = {now, now}};
    return std::abs(increment_of(cell).value_or(0));
}

}  // namespace

Background::Background(const std::vector<TrialWrites>& idle,
                       const std::vector<TrialWrites>& baselines, ColumnRoles roles)
    : roles_(std::move(roles)) {
    std::deque<Change> changes;
    std::vector<const Change*> samples;
    for (const TrialWrites& trial : idle)
        for (std::size_t i = 0; i < trial.writes.size(); ++i) {
            std::optional<Change> change = sample_of(trial, i);
            if (!change) continue;
            Place& place = places_[change->place];
            ++place.writes;
            if (change->operation == Operation::insert)
                place.added_shapes.insert(shape_of(*change));
            if (change->operation == Operation::update) {
                place.rows.insert(old_key_of(trial.writes[i]));
                for (const auto& [column, cell] : change->cells)
                    place.columns[column] =
                        std::max(place.columns[column], std::abs(increment_of(cell).value_or(0)));
            }
            samples.push_back(&changes.emplace_back(std::move(*change)));
        }
    for (RowPattern& pattern : patterns_by_shape(samples)) {
        Place& place = places_[pattern.place];
        place.patterns.push_back(std::move(pattern));
    }
    find_shared_places(baselines);
}

/// A job that updates all rows also updates those that the request adds, so the key is left out. A
/// job that deletes rows is known by what they held.
std::optional<Change> Background::sample_of(const TrialWrites& trial, std::size_t position) const {
    Write write = trial.writes[position];
    if (!write.after) write.key.clear();
    // Times count from the write, because no request has caused it.
    const TrialWrites alone = {.writes = {write},
                               .key = trial.key,
                               .began = write.clock.value_or(trial.began),
                               .ended = trial.ended,
                               .machine_began = trial.machine_began,
                               .machine_ended = trial.machine_ended,
                               .other_key = trial.other_key};
    std::optional<Change> change = change_of(alone, {0}, roles_);
    if (change && change->operation == Operation::update)
        std::erase_if(change->cells, [](const auto& each) { return each.second.writes == 0; });
    return change;
}

void Background::find_shared_places(const std::vector<TrialWrites>& baselines) {
    for (auto& [name, place] : places_) {
        place.is_shared = place.has_steps = true;
        for (const TrialWrites& trial : baselines) {
            bool has_step = false;
            bool has_other = false;
            for (std::size_t i = 0; i < trial.writes.size(); ++i) {
                const Write& write = trial.writes[i];
                if (write.place != name) continue;
                has_step |= write.cause == Write::Cause::step;
                has_other |= write.cause != Write::Cause::timer && !includes(trial, i, true);
            }
            place.has_steps &= has_step;
            place.is_shared &= has_step || has_other;
        }
    }
}

bool Background::includes(const TrialWrites& trial, std::size_t position, bool is_shared) const {
    const Write& write = trial.writes[position];
    const Place& place = places_.at(write.place);
    const std::optional<Change> change = sample_of(trial, position);
    if (!change) return true;
    const bool is_step = write.cause == Write::Cause::step;
    const bool is_update = change->operation == Operation::update;
    const auto has_key = [](const auto& each) { return has_key_mark(each.second.value); };
    if ((is_step && place.has_steps) || std::ranges::any_of(change->cells, has_key) ||
        (is_update && is_shared && write.cause == Write::Cause::unknown &&
         !place.rows.contains(old_key_of(write))))
        return false;
    if (std::ranges::any_of(place.patterns,
                            [&](const auto& each) { return each.matches(*change); }))
        return true;
    // On SIGTERM, a service deletes what it has registered at its start.
    if (!is_shared && !write.after) {
        TrialWrites reversed = {.writes = {write}, .began = trial.began, .ended = trial.ended};
        std::swap(reversed.writes[0].before, reversed.writes[0].after);
        const std::optional<Change> added = sample_of(reversed, 0);
        if (added && place.added_shapes.contains(shape_of(*added))) return true;
    }
    if (is_shared || is_step) return false;
    // Where only the background writes, its values may depend on the time or on other tables.
    if (is_update)
        return std::ranges::all_of(
            change->cells, [&](const auto& each) { return place.columns.contains(each.first); });
    return std::ranges::any_of(
        place.patterns, [](const RowPattern& each) { return each.operation != Operation::update; });
}

void Background::cut_sum(Write& write) const {
    const Place& place = places_.at(write.place);
    if (write.cause != Write::Cause::unknown || !write.before || !write.after ||
        !place.rows.contains(old_key_of(write)))
        return;
    for (const auto& [column, largest] : place.columns) {
        write.before->erase(column);
        write.after->erase(column);
    }
}

std::vector<bool> Background::subtract(TrialWrites& trial) const {
    std::vector<bool> counts(trial.writes.size(), true);
    if (places_.empty()) return counts;
    const std::vector<std::size_t> firsts = first_writes(trial.writes);
    for (std::size_t i = 0; i < counts.size(); ++i) {
        const auto place = places_.find(trial.writes[i].place);
        if (place == places_.end()) continue;
        cut_sum(trial.writes[i]);
        // A row that the background has added stays its own, and one of the request is really gone.
        const bool is_new_row = firsts[i] < i && !trial.writes[firsts[i]].before;
        if (is_new_row && (!counts[firsts[i]] || !trial.writes[i].after))
            counts[i] = counts[firsts[i]];
        else
            counts[i] = !includes(trial, i, place->second.is_shared);
    }
    return counts;
}

std::set<std::string> Background::places() const {
    std::set<std::string> names;
    for (const auto& [name, place] : places_) names.insert(name);
    return names;
}

bool Background::may_hide(const Write& write, double now) const {
    const Place& place = places_.at(write.place);
    // A rare job does not happen to run during every request.
    constexpr std::size_t rare = 10;
    if (write.cause != Write::Cause::unknown)
        return write.cause != Write::Cause::timer && place.writes <= rare;
    constexpr int much_more = 3;
    return std::ranges::any_of(place.columns, [&](const auto& each) {
        return step_size(write, each.first, now, roles_) > much_more * each.second;
    });
}

}  // namespace redeliver::tester
