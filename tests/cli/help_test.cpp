#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <iterator>
#include <nlohmann/json.hpp>
#include <sstream>

#include "scenarios/build_info.h"
#include "scenarios/catalog/catalog.h"
#include "scenarios/story/fault_kinds.h"
#include "scenarios/story/scenario.h"
#include "scenarios/story/system_kind.h"
#include "tests/cli/program.h"

namespace redeliver::cli {
namespace help_test {

using Json = nlohmann::json;
using testing::AllOf;
using testing::HasSubstr;
using testing::StartsWith;

TEST(Help, TeachesWithExamplesAndExitCodes) {
    const Finished finished = run_program({.arguments = {"--help"}});
    EXPECT_EQ(finished.exit_code, 0);
    EXPECT_EQ(finished.err, "");
    EXPECT_THAT(finished.out,
                AllOf(HasSubstr("redeliver replay crash-before-xack --seed 7"),
                      HasSubstr("Exit codes:"), HasSubstr("70  "), HasSubstr("docs/README.md")));
}

TEST(Help, OfEachCommandExplainsItsOptions) {
    EXPECT_THAT(run_program({.arguments = {"run", "--help"}}).out,
                AllOf(HasSubstr("--seeds"), HasSubstr("--set PATH=VALUE"), HasSubstr("Examples:")));
    EXPECT_THAT(run_program({.arguments = {"replay", "--help"}}).out,
                AllOf(HasSubstr("--at STEP"), HasSubstr("--all"), HasSubstr("marks")));
    EXPECT_EQ(run_program({.arguments = {"list", "--help"}}).exit_code, 0);
    EXPECT_EQ(run_program({.arguments = {"version", "--help"}}).exit_code, 0);
}

TEST(Help, GroupsTheCommandsAndStartsWithTheSimulator) {
    EXPECT_THAT(run_program({.arguments = {"--help"}}).out,
                AllOf(HasSubstr("...\n\nSimulate a design:\n  list  "),
                      HasSubstr("\nTest real workers and applications:\n  test  "),
                      HasSubstr("\nLearn and teach:\n  lesson  ")));
}

TEST(Help, OfTestShowsTheWorkersCommandAndGroupsItsOptions) {
    EXPECT_THAT(run_program({.arguments = {"test", "--help", "--verbose"}}).out,
                AllOf(HasSubstr("Usage: redeliver test [OPTION]... [FILE] [-- COMMAND...]\n"),
                      HasSubstr("\nFaults:\n  --only KIND  "), HasSubstr("needs --random"),
                      testing::Not(HasSubstr("Excludes"))));
}

TEST(Help, OfTestFitsOnTwoScreensAndNamesOnlyRealOptions) {
    const std::string text =
        run_program({.arguments = {"test", "--help"}, .environment = {"COLUMNS=80"}}).out;
    EXPECT_LE(std::ranges::count(text, '\n'), 48);
    EXPECT_THAT(text, HasSubstr("redeliver test --help --verbose"));
    const std::string all = run_program({.arguments = {"test", "--verbose", "--help"}}).out;
    std::istringstream words(text);
    for (std::string word; words >> word;)
        if (word.starts_with("--") && word != "--") {
            EXPECT_THAT(all, HasSubstr(" " + word.substr(0, word.find('\'')) + " "));
        }
}

TEST(Help, WrapsAllButCommandsAndLosesNoWord) {
    const auto words_of = [](const std::string& text) {
        std::istringstream in(text);
        return std::vector<std::string>(std::istream_iterator<std::string>(in), {});
    };
    for (const std::string command : {"--help", "test", "explore", "sweep", "run", "list"}) {
        const std::string wide = run_program({.arguments = {command, "--help"}}).out;
        for (const std::size_t width : {50U, 80U}) {
            const std::string narrow =
                run_program({.arguments = {command, "--help"},
                             .environment = {"COLUMNS=" + std::to_string(width)}})
                    .out;
            EXPECT_EQ(words_of(narrow), words_of(wide)) << command;
            std::istringstream lines(narrow);
            for (std::string line; std::getline(lines, line);) {
                if (line.starts_with("  redeliver ") || line.starts_with("Usage: ")) continue;
                EXPECT_LE(line.size(), width) << command << ": " << line;
            }
        }
    }
}

TEST(Version, IsTheOneThatCasesRecord) {
    const Finished finished = run_program({.arguments = {"version"}});
    EXPECT_EQ(finished.exit_code, 0);
    EXPECT_THAT(finished.out,
                StartsWith("redeliver " + std::string(scenarios::build_info().version)));
    const Json document = Json::parse(run_program({.arguments = {"version", "--json"}}).out);
    EXPECT_EQ(document["compiler"], scenarios::build_info().compiler);
}

TEST(List, FitsAScreen) {
    const std::string out = run_program({.arguments = {"list"}}).out;
    EXPECT_THAT(out, HasSubstr("redeliver list chat"));
    EXPECT_LT(std::ranges::count(out, '\n'), 24);
}

TEST(List, ShowsEveryStoryOfASystemWithItsSentence) {
    const Finished finished = run_program({.arguments = {"list", "chat"}});
    EXPECT_EQ(finished.exit_code, 0);
    for (const std::string_view name : scenarios::story_names(scenarios::chat_system()))
        EXPECT_THAT(finished.out, HasSubstr(std::string(name) + "  "));
    EXPECT_THAT(finished.out, HasSubstr("A worker dies"));
}

TEST(List, AsJsonHoldsEveryStory) {
    const Json document = Json::parse(run_program({.arguments = {"list", "--json"}}).out);
    ASSERT_EQ(document["stories"].size(), scenarios::story_names().size());
    for (const Json& story : document["stories"]) EXPECT_FALSE(story["story"].empty());
}

TEST(List, ShowsTheWordsThatStoriesAreWrittenWith) {
    EXPECT_THAT(run_program({.arguments = {"list", "--promises"}}).out,
                HasSubstr("exactly_one_reply"));
    EXPECT_THAT(run_program({.arguments = {"list", "--paths"}}).out,
                HasSubstr("claimed_from_a_dead_worker"));
    EXPECT_THAT(run_program({.arguments = {"list", "--faults"}}).out,
                HasSubstr("fail_over_broker"));
    const Json document =
        Json::parse(run_program({.arguments = {"list", "--faults", "--json"}}).out);
    EXPECT_EQ(document["faults"].size(), scenarios::fault_kinds().size());
}

TEST(List, FindsOrderingButNotTheOrdersOfAShop) {
    EXPECT_THAT(run_program({.arguments = {"list", "ordering"}}).out,
                AllOf(HasSubstr("order-breaks-in-a-group  "), HasSubstr("one-worker-keeps-order  "),
                      HasSubstr("shards-keep-order  "), testing::Not(HasSubstr("six-orders"))));
}

TEST(List, FindsThePendingListAndFullBrokersByTheirUsualWords) {
    for (const auto& [words, story] : {std::pair("PEL", "pruner-drops-pending  "),
                                       {"RabbitMQ blocked publishers", "backlog-grows  "},
                                       {"Redis memory never trimmed", "stream-grows  "}})
        EXPECT_THAT(run_program({.arguments = {"list", words}}).out, HasSubstr(story));
}

TEST(List, SearchesASystemForWordsWithOrWithoutQuotes) {
    const std::string out = run_program({.arguments = {"list", "chat", "dead", "letter"}}).out;
    EXPECT_THAT(out, AllOf(HasSubstr("poison-to-dead-letter  "),
                           testing::Not(HasSubstr("outage-fills-dead-letters"))));
    EXPECT_EQ(out, run_program({.arguments = {"list", "chat", "Dead letters"}}).out);
}

}  // namespace help_test
}  // namespace redeliver::cli
