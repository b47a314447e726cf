#include "tester/verdict/endings/failed_jobs.h"

#include <algorithm>
#include <map>
#include <ranges>

#include "sim/ascii.h"
#include "tester/evidence/excuses/best_effort_answers.h"
#include "tester/evidence/messages/message_tracker.h"
#include "tester/evidence/values/job_libraries.h"
#include "tester/evidence/values/values.h"

namespace redeliver::tester {
namespace {

/// Empty for a write that changes nothing.
std::string shape_of_write(const TrialWrites& trial, std::size_t position) {
    const std::optional<Change> change = change_of(trial, {position}, {});
    return change ? shape_of(*change) : "";
}

/// The positions of the writes to each row, by the first of them.
std::map<std::size_t, std::vector<std::size_t>> writes_by_row(const TrialWrites& trial) {
    const std::vector<std::size_t> firsts = first_writes(trial.writes);
    std::map<std::size_t, std::vector<std::size_t>> rows;
    for (std::size_t i = 0; i < firsts.size(); ++i) rows[firsts[i]].push_back(i);
    return rows;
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

/// Whether the write gives its row a time that is still to come, as an earlier attempt has done to
/// a row that has changed again since.
bool waits_as_before(const TrialWrites& trial, std::size_t position, std::size_t last_fault) {
    const double end = seconds_since_1970(trial.ended);
    const auto is_ahead = [&](const auto& cell) { return time_in(cell.second, end) > end; };
    const Write& last = trial.writes[position];
    if (!last.after || std::ranges::none_of(*last.after, is_ahead)) return false;
    const std::string shape = shape_of_write(trial, position);
    for (const auto& [first, positions] : writes_by_row(trial))
        for (const std::size_t each : positions)
            if (each != positions.back() && trial.writes[each].place == last.place &&
                trial.writes[each].step < last_fault && shape_of_write(trial, each) == shape)
                return true;
    return false;
}

/// The index of the fetch or poll that has brought the job with the first fault. Nothing if that
/// fault is in no such job.
std::optional<std::size_t> start_of_failed_job(const Record& trial) {
    if (trial.fault_positions.empty() || trial.fault_positions.front() == 0 ||
        trial.fault_positions.front() > trial.steps.size())
        return {};
    const std::size_t fault = trial.fault_positions.front() - 1;
    for (std::size_t i = fault; i-- > 0;)
        if (const StepTraits& traits = trial.traits.at(trial.steps[i]);
            trial.steps[i].service == trial.steps[fault].service &&
            (traits.is_fetch || traits.is_late))
            return i;
    return {};
}

}  // namespace

FailureRecords::FailureRecords(const Reference& reference, const Record& trial) {
    const std::optional<std::size_t> start = start_of_failed_job(trial);
    if (!start) return;
    const Step& fetch = trial.steps[*start];
    for (const Write& write : reference.evidence().baselines.back().writes)
        if (write.kind == Write::Kind::row && write.step > 0 &&
            library_of(reference.roles(), write.place) == nullptr &&
            !fetch.command.ends_with(write.place.substr(write.place.find_last_of(". ") + 1)))
            outputs_.insert(write.place);
    // What the job was handed stays behind when it fails.
    for (const Write& write : trial.application.value().writes->writes)
        if (write.step <= *start + 1) outputs_.erase(write.place);
}

bool FailureRecords::can_hold(const std::string& place, const Row& row) const {
    const auto is_failed_status = [](const std::string& value) {
        return words_in(value, "_").size() == 1 && is_for_failures(sim::lower_case(value));
    };
    return !is_named_like_bookkeeping(place) &&
           (!outputs_.contains(place) ||
            std::ranges::any_of(row | std::views::values, is_failed_status));
}

FailedJob failed_job_in(const Reference& reference, const Record& record, std::size_t last_fault) {
    const TrialWrites& trial = *record.application.value().writes;
    const FailureRecords records(reference, record);
    std::set<std::string> usual = {""};
    for (const auto* const trials : {&reference.evidence().baselines, &reference.evidence().idle})
        for (const TrialWrites& each : *trials)
            for (std::size_t i = 0; i < each.writes.size(); ++i)
                usual.insert(shape_of_write(each, i));
    const std::set<std::string> queue_entries = queue_entries_of(reference);

    FailedJob job;
    for (const auto& [first, positions] : writes_by_row(trial)) {
        const std::size_t last = positions.back();
        const Write& write = trial.writes[last];
        if (!write.after || is_named_like_bookkeeping(write.place)) continue;
        // A broker moves a message to its dead-letter queue without any step.
        const bool is_later = write.step >= last_fault || write.kind == Write::Kind::message;
        if (is_later && !usual.contains(shape_of_write(trial, last))) {
            if (!records.can_hold(write.place, *write.after)) continue;
            job.marked_in.insert(write.place);
            job.is_retried |= waits_as_before(trial, last, last_fault);
        } else if (!trial.writes[first].before &&
                   queue_entries.contains(shape_of_write(trial, first))) {
            job.awaited_in.insert(write.place);
        }
    }
    return job;
}

std::vector<ChangedRow> stranded_rows(const Reference& reference, const TrialWrites& trial) {
    const Reference::Evidence& evidence = reference.evidence();
    const TrialWrites& baseline = evidence.baselines.back();
    // Each state is a row's first write and its latest one.
    std::set<std::pair<std::string, std::string>> passed;
    std::set<std::pair<std::string, std::string>> lasting;
    for (const auto& [first, positions] : writes_by_row(baseline)) {
        const Write& last = baseline.writes[positions.back()];
        // The comparison finds these.
        if (library_of(reference.roles(), last.place) && !is_ignored(evidence.ignored, last.place))
            continue;
        if (baseline.writes[first].before ||
            (last.after && !is_ignored(evidence.ignored, last.place)))
            continue;
        for (const std::size_t position : positions)
            (position == positions.back() ? lasting : passed)
                .emplace(shape_of_write(baseline, first), shape_of_write(baseline, position));
    }
    std::set<std::string> background;
    for (const TrialWrites& idle : evidence.idle)
        for (std::size_t i = 0; i < idle.writes.size(); ++i)
            background.insert(shape_of_write(idle, i));
    std::vector<ChangedRow> rows;
    for (const auto& [first, positions] : writes_by_row(trial)) {
        const std::pair state(shape_of_write(trial, first),
                              shape_of_write(trial, positions.back()));
        const std::optional<Change> change = change_of(trial, positions, {});
        if (!change || !passed.contains(state) || lasting.contains(state) ||
            background.contains(state.first))
            continue;
        ChangedRow& row = rows.emplace_back(ChangedRow{change->place});
        for (const auto& [column, cell] : change->cells) row.cells[column] = cell.value;
    }
    return rows;
}

}  // namespace redeliver::tester
