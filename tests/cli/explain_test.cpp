// What `redeliver explain` says is read from its answer alone, and its commands are carried out.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <regex>
#include <set>
#include <sstream>
#include <string>
#include <vector>

#include "tests/cli/program.h"

namespace redeliver::cli {
namespace explain_test {

using Json = nlohmann::json;
using testing::AllOf;
using testing::AnyOf;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;

/// The words of a command that needs no quotes, after `redeliver`.
std::vector<std::string> words_after_program(const std::string& command) {
    std::istringstream in(command);
    std::vector<std::string> words;
    for (std::string word; in >> word;) words.push_back(word);
    EXPECT_EQ(words.at(0), "redeliver");
    words.erase(words.begin());
    return words;
}

/// What `explain` says of one story, and the cases that it leaves behind.
struct Answer {
    explicit Answer(const std::vector<std::string>& story)
        : has_time(story.front() == "crash-before-xack"),
          document(explain(story, {"--json", "--out", "small.json"})),
          text(explain({"small.json"}, {"--out", "text.json"})) {}

    std::string explain(std::vector<std::string> arguments, const std::vector<std::string>& more) {
        arguments.insert(arguments.begin(), "explain");
        arguments.insert(arguments.end(), more.begin(), more.end());
        // Enough for the smallest case and its repair, and not for every step of the way back.
        if (!has_time) arguments.insert(arguments.end(), {"--budget-trials", "400"});
        const Finished finished = run_program({.arguments = arguments, .folder = folder.path()});
        EXPECT_NE(finished.out, "") << finished.err;
        return finished.out;
    }

    TemporaryFolder folder;
    bool has_time;
    std::string document;
    std::string text;
};

/// Many things are asked of an explanation, which takes a hundred times as long as asking.
class ExplainedBy : public testing::TestWithParam<std::vector<std::string>> {
protected:
    void SetUp() override {
        answer_ = &answers_.try_emplace(GetParam(), GetParam()).first->second;
        ASSERT_NE(answer_->document, "");
        document_ = Json::parse(answer_->document);
    }
    static void TearDownTestSuite() { answers_.clear(); }

    /// The trial that a command shows.
    Json carried_out(const std::string& command) const {
        std::vector<std::string> arguments = words_after_program(command);
        arguments.emplace_back("--json");
        return Json::parse(
            run_program({.arguments = arguments, .folder = answer_->folder.path()}).out);
    }

    std::string verdict(const Json& trial) const {
        for (const Json& each : trial["verdicts"])
            if (each["promise"] == document_["promise"]["name"]) return each["verdict"];
        return "";
    }

