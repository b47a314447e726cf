#include "tester/evidence/values/changes.h"

#include <fnmatch.h>

#include <algorithm>
#include <cmath>
#include <set>

#include <fmt/format.h>

#include "tester/evidence/call_names.h"
#include "tester/evidence/messages/request_history.h"
#include "tester/evidence/values/job_libraries.h"
#include "tester/evidence/values/parents.h"
#include "tester/evidence/values/values.h"

namespace redeliver::tester {
namespace {

/// A member that a document lacks counts as NULL.
const std::string& value_at(const std::optional<Row>& row, const std::string& column) {
    static const std::string null = "NULL";
    return row && row->contains(column) ? row->at(column) : null;
}

Row identity_of(const Write& write, const Row& row) {
    const Row key = key_cells(row, write.key);
    return key.empty() ? row : key;
}

/// One cell, while the writes to its row are applied.
struct CellHistory {
    std::string first;
    Cell cell = {.value = first};
    Number first_step = 0;

    void apply(const std::string& before, const std::string& after) {
        ++cell.writes;
        const auto from = number_in(before);
        const auto to = number_in(after);
        const auto current = number_in(cell.value);
        if (to)
            count_step(*to - from.value_or(0));
        else if (cell.writes == 1 || after.starts_with(before))
            ++cell.additions;
        // A write that does not count may have changed the number since the last one that does.
        const bool is_rebased = from && to && current && *current != *from;
        cell.value = is_rebased ? number_text(*current + (*to - *from)) : after;
    }

    /// Setting a number again must not pass for adding to it. So a small correction does not count,
    /// and without an old number, only a step like the first does.
    void count_step(Number step) {
        constexpr Number margin = 0.1L;
        if (step == 0) return;
        if (first_step == 0) first_step = step;
        const Number share = std::abs(step / first_step);
        if (number_in(first) ? share > margin : std::abs(share - 1) < margin)
            cell.additions += step / first_step > 0 ? 1 : -1;
    }

