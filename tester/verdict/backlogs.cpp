// A backlog is blamed only for what neither of its parts explains.

#include <algorithm>
#include "tester/checks/checks.h"
#include "tester/endings/rules.h"
#include "tester/verdict/assessment.h"
#include "tester/verdict/verdicts.h"

namespace redeliver::tester {
namespace {

using Harm = std::map<std::string, std::ptrdiff_t>;

/// For each table, its wrong rows and the writes that it has too many or too few. A total is one
/// wrong row, however many jobs it lacks.
Harm harm_in(const Record& record, const References& references) {
    const ApplicationResult& result = record.application.value();
    const std::vector<Write>& usual =
        references.without_controls(result.compared_order)->evidence().baselines.back().writes;
    Harm harm;
    for (const Breach& breach : judge(record, {{1, 1}}))
        if (!is_about_data(breach.promise)) harm[std::string(info_of(breach.promise).breach)] = 1;
    for (const TableDifference& each : result.differences) {
        const auto writes_in = [&](const std::vector<Write>& writes) {
            return std::ranges::count(writes, each.table, &Write::place);
        };
        harm["rows of " + each.table] = std::ssize(each.details);
        if (std::ranges::count(each.details, Operation::update, &RowDifference::operation) > 0)
            harm["writes to " + each.table] =
                std::abs(writes_in(result.writes->writes) - writes_in(usual));
    }
    return harm;
}

void drop_violations(Record& record, Rule rule, const std::string& what) {
    ApplicationResult& result = record.application.value();
    static_cast<Comparison&>(result) = {};
    result.stranded.clear();
    result.failed_checks.clear();
    record.left.clear();
    record.ended.clear();
    record.deaf.clear();
    record.literal.reset();
    excuse(result, rule, what);
}

}  // namespace

bool Verdicts::excuse_by_parts(const Observation& trial, Kind verdict, Record& record) const {
    PlannedFault backlog = trial.plan.fault.value();
    if (!backlog.cause || !record.application.value().writes || judge(record, {{1, 1}}).empty())
        return false;
    const Fault kind = *std::exchange(backlog.cause, std::nullopt);

    // 1. The fault does as much harm to a single job. It also explains the other job if it stops
    // the service.
    const Record alone = conclude(
        require({Purpose::part, trial.id, 0, {.fault = PlannedFault{backlog.at, kind}}}), verdict);
    if (alone.was_struck && alone.ending != Record::Ending::undecided) {
        Harm own = harm_in(alone, references_);
        const bool is_no_worse =
            std::ranges::all_of(harm_in(record, references_),
                                [&](const auto& each) { return each.second <= own[each.first]; });
        if (is_no_worse || !alone.deaf.empty()) {
            drop_violations(record, Rule::own_ending, replaced(std::string(kind.name), " ", "-"));
            return true;
        }
        // 2. Only a nightly job finishes the work after this fault, and no serial order has waited
        // for that.
        if (has_right_data(alone) &&
            !has_right_data(assessed(require({Purpose::part, trial.id}))) &&
            !record.later_timers.empty()) {
            drop_violations(record, Rule::later_timer, "the jobs of a backlog");
            return true;
        }
    }

    // 3. The service merges jobs that it gets together, so no serial order says what is right.
    const Record together = assessed(require({Purpose::part, trial.id, 1, {.fault = backlog}}));
    for (const TableDifference& table : together.application.value().differences)
        for (const RowDifference& row : table.details)
            if (row.how == RowDifference::How::different && row.operation == Operation::insert &&
                table.rows < table.baseline_rows) {
                drop_violations(record, Rule::merged_jobs, table.table);
                return true;
            }
    return false;
}

}  // namespace redeliver::tester
