#include "explore/explain/neighbours.h"

#include <algorithm>

#include "explore/trial/knobs.h"
#include "scenarios/format/codec.h"
#include "scenarios/json/bad_input.h"
#include "sim/fault_table.h"

namespace redeliver::explore {

namespace {

using Tells = Neighbour::Tells;

/// The event limit for a changed trial, which may never settle. It scales with the original trial.
std::uint64_t event_cap(const TrialResult& result) { return 10'000 + 10 * result.steps; }

/// No more changes are tried after this many steps in total, which take a few seconds.
constexpr std::uint64_t most_steps_run = 3'000'000;

std::vector<std::string> other_values(const Knob& knob) {
    std::vector<std::string> values;
    for (const std::string_view word : knob.words)
        if (word != knob.value) values.emplace_back(word);
    if (knob.kind == Knob::Kind::word || knob.amount() == 0) return values;
    for (const std::int64_t amount : {knob.amount() / 2, knob.amount() * 2})
        if (amount > 0) values.push_back(knob.text_of(amount));
    return values;
}

OneChange change_of(const Variation& variation) {
    const std::size_t equals = variation.setting.find('=');
    return {.path = variation.setting.substr(0, equals),
            .value = variation.setting.substr(equals + 1)};
}

/// The changes to try. The first `telling_why` of them remove a fault or apply a suggested fix.
struct Changes {
    std::vector<OneChange> all;
    std::size_t telling_why = 0;
};

Changes changes_of(const Case& of, std::uint64_t steps, const std::vector<Variation>& passing) {
    std::vector<OneChange> all;
    const auto add = [&](OneChange change) {
        if (std::ranges::count(all, change) == 0) all.push_back(std::move(change));
    };
    for (std::size_t fault = 0; fault < of.plan.faults.size(); ++fault)
        all.push_back({.without_fault = fault});
    for (const Variation& each : passing) add(change_of(each));
    const std::size_t telling_why = all.size();
    std::vector<Knob> knobs = knobs_of(of.scenario);
    // If the step limit may not cover all settings, start with those that differ from the defaults.
    if (steps * 2 * knobs.size() > most_steps_run) {
        const std::vector<Knob> defaults = knobs_of(as_usual(of.scenario));
        std::ranges::stable_partition(knobs, [&](const Knob& knob) {
            const auto usual = std::ranges::find(defaults, knob.path, &Knob::path);
            return usual != defaults.end() && usual->value != knob.value;
        });
    }
    for (const Knob& knob : knobs)
        for (std::string& value : other_values(knob))
            add({.path = knob.path, .value = std::move(value)});
    return {std::move(all), telling_why};
}

/// Applies the change to a copy of the case. Returns nothing if the system rejects the value.
std::optional<Case> with_change(const Case& of, const OneChange& change) {
    Case changed = of;
    if (change.without_fault) {
        changed.plan.faults = without_faults(changed.plan.faults, {*change.without_fault});
        return changed;
    }
    try {
        apply_setting(changed, change.setting());
    } catch (const BadInput&) {
        return {};
    }
    return changed;
}

/// Runs the changed case. Returns nothing if its plan no longer fits the system.
std::optional<TrialResult> tried(TrialRunner& runner, const Case& changed) {
    try {
        return runner.run(changed.scenario, changed.plan, changed.seed, Level::everything);
    } catch (const sim::PlanError&) {
        return {};
    }
}

}  // namespace

void visit_neighbours(TrialRunner& runner, const Case& of, const TrialResult& result,
                      const std::vector<Variation>& passing,
                      const std::function<void(const Neighbour&)>& visit) {
    const CappedTrials capped(runner, event_cap(result));
    const Changes changes = changes_of(of, result.steps, passing);
    std::uint64_t steps_run = 0;
    for (std::size_t i = 0; i < changes.all.size() && steps_run <= most_steps_run; ++i) {
        const auto other = with_change(of, changes.all[i]);
        const auto came = other ? tried(runner, *other) : std::nullopt;
        if (!came) continue;
        const bool went_otherwise = came->fingerprint != result.fingerprint;
        const auto suggestion = std::ranges::find(passing, changes.all[i], change_of);
        visit({.change = changes.all[i],
               .tells = i < changes.telling_why ? Tells::why
                        : went_otherwise        ? Tells::another_way
                                                : Tells::nothing,
               .changed = *other,
               .result = *came,
               .suggestion = suggestion == passing.end() ? nullptr : &*suggestion});
        steps_run += came->steps;
    }
}

}  // namespace redeliver::explore
