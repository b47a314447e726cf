#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "properties/checking/verdict.h"
#include "properties/delivery/strain.h"
#include "scenarios/story/deployment.h"
#include "scenarios/story/plan.h"
#include "scenarios/story/scenario.h"
#include "sim/world.h"

namespace redeliver::scenarios {

struct PromiseVerdict {
    std::string_view name;  ///< From SystemPromises::promises, so it never dangles.
    properties::Verdict verdict;
};

struct ReachedPath {
    std::string_view name;  ///< From SystemPromises::rare_paths.
    std::uint64_t count = 0;
};

/// The final value of one of a trial's counters, such as `replies`.
struct Total {
    std::string_view name;
    std::uint64_t value = 0;
};

/// The values that a trial produced for one of the story's `expect.checks`. `Judged::checks` has
/// them in the story's order.
struct Checked {
    /// Totals over the check's range of messages. Only per-message totals are counted.
    std::vector<Total> totals;
    std::string shared;  ///< How many of those messages each worker received first: `2 + 1`.
};

/// The evaluation of one trial: verdicts, rare paths and totals.
struct Judged {
    std::vector<PromiseVerdict> verdicts;  ///< In the order of SystemPromises::promises.
    std::vector<ReachedPath> reached;      ///< In the order of SystemPromises::rare_paths.
    std::vector<Total> totals;
    std::vector<Checked> checks = {};
    properties::Outcomes outcomes;
    /// Rebalances of all consumer groups, except the one that first forms each group.
    std::uint64_t rebalances = 0;
    /// For each of DesignOutline::coverage_points, whether it ran.
    std::vector<std::uint8_t> covered = {};
    /// The trial ended while a message was in an endless retry loop.
    bool has_endless_retry = false;
    /// The endlessly retried message is not poison, so it could have succeeded.
    bool has_endless_healthy_retry = false;
};

/// Observes a trial, decides when it is over, and evaluates it. One referee is reused for many
/// trials, because its state is costly to build.
class Referee : public sim::Supervisor {
public:
    /// How much the caller needs: nothing, the outcomes of the messages, or the verdicts as well.
    /// Verdicts require observing every step.
    enum class Judges : std::uint8_t { no, outcomes, yes };
    /// Starts to observe a trial that has not begun. The deployment and the scenario must stay
    /// alive until the trial has been evaluated.
    virtual void watch(Deployment& deployment, const Scenario& scenario, const Plan& plan,
                       Judges judges) = 0;
    /// How many of the plan's messages have been submitted so far.
    virtual std::uint64_t submitted() const = 0;
    virtual Judged judge(const Scenario& scenario, sim::Ending ending) = 0;
    /// Like `judge`, but an override may save time by returning only the verdicts and the rare
    /// paths. If a promise is violated by something missing at the end, it must return the outcomes
    /// too, because a search then needs to know whether a user has lost a message.
    virtual Judged judge_promises(const Scenario& scenario, sim::Ending ending) {
        return judge(scenario, ending);
    }
};

}  // namespace redeliver::scenarios
