// An explanation has all that a reader needs to find the mistake, and nothing that is untrue.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <fstream>

#include <nlohmann/json.hpp>

#include "tests/cli/program.h"
#include "tests/source_root.h"

namespace redeliver::cli {
namespace explanations_test {

using testing::AllOf;
using testing::Contains;
using testing::Each;
using testing::HasSubstr;
using testing::Not;
using Lines = std::vector<std::string>;

nlohmann::json explain(std::vector<std::string> arguments) {
    arguments.insert(arguments.begin(), "explain");
    arguments.insert(arguments.end(), {"--json", "--no-hints"});
    const Finished finished = run_among_pipelines(arguments);
    EXPECT_EQ(finished.err, "");
    return nlohmann::json::parse(finished.out);
}

Lines chain_of(std::vector<std::string> arguments) {
    const nlohmann::json explanation = explain(std::move(arguments));
    Lines lines;
    for (const nlohmann::json& sentence : explanation["sentences"])
        lines.push_back(sentence["text"]);
    return lines;
}

/// The lines have these texts in this order, with any others between them.
void expect_in_order(const Lines& lines, const Lines& texts) {
    auto next = lines.begin();
    for (const std::string& text : texts) {
        next = std::find_if(next, lines.end(),
                            [&](const std::string& line) { return line.contains(text); });
        ASSERT_NE(next, lines.end()) << text << "\n" << testing::PrintToString(lines);
        ++next;
    }
}

TEST(Explanations, NameTheMessageThatCrashesTheProcessOnceWithACount) {
    const Lines lines = chain_of({"bystander.json"});
    EXPECT_THAT(lines, Contains(HasSubstr("crashes")).Times(1));
    EXPECT_THAT(lines, Contains(HasSubstr("the work on message-2 crashes app-1; app-1 also holds "
                                          "message-1. This happens 77 more times")));
    EXPECT_THAT(lines, Contains(HasSubstr("app never gets to 'insert updates' for message-1")));
}

TEST(Explanations, HaveBothEffectsAndThePlainestFault) {
    expect_in_order(chain_of({"timeout-refund.json"}),
                    {"bank carries out the call", "the network loses the reply to 'call bank'",
                     "and on_error runs", "commits a row in refunds"});
}

TEST(Explanations, ReplaceARandomFaultByAPlainerOneButNotAPinnedOne) {
    const std::string half_open = R"({"operation": "call bank", "subject": "message-1",
        "point": "after_apply", "half_open": {}})";
    EXPECT_THAT(chain_of({"timeout-refund.json", "--set", "faults.pinned=[" + half_open + "]"}),
                Contains(HasSubstr("loses its connection, and")));
    EXPECT_THAT(chain_of({"timeout-refund.json", "--set", R"(faults.random={"half_open": [1, 3]})",
                          "--set", "seeds=200"}),
                AllOf(Contains(HasSubstr("the network loses the reply to 'call bank'")),
                      Each(Not(HasSubstr("loses its connection")))));
}

TEST(Explanations, KeepTheKindOfFaultThatAnExplorationWasLimitedTo) {
    const Finished finished =
        run_among_pipelines({"explore", "timeout-refund.json", "--only", "reset", "--no-hints"});
    EXPECT_THAT(finished.out, AllOf(HasSubstr("loses its connection"),
                                    Not(HasSubstr("the network loses the reply"))));
}

TEST(Explanations, ShowAReadWhenTheDatabaseExecutesIt) {
    // The reply to the read is held up until long after the row is committed.
    const std::string pauses = R"(faults.pinned=[
        {"before": "insert orders", "in": "checkout", "pause": {"lasts": "2s"}},
        {"operation": "SELECT orders", "subject": "message-1", "point": "after_apply",
         "pause": {"lasts": "5s"}}])";
    const TemporaryFolder folder;
    run_among_pipelines({"report", "early-webhook.json", "--set", pauses, "--set",
                         "workload.runs=1", "--out", folder.path()});
    std::string heading;
    std::getline(std::ifstream(folder.path() / "trace.jsonl"), heading);
    const nlohmann::json trace = nlohmann::json::parse(heading);
    Lines lines;
    for (const nlohmann::json& promise : trace["promises"])
        for (const nlohmann::json& line : promise.value("why", nlohmann::json::array()))
            lines.push_back(line["text"]);
    expect_in_order(lines, {"finds no matching row", "commits a row in orders", "runs 'ack'"});

    expect_in_order(chain_of({"early-webhook.json"}),
                    {"finds no matching row", "commits a row in orders", "never gets to 'update"});
}

TEST(Explanations, HaveOneLineForEachRequest) {
    const Lines lines = chain_of({"mark-first.json"});
    EXPECT_THAT(lines, Contains(HasSubstr("mark")).Times(2));
    expect_in_order(lines,
                    {"sets the mark", "crashes before 'call mail'", "so if_exists runs: ack"});
}

TEST(Explanations, ShowAPublishThatOnlyFillsABuffer) {
    const std::string handlers = R"(handlers.api.steps=[{"publish": "hooks", "wait": false},
        "reply"])";
    expect_in_order(
        chain_of({"rejected.json", "--set", "broker=kafka", "--set", "faults.pinned=[]", "--set",
                  handlers, "--set", R"(handlers.hook.steps=["insert orders", "ack"])", "--set",
                  R"(promises={"orders": "at_least_once"})"}),
        {"'publish hooks' (wait: false) for message-1, and goes on before anything is sent",
         "hook never starts on message-1"});
}

TEST(Explanations, CrossToTheOtherMessageOfARace) {
    expect_in_order(chain_of({"lost-update"}), {"runs 'read", "runs 'read", "updates a row",
                                                "updates a row", "writes back a row that"});
}

TEST(Labels, AMessageWhoseUserGotAnErrorWasNotAccepted) {
    for (const std::string broker : {"sqs", "rabbitmq", "kafka"}) {
        const Lines lines = chain_of({"rejected.json", "--set", "broker=" + broker});
        EXPECT_THAT(lines.back(), HasSubstr("message-1 was published and has no row in orders"));
        EXPECT_THAT(lines, Contains(HasSubstr("gives up on message-1, which was never accepted")));
    }
}

TEST(Labels, ARunThatIsDoneWithoutAReplyIsLost) {
    const Finished finished = run_program(
        {.arguments = {"run", house::source_root() / "tests/cli/stories/done-first.json"}});
    EXPECT_EQ(finished.exit_code, 1);
    EXPECT_THAT(finished.out, AllOf(HasSubstr("no_run_lost broke 5/5"),
                                    HasSubstr("run-1 is marked as done, but has no reply")));
}

}  // namespace explanations_test
}  // namespace redeliver::cli
