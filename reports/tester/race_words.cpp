#include "reports/tester/race_words.h"

#include <algorithm>
#include <array>
#include <utility>

#include <fmt/format.h>

#include "reports/tester/application_words.h"
#include "tester/evidence/overlap.h"

namespace redeliver::reports {
namespace {

using tester::OverlapEvent;
using Pair = std::array<std::string, 2>;

/// One row for each step, with the held (paused) request on the left and the other on the right.
/// Long lists keep only the steps closest to the hold.
std::vector<Pair> step_rows(const tester::Record& record, const tester::StepLabels& labels) {
    constexpr std::ptrdiff_t most_per_phase = 6;
    const std::vector<OverlapEvent> events = tester::overlap_events(record);
    const auto hold = std::ranges::find(events, OverlapEvent::Phase::hold, &OverlapEvent::phase);
    std::vector<Pair> rows;
    for (auto each = events.begin(); each != events.end(); ++each) {
        const auto [first, last] =
            std::ranges::equal_range(events, each->phase, {}, &OverlapEvent::phase);
        const tester::Event& event = *each->event;
        const bool is_near =
            each < hold ? last - each <= most_per_phase
                        : each - first < most_per_phase || event.service == hold->event->service;
        std::string what = labels.of(event);
        if (each == hold) what = "held before " + what.substr(what.find(": ") + 2);
        std::string text = is_near ? fmt::format("{}: {}", event.who, what) : "...";
        if (is_near && each->side == OverlapEvent::Side::unknown) text += " (of either request)";
        const Pair row = each->side == OverlapEvent::Side::other ? Pair{"", text} : Pair{text, ""};
        if (is_near || rows.empty() || rows.back() != row) rows.push_back(row);
    }
    return rows;
}

/// Names a serial order of the two requests, such as `held, then other` or `only held`. `held` is
/// the request that was paused during the race.
std::string order_text(const tester::Calls& order, const std::vector<tester::SentCall>& calls) {
    const tester::Call held = calls.end()[-2].call;
    if (order.size() == calls.size())
        return order.back() == calls.back().call ? "held, then other" : "other, then held";
    return order.size() + 1 < calls.size() ? "neither"
           : order.back() == held          ? "only held"
                                           : "only other";
}

/// The rows that list the changes of each serial order, and then of the overlap. The order's name
/// is in the left column of its first row.
std::vector<Pair> ending_rows(const tester::Record& record) {
    if (!record.application || record.application->serial_endings.empty()) return {};
    const tester::ApplicationResult& result = *record.application;
    const auto differs = [&](std::string_view table) {
        return std::ranges::count(result.differences, table, &tester::TableDifference::table) > 0;
    };
    const bool are_outcomes_wrong = differs(tester::outcomes_name);
    std::vector<Pair> rows;
    const auto add = [&](std::string name, std::vector<tester::ChangedRow> changes,
                         std::size_t successes) {
        std::erase_if(changes, [&](const tester::ChangedRow& row) {
            return !are_outcomes_wrong && !differs(row.table);
        });
        std::vector<std::string> lines = change_lines(changes);
        if (lines.empty()) lines.emplace_back("no change in those tables");
        if (are_outcomes_wrong)
            lines.push_back(fmt::format("{} of the requests succeed", successes));
        for (const std::string& line : lines) rows.push_back({std::exchange(name, ""), line});
    };
    for (const auto& [order, successes, changes] : result.serial_endings)
        add(order_text(order, result.calls), changes, successes);
    add("overlapping", result.changes, succeeded_calls(result.calls).size());
    return rows;
}

std::vector<std::string> in_columns(const std::vector<Pair>& rows) {
    std::size_t width = 0;
    for (const Pair& row : rows) width = std::max(width, row[0].size());
    std::vector<std::string> lines;
    lines.reserve(rows.size());
    for (const auto& [left, right] : rows)
        lines.push_back(right.empty() ? left : fmt::format("{:{}}   {}", left, width, right));
    return lines;
}

}  // namespace

std::string rival_text(const tester::PlannedFault& overlap, const tester::Record& record) {
    using tester::Rival;
    std::string text = overlap.rival == Rival::next_request
                           ? fmt::format("request {}", overlap.at.request + 2)
                       : overlap.rival == Rival::other_key ? "one with another key"
                                                           : "an identical one";
    if (overlap.rival == Rival::other_operation)
        text = record.application.value().request_names.at(overlap.other);
    text += " runs";
    if (const auto& service = record.application.value().replicated)
        text += service->empty() ? " in another worker" : " in a second replica of " + *service;
    return text;
}

std::vector<std::string> race_step_lines(const tester::Record& record,
                                         const tester::StepLabels& labels) {
    std::vector<Pair> rows = step_rows(record, labels);
    if (!rows.empty()) rows.insert(rows.begin(), {"the held request", "the other request"});
    return in_columns(rows);
}

std::vector<std::string> race_ending_lines(const tester::Record& record) {
    return in_columns(ending_rows(record));
}

std::vector<model::Table> race_tables(const tester::Record& record,
                                      const tester::StepLabels& labels) {
    std::vector<model::Table> tables;
    const auto add = [&](const char* title, const char* left, const char* right,
                         const std::vector<Pair>& rows) {
        if (rows.empty()) return;
        model::Table& table = tables.emplace_back(model::Table{title, {{"#"}, {left}, {right}}});
        for (const Pair& row : rows)
            table.rows.push_back({std::to_string(table.rows.size() + 1), row[0], row[1]});
    };
    add("the steps of both requests", "the held request", "the other request",
        step_rows(record, labels));
    add("the serial endings, and this one", "order", "changes", ending_rows(record));
    return tables;
}

}  // namespace redeliver::reports
