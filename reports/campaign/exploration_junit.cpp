#include <fmt/format.h>

#include <algorithm>

#include "reports/campaign/exploration_suite.h"
#include "reports/exports/junit_xml.h"
#include "reports/text/words.h"
#include "reports/trial/sentences.h"
#include "scenarios/build_info.h"

namespace redeliver::reports {

namespace {

/// Returns a JUnit test case that fails if the exploration found a problem with `promise`. With an
/// empty `promise`, the test case covers the problems of the search itself.
JunitCase explored_case(const ExploredStory& story, std::string name, std::string_view promise) {
    JunitCase test{.name = std::move(name)};
    for (const ExplorationJudgement::Problem& problem : story.explored.judgement.problems) {
        if (problem.promise != promise) continue;
        const bool is_wrong = problem.outcome == explore::Conclusion::wrong;
        test.outcome = is_wrong ? JunitCase::Outcome::failure : JunitCase::Outcome::error;
        test.type = is_wrong ? "not as expected" : "not shown";
        if (test.message.empty()) test.message = problem.sentence;
        test.body.emplace_back("evidence", problem.sentence);
    }
    if (test.outcome == JunitCase::Outcome::passed) {
        if (story.explored.result.scope.is_baseline_broken) {
            test.outcome = JunitCase::Outcome::skipped;
            test.message = "no fault was tried, because the story fails without one";
        }
        return test;
    }
    const auto breach = std::ranges::find(story.breaches, promise, &ReplayableBreach::promise);
    if (breach != story.breaches.end()) {
        if (const ExplainedCase* const explained = breach->explanation)
            for (const Sentence& why :
                 sentences(trial_of(*explained), explained->broken(), explained->explanation))
                test.body.emplace_back("why", fmt::format("{}: {}", moment(why.at), why.text));
        test.body.emplace_back("replay", breach->commands.front());
    }
    test.body.emplace_back("explore", story.command);
    return test;
}

JunitSuite explored_suite(const ExploredStory& story) {
    const explore::Exploration& result = story.explored.result;
    JunitSuite suite{.name = story.name,
                     .properties = {{"trials", fmt::format("{}", result.tried)},
                                    {"fingerprint", fingerprint_text(result.fingerprint)},
                                    {"build", scenarios::build_text()},
                                    {"command", story.command}},
                     .cases = {}};
    for (const explore::ExploredPromise& promise : result.promises) {
        if (promise.expected == explore::Expected::nothing) continue;
        const std::string_view verb =
            promise.expected == explore::Expected::holds ? "holds" : "breaks";
        JunitCase test =
            explored_case(story, fmt::format("{} {}", promise.name, verb), promise.name);
        // A promise that the story requires only by default may go untested without an error. Mark
        // it as skipped, not as passed.
        if (test.outcome == JunitCase::Outcome::passed && promise.tested == 0) {
            test.outcome = JunitCase::Outcome::skipped;
            test.message = "no trial tested it";
        }
        suite.cases.push_back(std::move(test));
    }
    suite.cases.push_back(explored_case(story, "the search is conclusive", {}));
    return suite;
}

}  // namespace

std::string explorations_junit(std::span<const ExploredStory> suite) {
    std::vector<JunitSuite> suites;
    for (const ExploredStory& story : suite) suites.push_back(explored_suite(story));
    return junit_xml(suites);
}

}  // namespace redeliver::reports
