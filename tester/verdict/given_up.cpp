#include "tester/verdict/given_up.h"

#include <algorithm>
#include <cctype>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "tester/verdict/endings/failed_jobs.h"

namespace redeliver::tester {
namespace {

/// A status, and no number, id or time.
bool is_plain_word(const std::string& value) {
    constexpr std::size_t longest = 24;
    return !value.empty() && value.size() <= longest &&
           std::ranges::all_of(value,
                               [](unsigned char c) { return std::isalpha(c) != 0 || c == '_'; });
}

/// Empty unless a row shows that its work is not done.
std::string changed_row_text(const ApplicationResult& result, const FailureRecords& records) {
    std::string text;
    for (const TableDifference& table : result.differences)
        for (const RowDifference& row : table.details) {
            if (row.how != RowDifference::How::different ||
                !records.can_hold(row.table, row.real.cells))
                continue;
            if (text.empty()) text = fmt::format("the row in {} stays unfinished", row.table);
            for (const auto& [column, value] : row.real.cells) {
                if (!row.baseline.contains(column) || !is_plain_word(value) || value == "absent")
                    continue;
                if (value != "NULL")
                    return fmt::format("{}.{} stays '{}'", row.table, column, value);
                text = fmt::format("{}.{} stays NULL", row.table, column);
            }
        }
    return text;
}

/// Where missing work has left a record. Empty if it has left none.
std::string record_text(const Reference& reference, const Record& record) {
    const ApplicationResult& result = record.application.value();
    if (std::string text = changed_row_text(result, FailureRecords(reference, record));
        !text.empty())
        return text;
    const FailedJob job = failed_job_in(reference, record, record.fault_positions.at(0));
    if (!job.marked_in.empty())
        return fmt::format("the job is given up, with a record in {}", *job.marked_in.begin());
    if (!result.stranded.empty()) return "the job stays in " + result.stranded.front().table;
    if (record.left.empty()) return {};
    return record.last_seen_in.contains(1)
               ? fmt::format("the message stays in '{}'", record.last_seen_in.at(1))
               : "the message stays unfinished";
}

}  // namespace

void assess_limit(const Reference* reference, Record& record) {
    ApplicationResult& result = record.application.value();
    LastingFault& fault = record.lasting.value();
    const bool lacks_work = result.lacks_writes || !record.effects.contains(1);
    if (!result.request_failure.empty()) {
        fault.damage = "the request fails";
    } else if (lacks_work && (reference == nullptr || !result.writes)) {
        fault.damage = "the work has no effect";
    } else if (lacks_work) {
        fault.damage = record_text(*reference, record);
        fault.is_work_gone = fault.damage.empty();
        if (fault.is_work_gone) fault.damage = "the work is lost";
    } else if (!result.differences.empty()) {
        fault.damage = difference_text(result.differences.front());
    } else if (record.effects.at(1) > 1) {
        fault.damage = "the work is repeated";
    }
    if (fault.is_work_gone) return result.assumptions.clear();
    // No control needs to explain this ending, but the next trial must not trust the processes.
    if (!fault.damage.empty()) record.given_up[1] = "";
    result.stranded.clear();
    static_cast<Comparison&>(result) = {.changes = std::move(result.changes)};
}

}  // namespace redeliver::tester
