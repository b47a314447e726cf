#include "tester/campaign/case_replay.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "tester/plan/baseline.h"
#include "tester/setup/accept/step_pattern.h"
#include "tester/verdict/checks.h"

namespace redeliver::tester {
namespace {

/// The steps of a trial that a pattern may mean. If there is none, it returns the pattern, at which
/// no fault fires.
std::vector<Step> steps_for(const Step& pattern, const Record& record) {
    std::vector<Step> steps = record.steps;
    std::erase_if(steps, [&](const Step& each) {
        return each.message != pattern.message || each.service != pattern.service ||
               each.request != pattern.request || each.is_inferred != pattern.is_inferred ||
               !fits_step_pattern(pattern.command, each.command);
    });
    if (steps.empty() || steps.size() < pattern.occurrence) return {pattern};
    return pattern.occurrence == 0 ? steps : std::vector{steps.at(pattern.occurrence - 1)};
}

class CaseReplay {
public:
    CaseReplay(const Case& recorded, RunContext& context)
        : recorded_(recorded), context_(context) {}

    std::pair<TrialPlan, Record> trial_after(const Record& baseline) const {
        TrialPlan plan = {.fault = recorded_.fault,
                          .then = recorded_.then,
                          .processes = Processes::fresh,
                          .clock = recorded_.clock,
                          .confirms = true};
        const Record points =
            has_single_message(plan)
                ? find_injection_points([this](const TrialPlan& each) { return run(each); },
                                        baseline)
                      .points
                : baseline;
        if (recorded_.patterns.contains(0)) return closest_trial(plan, points);
        find_later_steps(plan);
        Record record = plan.fault || plan.clock == Clock::runs ? run(plan) : baseline;
        // A case cannot say that its trial left out the poison and the other inputs, which may keep
        // all workers too busy to claim.
        if (plan.clock == Clock::runs && !plan.fault && message_count_of(recorded_.setup) > 1 &&
            violations_in(record).empty()) {
            plan.is_single = true;
            record = run(plan);
        }
        return {plan, record};
    }

    Record run(const TrialPlan& plan) const { return context_.runner().run(plan); }

    std::vector<Breach> violations_in(const Record& record) const {
        return judge(record, context_.runner().alone().expected());
    }

private:
    /// A later fault may be at a step that only the earlier ones bring about.
    void find_later_steps(TrialPlan& plan) const {
        for (std::size_t i = 0; i < plan.then.size(); ++i) {
            if (!recorded_.patterns.contains(i + 1)) continue;
            TrialPlan earlier = plan;
            earlier.then.resize(i);
            plan.then[i].at = steps_for(plan.then[i].at, run(earlier)).front();
        }
    }

    /// Of the steps that the first fault may mean, prefers one with the case's violation, and then
    /// one with any.
    std::pair<TrialPlan, Record> closest_trial(const TrialPlan& pattern,
                                               const Record& points) const {
        std::pair<TrialPlan, Record> closest;
        for (const Step& step : steps_for(pattern.fault.value().at, points)) {
            TrialPlan plan = pattern;
            plan.fault.value().at = step;
            find_later_steps(plan);
            Record record = run(plan);
            const std::vector<Breach> violations = violations_in(record);
            if (std::ranges::contains(violations, recorded_.breach.promise, &Breach::promise))
                return {plan, record};
            if (!closest.first.fault ||
                (!violations.empty() && violations_in(closest.second).empty()))
                closest = {plan, std::move(record)};
        }
        return closest;
    }

    const Case& recorded_;
    RunContext& context_;
};

}  // namespace

void replay(const Case& recorded, RunContext& context, Result& result) {
    const CaseReplay trials(recorded, context);
    // The trials without faults show what an idle worker and a finished message look like.
    const Record baseline = trials.run({.processes = Processes::fresh});
    const auto [plan, record] = trials.trial_after(baseline);
    context.runner().stop();
    StepLabels labels;
    labels.add(baseline);
    labels.add(record);
    result.replay = {plan, record, trials.violations_in(record), labels};
    if (const std::string statement = statement_at_fault(record);
        !recorded.statement.empty() && !statement.empty() && statement != recorded.statement)
        context.listener().on_notice(
            "warning",
            fmt::format(
                "the fault fired at another statement than when the case was written, so run "
                "the whole test to check your change. Its first words are now '{}', and were '{}'.",
                statement, recorded.statement));
}

}  // namespace redeliver::tester
