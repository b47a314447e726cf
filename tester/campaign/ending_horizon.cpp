// When an EndingEvaluator may spend less on the horizon.

#include <algorithm>

#include "tester/campaign/ending_evaluator.h"
#include "tester/endings/comparison.h"
#include "tester/endings/job_libraries.h"

namespace redeliver::tester {
namespace {

std::multiset<std::string> executed_steps(const Record& record) {
    using Kind = Event::Kind;
    std::multiset<std::string> names;
    for (const Event& event : record.events)
        if (event.kind == Kind::asked || event.kind == Kind::delivered ||
            event.kind == Kind::acknowledged)
            names.insert(event.service + " " + event.what);
    return names;
}

}  // namespace

std::set<std::string> EndingEvaluator::shapes_written(const TrialWrites& trial) {
    std::vector<bool> counts;
    counts.reserve(trial.writes.size());
    for (const Write& write : trial.writes) counts.push_back(write.cause == Write::Cause::step);
    std::set<std::string> shapes;
    for (const Change& change : net_changes(trial, counts, {})) shapes.insert(shape_of(change));
    return shapes;
}

void EndingEvaluator::learn_goal(const Record& baseline) {
    const std::multiset<std::string> steps = executed_steps(baseline);
    // A fresh process may load something once.
    if (facts_.goal_steps.empty() || std::ranges::includes(facts_.goal_steps, steps))
        facts_.goal_steps = steps;
    if (const auto& writes = baseline.application.value().writes)
        facts_.goal_shapes.merge(shapes_written(*writes));
}

/// A timer in memory fires whatever the length of the jumps. Only a loop that counts its rounds
/// needs many of them. So the first trial at each step and of each kind of fault gets the short
/// jumps, for all the others.
Haste EndingEvaluator::haste_for(const TrialPlan& plan) {
    const bool sees_all_writes = reference() && setup_.compared_files.empty() &&
                                 std::ranges::all_of(servers_.stores(), &Store::has_write_log);
    if (context_.is_exhaustive || !sees_all_writes || plan.confirms || plan.awaits_later_timers ||
        !pool_.has_clock() || !pool_.other_servers().empty())
        return Haste::none;
    if (plan.is_probe) return facts_.needs_rest ? Haste::long_jumps : Haste::end;
    if (!plan.fault || !plan.then.empty()) return Haste::none;
    const std::scoped_lock lock(shared_->mutex);
    return !shared_->has_late_steps && std::ranges::includes(shared_->watched, situations_of(plan))
               ? Haste::long_jumps
               : Haste::none;
}

std::set<std::string> EndingEvaluator::situations_of(const TrialPlan& plan) {
    const PlannedFault& fault = plan.fault.value();
    // A new process does not know where the old one has died.
    const bool restarts = kills(fault.injected()) || fault.fault == Fault::killed_twice ||
                          fault.fault == Fault::terminated;
    return {std::string(fault.fault.name), restarts ? fault.at.service : fault.at.name()};
}

bool EndingEvaluator::is_at_goal(const TrialPlan& plan, const Record& record) const {
    const auto is_running_request = [](const Worker& each) {
        return each.is_request && each.child;
    };
    const References::Pointer known = reference();
    if (!known || (plan.fault && !record.was_struck) ||
        std::ranges::any_of(pool_.workers(), is_running_request) || !data_.leftovers().empty())
        return false;
    const TrialWrites writes = recorder_.so_far(record);
    const std::set<std::string> shapes = shapes_written(writes);
    const bool has_failed = !record.application.value().request_failure.empty();
    if (has_failed && (plan.is_probe || shapes.empty())) return !plan.is_probe;
    if (!std::ranges::includes(executed_steps(record), facts_.goal_steps)) return false;
    const std::scoped_lock lock(shared_->mutex);
    const References& references = shared_->verdicts.references();
    if (references.has_baseline_order(record.application.value()))
        return std::ranges::includes(facts_.goal_shapes, shapes) &&
               compare(*known, writes, {has_failed}).differences.empty();
    ApplicationResult result = record.application.value();
    const std::vector<SerialOrder> orders = references.orders_for(result);
    if (orders.empty()) return false;
    compare_with_orders(orders, writes, {}, false, result);
    return result.differences.empty() && std::ranges::all_of(shapes, [&](const std::string& shape) {
               return facts_.goal_shapes.contains(shape) || shared_->order_shapes.contains(shape);
           });
}

bool EndingEvaluator::has_done_all_work(const Record& record) const {
    const References::Pointer known = reference();
    if (!known || !record.was_struck || context_.is_exhaustive || !data_.leftovers().empty())
        return false;
    if (!record.application.value().request_failure.empty()) return false;
    return std::ranges::includes(executed_steps(record), facts_.goal_steps) &&
           !compare(*known, recorder_.so_far(record), {}).lacks_writes;
}

bool EndingEvaluator::needs_many_polls(const Record& record) const {
    const References::Pointer known = reference();
    if (!known || !record.was_struck) return false;
    return std::ranges::any_of(known->roles().libraries, &JobLibrary::recovers_by_polls) &&
           !compare(*known, recorder_.so_far(record), {}).unfinished_jobs.empty();
}

Record EndingEvaluator::run_with_haste(const TrialPlan& plan, const Loop& loop) {
    const Haste allowed = haste_for(plan);
    std::optional<std::size_t> steps_at_goal;
    std::size_t events = 0;
    bool is_there = false;
    bool needs_polls = false;
    const auto haste = [&](const Record& so_far) {
        is_watch_cut_short_ = watch_deadline_ && real_now() > *watch_deadline_;
        // A request that fails without any fault ends the run.
        const std::string& failure = so_far.application.value().request_failure;
        const bool is_refused =
            !context_.calibration.has_baseline && !failure.empty() && failure != never_ends;
        if (is_watch_cut_short_ || is_refused) return Haste::end;
        // Jumps in a row are one event.
        if (std::exchange(events, so_far.events.size()) != so_far.events.size()) {
            is_there = plan.confirms ? has_done_all_work(so_far) : is_at_goal(plan, so_far);
            needs_polls = plan.fault && needs_many_polls(so_far);
        }
        if (needs_polls) return Haste::thorough;
        if (plan.confirms) return is_there ? Haste::usual_jumps : Haste::none;
        if (is_there && !steps_at_goal) steps_at_goal = so_far.steps.size();
        return is_there && steps_at_goal == so_far.steps.size() ? allowed : Haste::none;
    };
    Record record = loop(plan, setup_.compares_data() ? &recorder_ : nullptr, haste);
    if (plan.fault && steps_at_goal) {
        const std::scoped_lock lock(shared_->mutex);
        shared_->has_late_steps |= record.steps.size() > *steps_at_goal;
        shared_->watched.merge(situations_of(plan));
    }
    return record;
}

}  // namespace redeliver::tester
