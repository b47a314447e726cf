// The further trials that an EndingEvaluator runs before it blames a fault.

#include <algorithm>

#include <fmt/format.h>

#include "tester/campaign/ending_evaluator.h"

namespace redeliver::tester {
namespace {

Ending ending_in(const Record& record) { return record.application.value().ending(); }

/// With the processes as they are.
TrialPlan same_trial(const TrialPlan& plan, const Record& record) {
    const bool overlaps = plan.has(Fault::requests_overlap);
    return {.fault = plan.fault,
            .then = plan.then,
            .replicated = overlaps ? record.application.value().replicated : std::nullopt};
}

bool has_right_data(const Record& record) {
    const Ending ending = ending_in(record);
    return ending.rows.empty() && record.given_up.empty() &&
           (ending.has_failed || record.effects.contains(1));
}

}  // namespace

void EndingEvaluator::follow_up(const TrialPlan& plan, Record& record) {
    const TrialWrites writes = writes_;
    if (retries_with_more_orders(plan, writes, record)) return;
    if (record.ending == Record::Ending::undecided) return host_.discard_processes();
    if (retries_on_two_replicas(plan, record)) return;
    if (!record.was_struck) {
        if (!plan.fault && widen_reference(record, writes)) compare_writes(writes, record);
        if (!has_right_data(record)) host_.discard_processes();
        return;
    }
    // A service that the fault has not touched may have been damaged by an error from another.
    const bool has_served_again =
        plan.has(Fault::request_retried) && record.application.value().request_failure.empty();
    if ((has_served_again || !probe(record)) && (!has_right_data(record) || !record.ended.empty()))
        host_.discard_processes();
    if (!record.deaf.empty() || !record.left.empty() || !record.given_up.empty()) return;
    run_controls(plan, writes, record);
    if (!record.later_timers.empty() && !setup_.horizon &&
        record.application.value().compared_order.empty())
        await_later_timers(plan, record);
}

/// The data of one request shows nothing about the next. So a service that has seen an error must
/// serve another one. A pool may hold broken connections, each of which fails once.
bool EndingEvaluator::probe(Record& record) {
    constexpr int attempts = 3;
    const auto is_suspect = [](const Worker& worker) {
        return worker.child && worker.is_disturbed;
    };
    if (facts_.needs_fresh_processes || !record.ended.empty() ||
        std::ranges::none_of(pool_.workers(), is_suspect))
        return false;
    // A replica that still reads would hide one that does not.
    const auto is_silent = [&](const Worker& worker) {
        return is_suspect(worker) && worker.has_read && !worker.is_listening();
    };
    for (const Worker& silent : pool_.workers())
        for (Worker& other : pool_.workers())
            if (is_silent(silent) && other.child && other.service == silent.service &&
                !is_silent(other)) {
                pool_.stop(other);
                record.is_deafness_hidden = true;
                host_.discard_processes();
            }
    Record probe;
    for (int i = 0; i < attempts; ++i) {
        if (!restore_data()) {
            const std::scoped_lock lock(shared_->mutex);
            shared_->has_skipped_probe = true;
            host_.discard_processes();
            return false;
        }
        probe = host_.run_trial({.confirms = i + 1 == attempts, .is_probe = true}, 1);
        const ApplicationResult& result = probe.application.value();
        // Without a log, a new row that has missed an update only has other values.
        const bool lacks_work =
            result.lacks_writes ||
            (!result.other_values.empty() &&
             std::ranges::any_of(facts_.steps, [&](const Step& step) {
                 return std::ranges::count(probe.steps, step.name(), &Step::name) == 0;
             }));
        const bool is_served =
            result.request_failure.empty() && !lacks_work && probe.effects.contains(1);
        if (!is_served || !result.differences.empty()) host_.discard_processes();
        if (is_served || probe.ending == Record::Ending::undecided) {
            record.is_deafness_hidden = false;
            return is_served;
        }
    }
    blame_deaf_service(probe, record);
    return false;
}

/// The first step that is missing shows who is deaf. Later services may have got no work.
void EndingEvaluator::blame_deaf_service(const Record& probe, Record& record) {
    const std::vector<Step>& steps = facts_.steps;
    if (steps.empty()) return;
    const Step& missing = *std::ranges::find_if(
        steps.begin(), steps.end() - 1,
        [&](const Step& step) { return std::ranges::count(probe.steps, step) == 0; });
    const ApplicationResult& result = probe.application.value();
    const std::string lacked =
        !result.request_failure.empty() ? "the request fails: " + result.request_failure
        : !result.differences.empty()   ? difference_text(result.differences.front())
                                        : "it has no effect";
    const bool takes_work = std::ranges::count(probe.steps, missing.service, &Step::service) > 0;
    // The page shows the last of those requests.
    const std::chrono::microseconds start = record.events.back().at + timing::event_gap;
    for (Event event : probe.events) {
        event.at += start;
        if (event.kind == Event::Kind::published) event.what += " again, with a new key";
        if (event.kind != Event::Kind::compared) record.events.push_back(std::move(event));
    }
    for (const Worker& worker : pool_.workers()) {
        if (!worker.child || worker.service != missing.service) continue;
        const Event last = record.events.back();
        record.deaf.push_back({worker.name, worker.log, worker.service, lacked, takes_work});
        record.events.push_back(
            {.kind = Event::Kind::deaf,
             .at = last.at + timing::event_gap,
             .who = worker.name,
             .what = "is alive, and does not do its part of three more requests",
             .broker_time = last.broker_time});
    }
}

bool EndingEvaluator::widen_reference(const Record& control, const TrialWrites& writes) {
    const ApplicationResult& result = control.application.value();
    if (result.differences.empty() || !result.request_failure.empty() || result.lacks_writes ||
        !result.other_counts.empty() ||
        std::ranges::count(result.differences, TableDifference::Kind::repeated,
                           &TableDifference::kind) > 0)
        return false;
    const std::scoped_lock lock(shared_->mutex);
    const auto order = shared_->orders.find(result.compared_order);
    ReferencePointer& known =
        order == shared_->orders.end() ? shared_->reference : order->second.reference;
    Reference::Evidence evidence = known->evidence();
    evidence.controls.push_back(writes);
    known = std::make_shared<const Reference>(std::move(evidence));
    return true;
}

/// Skipped hours add up from trial to trial, and a fault delays the work by more. So the controls
/// run at the time of the request, and at that of the last write.
void EndingEvaluator::run_controls(const TrialPlan& plan, const TrialWrites& writes,
                                   Record& record) {
    const auto is_open = [&] {
        const Ending ending = ending_in(record);
        const std::scoped_lock lock(shared_->mutex);
        return !ending.rows.empty() && !shared_->blamed.contains(ending) && !host_.must_repeat();
    };
    std::vector<TimeOfDay> times = {writes.began};
    for (const Write& write : writes.writes)
        if (const TimeOfDay time = write.clock.value_or(writes.ended);
            write.cause != Write::Cause::timer && time > times.back() + timing::right_after &&
            !record.application.value().other_values.empty())
            times = {writes.began, time};
    for (const TimeOfDay time : times) {
        if (!is_open()) return;
        const auto ahead =
            std::chrono::ceil<Milliseconds>(time - std::chrono::system_clock::now()) -
            timing::application_start;
        const Record control =
            run_again({.processes = Processes::fresh,
                       .serial_order = record.application.value().compared_order},
                      std::max(ahead, Milliseconds()));
        if (!has_right_data(control)) host_.discard_processes();
        if (widen_reference(control, writes_)) {
            compare_writes(writes, record);
        } else if (plan.processes == Processes::kept && !has_right_data(control) &&
                   ending_in(control) != facts_.ending) {
            // The application works differently at that time. Fresh processes have the baseline's.
            TrialPlan fresh = plan;
            fresh.processes = Processes::fresh;
            record = run_again(fresh);
            return follow_up(fresh, record);
        } else if (time == writes.began && ending_in(control) == ending_in(record) &&
                   ending_in(control) != facts_.ending) {
            record.ending = Record::Ending::undecided;
            record.why =
                fmt::format("{}, but so it is in a control without the fault",
                            difference_text(record.application.value().differences.front()));
            return;
        }
    }
    if (is_open()) find_random_cells(plan, writes, record);
    if (is_open()) rule_out_chance(plan, writes, record);
    const std::scoped_lock lock(shared_->mutex);
    shared_->blamed.insert(ending_in(record));
}

/// No baseline shows what varies in a row that only a fault brings, such as the code of a voucher.
void EndingEvaluator::find_random_cells(const TrialPlan& plan, const TrialWrites& writes,
                                        Record& record) {
    if (!record.application.value().has_new_values) return;
    const Record again = run_again(same_trial(plan, record));
    host_.discard_processes();
    {
        const std::scoped_lock lock(shared_->mutex);
        shared_->random_cells.learn(ending_in(record), ending_in(again));
    }
    compare_writes(writes, record);
}

/// A rare random value, such as the group of an experiment, seldom shows in one control. If the
/// fault does not bring it back every time, it is either that or a race, and many controls decide.
void EndingEvaluator::rule_out_chance(const TrialPlan& plan, const TrialWrites& writes,
                                      Record& record) {
    constexpr int repeats = 3;
    constexpr int most_controls = 100;
    const std::set<std::string>& differing = record.application.value().other_values;
    std::set<std::string> suspects = differing;
    {
        const std::scoped_lock lock(shared_->mutex);
        std::erase_if(suspects,
                      [&](const std::string& name) { return shared_->sampled.contains(name); });
    }
    std::set<std::string> unsteady;
    for (int i = 0; i < repeats && unsteady.size() < suspects.size(); ++i) {
        const Record again = run_again(same_trial(plan, record));
        host_.discard_processes();
        std::ranges::set_difference(suspects, again.application.value().other_values,
                                    std::inserter(unsteady, unsteady.end()));
    }
    const auto still_differs = [&](const std::string& name) { return differing.contains(name); };
    const Moment limit = real_now() + timing::longest_controls;
    for (int i = 0;
         i < most_controls && real_now() < limit && std::ranges::any_of(unsteady, still_differs);
         ++i)
        if (const Record control =
                run_again({.serial_order = record.application.value().compared_order});
            widen_reference(control, writes_))
            compare_writes(writes, record);
    const std::scoped_lock lock(shared_->mutex);
    shared_->sampled.merge(unsteady);
}

void EndingEvaluator::await_later_timers(TrialPlan plan, Record& record) {
    const ApplicationResult& result = record.application.value();
    const Ending ending = result.ending();
    const bool may_be_late =
        !has_right_data(record) && (result.lacks_writes || !result.other_values.empty() ||
                                    ending.has_failed || ending.rows.empty());
    if (!may_be_late || record.ending == Record::Ending::undecided || host_.must_repeat()) return;
    if (const std::scoped_lock lock(shared_->mutex);
        !plan.confirms && shared_->lasting.contains(ending)) {
        record.later_timers = shared_->lasting.at(ending);
        return;
    }
    if (setup_.compares_data()) {
        // If a job deletes the baseline's rows in the end, their loss would no longer show.
        const ReferencePointer late = learn_late_reference();
        host_.discard_processes();
        const auto stays_visible = [&](const RowDifference& row) {
            return row.how == RowDifference::How::extra || row.how == RowDifference::How::same ||
                   std::ranges::count(late->required(), row.table, &RowPattern::place) > 0;
        };
        if (!late || !std::ranges::all_of(ending.rows, stays_visible)) return;
    }
    plan.processes = Processes::fresh;
    plan.awaits_later_timers = true;
    Record longer = run_again(plan);
    host_.discard_processes();
    if (!longer.was_struck || longer.ending == Record::Ending::undecided) return;
    // A race that has not come again is not repaired.
    const auto is_late_work = [&](const Event& event) {
        return event.message > 0 && event.kind != Event::Kind::compared &&
               event.at > record.lasted + record.skipped - record.waited;
    };
    if (has_right_data(longer) &&
        (std::ranges::any_of(longer.events, is_late_work) || setup_.sqlite)) {
        longer.application.value().tolerated.insert(
            "the data is right only after a timer beyond the horizon, such as a nightly job");
        record = std::move(longer);
        return;
    }
    const std::scoped_lock lock(shared_->mutex);
    record.later_timers = shared_->lasting[ending] = longer.later_timers;
}

}  // namespace redeliver::tester
