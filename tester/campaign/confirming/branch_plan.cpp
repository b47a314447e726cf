#include "tester/campaign/confirming/branch_plan.h"

#include <algorithm>
#include <set>
#include <string>

namespace redeliver::tester {
namespace {

bool is_in_baseline(const CourseStep& step, const EffectTable& table) {
    return std::ranges::any_of(table.courses, [&](const EffectTable::CoursePointer& course) {
        return !course->error && course->service == step.step.service &&
               std::ranges::contains(course->steps, step.name, &CourseStep::name);
    });
}

/// An error that does harm alone would show that harm again. Whether the user has accepted it must
/// not matter, because the run after accepting must have the same trials.
bool is_harmless(const PlannedFault& error, const std::vector<Tried>& singles) {
    const auto trial = std::ranges::find(singles, error, &Tried::fault);
    return trial != singles.end() && trial->has_verdict() && trial->breaches.empty();
}

}  // namespace

std::vector<TrialPlan> plan_branches(const EffectTable& table, const std::vector<Tried>& singles,
                                     const std::vector<Fault>& kinds) {
    std::vector<TrialPlan> trials;
    std::set<std::string> planned;
    for (const auto& [error, branch] : table.branches) {
        if (!is_harmless(error, singles)) continue;
        const auto add = [&](const Step& step, Fault kill) {
            if (std::ranges::contains(kinds, kill))
                trials.push_back({.fault = error, .then = {{step, kill}}});
        };
        const std::size_t before = trials.size();
        const Step* last = nullptr;
        for (const Effect& effect : branch->effects) {
            const CourseStep& step = branch->steps[effect.steps.back()];
            // A kill before this effect stands for one after the last.
            if (last != nullptr || !is_in_baseline(step, table))
                add(step.step, Fault::killed_before);
            last = is_in_baseline(step, table) ? nullptr : &step.step;
        }
        if (last != nullptr) add(*last, Fault::killed_after);
        // The messages of a worker, and many errors, lead into the same code.
        std::string names = branch->service;
        for (const Effect& effect : branch->effects) names += "/" + effect.name;
        if (!planned.insert(names).second) trials.resize(before);
    }
    return trials;
}

}  // namespace redeliver::tester
