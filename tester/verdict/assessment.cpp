#include "tester/verdict/assessment.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "model/server.h"
#include "tester/durations.h"
#include "tester/evidence/excuses/best_effort_answers.h"
#include "tester/evidence/excuses/questions.h"
#include "tester/verdict/endings/failed_jobs.h"
#include "tester/verdict/endings/repeatable_mails.h"
#include "tester/verdict/endings/stale_keys.h"
#include "tester/verdict/given_up.h"
#include "tester/verdict/refused_retry.h"

namespace redeliver::tester {
namespace {

/// An attempt that a fault ends may have no step of its own. Any other repeats some step.
std::size_t extra_attempts_in(const TrialPlan& plan, const Record& record, const Record& baseline) {
    std::map<std::string, std::ptrdiff_t> repeats;
    for (const Step& step : record.steps) ++repeats[step.name()];
    for (const Step& step : baseline.steps) --repeats[step.name()];
    std::ptrdiff_t most = std::max(std::ssize(faults_of(plan)), std::ssize(record.fault_positions));
    for (const auto& [name, count] : repeats) most = std::max(most, count);
    return static_cast<std::size_t>(most);
}

class Assessment {
public:
    Assessment(const TrialPlan& plan, const Setup& setup, const References& references,
               Record& record)
        : plan_(plan), setup_(setup), references_(references), record_(record) {}

    void complete(const RandomCells& random_cells) {
        // Reports count the request as message 1, and its data as the one effect of that.
        if (setup_.compares_data()) record_.effects = {{1, 1}};
        result_.is_scheduled = setup_.is_scheduled;
        result_.operation = operation();
        for (const Series& each : references_.schedule().recurring)
            if (!plan_.fault) result_.recurring[each.place] = each.period.value();
        // A batch may have one statement for both jobs, so that the second job never has the
        // fault's step.
        record_.was_struck |= plan_.has(Fault::backlog);
        if (plan_.only_watches_schedule() && result_.writes)
            compare_schedule(*result_.writes);
        else if (reference_ && result_.writes)
            compare_writes(*result_.writes);
        random_cells.mask(result_);
        if (setup_.has_flows()) assess_refused_retry(setup_.claims, record_);
        if (plan_.has(Fault::requests_overlap)) check_overlap();
        if (has_job_kept_failing()) check_failed_job();
        check_unfinished_work();
        if (record_.only_measures()) assess_limit(reference_.get(), record_);
        result_.assumptions.insert_range(record_.assumptions);
        widen_assumptions();
        name_requests();
        for (const Assumption& each : result_.assumptions)
            if (setup_.claims.contains(each.claim)) excuse(result_, Rule::answered, each.claim);
        if (setup_.horizon < model::TimeLimits().horizon) result_.short_horizon = setup_.horizon;
        add_events();
    }

private:
    Comparison& comparison() { return result_; }

    std::string operation() const {
        if (setup_.requests.size() < 2 || !plan_.fault) return setup_.operation.label;
        return fmt::format("request {}", plan_.fault->at.request % most_requests + 1);
    }

    /// A yes to the wide answer also settles each narrow question about its place.
    void widen_assumptions() {
        for (const Assumption& each : std::exchange(result_.assumptions, {})) {
            const Assumption wide = best_effort_answer(setup_.claims, each.table).value_or(each);
            result_.assumptions.insert({wide.table, wide.claim, each.seen});
        }
    }

    void name_requests() {
        for (std::string note : std::exchange(result_.tolerated, {})) {
            for (std::size_t i = 0; i < result_.request_names.size(); ++i)
                note = replaced(note, fmt::format("to request {} ", i + 1),
                                fmt::format("to {} ", result_.request_names[i]));
            result_.tolerated.insert(std::move(note));
        }
    }

    void mark_stuck(const std::string& place) {
        record_.left = {1};
        if (!place.empty()) record_.last_seen_in[1] = place;
        record_.ending = Record::Ending::unfinished;
    }

    /// Two calls with one key are the same work, so it does not matter which of them succeeds.
    bool compares_outcomes() const {
        const SentCall& last = result_.calls.back();
        return last.is_rival() &&
               (last.call != result_.calls.end()[-2].call || !setup_.has_key(last.call.request));
    }

