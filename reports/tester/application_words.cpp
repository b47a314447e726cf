#include "reports/tester/application_words.h"

#include <algorithm>
#include <set>
#include <tuple>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "reports/tester/row_words.h"
#include "reports/text/words.h"
#include "scenarios/json/printable.h"
#include "tester/evidence/excuses/best_effort_answers.h"
#include "tester/evidence/excuses/rules.h"
#include "tester/evidence/values/job_libraries.h"
#include "tester/setup/setup.h"
#include "tester/verdict/schedules/series.h"

namespace redeliver::reports {
namespace {

using tester::Promise;
using tester::TableDifference;

struct OperationWords {
    std::string_view verb;
    std::string_view preposition;
    std::string_view state;
};
constexpr std::array<OperationWords, 3> operation_words = {
    {{"adds", "to", "new"}, {"updates", "in", "updated"}, {"removes", "from", "deleted"}}};

std::string with_and(const std::vector<std::string>& parts) {
    std::string text;
    for (std::size_t i = 0; i < parts.size(); ++i)
        text += (i == 0 ? "" : i + 1 == parts.size() ? " and " : ", ") + parts[i];
    return text;
}

std::string rows_text(std::size_t count, std::string_view preposition, const std::string& table) {
    if (table == "mail") return counted(count, "mail");
    if (tester::holds_calls(table)) return counted(count, "call") + " of " + table;
    if (tester::holds_messages(table)) return counted(count, "message") + " to " + table;
    return fmt::format("{} {} {}", counted(count, "row"), preposition, table);
}

std::vector<std::string> first_lines(std::vector<std::string> lines, std::size_t most,
                                     std::string_view rest) {
    if (lines.size() > most) {
        lines[most - 1] = fmt::format("{} more {}", lines.size() - most + 1, rest);
        lines.resize(most);
    }
    return lines;
}

/// Keeps the first of equal lines, and says how many there were.
std::vector<std::string> without_repeats(const std::vector<std::string>& lines) {
    std::map<std::string, std::size_t> counts;
    for (const std::string& line : lines) ++counts[line];
    std::vector<std::string> kept;
    for (const std::string& line : lines)
        if (const std::size_t count = std::exchange(counts[line], 0); count > 0)
            kept.push_back(count == 1 ? line : fmt::format("{} ({} times)", line, count));
    return kept;
}

bool is_users_own(const std::string& table) {
    return !tester::is_named_like_bookkeeping(table) &&
           std::ranges::none_of(tester::every_job_library(), [&](const tester::JobLibrary& each) {
               return tester::is_ignored(each.storage, table);
           });
}

/// Returns the finding's table differences, with the most relevant first and a library's own tables
/// last.
std::vector<TableDifference> differences_of(const tester::Finding& finding) {
    const Promise promise = finding.breach.promise;
    if (!finding.record.application || !(is_about_data(promise) || finding.breach.is_stranded))
        return {};
    std::vector<TableDifference> differences = finding.record.application->differences;
    using Kind = TableDifference::Kind;
    // The two stable_partition() calls below take priority over this order.
    const tester::Damage damage = finding.damage();
    std::ranges::stable_sort(differences, {}, [&](const TableDifference& each) {
        const auto harm = std::ranges::find(damage, each.table, &tester::Harm::place);
        return std::tuple(harm == damage.end(),
                          harm == damage.end() ? tester::Harm::Rank::sent : harm->rank,
                          each.rows == each.baseline_rows);
    });
    std::ranges::stable_partition(differences, [&](const TableDifference& each) {
        if (promise == Promise::none_half_done) return each.kind != Kind::lost;
        return each.kind == (promise == Promise::none_twice ? Kind::repeated : Kind::lost);
    });
    std::ranges::stable_partition(differences, is_users_own, &TableDifference::table);
    return differences;
}

}  // namespace

std::string with_key_named(const std::string& text, const tester::Record& record) {
    return record.application ? tester::with_key_named(text) : text;
}

std::string application_baseline(const tester::Record& first) {
    std::vector<std::string> services;
    for (const tester::Step& step : first.steps)
        if (!step.service.empty() && std::ranges::count(services, step.service) == 0)
            services.push_back(step.service);
    std::string text = counted(first.steps.size(), "step");
    if (!services.empty()) text += " in " + with_and(services);
    std::map<tester::Operation, std::map<std::string, std::size_t>> counts;
    for (const tester::ChangedRow& row : first.application.value().changes)
        ++counts[row.operation][row.table];
    for (const auto& [operation, tables] : counts) {
        const OperationWords& words = operation_words.at(static_cast<std::size_t>(operation));
        std::vector<std::string> parts;
        for (const auto& [table, count] : tables)
            parts.push_back(rows_text(count, words.preposition, table));
        text += fmt::format("; {} {}", words.verb, with_and(parts));
    }
    const tester::ApplicationResult& result = first.application.value();
    if (result.is_scheduled)
        text =
            fmt::format("the scheduled runs of {} have {}", tester::time_text(first.waited), text);
    std::map<std::string, std::vector<std::string>> by_period;
    for (const auto& [place, period] : result.recurring)
        by_period[tester::period_text(period)].push_back(place);
    for (const auto& [period, places] : by_period)
        text += fmt::format("; {} it writes to {}", period, with_and(places));
    return with_key_named(text, first);
}

std::vector<std::string> change_lines(const tester::Record& record) {
    if (!record.application) return {};
    std::vector<std::string> lines = change_lines(record.application->changes);
    for (std::string& line : lines) line = with_key_named(line, record);
    return lines;
}

std::vector<std::string> change_lines(const std::vector<tester::ChangedRow>& changes) {
    constexpr std::size_t most_per_table = 4;
    std::map<std::string, std::vector<std::string>> tables;
    for (const tester::ChangedRow& row : changes)
        tables[row.table].push_back(fmt::format(
            "{} in {}: {}", operation_words.at(static_cast<std::size_t>(row.operation)).state,
            row.table, row_text(row.cells, row.old, "was")));
    std::vector<std::string> lines;
    for (const auto& [table, rows] : tables)
        std::ranges::move(first_lines(rows, most_per_table, "in " + table),
                          std::back_inserter(lines));
    return lines;
}

std::string ending_text(const tester::EndingGroup& group) {
    constexpr std::size_t most_parts = 4;
    std::map<std::string, std::size_t> counts;
    for (const tester::RowDifference& row : group.ending.rows)
        if (row.how != tester::RowDifference::How::same)
            ++counts[row.how == tester::RowDifference::How::different
                         ? row_line(row, 0)
                         : fmt::format("{} in {}", how_text(row), row.table)];
    std::vector<std::string> parts;
    if (group.ending.has_failed) parts.emplace_back("the request fails");
    for (const auto& [text, count] : counts)
        parts.push_back(count == 1 ? text : fmt::format("{} {}", count, text));
    return fmt::format("{}{}: {}", counted(group.trials, "trial"),
                       group.is_accepted ? ", accepted" : "",
                       fmt::join(first_lines(parts, most_parts, "differences"), "; "));
}

std::vector<std::string> excuse_lines(const tester::CampaignResult& result) {
    constexpr std::size_t most_places = 30;
    auto excuses = excuses_of(result);
    std::vector<std::string> lines;
    for (const tester::RuleInfo& rule : tester::every_rule()) {
        std::vector<std::string> places;
        for (const auto& [what, trials] : excuses[std::string(rule.name)])
            places.push_back(fmt::format("{} ({})", what, counted(trials, "trial")));
        if (!places.empty())
            lines.push_back(fmt::format(
                "{}: {}. {}", rule.name,
                fmt::join(first_lines(places, most_places, "in --json"), ", "), rule.sentence));
    }
    return lines;
}

std::string data_consequence(const tester::Finding& finding) {
    if (finding.breach.promise == Promise::checks_hold) {
        const auto& failed = finding.record.application.value().failed_checks.front();
        return fmt::format("the check '{}' {}", scenarios::printable(failed.check, longest_cell),
                           failed.how);
    }
    const std::vector<TableDifference> differences = differences_of(finding);
    if (differences.empty() || finding.breach.is_stranded) return {};
    std::vector<std::string> parts;
    if (finding.breach.promise == Promise::none_half_done) {
        std::vector<std::string> done;
        for (const tester::ChangedRow& row : finding.record.application.value().changes)
            if (done.empty() || done.back() != row.table) done.push_back(row.table);
        std::ranges::stable_partition(done, is_users_own);
        // The changes may be those of a request that has succeeded at the same time.
        const bool is_beside_success =
            finding.plan.has(tester::Fault::requests_overlap) &&
            !tester::succeeded_calls(finding.record.application.value().calls).empty();
        parts.push_back(is_beside_success
                            ? "one of the requests fails"
                            : "the request fails and leaves changes in " + with_and(done));
    }
    constexpr std::size_t most_tables = 2;
    for (std::size_t i = 0; i < std::min(differences.size(), most_tables); ++i)
        parts.push_back(table_text(differences[i]));
    if (differences.size() > most_tables)
        parts.push_back("and " + counted(differences.size() - most_tables, "more difference"));
    const std::string text = fmt::format("{}", fmt::join(parts, "; "));
    if (finding.plan.fault && finding.plan.fault->has_rival())
        return tester::replaced(text, "where the baseline has",
                                "where requests that do not overlap leave");
    if (finding.record.application.value().is_retried_in_vain) return "every retry fails; " + text;
    // A trial without a fault is itself the baseline, so the text must not compare it with one.
    return finding.plan.fault ? text
                              : tester::replaced(text, "where the baseline has", "in place of");
}

std::vector<std::string> row_lines(const tester::Finding& finding, Cells cells) {
    constexpr std::size_t most_lines = 8;
    // What a terminal of 100 columns has after its label.
    constexpr std::size_t short_line = 88;
    std::vector<std::string> lines;
    if (finding.breach.promise == Promise::checks_hold) {
        for (const std::string& line :
             finding.record.application.value().failed_checks.front().lines)
            lines.push_back("from the check: " + line);
        return first_lines(lines, most_lines, "lines");
    }
    if (finding.breach.is_stranded)
        for (const tester::ChangedRow& row : finding.record.application.value().stranded)
            lines.push_back(
                scenarios::printable(fmt::format("left in {}: {}", row.table, row_text(row.cells)),
                                     cells == Cells::all ? std::string::npos : short_line));
    for (const TableDifference& difference : differences_of(finding))
        for (const tester::RowDifference& row : difference.details)
            lines.push_back(cells == Cells::all ? row_line(row) : row_line(row, short_line));
    return first_lines(without_repeats(lines), most_lines, "are on the page");
}

std::vector<model::Table> row_tables(const tester::ApplicationResult& result) {
    constexpr std::size_t most_rows = 200;
    std::vector<model::Table> tables;
    for (const TableDifference& difference : result.differences) {
        model::Table& table = tables.emplace_back(model::Table{
            difference.table + ", compared with the baseline", {{"#"}, {"difference"}, {"cells"}}});
        for (const tester::RowDifference& row : difference.details)
            if (table.rows.size() < most_rows)
                table.rows.push_back(
                    {std::to_string(table.rows.size() + 1), how_text(row), cells_of(row)});
    }
    return tables;
}

std::string horizon_warning(const tester::Finding& finding) {
    const auto& result = finding.record.application;
    if (!result || !result->short_horizon || finding.record.is_cut_short) return {};
    const Promise promise = finding.breach.promise;
    const bool is_unfinished = promise == Promise::none_lost || promise == Promise::none_stuck ||
                               promise == Promise::none_half_done ||
                               promise == Promise::none_deaf ||
                               (promise == Promise::none_different && result->lacks_writes &&
                                !finding.plan.has(tester::Fault::requests_overlap));
    // Waiting longer cannot undo a duplicate or add a missing expiry to a key.
    const auto is_final = [](const TableDifference& each) {
        return each.kind == TableDifference::Kind::repeated ||
               tester::detail_of(each.table) == tester::Detail::expiry;
    };
    if (!is_unfinished ||
        (promise == Promise::none_half_done && std::ranges::any_of(result->differences, is_final)))
        return {};
    return fmt::format("perhaps only because --horizon is {}: ",
                       tester::time_text(*result->short_horizon));
}

std::vector<std::string> doubts_about(const tester::Finding& finding) {
    const tester::Record& record = finding.record;
    if (differences_of(finding).empty() &&
        !(record.application && is_about_data(finding.breach.promise)))
        return {};
    const tester::ApplicationResult& result = *record.application;
    std::vector<std::string> doubts;
    constexpr std::uint32_t first_error = 400;
    if (result.request_failure.empty() && result.http_status >= first_error)
        doubts.push_back(
            fmt::format("The request got {}, and its command still succeeded. Should it fail then, "
                        "as with curl -f?",
                        result.http_status == tester::no_http_reply
                            ? "no reply"
                            : fmt::format("HTTP {}", result.http_status)));
    // In a race, the missing writes were overwritten by the other request. No timer will bring them
    // back.
    const bool is_race = finding.plan.has(tester::Fault::requests_overlap);
    if ((result.lacks_writes && !is_race) || finding.breach.promise == Promise::none_lost ||
        finding.breach.promise == Promise::none_half_done)
        for (const auto& [service, left] : record.later_timers)
            doubts.push_back(
                fmt::format("When the trial ended, {} still had a timer set for {} later. If that "
                            "timer does the missing work, raise --horizon.",
                            service.empty() ? "the worker" : service, tester::time_text(left)));
    return doubts;
}

}  // namespace redeliver::reports
