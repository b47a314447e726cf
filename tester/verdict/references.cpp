#include "tester/verdict/references.h"

#include <algorithm>
#include <tuple>

namespace redeliver::tester {
namespace {

using ObservedTrials = std::vector<const Observation*>;

/// In an order that does not depend on which job has finished first.
std::vector<TrialWrites> writes_of(ObservedTrials trials) {
    std::ranges::sort(trials, {}, [](const Observation* each) {
        return std::tie(each->purpose, each->index, each->writes().began, each->writes().key);
    });
    std::vector<TrialWrites> writes;
    writes.reserve(trials.size());
    for (const Observation* const trial : trials) writes.push_back(trial->writes());
    return writes;
}

std::vector<std::string> commands_in(const Observation& trial) {
    std::vector<std::string> commands;
    commands.reserve(trial.record.steps.size());
    for (const Step& step : trial.record.steps) commands.push_back(step.command);
    return commands;
}

bool only_varies(const Comparison& result) {
    return !result.differences.empty() && !result.lacks_writes && result.other_counts.empty() &&
           std::ranges::count(result.differences, TableDifference::Kind::repeated,
                              &TableDifference::kind) == 0;
}

}  // namespace

Calls References::or_baseline(const Calls& calls) const {
    return calls.empty() ? calls_in_order(setup_.request_count()) : calls;
}

std::vector<const Observation*> References::baselines_of(const Calls& calls) const {
    ObservedTrials trials = evidence_.with(Purpose::baseline);
    std::erase_if(trials, [&](const Observation* each) {
        return or_baseline(each->plan.serial_order) != or_baseline(calls);
    });
    std::ranges::sort(trials, {}, &Observation::index);
    return trials;
}

std::optional<SerialOrder> References::learn_order(const Calls& calls) const {
    const bool is_baseline = calls == or_baseline({});
    if (is_baseline && !setup_.compares_data()) return SerialOrder{calls, nullptr, calls, 1};
    const ObservedTrials trials = baselines_of(calls);
    if (trials.size() < (setup_.compares_data() ? baseline_count : 1) ||
        std::ranges::any_of(trials, &Observation::is_undecided))
        return {};
    const Effects& effects = trials.back()->record.effects;
    SerialOrder order = {.calls = calls,
                         .succeeded = succeeded_calls(trials.back()->result().calls),
                         .effects = effects.contains(1) ? effects.at(1) : 0};
    if (setup_.compares_data())
        order.reference = std::make_shared<const Reference>(
            Reference::Evidence{.baselines = writes_of(trials),
                                .idle = writes_of(evidence_.with(Purpose::idle)),
                                .ignored = setup_.ignored,
                                .doubts_repeats = is_baseline,
                                .commands = commands_in(*trials.back()),
                                .has_fixed_clock = setup_.is_scheduled});
    return order;
}

std::optional<SerialOrder> References::first_order(const Calls& calls) const {
    if (first_orders_.contains(calls)) return first_orders_.at(calls);
    std::optional<SerialOrder> order = learn_order(calls);
    // --prepare may treat the two keys differently.
    if (!order && !setup_.has_preparation() && setup_.compares_data())
        if (const auto other = learn_order(mirrored(calls))) order = mirrored(*other);
    if (order) first_orders_.emplace(calls, *order);
    return order;
}

References::Pointer References::without_controls(const Calls& calls) const {
    return first_order(or_baseline(calls)).value_or(SerialOrder()).reference;
}

bool References::widens(const Observation& control) const {
    if (control.plan.fault || control.is_undecided() || !control.result().writes ||
        !control.result().request_failure.empty())
        return false;
    if (widens_.contains(control.id)) return widens_.at(control.id);
    const Pointer first = without_controls(control.plan.serial_order);
    if (!first) return false;
    return widens_[control.id] = only_varies(compare(*first, control.writes(), {}));
}

std::vector<const Observation*> References::controls() const {
    ObservedTrials all;
    for (const Purpose purpose : {Purpose::planned, Purpose::control, Purpose::sample})
        for (const Observation* const trial : evidence_.with(purpose))
            if (widens(*trial)) all.push_back(trial);
    return all;
}

std::optional<SerialOrder> References::order(const Calls& calls) const {
    std::optional<SerialOrder> order = first_order(calls);
    if (!order || !order->reference) return order;
    const auto controls_of = [&](const Calls& sent) {
        ObservedTrials all = controls();
        std::erase_if(
            all, [&](const auto* each) { return or_baseline(each->plan.serial_order) != sent; });
        return all;
    };
    const ObservedTrials own = controls_of(calls);
    // What varies in one order, such as the pid of a worker, also varies with the keys exchanged.
    const ObservedTrials others =
        setup_.has_preparation() ? ObservedTrials() : controls_of(mirrored(calls));
    Pointer& widened = widened_.emplace(calls, order->reference).first->second;
    if (widened->evidence().controls.size() != own.size() + others.size()) {
        Reference::Evidence more = order->reference->evidence();
        more.controls = writes_of(own);
        for (TrialWrites& each : writes_of(others)) {
            std::swap(each.key, each.other_key);
            more.controls.push_back(std::move(each));
        }
        widened = std::make_shared<const Reference>(std::move(more));
    }
    order->reference = widened;
    return order;
}

References::Pointer References::baseline() const {
    return order(or_baseline({})).value_or(SerialOrder()).reference;
}

References::Pointer References::late() const {
    const ObservedTrials& trials = evidence_.with(Purpose::late_baseline);
    const auto has_failed = [](const Observation* each) {
        return each->record.ending != Record::Ending::settled ||
               !each->result().request_failure.empty();
    };
    if (late_ || trials.size() < baseline_count || std::ranges::any_of(trials, has_failed))
        return late_;
    ObservedTrials idle = evidence_.with(Purpose::idle);
    for (const Observation* const each : evidence_.with(Purpose::late_idle)) idle.push_back(each);
    return late_ = std::make_shared<const Reference>(
               Reference::Evidence{.baselines = writes_of(trials),
                                   .idle = writes_of(idle),
                                   .ignored = setup_.ignored,
                                   .commands = commands_in(*trials.back())});
}

KnownSchedule References::schedule() const {
    static const AllSeries none;
    if (const Observation* const watch = evidence_.find(Purpose::schedule, 0); watch && !recurring_)
        recurring_ = recurring_work_in(watch->writes(), setup_.ignored);
    return {recurring_ ? *recurring_ : none, setup_.ignored, setup_.claims};
}

std::vector<SerialOrder> References::orders_for(const ApplicationResult& result) const {
    std::vector<SerialOrder> known;
    for (const Calls& calls : serial_orders(result.calls))
        if (std::optional<SerialOrder> each = order(calls)) known.push_back(std::move(*each));
    return known;
}

bool References::has_baseline_order(const ApplicationResult& result) const {
    const std::vector<Calls> orders = serial_orders(result.calls);
    return orders.empty() || orders == std::vector<Calls>{or_baseline({})};
}

std::size_t References::revision() const {
    return controls().size() + evidence_.with(Purpose::baseline).size() +
           evidence_.with(Purpose::late_baseline).size();
}

}  // namespace redeliver::tester