    const Json& document() const { return document_; }
    const std::string& text() const { return answer_->text; }
    bool has_time() const { return answer_->has_time; }

private:
    inline static std::map<std::vector<std::string>, Answer> answers_;
    const Answer* answer_ = nullptr;
    Json document_;
};

TEST_P(ExplainedBy, ACaseOfAtMostTwoFaultsAndTwoMessagesThatBreaksThePromise) {
    const Json& shrunk = document()["shrunk"];
    EXPECT_EQ(shrunk["minimality"], "one_minimal");
    EXPECT_LE(shrunk["after"]["faults"], 2);
    EXPECT_LE(shrunk["after"]["messages"], 2);
    const Json trial = carried_out(shrunk["command"]);
    EXPECT_EQ(verdict(trial), "violated");
    EXPECT_EQ(trial["diverges"], Json());
    EXPECT_EQ(trial["fingerprint"], shrunk["fingerprint"]);
}

/// Everything that the steps go back to, themselves included.
std::set<std::uint64_t> ancestors(const Json& trial, std::vector<Json> next) {
    std::map<std::uint64_t, Json> steps;
    for (const Json& step : trial["steps"]) steps[step["number"].get<std::uint64_t>()] = step;
    std::set<std::uint64_t> met;
    while (!next.empty()) {
        const Json edge = next.back();
        next.pop_back();
        if (edge.is_null()) continue;
        const auto number = edge.get<std::uint64_t>();
        if (!met.insert(number).second) continue;
        next.push_back(steps.at(number)["cause"]);
        next.push_back(steps.at(number)["previous"]);
    }
    return met;
}

TEST_P(ExplainedBy, AShortChainAboutWhatTheBreachGoesBackTo) {
    const Json trial = carried_out(document()["shrunk"]["command"]);
    const std::string subject = document()["promise"]["subject"];
    // From the breach, from what the needed faults did, and from the other runs that shrinking has
    // left.
    std::vector<Json> from = {document()["sentences"].back()["step"]};
    for (const Json& sentence : document()["sentences"]) {
        const std::string text = sentence["text"];
        const bool is_effect = text.find("fault ") != std::string::npos;
        bool is_of_another_run = false;
        for (const Json& step : trial["steps"])
            if (const std::string run = step.value("subject", "");
                step["number"] == sentence["step"])
                is_of_another_run = run.starts_with("run-") && run != subject;
        if (is_effect || is_of_another_run) from.push_back(sentence["step"]);
    }
    const std::set<std::uint64_t> allowed = ancestors(trial, from);

    EXPECT_GE(document()["sentences"].size(), 3u);
    EXPECT_LE(document()["sentences"].size(), 16u);
    for (const Json& sentence : document()["sentences"])
        EXPECT_TRUE(allowed.contains(sentence["step"].get<std::uint64_t>())) << sentence;
    EXPECT_THAT(std::string(document()["sentences"].back()["text"]),
                AllOf(HasSubstr(std::string(document()["promise"]["name"])),
                      HasSubstr(std::string(document()["promise"]["subject"]))));
}

TEST_P(ExplainedBy, CommandsThatShowEachFaultNeeded) {
    for (const Json& fault : document()["faults"]) {
        SCOPED_TRACE(fault.dump());
        EXPECT_EQ(fault["need"], "needed");  // None is left over in a case that is 1-minimal.
        EXPECT_EQ(verdict(carried_out(fault["command"])), fault["without"].get<std::string>());
    }
}

TEST_P(ExplainedBy, CommandsThatShowEachVariationPass) {
    Json passing = document()["variations"]["passing"];
    for (const Json& each : document()["variations"]["partial"]) passing.push_back(each);
    if (GetParam().front() != "standard") {  // Which is about no mistake.
        ASSERT_FALSE(passing.empty());
        EXPECT_EQ(passing.front()["origin"], "repair");
    }
    for (const Json& variation : passing) {
        SCOPED_TRACE(variation.dump());
        EXPECT_EQ(verdict(carried_out(variation["command"])), "holds");
    }
}

TEST_P(ExplainedBy, ACommandThatShowsTheLastChanceAndNoneAfterIt) {
    const Json& chance = document()["last_chance"];
    EXPECT_EQ(chance["search"], has_time() ? "every_step" : "halving");
    if (!chance.contains("after")) {
        EXPECT_EQ(chance["back_to"], 1);
        return;
    }
    const auto after = chance["after"].get<std::uint64_t>();
    // The halves meet between the last step that leaves a chance and the next one.
    EXPECT_THAT(chance["back_to"].get<std::uint64_t>(),
                AnyOf(after, has_time() ? after : after + 1));
    EXPECT_THAT(verdict(carried_out(chance["command"])), AnyOf("holds", "vacuous"));
    const auto seed = document()["seed"].get<std::uint64_t>();
    for (std::uint64_t future = seed; future < seed + 8; ++future) {
        const std::string later = document()["shrunk"]["command"].get<std::string>() +
                                  " --branch-after " + std::to_string(after + 1) +
                                  " --branch-seed " + std::to_string(future);
        EXPECT_EQ(verdict(carried_out(later)), "violated") << later;
    }
}

TEST_P(ExplainedBy, ACommandUnderEachLineThatSaysWhatIsNeededOrPasses) {
    std::istringstream lines(text());
    std::set<std::string> without_command;
    for (std::string line; std::getline(lines, line);) {
        if (line.starts_with("needed") || line.starts_with("passes")) {
            EXPECT_THAT(without_command, IsEmpty());
            without_command = {line};
        } else if (line.find("redeliver replay text.json") != std::string::npos) {
            without_command.clear();
        }
    }
    EXPECT_THAT(without_command, IsEmpty());
}

TEST_P(ExplainedBy, TheNamesThatActorsHave) {
    const bool is_renamed = std::ranges::count(GetParam(), "worker.name=mill") > 0;
    const std::string all = text() + document().dump();
    const std::regex usual("(user|gateway|worker|relay)-[0-9]");
    const std::regex other("(caller|door|mill|carrier)-[0-9]");
    EXPECT_EQ(std::regex_search(all, usual), !is_renamed) << all;
    EXPECT_EQ(std::regex_search(all, other), is_renamed) << all;
}

using Arguments = std::vector<std::string>;

std::vector<Arguments> stories() {
    return {{"crash-before-xack"},
            {"ack-before-work"},
            {"check-then-insert"},
            {"pool-leaks"},
            {"publish-lost"},
            {"deliveries-are-not-failures"},
            {"order-breaks-in-a-group"},
            {"failover-forgets-a-run"},
            {"operator-deletes-a-consumer"},
            {"relays-overtake-each-other"},
            {"standard", "--seed", "1", "--set", "worker.deduplicate=none", "--set",
             "database.unique_reply=absent"}};
}

std::vector<Arguments> renamed_stories() {
    // Between them they have every kind of actor.
    std::vector<Arguments> all = {
        {"crash-before-xack"}, {"order-breaks-in-a-group"}, {"relays-overtake-each-other"}};
    for (Arguments& arguments : all)
        for (const char* const name :
             {"users.name=caller", "gateway.name=door", "worker.name=mill", "relay.name=carrier"})
            arguments.insert(arguments.end(), {"--set", name});
    return all;
}

INSTANTIATE_TEST_SUITE_P(Stories, ExplainedBy, testing::ValuesIn(stories()));
INSTANTIATE_TEST_SUITE_P(RenamedStories, ExplainedBy, testing::ValuesIn(renamed_stories()));

TEST(Explain, EndsAsExpectedWhereTheStoryExpectsTheBreach) {
    const TemporaryFolder folder;
    const Finished finished =
        run_program({.arguments = {"explain", "crash-before-xack", "--out", "found/small.json"},
                     .folder = folder.path()});
    EXPECT_EQ(finished.exit_code, 0);
    EXPECT_THAT(
        finished.out,
        AllOf(HasSubstr("work_is_executed_once breaks"), HasSubstr("no single"), HasSubstr("run-2"),
              HasSubstr("--without-fault 1"), HasSubstr("--set worker.short_circuit=skip_done")));
    EXPECT_THAT(finished.out, HasSubstr("redeliver replay found/small.json --without-fault 1"));
    EXPECT_THAT(folder.files(), testing::ElementsAre("found/small.json"));
}

TEST(Explain, EndsNotAsExpectedWhereThePromiseWasToHold) {
    const TemporaryFolder folder;
    const Finished finished = run_program(
        {.arguments = {"explain", "ack-after-work", "--set", "worker.acknowledge=before_work"},
         .folder = folder.path()});
    EXPECT_EQ(finished.exit_code, 1);
    EXPECT_THAT(finished.out, HasSubstr("exactly_one_reply breaks"));
}

TEST(Explain, EndsInconclusivelyWhereNothingBroke) {
    const TemporaryFolder folder;
    const Finished finished =
        run_program({.arguments = {"explain", "done-run-is-skipped"}, .folder = folder.path()});
    EXPECT_EQ(finished.exit_code, 2);
    EXPECT_THAT(finished.err, AllOf(HasSubstr("nothing to explain"),
                                    HasSubstr("redeliver explore done-run-is-skipped\n")));
    EXPECT_THAT(folder.files(), testing::IsEmpty());
}

constexpr const char* no_faults = R"({"name": "pay", "story": "It has no faults.",
    "system": {"kind": "pipeline", "broker": "sqs", "queues": {"jobs": {}},
        "services": {"card": {"honours_keys": true}},
        "handlers": {"pay": {"on": "jobs", "steps": ["call card", "ack"]}},
        "promises": {"card": "exactly_once"}},
    "workload": {"runs": 1}, "seeds": 2})";

