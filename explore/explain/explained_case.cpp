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

std::optional<ExplainedCase> explain_case(scenarios::TrialRunner& runner, scenarios::Case broken,
                                          const scenarios::ShrinkOptions& shrinking,
                                          const scenarios::ExplainOptions& explaining) {
    auto shrunk = shrink(runner, broken, shrinking);
    if (!shrunk) return {};
    const scenarios::Case& best = shrunk->best;
    scenarios::ExplainOptions of_story = explaining;
    if (of_story.story == nullptr) of_story.story = &broken.scenario;
    auto explanation = explain(runner, best, shrunk->breakage, of_story);
    if (shrunk->minimality == scenarios::Minimality::one_minimal)
        explanation.needed_messages = best.plan.messages;
    auto result = runner.run(best.scenario, best.plan, best.seed, scenarios::Level::everything);
    return ExplainedCase{std::move(broken), *std::move(shrunk), std::move(explanation),
                         std::move(result)};
}

std::optional<ExplainedCase> explain_briefly(scenarios::TrialRunner& runner, scenarios::Case broken,
                                             std::string promise,
                                             const scenarios::Patience& patience,
                                             scenarios::Hints hints,
                                             const scenarios::Scenario* story,
                                             scenarios::Simplify simplify) {
    return explain_case(runner, std::move(broken),
                        {.promise = std::move(promise), .patience = patience, .simplify = simplify},
                        {.patience = patience, .story = story, .hints = hints});
}

}  // namespace redeliver::explore
