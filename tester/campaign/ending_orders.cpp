// How an EndingEvaluator judges a trial whose calls are not the baseline's: an overlap, or several
// requests of which one has failed.

#include <algorithm>
#include <utility>

#include "tester/campaign/ending_evaluator.h"
#include "tester/history/overlap.h"

namespace redeliver::tester {

bool EndingEvaluator::has_baseline_order(const ApplicationResult& result) const {
    const std::vector<Calls> orders = serial_orders(result.calls);
    return orders.empty() || orders == std::vector<Calls>{calls_in_order(setup_.requests.size())};
}

std::vector<SerialOrder> EndingEvaluator::known_orders(const ApplicationResult& result) const {
    const Calls baseline = calls_in_order(setup_.requests.size());
    const std::scoped_lock lock(shared_->mutex);
    const auto find = [&](const Calls& calls) -> std::optional<SerialOrder> {
        if (calls == baseline) return SerialOrder{calls, shared_->reference, calls, 1};
        const auto found = shared_->orders.find(calls);
        return found == shared_->orders.end() ? std::nullopt : std::optional(found->second);
    };
    std::vector<SerialOrder> orders;
    for (const Calls& calls : serial_orders(result.calls)) {
        if (const auto order = find(calls))
            orders.push_back(*order);
        else if (const auto other = find(mirrored(calls)); other && !setup_.prepare)
            orders.push_back(shared_->orders[calls] = mirrored(*other));
    }
    return orders;
}

/// Two calls with one key are the same work, so it does not matter which of them succeeds.
bool EndingEvaluator::compares_outcomes(const ApplicationResult& result) const {
    const SentCall& last = result.calls.back();
    return last.is_rival() &&
           (last.call != result.calls.end()[-2].call || !setup_.has_key(last.call.request));
}

void EndingEvaluator::before_trial(const TrialPlan& plan) {
    if (!plan.has(Fault::requests_overlap)) return;
    Calls calls = calls_of(plan, setup_.requests.size());
    calls.push_back(rival_of(plan.fault.value()));
    learn_order(calls);
}

/// As among the baselines, the second trial is slow, so that durations differ.
bool EndingEvaluator::learn_order(const Calls& calls) {
    constexpr int trials = 3;
    if (const std::scoped_lock lock(shared_->mutex);
        calls == calls_in_order(setup_.requests.size()) || shared_->orders.contains(calls) ||
        shared_->undecided_orders.contains(calls))
        return false;
    const ReferencePointer known = reference();
    SerialOrder order = {.calls = calls};
    Reference::Evidence evidence = {.ignored = setup_.ignored, .doubts_repeats = false};
    std::set<std::string> shapes;
    for (int i = 0; i < (known ? trials : 1); ++i) {
        const Record record = run_again({.is_slow = i == 1, .serial_order = calls});
        if (host_.must_repeat()) return false;
        if (record.ending == Record::Ending::undecided) {
            const std::scoped_lock lock(shared_->mutex);
            shared_->undecided_orders[calls] = record.why;
            return true;
        }
        order.succeeded = succeeded_calls(record.application.value().calls);
        order.effects = record.effects.contains(1) ? record.effects.at(1) : 0;
        evidence.baselines.push_back(writes_);
        shapes.merge(shapes_written(writes_));
    }
    if (known) {
        evidence.idle = known->evidence().idle;
        order.reference = std::make_shared<const Reference>(std::move(evidence));
    }
    const std::scoped_lock lock(shared_->mutex);
    shared_->order_shapes.merge(shapes);
    shared_->orders.emplace(calls, std::move(order));
    return true;
}

void EndingEvaluator::conclude_calls(const TrialPlan& plan, Record& record) {
    ApplicationResult& result = record.application.value();
    if (!plan.has(Fault::requests_overlap)) return;
    const PlannedFault& fault = plan.fault.value();
    if (!record.was_struck) {
        if (fault.rival != Rival::other_key || (fault.at.request == 0 && !setup_.prepare)) return;
        // The earlier calls of the other key have changed the course of the request.
        record.was_struck = true;
        static_cast<Comparison&>(result) = {
            .tolerated = {"no overlap with another key was possible, because the request then "
                          "takes other steps"}};
        return;
    }
    // No fault explains that, so each waits for the other.
    if (std::ranges::count(result.calls, never_ends, &SentCall::failure) > 0 &&
        record.has_worker_clock) {
        record.left = {1};
        record.ending = Record::Ending::unfinished;
        host_.discard_processes();
    }
    if (!setup_.compares_data()) {
        // The checks expect one effect, so the count becomes its difference from the serial one.
        const std::vector<SerialOrder> orders = known_orders(result);
        const std::uint32_t count = record.effects.contains(1) ? record.effects.at(1) : 0;
        const bool is_serial =
            orders.empty() || std::ranges::count(orders, count, &SerialOrder::effects) > 0;
        record.effects_by_place.clear();
        record.effects[1] = is_serial                        ? 1
                            : count > orders.front().effects ? std::max(count, 2U)
                                                             : 0;
    }
    const std::scoped_lock lock(shared_->mutex);
    shared_->overlapped[fault.at.service] |= reach_of_rival(record, fault.at) != Reach::none;
}

bool EndingEvaluator::retries_with_more_orders(const TrialPlan& plan, const TrialWrites& writes,
                                               Record& record) {
    ApplicationResult& result = record.application.value();
    if (!record.was_struck || has_baseline_order(result)) return false;
    const auto is_open = [&] {
        const bool is_undone = result.changes.empty() && succeeded_calls(result.calls).empty();
        return known_orders(result).empty() || (!result.differences.empty() && !is_undone);
    };
    std::string problem;
    for (const Calls& calls : serial_orders(result.calls)) {
        if (!is_open() || host_.must_repeat()) return false;
        const std::size_t known = known_orders(result).size();
        if (std::ranges::count(known_orders(result), calls, &SerialOrder::calls) > 0) continue;
        // The trial may have harmed its processes.
        host_.discard_processes();
        learn_order(calls);
        if (known_orders(result).size() == known) {
            const std::scoped_lock lock(shared_->mutex);
            problem = shared_->undecided_orders[calls];
            continue;
        }
        compare_writes(writes, record);
        if (is_open()) continue;
        record = run_again(plan);
        follow_up(plan, record);
        return true;
    }
    if (!problem.empty() && is_open()) {
        record.ending = Record::Ending::undecided;
        record.why = "when the requests are sent one after the other, " + problem;
    }
    return false;
}

bool EndingEvaluator::may_run_twice(const std::string& service) const {
    const auto found = std::ranges::find(context_.topology.services, service, &Service::name);
    return found != context_.topology.services.end() &&
           (found->replicas > 1 ||
            (context_.may_add_replicas && facts_.scalable.contains(service)));
}

std::optional<std::string> EndingEvaluator::replica_for(const TrialPlan& plan) const {
    if (!plan.fault || !may_run_twice(plan.fault->at.service)) return {};
    const std::string& service = plan.fault->at.service;
    // Somebody must be there to take the job over.
    if (plan.has(Fault::slow_work)) return service;
    const std::scoped_lock lock(shared_->mutex);
    const bool is_known = plan.has(Fault::requests_overlap) && !plan.confirms &&
                          !context_.is_exhaustive &&
                          shared_->one_at_a_time.contains({service, plan.fault->rival});
    return is_known ? std::optional(service) : std::nullopt;
}

/// A single thread, a lock or a set in memory keeps requests apart only within one process.
bool EndingEvaluator::retries_on_two_replicas(const TrialPlan& plan, Record& record) {
    if (!plan.has(Fault::requests_overlap) || record.application.value().replicated ||
        record.fault_positions.empty() || !judge(record, {{1, 1}}).empty())
        return false;
    const PlannedFault& fault = plan.fault.value();
    const Reach reach = reach_of_rival(record, fault.at);
    const auto is_here = [&](const Step& step) {
        return step.service == fault.at.service && step.request == fault.at.request;
    };
    // A duplicate that an earlier service drops never comes here.
    const bool has_come =
        !record.traits.at(fault.at).is_job ||
        std::ranges::count_if(record.steps, is_here) > std::ranges::count_if(facts_.steps, is_here);
    if (reach == Reach::step || !has_come || !may_run_twice(fault.at.service)) return false;
    TrialPlan doubled = plan;
    doubled.replicated = fault.at.service;
    Record again = run_again(doubled);
    if (!again.was_struck) {
        host_.discard_processes();
        return true;
    }
    if (reach == Reach::none && reach_of_rival(again, fault.at) != Reach::none) {
        const std::scoped_lock lock(shared_->mutex);
        shared_->one_at_a_time.emplace(fault.at.service, fault.rival);
    }
    record = std::move(again);
    follow_up(doubled, record);
    return true;
}

}  // namespace redeliver::tester