TEST(Explain, ExploresAStoryWithoutFaults) {
    const TemporaryFolder folder;
    const std::string story = folder.write("pay.json", no_faults);
    const Finished finished =
        run_program({.arguments = {"explain", story}, .folder = folder.path()});
    EXPECT_EQ(finished.exit_code, 1) << finished.err;
    EXPECT_THAT(finished.out, AllOf(HasSubstr("card_exactly_once breaks"),
                                    HasSubstr("redeliver explore out/pay/repaired.json\n")));
    EXPECT_EQ(run_program({.arguments = {"explain", story, "--seed", "1"}}).exit_code, 2);
}

TEST(Explain, SaysWhatItTriedAndWhatNeverRan) {
    const TemporaryFolder folder;
    const std::string steps = R"([{"call": "card", "key": "message", "on_error": ["ack"]}, "ack"])";
    const Finished finished =
        run_program({.arguments = {"explain", folder.write("pay.json", no_faults), "--set",
                                   "handlers.pay.steps=" + steps, "--budget-trials", "3"}});
    EXPECT_EQ(finished.exit_code, 2);
    EXPECT_THAT(finished.err, AllOf(HasSubstr(" 3 of "), HasSubstr("before the budget ran out"),
                                    HasSubstr("never ran")));
}

TEST(Explain, NamesTheStoriesThatRepairAHeadlineStoryUnlessHintsAreHidden) {
    Call call{.arguments = {"explain", "order-breaks-in-a-group", "--budget-trials", "5"}};
    EXPECT_THAT(run_program(call).out, AllOf(HasSubstr("repaired in shards-keep-order"),
                                             HasSubstr("repaired in one-worker-keeps-order")));
    call.arguments.emplace_back("--no-hints");
    EXPECT_THAT(run_program(call).out, Not(HasSubstr("repaired in")));
}