    void compare_schedule(const TrialWrites& writes) {
        Milliseconds last_fault{0};
        for (const Event& event : record_.events)
            if (event.kind == Event::Kind::cut)
                last_fault = std::chrono::floor<Milliseconds>(event.at);
        comparison() = check_schedule(references_.schedule(), writes, last_fault);
        std::erase_if(result_.differences, [&](const TableDifference& each) {
            const auto answer = best_effort_answer(setup_.claims, each.table);
            if (!answer || each.kind == TableDifference::Kind::lost) return false;
            result_.assumptions.insert({answer->table, answer->claim, each.sentence});
            return true;
        });
        note_exited_replica();
        // The trial has no steps, so the page shows the effects.
        constexpr std::size_t most_events = 50;
        std::erase_if(record_.events,
                      [](const Event& each) { return each.kind == Event::Kind::time_passed; });
        for (const Series& series : series_in(writes, setup_.ignored))
            for (const Series::Entry& entry : series.entries)
                if (record_.events.size() < most_events &&
                    std::ranges::count(result_.differences, series.place, &TableDifference::table) >
                        0)
                    record_.events.push_back({.kind = Event::Kind::asked,
                                              .at = entry.at,
                                              .who = entry.process,
                                              .message = 1,
                                              .what = series.place,
                                              .request = cells_text(entry.cells),
                                              .broker_time = entry.at});
        std::ranges::stable_sort(record_.events, {}, &Event::at);
    }

    /// Returns false if there is nothing to compare them with.
    bool compare_with_reference(const TrialWrites& writes, const Circumstances& circumstances) {
        if (references_.has_baseline_order(result_))
            comparison() = compare(*reference_, writes, circumstances);
        else if (const auto orders = references_.orders_for(result_); !orders.empty())
            compare_with_orders(orders, writes, circumstances, compares_outcomes(), result_);
        else
            return false;
        if (setup_.is_scheduled)
            excuse_skipped_runs(references_.schedule(), reference_->evidence().baselines.back(),
                                writes, result_);
        return true;
    }

    /// The wide answer is only for what the rules and the narrow answers leave.
    void allow_best_effort(const TrialWrites& writes, const Record& baseline,
                           Circumstances& circumstances) {
        if (result_.ending().rows.empty()) return;
        circumstances.best_effort =
            best_effort_places(*reference_, baseline, record_, setup_.claims);
        if (circumstances.best_effort.empty()) return;
        const std::vector<TableDifference> before = result_.differences;
        compare_with_reference(writes, circumstances);
        if (!circumstances.has_failed || result_.ending().rows.empty()) return;
        // The request is half done anyway, so a place with the baseline's rows needs no answer.
        std::erase_if(circumstances.best_effort, [&](const auto& each) {
            return std::ranges::count(before, each.first, &TableDifference::table) == 0;
        });
        compare_with_reference(writes, circumstances);
    }

    void compare_writes(const TrialWrites& writes) {
        const Record& baseline = references_.baselines_of({}).back()->record;
        Circumstances circumstances = {
            .has_failed = !result_.request_failure.empty(),
            .repeatable_mails = repeatable_mails(plan_, record_, writes),
            .was_retried = plan_.has(Fault::request_retried),
            .has_success = !succeeded_calls(result_.calls).empty(),
            .extra_attempts = extra_attempts_in(plan_, record_, baseline),
            .answers = &setup_.claims};
        if (!compare_with_reference(writes, circumstances)) return;
        if (record_.has_worker_clock && !setup_.is_scheduled) measure_delay(writes);
        allow_best_effort(writes, baseline, circumstances);
        name_what_controls_excuse(writes, circumstances);
        // Several requests may rightly leave a key that one of them has filled.
        if (plan_.fault && references_.has_baseline_order(result_))
            check_stale_keys(*reference_, writes,
                             setup_.horizon.value_or(std::chrono::ceil<std::chrono::seconds>(
                                 model::TimeLimits().horizon)),
                             setup_.claims, result_);
        if (!plan_.has(Fault::requests_overlap)) result_.serial_endings.clear();
        if (circumstances.has_failed && result_.changes.empty() && !result_.differences.empty()) {
            // A failed request may leave nothing behind, unless one before or beside it succeeded.
            if (succeeded_calls(result_.calls).empty())
                excuse(result_, Rule::failed_request, "no change");
            else
                result_.request_failure.clear();
        }
        if (result_.lacks_writes && result_.request_failure.empty())
            result_.stranded = result_.unfinished_jobs.empty() ? stranded_rows(*reference_, writes)
                                                               : result_.unfinished_jobs;
        note_exited_replica();
    }

    bool is_by_schedule(const Write& write) const {
        return write.cause == Write::Cause::step && write.step > 0 &&
               write.step <= record_.steps.size() &&
               is_of_schedule(record_.steps[write.step - 1], record_);
    }

