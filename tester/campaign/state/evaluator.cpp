#include "tester/campaign/state/evaluator.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/ensure.h"
#include "tester/evidence/values/changes.h"
#include "tester/world/process/not_testable.h"

namespace redeliver::tester {

FlowOperations& Evaluator::operations() { throw sim::HarnessError("workers have no flows"); }

std::shared_ptr<const WorkerLog> telling_log(const Record& record) {
    for (const auto& log : record.logs)
        if (record.why.starts_with(log->worker() + " ") && !log->text().empty()) return log;
    for (const auto& log : record.logs)
        if (!log->text().empty()) return log;
    return {};
}

void check_refusals(TrialHost& host, const Setup& setup, const Record& record) {
    std::set<std::string> refused = host.take_refused();
    std::erase_if(refused,
                  [&](const std::string& each) { return is_ignored(setup.ignored, each); });
    if (refused.empty()) return;
    throw NotTestable(
        fmt::format("the baseline could not reach {}, so it may show only what the {} does after "
                    "an error: use one of redeliver's servers in its place, or if the work does "
                    "not need it, add --ignore {}",
                    listed(refused), setup.is_application() ? "application" : "worker",
                    fmt::join(refused, " --ignore ")),
        telling_log(record));
}

void refuse_broken_baseline(const Record& record) {
    if (!record.ended.empty()) {
        const EndedWorker& ended = record.ended.front();
        throw NotTestable(
            fmt::format("{} exited with {} in a trial without faults", ended.name, ended.how),
            ended.log);
    }
    if (record.ending == Record::Ending::undecided)
        throw NotTestable("in a trial without faults, " + record.why, telling_log(record));
}

}  // namespace redeliver::tester
