#include "explore/explain/explained_case.h"

#include <algorithm>
#include <utility>

#include "sim/ensure.h"

namespace redeliver::explore {

const scenarios::PromiseVerdict& ExplainedCase::broken() const {
    const auto found = std::ranges::find(result.verdicts, shrunk.breakage.promise,
                                         &scenarios::PromiseVerdict::name);
    sim::ensure(found != result.verdicts.end(), "a broken promise was judged");
    return *found;
}

std::optional<ExplainedCase> explain_case(TrialRunner& runner, scenarios::Case broken,
                                          const ShrinkOptions& shrinking,
                                          const ExplainOptions& explaining) {
    auto shrunk = shrink(runner, broken, shrinking);
    if (!shrunk) return {};
    const scenarios::Case& best = shrunk->best;
    ExplainOptions of_story = explaining;
    if (of_story.story == nullptr) of_story.story = &broken.scenario;
    auto explanation = explain(runner, best, shrunk->breakage, of_story);
    if (shrunk->minimality == Minimality::one_minimal)
        explanation.needed_messages = best.plan.messages;
    auto result = runner.run(best.scenario, best.plan, best.seed, Level::everything);
    return ExplainedCase{std::move(broken), *std::move(shrunk), std::move(explanation),
                         std::move(result)};
}

std::optional<ExplainedCase> explain_briefly(TrialRunner& runner, scenarios::Case broken,
                                             std::string promise, const Patience& patience,
                                             Hints hints, const scenarios::Scenario* story,
                                             Simplify simplify) {
    return explain_case(runner, std::move(broken),
                        {.promise = std::move(promise), .patience = patience, .simplify = simplify},
                        {.patience = patience, .story = story, .hints = hints});
}

void describe_original(TrialRunner& runner, ExplainedCase& explained) {
    const Case& original = explained.shrunk.best = explained.original;
    explained.result =
        runner.run(original.scenario, original.plan, original.seed, Level::everything);
    // The budget: the original trial, one trial without each fault, and one without its recorded
    // scheduling choices.
    const Patience patience{.trials = original.plan.faults.size() + 2};
    const Explanation needs = explain(runner, original, explained.shrunk.breakage,
                                      {.patience = patience, .hints = Hints::hidden});
    explained.explanation.faults = needs.faults;
    explained.explanation.schedule = needs.schedule;
}

}  // namespace redeliver::explore
