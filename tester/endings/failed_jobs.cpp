#include "tester/endings/failed_jobs.h"

#include <algorithm>
#include <map>

namespace redeliver::tester {
namespace {

/// Empty for a write that changes nothing.
std::string shape_of_write(const TrialWrites& trial, std::size_t position) {
    const std::optional<Change> change = change_of(trial, {position}, {});
    return change ? shape_of(*change) : "";
}

/// The shapes of the rows that the baseline adds, and removes again before its last change.
std::set<std::string> queue_entries_of(const Reference& reference) {
    const TrialWrites& baseline = reference.evidence().baselines.back();
    std::size_t last_step = 0;
    for (const Change& change : reference.changes_of(baseline))
        last_step = std::max(last_step, baseline.writes[change.writes.front()].step);
    const std::vector<std::size_t> firsts = first_writes(baseline.writes);
    std::set<std::string> shapes;
    for (std::size_t i = 0; i < firsts.size(); ++i)
        if (const Write& write = baseline.writes[i]; !write.after && write.step > 0 &&
                                                     write.step < last_step &&
                                                     !baseline.writes[firsts[i]].before)
            shapes.insert(shape_of_write(baseline, firsts[i]));
    return shapes;
}

}  // namespace

FailedJob failed_job_in(const Reference& reference, const TrialWrites& trial,
                        std::size_t last_fault) {
    std::set<std::string> usual = {""};
    for (const auto* const trials : {&reference.evidence().baselines, &reference.evidence().idle})
        for (const TrialWrites& each : *trials)
            for (std::size_t i = 0; i < each.writes.size(); ++i)
                usual.insert(shape_of_write(each, i));
    const std::set<std::string> queue_entries = queue_entries_of(reference);
    const std::vector<std::size_t> firsts = first_writes(trial.writes);
    std::map<std::size_t, std::size_t> last_writes;
    for (std::size_t i = 0; i < firsts.size(); ++i) last_writes[firsts[i]] = i;

    FailedJob job;
    for (const auto& [first, last] : last_writes) {
        const Write& write = trial.writes[last];
        if (!write.after) continue;
        // A broker moves a message to its dead-letter queue without any step.
        const bool is_later = write.step >= last_fault || write.kind == Write::Kind::message;
        if (is_later && !usual.contains(shape_of_write(trial, last)))
            job.marked_in.insert(write.place);
        else if (!trial.writes[first].before &&
                 queue_entries.contains(shape_of_write(trial, first)))
            job.awaited_in.insert(write.place);
    }
    return job;
}

}  // namespace redeliver::tester