    bool is_changed() const {
        // JavaScript has only milliseconds, so it cuts each time that it reads and writes back.
        if (is_cut_time(first, cell.value)) return false;
        const auto number = number_in(first);
        return cell.value != first && (!number || number != number_in(cell.value));
    }
};

void describe(Cell& cell, const Write& write, const std::string& column, const ColumnRoles& roles) {
    const Column& known = declared(write, column);
    const std::string id = column_id(write, column);
    cell.has_fixed_clock = roles.has_fixed_clock;
    cell.is_plain_number =
        known.is_generated || !known.references.empty() || roles.plain_numbers.contains(id);
    if (write.before || write.kind != Write::Kind::row) return;
    if (known.is_generated)
        cell.origin = number_in(cell.value) ? Origin::generated : Origin::maybe_generated;
    else if (roles.origins.contains(id))
        cell.origin = roles.origins.at(id);
    cell.is_new_key = write.key.empty() ? cell.origin != Origin::given
                                        : write.key.size() == 1 && write.key.front() == column;
}

}  // namespace

std::optional<double> time_of(const Cell& cell) {
    if (cell.is_plain_number && number_in(cell.value)) return {};
    return time_in(cell.value, cell.span.from);
}

bool is_time_stamp(const Cell& cell) {
    constexpr double rounding = 60;
    const auto time = cell.old ? time_of(cell) : std::nullopt;
    const auto old = cell.old ? time_in(*cell.old, cell.span.from) : std::nullopt;
    // To set `expires_at` to the current time revokes something.
    if (!time || !old || *old > *time) return false;
    // A date such as `billed_on` marks a day's work as done.
    if (!number_in(cell.value) && !cell.value.contains(':')) return false;
    const auto lies_in = [at = *time](TimeSpan span) {
        return at >= span.from - rounding && at <= span.to + 1;
    };
    return lies_in(cell.span) || lies_in(cell.machine_span);
}

std::string column_id(const Write& write, const std::string& column) {
    return write.place + '\n' + (ids_in(column).empty() ? column : masked(column));
}

const Column& declared(const Write& write, const std::string& column) {
    static const Column unknown;
    return write.columns && write.columns->contains(column) ? write.columns->at(column) : unknown;
}

bool is_ignored(const IgnoreList& list, const std::string& name) {
    const auto matches = [](const std::string& pattern, const std::string& text) {
        return pattern == text || text.starts_with(pattern + ".") ||
               ::fnmatch(pattern.c_str(), text.c_str(), FNM_NOESCAPE) == 0;
    };
    return std::ranges::any_of(list, [&](const std::string& typed) {
        const std::string pattern = with_key_masked(typed);
        // No table has a colon in its name, so such a key needs no "Redis".
        constexpr std::string_view redis = "Redis ";
        return matches(pattern, name) ||
               (name.starts_with(redis) && !pattern.starts_with(redis) && pattern.contains(':') &&
                matches(pattern, name.substr(redis.size())));
    });
}

std::vector<std::size_t> first_writes(const std::vector<Write>& writes) {
    using Rows = std::multimap<std::pair<std::string, Row>, std::size_t>;
    Rows present;
    Rows deleted;
    std::vector<std::size_t> firsts;
    for (const Write& write : writes) {
        const Row& row = write.before ? *write.before : write.after.value();
        const auto earlier =
            (write.before ? present : deleted).extract({write.place, identity_of(write, row)});
        firsts.push_back(earlier ? earlier.mapped() : firsts.size());
        (write.after ? present : deleted)
            .emplace(std::pair(write.place, identity_of(write, write.after ? *write.after : row)),
                     firsts.back());
    }
    return firsts;
}

std::set<std::size_t> replaced_calls(const std::vector<Write>& writes,
                                     const std::vector<bool>& counts) {
    std::set<std::size_t> replaced;
    std::set<std::string> urls;
    for (std::size_t i = writes.size(); i-- > 0;)
        if (counts[i] && writes[i].kind == Write::Kind::call && replaces_content(writes[i].place) &&
            !urls.insert(url_of(writes[i])).second)
            replaced.insert(i);
    return replaced;
}

std::vector<std::string> changed_columns(const Write& write) {
    std::set<std::string> columns;
    for (const std::optional<Row>* const row : {&write.before, &write.after})
        if (row->has_value())
            for (const auto& [column, value] : row->value())
                if (!write.before ||
                    value_at(write.before, column) != value_at(write.after, column))
                    columns.insert(column);
    return {columns.begin(), columns.end()};
}

std::optional<Change> change_of(const TrialWrites& trial, const std::vector<std::size_t>& positions,
                                const ColumnRoles& roles) {
    const IgnoreList& ignored = roles.ignored;
    const Write& first = trial.writes[positions.front()];
    const Write& last = trial.writes[positions.back()];
    if ((!first.before && !last.after) || is_ignored(ignored, first.place)) return {};
    std::map<std::string, CellHistory> histories;
    std::optional<Row> deleted;
    for (const std::size_t position : positions) {
        Write write = trial.writes[position];
        // Deleting a row and inserting it again is an update.
        if (!write.before) write.before = deleted;
        if (!write.after) deleted = write.before;
        if (!write.after || !last.after) continue;
        for (const std::string& column : changed_columns(write)) {
            const std::string& before = value_at(write.before, column);
            histories.try_emplace(column, CellHistory{before})
                .first->second.apply(before, value_at(write.after, column));
        }
    }
    Change change = {.kind = first.kind,
                     .operation = !first.before ? Operation::insert
                                  : last.after  ? Operation::update
                                                : Operation::remove,
                     .place = first.place,
                     .writes = positions};
    const auto without_keys = [&](std::string text) {
        return without_key(without_key(std::move(text), trial.key), trial.other_key, "{key-b}");
    };
    const auto add = [&](const std::string& column, Cell cell) {
        if (is_ignored(ignored, fmt::format("{}.{}", first.place, column))) return;
        describe(cell, first, column, roles);
        cell.value = without_keys(std::move(cell.value));
        cell.span = {seconds_since_1970(trial.began),
                     seconds_since_1970(last.clock.value_or(trial.ended))};
        cell.machine_span = {seconds_since_1970(trial.machine_began),
                             seconds_since_1970(trial.machine_ended)};
        change.cells.emplace(without_keys(column), std::move(cell));
    };
    for (auto& [column, history] : histories) {
        if (first.before ? !history.is_changed() : !last.after.value().contains(column)) continue;
        if (first.before) history.cell.old = history.first;
        add(column, history.cell);
    }
    if (change.operation == Operation::update && change.cells.empty()) return {};
    if (first.before)
        for (const auto& [column, value] : identity_of(first, *first.before))
            add(column, {.value = value});
    return change;
}

std::vector<Change> net_changes(const TrialWrites& trial, const std::vector<bool>& counts,
                                const ColumnRoles& roles, std::set<std::string>* rescheduled) {
    const std::vector<std::size_t> firsts = first_writes(trial.writes);
    std::map<std::size_t, std::vector<std::size_t>> rows;
    for (std::size_t i = 0; i < firsts.size(); ++i)
        // The statement that finishes a job looks like background if recurring jobs use it too.
        if (counts[i] || (counts[firsts[i]] && library_of(roles, trial.writes[i].place)))
            rows[firsts[i]].push_back(i);
    for (const std::size_t position : replaced_calls(trial.writes, counts)) rows.erase(position);
    std::vector<Change> changes;
    std::set<std::pair<std::string, std::optional<Row>>> messages;
    for (const auto& [first, positions] : rows) {
        const Write& write = trial.writes[first];
        if (auto change = change_of(trial, positions, roles);
            change && (write.kind != Write::Kind::message ||
                       messages.emplace(write.place, write.after).second))
            changes.push_back(std::move(*change));
    }
    find_parents(trial, changes);
    const std::set<std::string> places = keep_unfinished_jobs(trial, roles, changes);
    if (rescheduled != nullptr) *rescheduled = places;
    return changes;
}

std::string shape_of(const Change& change) {
    std::string shape = fmt::format("{}\n{}", change.place, static_cast<int>(change.operation));
    for (const auto& [column, cell] : change.cells)
        shape += fmt::format("\n{}={}", masked(column), masked(without_times(cell.value)));
    return shape;
}

std::string content_of(const Change& change) {
    const bool names_request = std::ranges::any_of(change.cells, [](const auto& each) {
        return !each.second.parents.empty() || has_key_mark(each.second.value);
    });
    std::string content;
    for (const auto& [column, cell] : change.cells) {
        // A random key may be the id of a message, which is all that an inbox records.
        const bool is_generated = cell.origin == Origin::generated ||
                                  (cell.origin == Origin::maybe_generated && names_request);
        // A date further away, such as that of an instalment, tells rows apart.
        constexpr double widest_zone = 14 * 3600;
        const auto time = time_of(cell);
        const bool is_stamp = time && *time > cell.machine_span.from - widest_zone &&
                              *time < cell.span.to + widest_zone;
        if (!is_generated && !is_stamp) content += fmt::format("\n{}={}", column, cell.value);
    }
    return content.empty() ? content : change.place + content;
}

}  // namespace redeliver::tester
