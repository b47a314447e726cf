// `redeliver report` is judged by what it writes, and its commands are carried out.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>
#include <iterator>
#include <nlohmann/json.hpp>
#include <sstream>
#include <string>
#include <vector>

#include "tests/cli/program.h"

namespace redeliver::cli {
namespace report_test {

using Json = nlohmann::json;
using testing::AllOf;
using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;

std::string text_of(const std::filesystem::path& path) {
    std::ifstream in(path, std::ios::binary);
    return {std::istreambuf_iterator<char>(in), {}};
}

class Report : public testing::Test {
protected:
    /// What would keep the promise, and the neighbours, take most of the time.
    Finished report(std::vector<std::string> arguments) const {
        arguments.emplace_back("--no-hints");
        return report_with_neighbours(arguments);
    }

    Finished report_with_neighbours(std::vector<std::string> arguments) const {
        arguments.insert(arguments.begin(), "report");
        return run_program({.arguments = arguments, .folder = folder_.path()});
    }

    Json replay(const std::string& command) const {
        std::istringstream in(command);
        std::vector<std::string> words;
        for (std::string word; in >> word;) words.push_back(word);
        EXPECT_EQ(words.at(0), "redeliver");
        words.erase(words.begin());
        words.emplace_back("--json");
        return Json::parse(run_program({.arguments = words, .folder = folder_.path()}).out);
    }

    Json head(const std::string& trace) const {
        const std::string text = text_of(folder_.path() / trace);
        return Json::parse(text.substr(0, text.find('\n')));
    }