    /// Each change that is compared counts from the last request before it.
    void measure_delay(const TrialWrites& writes) {
        // A paused process holds its request or its locks for as long as redeliver chooses.
        if (std::ranges::count(record_.events, Event::Kind::resumed, &Event::kind) > 0) return;
        for (const Change& change : reference_->changes_of(writes)) {
            // A row too many may come from a schedule, hours later, and is not the request's work.
            const auto has_extra_rows = [&](const TableDifference& each) {
                return each.table == change.place && each.rows > each.baseline_rows;
            };
            if (std::ranges::any_of(result_.differences, has_extra_rows)) continue;
            // A copy, or an update that changes nothing, comes after the work is done.
            std::size_t last = change.writes.front();
            for (const std::size_t i : change.writes)
                if (const Write& each = writes.writes[i];
                    each.before && each.before != each.after && !is_by_schedule(each))
                    last = i;
            const Write& write = writes.writes[last];
            if (!write.clock || is_by_schedule(write)) continue;
            const auto at = *write.clock - writes.began;
            std::optional<std::chrono::microseconds> sent;
            for (const Event& event : record_.events)
                if (event.kind == Event::Kind::published && event.at <= at + timing::margin)
                    sent = event.at;
            if (!sent) continue;
            Milliseconds& delay = record_.delays[1];
            delay = std::max(delay, std::chrono::floor<Milliseconds>(at - *sent));
        }
    }

    void note_exited_replica() {
        if (result_.has_replica_exited)
            result_.tolerated.insert(
                "a second replica exits at its start, so its service has run only once");
    }

    void name_what_controls_excuse(const TrialWrites& writes, const Circumstances& circumstances) {
        const Calls& calls = result_.compared_order;
        const References::Pointer used =
            calls.empty() ? reference_ : references_.order(calls).value().reference;
        if (used->evidence().controls.empty()) return;
        Comparison strict = compare(*references_.without_controls(calls), writes, circumstances);
        if (setup_.is_scheduled)
            excuse_skipped_runs(references_.schedule(), reference_->evidence().baselines.back(),
                                writes, strict);
        for (const TableDifference& each : strict.differences)
            if (std::ranges::count(result_.differences, each.table, &TableDifference::table) == 0)
                excuse(result_, Rule::control, each.table);
    }

    void check_overlap() {
        const PlannedFault& fault = plan_.fault.value();
        if (!record_.was_struck) {
            const bool follows_other_calls = fault.at.request > 0 || setup_.has_preparation();
            if (fault.rival != Rival::other_key || !follows_other_calls) return;
            record_.was_struck = true;
            comparison() = {};
            return excuse(result_, Rule::no_overlap, fault.at.name());
        }
        // No fault explains that, so each waits for the other.
        if (std::ranges::count(result_.calls, never_ends, &SentCall::failure) > 0 &&
            record_.has_worker_clock)
            mark_stuck("");
        if (setup_.compares_data()) return;
        // The checks expect one effect, so the count becomes its difference from the serial one.
        const std::vector<SerialOrder> orders = references_.orders_for(result_);
        std::uint32_t& count = record_.effects[1];
        record_.effects_by_place.clear();
        if (orders.empty() || std::ranges::count(orders, count, &SerialOrder::effects) > 0)
            count = 1;
        else
            count = count > orders.front().effects ? std::max(count, 2U) : 0;
    }

    bool has_job_kept_failing() const {
        if (!record_.was_struck || record_.is_cut_short) return false;
        return plan_.has(Fault::always_fails) ||
               (plan_.has(Fault::killed_twice) && record_.fault_positions.size() > 1);
    }

    void check_failed_job() {
        using Kind = TableDifference::Kind;
        const bool may_drop_job = plan_.has(Fault::always_fails);
        // 1. Only the effects are known, so a record of the failure cannot be seen.
        if (!reference_ || !result_.writes) {
            if (may_drop_job && !record_.effects.contains(1)) record_.given_up[1] = "";
            return;
        }
        // 2. Each attempt repeats a write. That stays, but what the fault prevents is not lost.
        if (std::ranges::count(result_.differences, Kind::repeated, &TableDifference::kind) > 0) {
            if (!may_drop_job) return;
            for (const TableDifference& each : result_.differences)
                if (each.kind == Kind::lost) excuse(result_, Rule::given_up_job, each.table);
            std::erase_if(result_.differences,
                          [](const auto& each) { return each.kind == Kind::lost; });
            result_.lacks_writes = false;
            return;
        }
        const bool lacks_work =
            may_drop_job || result_.lacks_writes || !result_.other_values.empty();
        if (result_.differences.empty() || !lacks_work) return;
        const FailedJob job =
            failed_job_in(*references_.baseline(), record_,
                          record_.fault_positions.at(record_.fault_positions.size() - 1));
        // 3. Two kills are no reason to drop a job without a record, and the user may forbid it.
        if (job.marked_in.empty() &&
            (!may_drop_job || is_denied(setup_.claims, Claim::may_be_dropped)))
            return;
        // 4. A parent job still waits for it.
        if (!job.awaited_in.empty()) return mark_stuck(*job.awaited_in.begin());
        for (const TableDifference& each : result_.differences)
            excuse(result_, Rule::given_up_job, each.table);
        result_.stranded.clear();
        record_.is_still_retried = job.is_retried;
        record_.given_up[1] = fmt::format("{}", fmt::join(job.marked_in, ", "));
        // The job may leave any values, but its repeated rows still need an answer.
        std::erase_if(result_.assumptions, [](const Assumption& each) {
            const Claim claim = claim_in(each.claim)->claim;
            return claim != Claim::is_log && claim != Claim::row_per_attempt &&
                   claim != Claim::best_effort;
        });
        std::vector<ChangedRow> waiting = std::move(result_.unfinished_jobs);
        comparison() = {.changes = std::move(result_.changes),
                        .excused = std::move(result_.excused),
                        .assumptions = std::move(result_.assumptions)};
        // A job in a library's list of retries has not ended there.
        if (may_drop_job) result_.unfinished_jobs = std::move(waiting);
    }

