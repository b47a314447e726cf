#include "tester/verdict/schedules/series.h"

#include <fmt/format.h>
#include <algorithm>
#include <map>
#include "tester/evidence/excuses/questions.h"
#include "tester/evidence/record.h"
#include "tester/evidence/values/job_libraries.h"
#include "tester/verdict/endings/cell_pattern.h"

namespace redeliver::tester {
namespace {

/// Keeps the cells of an update that say what it has done. False if it only moves a time, or takes
/// a lock.
bool keep_lasting_cells(Change& update, const Change& whole_row) {
    std::erase_if(update.cells, [&](const auto& each) {
        return each.second.writes > 0 &&
               (time_of(each.second) || !whole_row.cells.contains(each.first));
    });
    return std::ranges::any_of(update.cells,
                               [](const auto& each) { return each.second.writes > 0; });
}

/// The writes of one run are much closer together than two runs.
std::vector<Series::Run> runs_until(Milliseconds end, const std::vector<Series::Entry>& entries) {
    constexpr int closer = 10;
    Milliseconds longest_gap{0};
    for (std::size_t i = 1; i < entries.size() && entries[i].at <= end; ++i)
        longest_gap = std::max(longest_gap, entries[i].at - entries[i - 1].at);
    std::vector<Series::Run> runs;
    for (std::size_t i = 0; i < entries.size() && entries[i].at <= end; ++i) {
        if (runs.empty() || entries[i].at - runs.back().ended > longest_gap / closer)
            runs.push_back({.began = entries[i].at, .first = i});
        runs.back().ended = entries[i].at;
        ++runs.back().count;
    }
    return runs;
}

/// The shortest watch in which it recurs has the most exact times.
void find_period(Series& series, Milliseconds watched) {
    for (const Milliseconds watch : timing::schedule_watches) {
        const Milliseconds end = std::min(watch, watched);
        std::vector<Series::Run> runs = runs_until(end, series.entries);
        Milliseconds period{0};
        for (std::size_t i = 1; i < runs.size(); ++i)
            period = std::max(period, runs[i].began - runs[i - 1].began);
        const auto goes_on = [&](Milliseconds last, Milliseconds until) {
            return until - last <= 3 * std::max(period, timing::watch_jump(last)) / 2;
        };
        if (runs.size() < 2 || runs.front().began > 2 * period + timing::around_run ||
            !goes_on(runs.back().ended, end) || !goes_on(series.entries.back().at, watched))
            continue;
        series.runs = std::move(runs);
        series.period = period;
        return;
    }
}

}  // namespace

bool Series::has_heartbeat_name() const {
    const auto is_named = [](const std::string& name) {
        return is_named_like(name, info_of(Claim::per_replica).names);
    };
    if (kind == Write::Kind::mail) return false;
    return is_named(place) || (is_frequent() && std::ranges::any_of(entries.front().cells, is_named,
                                                                    &Row::value_type::second));
}

bool Series::is_heartbeat() const {
    // Such a row changes whenever its holder does, also because the clock has jumped.
    if (kind != Write::Kind::mail && is_named_like(place, "leader election lock mutex"))
        return true;
    return is_frequent() && (operation != Operation::insert || has_heartbeat_name());
}

AllSeries series_in(const TrialWrites& trial, const IgnoreList& ignored) {
    ColumnRoles roles = {.ignored = ignored};
    recognise_libraries({&trial}, {}, roles);
    std::map<std::string, Series> by_shape;
    const std::vector<std::size_t> firsts = first_writes(trial.writes);
    std::map<std::size_t, std::vector<std::size_t>> rows;
    for (std::size_t i = 0; i < firsts.size(); ++i) rows[firsts[i]].push_back(i);
    for (const auto& [first, positions] : rows) {
        const std::optional<Change> whole_row = change_of(trial, positions, roles);
        if (!whole_row || library_of(roles, whole_row->place)) continue;
        for (const std::size_t position : positions) {
            std::optional<Change> change = change_of(trial, {position}, roles);
            if (!change || (change->operation == Operation::update &&
                            !keep_lasting_cells(*change, *whole_row)))
                continue;
            const Write& write = trial.writes[position];
            Series::Entry entry = {.at = std::chrono::round<Milliseconds>(
                                       write.clock.value_or(trial.began) - trial.began),
                                   .process = write.process};
            for (auto& [column, cell] : change->cells) {
                if (time_of(cell) || increment_of(cell)) cell.value = general_text(cell);
                entry.cells[column] = without_times(cell.value);
            }
            const std::string shape = shape_of(*change);
            by_shape.try_emplace(shape, Series{shape, write.place, write.kind, change->operation})
                .first->second.entries.push_back(std::move(entry));
        }
    }
    AllSeries all;
    for (auto& [shape, series] : by_shape) {
        std::ranges::stable_sort(series.entries, {}, &Series::Entry::at);
        find_period(all.emplace_back(std::move(series)), length_of(trial));
    }
    return all;
}

AllSeries recurring_work_in(const TrialWrites& watch, const IgnoreList& ignored) {
    AllSeries all = series_in(watch, ignored);
    std::erase_if(all, [](const Series& each) { return !each.period || each.is_heartbeat(); });
    return all;
}

const Series& series_like(const Series& wanted, const AllSeries& all) {
    static const Series none;
    const auto found = std::ranges::find(all, wanted.shape, &Series::shape);
    return found == all.end() ? none : *found;
}

Milliseconds length_of(const TrialWrites& trial) {
    return std::chrono::round<Milliseconds>(trial.ended - trial.began);
}

std::string period_text(Milliseconds period) {
    using namespace std::chrono_literals;
    constexpr int precision = 20;
    for (const auto& [unit, word] : {std::pair<Milliseconds, const char*>(1min, "minute"),
                                     {1h, "hour"},
                                     {24h, "day"},
                                     {7 * 24h, "week"}})
        if (abs(period - unit) < unit / precision) return fmt::format("every {}", word);
    return "every " + time_text(period);
}

}  // namespace redeliver::tester
