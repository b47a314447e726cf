#include "tester/plan/baseline.h"

#include <algorithm>

#include "tester/durations.h"

namespace redeliver::tester {
namespace {

using StepList = std::vector<Step>;

StepList reliable_steps(const Record& record, bool inferred) {
    StepList steps;
    for (const Step& step : record.steps) {
        const auto traits = record.traits.find(step);
        const bool is_incidental = traits != record.traits.end() && traits->second.is_incidental;
        if (step.is_inferred == inferred && !is_incidental) steps.push_back(step);
    }
    return steps;
}

StepList common_steps(StepList steps, const StepList& others) {
    const std::set<Step> known(others.begin(), others.end());
    std::erase_if(steps, [&](const Step& step) { return !known.contains(step); });
    return steps;
}

bool has_name(const StepList& steps, const std::string& name) {
    return std::ranges::count(steps, name, &Step::name) > 0;
}

class Survey {
public:
    Survey(const RunTrial& run, const Record& first) : run_(run) {
        baseline_.points = first;
        baseline_.shortest_trial = first.took;
        add(first);
    }

    Baseline finish() && {
        StepList steps = named_steps();
        // An application has one request, and all of its steps are about that.
        const StepList inferred = baseline_.points.application ? StepList() : inferred_steps();
        steps.insert(steps.end(), inferred.begin(), inferred.end());
        std::erase_if(baseline_.irregular, [&](const auto& name) { return has_name(steps, name); });
        baseline_.points.steps = std::move(steps);
        return std::move(baseline_);
    }

private:
    void add(const Record& record) {
        if (record.ending == Record::Ending::undecided) baseline_.problem = record.why;
        // The first time, every reply is new, so an inferred step of a single trial means little.
        for (const Step& step : record.steps)
            if (!step.is_inferred || record.traits.at(step).changes_broker)
                baseline_.irregular.insert(step.name());
        for (const auto& [message, name] : record.settled_by) baseline_.settling.insert(name);
        for (const auto& [step, traits] : record.traits) {
            const auto [known, is_new] = baseline_.points.traits.emplace(step, traits);
            if (known->second.is_incidental) known->second = traits;
            // The first trial does not know yet which places show effects.
            known->second.is_work |= traits.is_work;
        }
    }

    StepList steps_of(const TrialPlan& plan) {
        const Record record = run_(plan);
        add(record);
        baseline_.shortest_trial = std::min(baseline_.shortest_trial, record.took);
        last_took_ = record.lasted + record.skipped;
        has_free_sleep_ = record.has_free_sleep;
        return reliable_steps(record, plan.is_single);
    }

    StepList named_steps() {
        StepList fresh = reliable_steps(baseline_.points, false);
        const StepList kept = steps_of({});
        if (fresh.size() == kept.size() && common_steps(fresh, kept) == fresh) return fresh;
        // A new process may differ from one that has run before, or the workers may race.
        const StepList fresh_again = common_steps(fresh, steps_of({.processes = Processes::fresh}));
        const StepList kept_again = steps_of({});
        StepList steps = common_steps(kept, kept_again);
        for (const Step& step : fresh_again)
            if (!has_name(steps, step.name())) steps.push_back(step);
        // Batches may differ every time. A fault then fires at the request that covers its message.
        for (const Step& step : kept_again)
            if (has_name(kept, step.name()) && !has_name(steps, step.name())) steps.push_back(step);
        return steps;
    }

    StepList inferred_steps() {
        StepList steps = steps_of({.is_single = true});
        if (steps.empty()) return steps;
        auto both_took = last_took_;
        steps = common_steps(steps, steps_of({.is_single = true}));
        if (steps.empty()) return steps;
        both_took += last_took_;
        // A timer that fired in both trials also fires in an idle period that is as long as both.
        const std::chrono::microseconds least = both_took + timing::idle_watch_margin;
        const auto idle =
            has_free_sleep_
                ? std::max<std::chrono::microseconds>(least, timing::skipped_idle_watch)
                : std::min<std::chrono::microseconds>(least, timing::longest_idle_watch);
        run_({.idle_for = std::chrono::ceil<std::chrono::milliseconds>(idle)});
        return common_steps(steps, steps_of({.is_single = true}));
    }

    const RunTrial& run_;
    Baseline baseline_;
    std::chrono::microseconds last_took_{0};
    bool has_free_sleep_ = false;
};

}  // namespace

Baseline find_injection_points(const RunTrial& run, const Record& first) {
    return Survey(run, first).finish();
}

}  // namespace redeliver::tester