    void check_unfinished_work() {
        const bool is_missing =
            result_.lacks_writes || (!record_.effects.contains(1) && record_.given_up.empty());
        for (const auto& [place, is_in_log] : result_.leftovers)
            if (is_missing || !is_in_log) mark_stuck(place);
        const bool has_other_damage = !result_.differences.empty() && !result_.lacks_writes;
        // A job that keeps failing may wait for its next attempt for days.
        if (!has_other_damage && result_.stranded.empty() && !result_.unfinished_jobs.empty() &&
            record_.has_worker_clock && !plan_.has(Fault::always_fails))
            mark_stuck(result_.unfinished_jobs.front().table);
        const bool is_refused = !result_.request_failure.empty() && result_.changes.empty();
        if (!is_missing || is_refused || record_.has_worker_clock || !record_.ended.empty()) return;
        record_.ending = Record::Ending::undecided;
        record_.why = fmt::format(
            "work is missing after {} s, and in real time redeliver cannot tell whether a timer "
            "would do it later",
            setup_.patience.count());
    }

    /// The timeline and the page end with the tables that differ.
    void add_events() {
        for (const TableDifference& difference : result_.differences) {
            const Event last = record_.events.empty() ? Event() : record_.events.back();
            record_.events.push_back({.kind = Event::Kind::compared,
                                      .at = last.at + timing::event_gap,
                                      .message = 1,
                                      .what = difference_text(difference),
                                      .broker_time = last.broker_time});
        }
    }

    const TrialPlan& plan_;
    const Setup& setup_;
    const References& references_;
    Record& record_;
    ApplicationResult& result_ = record_.application.value();
    References::Pointer reference_ =
        plan_.awaits_later_timers ? references_.late() : references_.baseline();
};

}  // namespace

Record assess(const TrialPlan& plan, Record record, const Setup& setup,
              const References& references, const RandomCells& random_cells) {
    doubt_denied_assumptions(setup.claims, record);
    if (record.ending == Record::Ending::undecided) return record;
    Assessment(plan, setup, references, record).complete(random_cells);
    return record;
}

void doubt_denied_assumptions(const UserAnswers& answers, Record& record) {
    for (const Assumption& each : record.assumptions) {
        const auto answer = answers.find(each.claim);
        if (answer == answers.end() || answer->second) continue;
        record.ending = Record::Ending::undecided;
        record.why =
            fmt::format("you have answered no to '{}', so run redeliver test again", each.claim);
    }
}

Ending ending_in(const Record& record) { return record.application.value().ending(); }

bool has_right_data(const Record& record) {
    const Ending ending = ending_in(record);
    return ending.rows.empty() && record.given_up.empty() &&
           (ending.has_failed || record.effects.contains(1));
}

bool is_served(const Record& probe, const std::vector<Step>& baseline_steps) {
    const ApplicationResult& result = probe.application.value();
    // How often a schedule writes a row depends on how long the trial lasts.
    const bool only_lacks_rounds =
        std::ranges::any_of(probe.traits,
                            [](const auto& each) { return each.second.is_routine; }) &&
        std::ranges::none_of(result.differences, [](const TableDifference& table) {
            return std::ranges::contains(table.details, RowDifference::How::missing,
                                         &RowDifference::how);
        });
    if (!result.request_failure.empty() || (result.lacks_writes && !only_lacks_rounds) ||
        !probe.effects.contains(1))
        return false;
    // Without a log, a new row that has missed an update only has other values.
    return (result.other_values.empty() && !result.lacks_writes) ||
           std::ranges::all_of(baseline_steps, [&](const Step& step) {
               return std::ranges::count(probe.steps, step.name(), &Step::name) > 0;
           });
}

}  // namespace redeliver::tester