TEST(Explain, EndsInconclusivelyWhereItsBudgetEnds) {
    const TemporaryFolder folder;
    const Finished finished =
        run_program({.arguments = {"explain", "reference-numbers", "--budget-trials", "5"},
                     .folder = folder.path()});
    EXPECT_EQ(finished.exit_code, 2);
    EXPECT_THAT(finished.out, HasSubstr("the budget ran out after 5"));
}

/// Its trials are so long that the budget lasts neither for all settings nor for 100 seeds.
constexpr const char* six_hours = R"({
    "name": "ninety", "story": "Calls of 90 s for six hours, with an idle threshold of 60 s.",
    "system": {"worker": {"count": 4, "batch": 1, "work_time": "90s", "idle_threshold": "60s",
                          "short_circuit": "always_work", "status_changes": "unconditional",
                          "deduplicate": "none"},
               "republisher": {"republish": "never"}, "database": {"unique_reply": "absent"}},
    "workload": {"runs": 60, "span": "6h"}, "expect": {"holds": ["exactly_one_reply"]},
    "faults": {"until": "7h"}, "seeds": 1})";

TEST(Explain, FindsTheLikelyFixesOfAStoryWithLongTrials) {
    const TemporaryFolder folder;
    const std::string story = folder.write("ninety.json", six_hours);
    const std::string out = run_program({.arguments = {"explain", story}}).out;
    EXPECT_THAT(out, HasSubstr("--set worker.idle_threshold="));
    EXPECT_THAT(out, HasSubstr("--set database.unique_reply=present"));
}

TEST(Explain, FindsAFixWithinTheSmallBudgetOfRunAndSaysHowItWasChecked) {
    const TemporaryFolder folder;
    const std::string story = folder.write("ninety.json", six_hours);
    EXPECT_THAT(run_program({.arguments = {"run", story}}).out,
                testing::ContainsRegex("helps +--set .*, checked on [0-9]+ seeds only"));
}

