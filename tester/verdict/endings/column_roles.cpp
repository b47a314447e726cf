#include "tester/verdict/endings/column_roles.h"

#include <algorithm>
#include <cmath>

#include "tester/evidence/values/values.h"

namespace redeliver::tester {
namespace {

/// A number that could be a Unix time, with the clocks at its write. All are in seconds.
struct LargeNumber {
    double value = 0;
    /// If the write has replaced another such number, and so may be an increment.
    std::optional<double> old;
    TimeSpan services;
    TimeSpan machine;
};
using LargeNumbers = std::vector<LargeNumber>;

/// The smallest one that the request writes to each column.
std::map<std::string, LargeNumber> large_numbers_in(const TrialWrites& trial) {
    const double began = seconds_since_1970(trial.began);
    const auto large_at = [&](const std::optional<Row>& row, const std::string& column) {
        const bool is_number = row && row->contains(column) && number_in(row->at(column));
        return is_number ? time_in(row.value().at(column), began) : std::nullopt;
    };
    std::map<std::string, LargeNumber> found;
    for (const Write& write : trial.writes) {
        if (write.cause == Write::Cause::timer) continue;
        for (const std::string& column : changed_columns(write)) {
            const std::optional<double> value = large_at(write.after, column);
            if (!value || declared(write, column).type == Column::Type::time) continue;
            const LargeNumber number = {
                *value,
                large_at(write.before, column),
                {began, seconds_since_1970(write.clock.value_or(trial.ended))},
                {seconds_since_1970(trial.machine_began), seconds_since_1970(trial.machine_ended)}};
            LargeNumber& least = found.emplace(column_id(write, column), number).first->second;
            if (number.value < least.value) least = number;
        }
    }
    return found;
}

double spread_of(const LargeNumbers& samples, const auto& measure) {
    const auto [least, most] = std::ranges::minmax(samples, {}, measure);
    return measure(most) - measure(least);
}

bool are_rounded_to(const LargeNumbers& samples, double unit) {
    return std::ranges::all_of(
        samples, [&](const LargeNumber& each) { return std::fmod(each.value, unit) == 0; });
}

bool follows(const LargeNumbers& samples, TimeSpan LargeNumber::*clock) {
    constexpr double second = 1;
    constexpr double minute = 60;
    const double moved = spread_of(samples, [](const auto& each) { return each.value; });
    const double passed = spread_of(samples, [&](const auto& each) { return (each.*clock).from; });
    const bool may_be_increment = samples.front().old.has_value();
    if (moved + (may_be_increment ? 0 : second) <= passed / 2) return false;
    // 1. `updated_at` lies between the request and its write.
    const double rounding = are_rounded_to(samples, second) ? second : second / 1000;
    if (std::ranges::all_of(samples, [&](const LargeNumber& each) {
            return each.value >= (each.*clock).from - rounding &&
                   each.value <= (each.*clock).to + rounding;
        }))
        return true;
    // 2. `expires_at` keeps its distance from the clock. A new one may have some jitter.
    const double drift = std::min(
        spread_of(samples, [&](const auto& each) { return each.value - (each.*clock).from; }),
        spread_of(samples, [&](const auto& each) { return each.value - (each.*clock).to; }));
    if (!may_be_increment) return drift <= passed / 2 + second;
    // 3. A counter with random steps could do that by chance, unless the trials are far apart.
    return passed > 10 * minute && drift <= (are_rounded_to(samples, minute) ? passed / 2 : minute);
}

/// The first baseline runs hours after the others. A time moves with it, and a counter does not.
bool follows_a_clock(const LargeNumbers& samples) {
    // Today's midnight does not move either. Time zones differ by quarters of an hour.
    constexpr double quarter = 900;
    if (!samples.front().old && are_rounded_to(samples, quarter)) return true;
    return follows(samples, &LargeNumber::services) || follows(samples, &LargeNumber::machine);
}

/// What one trial inserts into a key column.
struct NewKeys {
    std::set<std::string> values;
    bool are_numbers = true;
    /// All were in a delivered message or in an earlier row of another table, as in an inbox.
    bool are_copied = true;
};

bool may_be_generated(const Write& write, const std::string& column, const std::string& value) {
    if (write.before || write.kind != Write::Kind::row) return false;
    if (!declared(write, column).references.empty()) return false;
    if (write.key.empty()) return is_random_id(value);
    return write.key == std::vector{column} && (number_in(value) || is_random_id(value));
}

std::map<std::string, NewKeys> new_keys_in(const TrialWrites& trial) {
    std::map<std::string, NewKeys> found;
    std::map<std::string_view, std::string_view> first_places;
    for (const Write& write : trial.writes)
        for (const auto& [column, value] : write.after ? *write.after : write.before.value()) {
            const std::string_view first = first_places.emplace(value, write.place).first->second;
            if (!may_be_generated(write, column, value)) continue;
            NewKeys& keys = found[column_id(write, column)];
            keys.values.insert(value);
            keys.are_numbers &= number_in(value).has_value();
            keys.are_copied &= first != write.place || trial.delivered_ids.contains(value) ||
                               without_key(value, trial.key) != value;
        }
    return found;
}

Origin origin_of(const std::vector<NewKeys>& trials) {
    if (std::ranges::all_of(trials, &NewKeys::are_copied)) return Origin::given;
    const bool varies = trials.front().values != trials.back().values;
    if (trials.front().are_numbers) return varies ? Origin::generated : Origin::maybe_generated;
    return varies ? Origin::maybe_generated : Origin::given;
}

}  // namespace

ColumnRoles column_roles(const std::vector<TrialWrites>& baselines, IgnoreList ignored) {
    ColumnRoles roles = {.ignored = std::move(ignored)};
    std::map<std::string, std::vector<LargeNumber>> numbers;
    std::map<std::string, std::vector<NewKeys>> keys;
    for (const TrialWrites& trial : baselines) {
        for (const auto& [id, number] : large_numbers_in(trial)) numbers[id].push_back(number);
        for (const auto& [id, values] : new_keys_in(trial)) keys[id].push_back(values);
    }
    for (const auto& [id, samples] : numbers)
        if (samples.size() == baselines.size() && !follows_a_clock(samples))
            roles.plain_numbers.insert(id);
    for (const auto& [id, samples] : keys) roles.origins[id] = origin_of(samples);
    return roles;
}

}  // namespace redeliver::tester