    std::string text(const std::string& file) const { return text_of(folder_.path() / file); }
    const TemporaryFolder& folder() const { return folder_; }

private:
    TemporaryFolder folder_;
};

TEST_F(Report, WritesThePageTheTraceAndTheCase) {
    const Finished finished = report({"crash-before-xack", "--out", "page"});
    EXPECT_EQ(finished.exit_code, 0) << finished.err;
    EXPECT_EQ(finished.out, "page/case.json\npage/trace.jsonl\npage/report.html\n");
    EXPECT_THAT(folder().files(),
                ElementsAre("page/case.json", "page/report.html", "page/trace.jsonl"));
}

TEST_F(Report, OfATraceIsThatOfItsCase) {
    report_with_neighbours({"crash-before-xack", "--out", "one", "--format", "html,json"});
    const Finished finished =
        report_with_neighbours({"one/trace.jsonl", "--out", "other", "--format", "json,html"});
    EXPECT_EQ(finished.out, "other/trace.json\nother/report.html\n") << finished.err;
    EXPECT_EQ(text("other/report.html"), text("one/report.html"));
    EXPECT_EQ(text("other/trace.json"), text("one/trace.json"));
}

TEST_F(Report, OfACaseIsOfTheTrialThatItHolds) {
    report({"order-breaks-in-a-group", "--seed", "3", "--out", "one"});
    report({"one/case.json", "--out", "other"});
    EXPECT_EQ(head("other/trace.jsonl")["fingerprint"], head("one/trace.jsonl")["fingerprint"]);
    EXPECT_EQ(head("one/trace.jsonl")["seed"], 3);
}

TEST_F(Report, KeepsNeighboursThatWereReallyRun) {
    report_with_neighbours({"crash-before-xack", "--out", "page"});
    const Json neighbours = head("page/trace.jsonl")["neighbours"];
    EXPECT_GE(neighbours.size(), 20u);
    EXPECT_LE(neighbours.size(), 60u);
    std::size_t kept = 0;
    for (std::size_t each = 0; each < neighbours.size(); each += 7) {
        const Json trial = replay(neighbours[each]["command"]);
        for (const Json& verdict : trial["verdicts"])
            EXPECT_EQ(neighbours[each]["verdicts"][verdict["promise"]], verdict["verdict"])
                << neighbours[each]["title"];
        EXPECT_EQ(neighbours[each]["totals"]["executions"], trial["totals"]["executions"]);
        EXPECT_EQ(neighbours[each]["steps"], trial["steps"].size());
        if (neighbours[each]["verdicts"]["work_is_executed_once"] == "holds") ++kept;
    }
    EXPECT_GT(kept, 0u) << "turning a knob changes the verdict";
}

TEST_F(Report, HoldsATestThatFailsUntilThePromiseIsKept) {
    report({"crash-before-xack", "--seed", "5", "--out", "page"});
    const Json about = head("page/trace.jsonl");
    const std::string file = folder().write("test.json", about["test"].get<std::string>());
    const auto run = [&](std::vector<std::string> more) {
        more.insert(more.begin(), {"run", file, "--from", "5"});
        return run_program({.arguments = more, .folder = folder().path()});
    };
    const Finished broken = run({});
    EXPECT_EQ(broken.exit_code, 1);
    EXPECT_THAT(broken.out, HasSubstr("work_is_executed_once broke 1/1"));
    EXPECT_EQ(run({"--set", "worker.short_circuit=skip_done"}).exit_code, 0);

    const std::string same =
        run_program({.arguments = {"replay", file, "--seed", "5", "--json"}}).out;
    EXPECT_EQ(Json::parse(same)["fingerprint"], about["fingerprint"]) << "it is the same trial";
}

TEST_F(Report, OfAStoryNamesTheCommandsByFileAndBySeed) {
    report({"standard", "--seed", "7", "--set", "worker.count=2", "--out", "page"});
    const Json about = head("page/trace.jsonl");
    EXPECT_EQ(about["commands"], Json({"redeliver replay page/case.json",
                                       "redeliver replay standard --seed 7 --set worker.count=2"}));
    for (const Json& command : about["commands"])
        EXPECT_EQ(replay(command)["fingerprint"], about["fingerprint"]) << command;
}

TEST_F(Report, SaysOfEachFaultWhetherItIsNeeded) {
    report({"crash-before-xack", "--out", "page"});
    const Json fault = head("page/trace.jsonl")["faults"][0];
    EXPECT_EQ(fault["need"], "needed");
    const Json without = replay(fault["command"]);
    for (const Json& verdict : without["verdicts"]) {
        if (verdict["promise"] != "work_is_executed_once") continue;
        EXPECT_EQ(verdict["verdict"], "holds");
    }
}

TEST_F(Report, OfATrialInWhichNothingBreaksExplainsNothing) {
    report({"standard", "--out", "page"});
    EXPECT_FALSE(head("page/trace.jsonl").contains("explanation"));
}

TEST_F(Report, OfALongTrialHoldsTheStepsThatWereAskedFor) {
    const Finished finished = report({"crash-before-xack", "--out", "page", "--steps", "50",
                                      "--around", "100", "--format", "html,ascii,mermaid,shiviz"});
    EXPECT_EQ(finished.exit_code, 0) << finished.err;
    EXPECT_EQ(head("page/trace.jsonl")["window"], Json({65, 114}));
    for (const char* const file : {"page/report.html", "page/sequence.mmd", "page/shiviz.log"})
        EXPECT_THAT(text(file), HasSubstr("65–114 of 269")) << file;
    EXPECT_THAT(text("page/chart.txt"), HasSubstr("of 269"));
}

TEST_F(Report, OfATrialWithLargeTablesKeepsThemAndFewerSteps) {
    const std::string story = folder().write("big.json", R"({"name": "big", "story": "Many.",
        "system": {"worker": {"count": 4, "concurrency": 50, "acknowledge": "before_work"},
                   "republisher": {"republish": "never"}},
        "workload": {"arrivals": {"rate": "100/s", "lasts": "20s"}, "sessions": 1000},
        "faults": {"pinned": [{"operation": "work", "subject": "run-1500", "crash": {}}]},
        "expect": {"holds": ["exactly_one_reply"]}})");
    const Finished finished = report({story, "--out", "page", "--explain-seconds", "0"});
    ASSERT_EQ(finished.exit_code, 0) << finished.err;
    const Json about = head("page/trace.jsonl");
    const int steps = about["window"][1].get<int>() - about["window"][0].get<int>();
    EXPECT_THAT(steps, AllOf(testing::Gt(1'000), testing::Lt(5'000)));
    EXPECT_FALSE(about["tables"].empty());
    EXPECT_FALSE(about.contains("explanation"));
}

TEST_F(Report, RefusesWhatItCannotUse) {
    report({"tiny", "--out", "page"});
    const auto refused = [&](const std::vector<std::string>& arguments) {
        const Finished finished = report(arguments);
        EXPECT_EQ(finished.exit_code, 64);
        EXPECT_EQ(finished.out, "");
        return finished.err;
    };
    EXPECT_THAT(refused({"tiny", "--out", "x", "--format", "pdf"}),
                AllOf(HasSubstr("--format: found 'pdf'"), HasSubstr("'html'")));
    EXPECT_THAT(refused({"page/trace.jsonl", "--out", "x", "--seed", "3"}),
                HasSubstr("page/trace.jsonl is a trace"));
    EXPECT_THAT(refused({"page/case.json", "--out", "x", "--seed", "3"}),
                HasSubstr("holds its own seed"));
    EXPECT_THAT(refused({"page/trace.jsonl", "--out", "x", "--steps", "3"}),
                HasSubstr("page/trace.jsonl is a trace"));
    EXPECT_THAT(refused({"tiny", "--out", "x", "--around", "100000"}),
                AllOf(HasSubstr("--around: found '100000'"), HasSubstr("a step from 1 to ")));
    EXPECT_THAT(refused({"tiny", "--out", "x", "--steps", "0"}), HasSubstr("--steps: found '0'"));
    EXPECT_THAT(refused({"nothing.jsonl", "--out", "x"}), HasSubstr("nothing.jsonl"));
    EXPECT_THAT(refused({"page/case.json", "--out", ""}), HasSubstr("allowed is a folder"));
    EXPECT_THAT(folder().files(), Not(Contains(testing::StartsWith("x/"))));
}

}  // namespace report_test
}  // namespace redeliver::cli
