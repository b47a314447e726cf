#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "explore/explain/last_chance.h"
#include "explore/explain/rejections.h"
#include "explore/explain/variation.h"
#include "explore/shrink/breakage.h"
#include "explore/trial/trial.h"
#include "explore/trial/trial_budget.h"
#include "properties/checking/verdict.h"
#include "scenarios/story/case.h"

namespace redeliver::explore {

/// Whether a violation needs one fault of the plan in order to happen. Also used for the plan's
/// schedule, which reorders concurrent steps.
struct FaultNeed {
    enum class Need : std::uint8_t { needed, not_needed } need;
    /// The verdict without the fault. It can be `violated` even for a needed fault, if the promise
    /// then breaks in a different way.
    properties::Holds without;
};

/// Whether to search for fixes and suggest them. Exercises hide them.
enum class Hints : std::uint8_t { given, hidden };

struct ExplainOptions {
    /// The budget for trials of the case. The story's seeds and the proofs each get as much again.
    Patience patience = {};
    /// The story that the case came from, before shrinking. If null, the case's own is used.
    const Scenario* story = nullptr;
    Hints hints = Hints::given;
};

/// Why a case breaks a promise, found by rerunning it with one change at a time.
struct Explanation {
    Hints hints = Hints::given;
    std::vector<FaultNeed> faults;  ///< One for each fault of the plan, until the budget ends.
    /// The messages of the smallest case. Empty if the case could still be smaller.
    std::vector<Message> needed_messages;
    /// Whether the plan's schedule is needed, if that was tried.
    std::optional<FaultNeed> schedule;
    std::vector<Variation> passing;  ///< A few proven fixes, the smallest first.
    /// Changes that pass the whole story, but are not proven fixes.
    std::vector<Variation> partial;
    /// If there is no fix: the few other changes that came closest.
    std::vector<Rejection> rejected;
    std::uint64_t variations = 0;  ///< How many changes were tried.
    LastChance last_chance;
    std::uint64_t trials = 0;
    enum class Extent : std::uint8_t { complete, budget_ended } extent = Extent::complete;

    /// The proven fixes, followed by the partial ones.
    std::vector<Variation> suggestions() const {
        std::vector<Variation> all = passing;
        all.insert(all.end(), partial.begin(), partial.end());
        return all;
    }
};

/// Explains a broken case by rerunning it without each fault, without its schedule, and with one
/// setting changed at a time.
/// A policy (a setting with named values) gets each other value that is not in Setting::mistakes.
/// An amount (a number or duration) is doubled and halved, up to a factor of 64. Once the promise
/// holds, the threshold is bisected to two digits. An amount that helps only between two tried
/// values is missed. If the system offers design changes (Redesign) for the promise, those are
/// tried instead of the settings. Each change that helps the case goes to the Prover, and an amount
/// is also tried with a safety margin.
/// The search also walks back from the violation, step by step, until some other continuation keeps
/// the promise.
/// Fixes are sorted by put_smallest_first. Among those of equal rank, an amount generally comes
/// before the default value, and that before another policy. Throws sim::PlanError as
/// TrialRunner::run does.
Explanation explain(TrialRunner& runner, const Case& broken, const Breakage& breakage,
                    const ExplainOptions& options);

/// Returns `all` without the faults at these zero-based positions.
sim::FaultPlan without_faults(const sim::FaultPlan& all, const std::set<std::size_t>& positions);

}  // namespace redeliver::explore