TEST(Explain, WritesNothingAndGivesNoCommandsUnlessItIsTold) {
    const TemporaryFolder folder;
    const auto explain = [&](std::vector<std::string> more) {
        more.insert(more.begin(), {"explain", "crash-before-xack"});
        return run_program({.arguments = more, .folder = folder.path()}).out;
    };
    const std::string text = explain({});
    const Json document = Json::parse(explain({"--json"}));
    const Json kept = Json::parse(explain({"--json", "--out", "small.json"}));

    EXPECT_THAT(text, AllOf(HasSubstr("--out FILE"), Not(HasSubstr("redeliver replay"))));
    EXPECT_THAT(document.dump(), Not(HasSubstr("\"command\"")));
    EXPECT_FALSE(document["shrunk"].contains("file"));
    EXPECT_EQ(document["sentences"], kept["sentences"]);
    EXPECT_EQ(kept["shrunk"]["file"], "small.json");
    EXPECT_THAT(folder.files(), testing::ElementsAre("small.json"));
}

TEST(Explain, TakesThePromiseThatItIsAskedFor) {
    const TemporaryFolder folder;
    const Finished finished =
        run_program({.arguments = {"explain", "no-reply-key", "--promise", "work_is_executed_once"},
                     .folder = folder.path()});
    EXPECT_THAT(finished.out, HasSubstr("work_is_executed_once breaks"));
}

TEST(Explain, RefusesAPromiseThatThereIsNot) {
    const Finished finished =
        run_program({.arguments = {"explain", "no-reply-key", "--promise", "no_run_lots"}});
    EXPECT_EQ(finished.exit_code, 64);
    EXPECT_THAT(finished.err, HasSubstr("no_run_lost"));
}

TEST(Explain, DoesNotWriteOverTheCaseThatItExplains) {
    const TemporaryFolder folder;
    run_program(
        {.arguments = {"explain", "ack-never", "--out", "case.json"}, .folder = folder.path()});
    const Finished finished = run_program(
        {.arguments = {"explain", "case.json", "--out", "case.json"}, .folder = folder.path()});
    EXPECT_EQ(finished.exit_code, 64);
    EXPECT_THAT(finished.err, HasSubstr("written over"));
}

TEST(Explain, MakesAShrunkCaseNoSmaller) {
    const TemporaryFolder folder;
    run_program(
        {.arguments = {"explain", "ack-never", "--out", "case.json"}, .folder = folder.path()});
    const Json again = Json::parse(
        run_program({.arguments = {"explain", "case.json", "--out", "again.json", "--json"},
                     .folder = folder.path()})
            .out);
    EXPECT_EQ(again["shrunk"]["before"], again["shrunk"]["after"]);
}

TEST(Replay, LeavesOutTheFaultsThatItIsTold) {
    const Json trial = Json::parse(
        run_program({.arguments = {"replay", "pool-leaks", "--without-fault", "1", "--json"}}).out);
    EXPECT_EQ(trial["faults"].size(), 1u);
    const Finished none =
        run_program({.arguments = {"replay", "pool-leaks", "--without-fault", "3"}});
    EXPECT_EQ(none.exit_code, 64);
    EXPECT_THAT(none.err, HasSubstr("the plan has 2 faults"));
}

TEST(Replay, TakesAnotherFutureAfterAStep) {
    const auto trial = [](std::vector<std::string> more) {
        std::vector<std::string> arguments = {"replay", "crash-before-xack", "--json"};
        arguments.insert(arguments.end(), more.begin(), more.end());
        return Json::parse(run_program({.arguments = arguments}).out);
    };
    const Json whole = trial({});
    const Json calm = trial({"--branch-after", "40"});
    const Json other = trial({"--branch-after", "40", "--branch-seed", "2"});

    for (std::size_t step = 0; step < 40; ++step) {
        EXPECT_EQ(whole["steps"][step], calm["steps"][step]);
        EXPECT_EQ(whole["steps"][step], other["steps"][step]);
    }
    EXPECT_EQ(whole["totals"]["executions"], 4);
    EXPECT_EQ(calm["totals"]["executions"], 3);  // The crash lapsed.
    EXPECT_NE(calm["fingerprint"], other["fingerprint"]);
}

TEST(Replay, RefusesToBranchAfterAStepThatThereIsNot) {
    const Finished finished =
        run_program({.arguments = {"replay", "crash-before-xack", "--branch-after", "100000"}});
    EXPECT_EQ(finished.exit_code, 64);
    EXPECT_THAT(finished.err,
                HasSubstr("--branch-after: found '100000', allowed is a step from 1"));
}

}  // namespace explain_test
}  // namespace redeliver::cli
