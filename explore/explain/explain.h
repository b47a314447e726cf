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

namespace redeliver::scenarios {

/// Whether a promise breaks as well without one fault of a plan, or without its schedule.
struct FaultNeed {
    enum class Need : std::uint8_t { needed, not_needed } need;
    /// What becomes of the promise without the fault: it may break in another way and still show
    /// that the fault is needed for this one.
    properties::Holds without;
};

/// Whether ways out are looked for. Exercises are without.
enum class Hints : std::uint8_t { given, hidden };

struct ExplainOptions {
    /// For the case, and as much again for the story and for the proofs.
    Patience patience = {};
    /// The story that the case came from, before it was made small; the case itself when absent.
    const Scenario* story = nullptr;
    Hints hints = Hints::given;
};

/// Why a case breaks a promise, found by trying what it takes to keep it.
struct Explanation {
    Hints hints = Hints::given;
    std::vector<FaultNeed> faults;  ///< One for each fault of the plan, as far as tried.
    /// The messages of the smallest case. Empty if the case could still be smaller.
    std::vector<Message> needed_messages;
    std::optional<FaultNeed> schedule;  ///< Of the schedule, if the plan has one and it was tried.
    std::vector<Variation> passing;     ///< The fixes: the smallest first, and few.
    /// Changes that pass the whole story, but are no proven fix.
    std::vector<Variation> partial;
    /// If there is no fix: the few other changes that came closest.
    std::vector<Rejection> rejected;
    std::uint64_t variations = 0;  ///< How many changes were tried.
    LastChance last_chance;
    std::uint64_t trials = 0;
    enum class Extent : std::uint8_t { complete, budget_ended } extent = Extent::complete;

    /// The fixes, and then the others.
    std::vector<Variation> suggestions() const {
        std::vector<Variation> all = passing;
        all.insert(all.end(), partial.begin(), partial.end());
        return all;
    }
};

/// Tries a broken case without each of its faults, without its schedule, and with single values of
/// its system changed: every other policy that is no mistake, and amounts by doubling and halving,
/// up to 64 times, with the way back to where it breaks bisected to two digits. An amount that
/// helps only in between is not found. A system with named repairs gets those in place of values.
/// What helps the case goes to the Prover, an amount with a margin as well.
///
/// Then it goes back from the breach, step by step, until some future keeps the promise.
///
/// A fix of one setting comes before one of two. Then the order is: the repair that the story
/// names; an amount; the usual value; another policy; and of each, those with which all faults
/// still strike. Throws sim::PlanError as TrialRunner::run does.
Explanation explain(TrialRunner& runner, const Case& broken, const Breakage& breakage,
                    const ExplainOptions& options);

/// The plan without the faults of these positions, from 0, which are those of the whole plan.
sim::FaultPlan without_faults(const sim::FaultPlan& all, const std::set<std::size_t>& positions);

}  // namespace redeliver::scenarios
