// In random chat stories and pipelines, the columns agree with the promises, and each explanation
// has the counted effects, the needed faults, and no read that contradicts an earlier line.
// The checks look at the steps and the printed sentences, and not at what the chain was built from.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>
#include <regex>
#include <set>

#include "explore/explain/explain.h"
#include "explore/search/campaign.h"
#include "explore/trial/judgement.h"
#include "reports/steps/describe.h"
#include "reports/steps/why.h"
#include "reports/trial/sentences.h"
#include "tests/reports/random_stories.h"

namespace redeliver::reports {
namespace chain_property_test {

using explore::FaultNeed;
using explore::TrialResult;
using properties::Breach;
using properties::Holds;
using scenarios::PromiseVerdict;

/// How often each check had something to check.
using Tally = std::map<std::string, int>;

bool breaks(const TrialResult& result, const std::string& pattern) {
    const std::regex names(pattern);
    return std::ranges::any_of(result.verdicts, [&](const PromiseVerdict& each) {
        return (each.verdict.holds == Holds::violated || each.verdict.excused > 0) &&
               std::regex_search(std::string(each.name), names);
    });
}

void check_columns(const TrialResult& result, Tally& tally) {
    const bool is_chat = result.recording->handler_lines.empty();
    const std::string against_loss = is_chat ? "no_run_lost" : "at_least_once|exactly_once";
    const std::string against_repeats =
        is_chat ? "exactly_one_reply|one_run_per_intention" : "at_most_once|exactly_once";
    if (result.outcomes.lost > 0) {
        ++tally["lost"];
        EXPECT_TRUE(breaks(result, against_loss));
    }
    if (result.outcomes.answered_twice > 0) {
        ++tally["twice"];
        EXPECT_TRUE(breaks(result, against_repeats));
    }
    for (const auto& [name, verdict] : result.verdicts)
        if (!is_chat && verdict.evidence.contains(" and has no ")) {
            EXPECT_GT(result.outcomes.lost, 0u) << name;
        }
}

/// Whether the step is an effect of the kind that the promise's name speaks of.
bool is_effect_for(std::string_view promise, const Line& line) {
    if (promise == "exactly_one_reply" || promise == "no_run_lost")
        return line.what == "INSERT reply" && line.mark == Mark::stored;
    if (promise == "work_is_executed_once") return line.what == "work starts";
    if (promise == "one_run_per_intention") return line.detail.starts_with("row stored");
    for (const std::string place : {"card", "receipts", "orders"})
        if (promise.contains(place) &&
            (line.what.ends_with("row in " + place) || line.what == "call to " + place))
            return true;
    return false;
}

void check_effects(const scenarios::Recording& recording, const PromiseVerdict& broken,
                   Tally& tally) {
    std::set<sim::StepNumber> in_chain;
    for (const ChainLink& link : why(recording, broken)) {
        in_chain.insert(link.step);
        in_chain.insert(link.repeats.begin(), link.repeats.end());
    }
    const properties::Verdict& verdict = broken.verdict;
    for (const sim::Step& step : recording.steps) {
        if (verdict.breach == Breach::done && step.number > verdict.step) break;
        if (recording.message_of(step.subject) != recording.message_of(verdict.subject) ||
            !is_effect_for(broken.name, describe(recording, step)))
            continue;
        ++tally["effects"];
        EXPECT_TRUE(in_chain.contains(step.number)) << "step " << step.number;
    }
}

/// Follows the rows and marks through the sentences, as a reader would.
void check_reads(const std::vector<Sentence>& chain, Tally& tally) {
    static const std::regex write(R"((commits|deletes|loses) a row in (\w+) for (message-\d+))");
    static const std::regex read(R"(runs '(read|delete|insert|mark) (\w+)'.*?(message-\d+))");
    static const std::regex absent("finds no |sets the mark\\.");
    static const std::regex present("finds the row|already");
    std::map<std::string, bool> exists;
    for (const Sentence& sentence : chain) {
        std::smatch match;
        if (std::regex_search(sentence.text, match, write)) {
            exists[match.str(2) + match.str(3)] = match[1] == "commits";
        } else if (std::regex_search(sentence.text, match, read)) {
            const std::string row = match.str(2) + match.str(3);
            if (const auto known = exists.find(row); known != exists.end()) {
                ++tally["reads"];
                EXPECT_FALSE(std::regex_search(sentence.text, known->second ? absent : present))
                    << sentence.text;
            }
            if (match[1] == "mark") exists[row] = true;
        }
    }
}

explore::Explanation try_without_each_fault(explore::TrialRunner& runner, const Trial& trial,
                                            const PromiseVerdict& broken) {
    explore::Explanation explanation;
    for (std::size_t fault = 0; fault < trial.plan.faults.size(); ++fault) {
        scenarios::Plan less = trial.plan;
        less.faults = explore::without_faults(less.faults, {fault});
        const TrialResult result =
            runner.run(trial.scenario, less, trial.seed, explore::Level::ledger);
        const Holds holds = verdict_of(result, broken.name).holds;
        explanation.faults.push_back(
            {holds == Holds::violated ? FaultNeed::Need::not_needed : FaultNeed::Need::needed,
             holds});
    }
    return explanation;
}

void check_chain(explore::TrialRunner& runner, const Trial& trial, const PromiseVerdict& broken,
                 Tally& tally) {
    const explore::Explanation explanation = try_without_each_fault(runner, trial, broken);
    const std::vector<Sentence> chain = sentences(trial, broken, explanation);
    std::string text;
    for (const Sentence& sentence : chain) text += sentence.text + "\n";
    SCOPED_TRACE(text);
    EXPECT_TRUE(std::ranges::is_sorted(chain, {}, &Sentence::at));
    for (std::size_t fault = 0; fault < explanation.faults.size(); ++fault)
        if (explanation.faults[fault].need == FaultNeed::Need::needed) {
            ++tally["faults"];
            EXPECT_THAT(text, testing::HasSubstr("fault " + std::to_string(fault + 1)));
        }
    check_effects(*trial.result.recording, broken, tally);
    check_reads(chain, tally);
}

Tally check_stories(scenarios::Scenario (RandomStories::*make)(), std::uint32_t stories) {
    Tally tally;
    explore::TrialRunner runner;
    for (std::uint32_t seed = 1; seed <= stories && !testing::Test::HasFailure(); ++seed) {
        RandomStories random(seed);
        const scenarios::Scenario story = (random.*make)();
        SCOPED_TRACE("seed " + std::to_string(seed) + " of " + write_scenario(story));
        const scenarios::Plan plan = plan_of(runner, story, seed);
        const TrialResult result = runner.run(story, plan, seed, explore::Level::everything);
        if (is_cut_short(result)) continue;
        check_columns(result, tally);
        for (const PromiseVerdict& each : result.verdicts)
            if (each.verdict.holds == Holds::violated)
                check_chain(runner, {story, plan, seed, result}, each, tally);
    }
    return tally;
}

TEST(ChainProperty, HoldsForRandomChatStories) {
    Tally tally = check_stories(&RandomStories::chat, 600);
    for (const char* const check : {"lost", "twice", "effects", "faults"})
        EXPECT_GE(tally[check], 15) << check;
}

TEST(ChainProperty, HoldsForRandomPipelines) {
    Tally tally = check_stories(&RandomStories::pipeline, 400);
    for (const char* const check : {"lost", "twice", "effects", "faults", "reads"})
        EXPECT_GE(tally[check], 15) << check;
}

}  // namespace chain_property_test
}  // namespace redeliver::reports
