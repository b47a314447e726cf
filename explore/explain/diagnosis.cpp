#include "explore/explain/diagnosis.h"

#include <algorithm>
#include <chrono>
#include <map>

namespace redeliver::explore {

std::vector<std::vector<scenarios::SurpriseReport>> surprises_by_seed(
    const scenarios::StoryResult& result) {
    std::map<std::pair<bool, std::uint64_t>, std::vector<scenarios::SurpriseReport>> sorted;
    for (const scenarios::SurpriseReport& surprise : result.surprises)
        sorted[{!surprise.seed, surprise.seed.value_or(0)}].push_back(surprise);
    std::vector<std::vector<scenarios::SurpriseReport>> groups;
    groups.reserve(sorted.size());
    for (auto& [seed, surprises] : sorted) groups.push_back(std::move(surprises));
    return groups;
}

RecordedTrial Investigator::record(const scenarios::Scenario& story, std::uint64_t seed) {
    scenarios::Plan plan = plan_of(runner_, story, seed);
    scenarios::TrialResult result = runner_.run(story, plan, seed, scenarios::Level::everything);
    return {std::move(plan), std::move(result)};
}

Diagnosis Investigator::diagnose(const scenarios::Scenario& story,
                                 std::vector<scenarios::SurpriseReport> surprises, bool explains) {
    Diagnosis found{.surprises = std::move(surprises)};
    const scenarios::SurpriseReport& first = found.surprises.front();
    if (!first.seed) return found;
    const std::uint64_t seed = *first.seed;
    const RecordedTrial& trial = found.trial.emplace(record(story, seed));
    if (!explains || first.what != scenarios::Surprise::promise_broken ||
        left_.length().count() <= 0)
        return found;

    scenarios::Patience patience = brief;
    patience.events = std::min(brief.events, left_.events);
    // So that shrinking leaves some of the time for the causes.
    if (left_.time) patience.time = *left_.time / 3;
    spend(story, [&](scenarios::TrialRunner& runner) {
        found.explained = explain_briefly(runner, make_case(story, trial.plan, seed, trial.result),
                                          first.name, patience, hints_);
    });
    return found;
}

void Investigator::spend(const scenarios::Scenario& story,
                         const std::function<void(scenarios::TrialRunner&)>& work) {
    using Clock = std::chrono::steady_clock;
    const auto began = Clock::now();
    const std::uint64_t first_event = runner_.events();
    const scenarios::Patience whole = left_;
    const auto count_down = [&] {
        const auto taken = std::chrono::ceil<std::chrono::milliseconds>(Clock::now() - began);
        if (whole.time)
            left_.time = std::max(*whole.time - taken, std::chrono::milliseconds::zero());
        else
            left_.events = whole.events - std::min(whole.events, runner_.events() - first_event);
        ran_out_ = left_.length().count() <= 0;
    };
    runner_.attend([&](const scenarios::Whereabouts&) {
        count_down();
        if (ran_out_ && whole.time) throw scenarios::Interrupted();
        watch_(story, left_);
    });
    try {
        work(runner_);
    } catch (const scenarios::Interrupted&) {  // NOLINT(bugprone-empty-catch)
        // The caller keeps what was found by then.
    }
    runner_.attend({});
    count_down();
}

}  // namespace redeliver::explore
