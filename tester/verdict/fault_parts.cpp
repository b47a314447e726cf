// A backlog has an error or a kill in it, and the hold of an overlap may cause a timeout. Such a
// trial is blamed only for what neither of its parts explains.

#include <algorithm>
#include "tester/evidence/excuses/rules.h"
#include "tester/evidence/held_request.h"
#include "tester/verdict/assessment.h"
#include "tester/verdict/checks.h"
#include "tester/verdict/verdicts.h"

namespace redeliver::tester {
namespace {

using RowCounts = std::map<std::string, std::ptrdiff_t>;

/// For each table, its wrong rows and the writes that it has too many or too few. A total is one
/// wrong row, however many jobs it lacks.
RowCounts harm_in(const Record& record, const References& references) {
    const ApplicationResult& result = record.application.value();
    const std::vector<Write>& usual =
        references.without_controls(result.compared_order)->evidence().baselines.back().writes;
    RowCounts harm;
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
    record.held_for.clear();
    excuse(result, rule, what);
}

/// A timeout need not close the connection. It also shows in a request that ends while one of its
/// steps is held.
bool has_timed_out_in_hold(const Record& record) {
    const std::vector<Event>& events = record.events;
    const auto hold =
        std::ranges::find_if(events, [](const Event& each) { return each.fault.has_value(); });
    const auto release = std::ranges::find(hold, events.end(), Event::Kind::resumed, &Event::kind);
    const auto request = std::ranges::find(events, Event::Kind::published, &Event::kind);
    const auto ends_request = [&](const Event& each) {
        return each.kind == Event::Kind::stopped && each.who == request->who;
    };
    return has_given_up_request(record) ||
           (request < hold && release != events.end() && std::any_of(hold, release, ends_request));
}

/// The fault that has come on top of the second request, if any.
std::optional<Fault> single_fault_in(const TrialPlan& plan, const Record& record) {
    if (plan.has(Fault::backlog)) return plan.fault.value().cause;
    // The held request is executed in the end, and its sender no longer waits for the reply. A mail
    // is dropped then.
    if (plan.has(Fault::requests_overlap) && has_timed_out_in_hold(record))
        return has_given_up_request(record) && server_of(plan.fault.value().at, record) == "SMTP"
                   ? Fault::request_lost
                   : Fault::answer_lost;
    return {};
}

}  // namespace

bool Verdicts::excuse_by_parts(const Observation& trial, Kind verdict, Record& record) const {
    const std::optional<Fault> single = single_fault_in(trial.plan, record);
    if (!single || !record.application.value().writes || judge(record, {{1, 1}}).empty())
        return false;
    const Fault kind = *single;
    PlannedFault backlog = trial.plan.fault.value();
    backlog.cause.reset();

    // 1. The fault does as much harm to a single job. It also explains the other job if it stops
    // the service.
    const Record alone = conclude(
        require({Purpose::part, trial.id, 0, {.fault = PlannedFault{backlog.at, kind}}}), verdict);
    if (alone.was_struck && alone.ending != Record::Ending::undecided) {
        RowCounts own = harm_in(alone, references_);
        const bool is_no_worse =
            std::ranges::all_of(harm_in(record, references_),
                                [&](const auto& each) { return each.second <= own[each.first]; });
        if (is_no_worse || !alone.deaf.empty()) {
            // No other trial reports what a fault does that is off by default.
            const bool hides_loss =
                !first_row(kind).is_default && alone.application.value().lacks_writes;
            drop_violations(record, hides_loss ? Rule::optional_fault : Rule::own_ending,
                            replaced(std::string(kind.name), " ", "-"));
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

    if (!trial.plan.has(Fault::backlog)) return false;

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
