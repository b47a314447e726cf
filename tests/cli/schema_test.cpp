// What programs read is what the published schemas say.

#include <gtest/gtest.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <nlohmann/json.hpp>
#include <string>

#include "scenarios/story/embedded.h"
#include "tests/cli/program.h"
#include "tests/source_root.h"
#include "tests/valijson.h"

namespace redeliver::cli {
namespace schema_test {

using Json = nlohmann::json;
using Adapter = valijson::adapters::NlohmannJsonAdapter;

Json schema_named(std::string_view name) {
    const auto schemas = scenarios::embedded_schemas();
    const auto found = std::ranges::find(schemas, name, &scenarios::EmbeddedFile::name);
    EXPECT_NE(found, schemas.end()) << name;
    return found == schemas.end() ? Json() : Json::parse(found->text);
}

/// Empty when the document is as the schema says.
std::string objections(const Json& document, const Json& schema_document) {
    valijson::Schema schema;
    // The schemas of systems refer to that of the chat back end.
    const auto fetch = [](const std::string& file) -> const Json* {
        return new Json(schema_named(file.substr(0, file.rfind(".json"))));
    };
    valijson::SchemaParser(valijson::SchemaParser::kDraft7)
        .populateSchema(Adapter(schema_document), schema, fetch,
                        [](const Json* loaded) { delete loaded; });
    valijson::ValidationResults results;
    valijson::Validator().validate(schema, Adapter(document), &results);
    std::string text;
    for (const auto& each : results) text += each.description + "\n";
    return text;
}

Json story_in(const std::filesystem::path& file) {
    return Json::parse(std::ifstream(file), nullptr, true, true);
}

TEST(SystemSchemas, AcceptEveryIncludedStory) {
    for (const std::string system :
         {"orders", "jobs", "delays", "checkout", "shards", "streams", "pipeline"})
        for (const auto& file : std::filesystem::directory_iterator(
                 house::source_root() / "scenarios" / system / "stories"))
            EXPECT_EQ(objections(story_in(file), schema_named(system + ".schema")), "") << file;
}

TEST(SystemSchemas, AcceptAStoryThatNamesAScript) {
    EXPECT_EQ(objections(story_in(house::source_root() / "examples/scripts/four-promises.json"),
                         schema_named("script.schema")),
              "");
}

TEST(SystemSchemas, AgreeWithTheProgram) {
    const auto is_accepted = [](const Json& story) {
        const TemporaryFolder folder;
        const std::string file = folder.write("story.json", story.dump());
        const bool runs = run_program({.arguments = {"run", file, "--seeds", "1"}}).exit_code != 64;
        const std::string system = story["system"]["kind"];
        EXPECT_EQ(objections(story, schema_named(system + ".schema")).empty(), runs) << story;
        return runs;
    };
    const auto stories = house::source_root() / "tests/cli/stories";
    for (const char* const name : {"redis-fails-over.json", "mixed-jobs.json"})
        EXPECT_TRUE(is_accepted(story_in(stories / name)));
    EXPECT_FALSE(is_accepted(story_in(stories / "typos.json")));
    for (const char* const typo : {R"({"faults": {"untill": "1s"}})", R"({"expect": {"hold": []}})",
                                   R"({"faults": {"pinned": [{"crsh": 1}]}})",
                                   R"({"faults": {"random": {"crash_wroker": [1, 1]}}})",
                                   R"({"expect": {"totals": {"replies": 1}}})"}) {
        Json story = story_in(stories / "redis-fails-over.json");
        story.update(Json::parse(typo));
        EXPECT_FALSE(is_accepted(story));
    }
    for (const char* const typo :
         {R"({"system": {"handlers": {"sync": {"steps": ["cal crm", "ack"]}}}})",
          R"({"system": {"handlers": {"sync": {"steps": [{"call": "crm", "kye": 1}, "ack"]}}}})",
          R"({"system": {"queues": {"mails": {"timout": "1s"}}}})",
          R"({"system": {"promises": {"crm": "once"}}})"}) {
        Json story = story_in(house::source_root() / "scenarios/pipeline/stories/signups.json");
        story.merge_patch(Json::parse(typo));
        EXPECT_FALSE(is_accepted(story));
    }
}

TEST(RunJson, IsAsItsSchemaSays) {
    const Json document =
        Json::parse(run_program({.arguments = {"run", "crash-before-xack", "standard", "--seeds",
                                               "20", "--jobs", "1", "--json"}})
                        .out);
    EXPECT_EQ(objections(document, schema_named("run-report.schema")), "");
}

TEST(RunJson, WithSurprisesIsAsItsSchemaSays) {
    const Json document = Json::parse(
        run_program({.arguments = {"run", "ack-after-work", "--seeds", "1", "--jobs", "1", "--set",
                                   "worker.acknowledge=before_work", "--json"}})
            .out);
    ASSERT_FALSE(document["stories"][0]["surprises"].empty());
    EXPECT_EQ(objections(document, schema_named("run-report.schema")), "");
}

TEST(SweepJson, IsAsItsSchemaSays) {
    const std::vector<std::string> arguments = {
        "sweep",  "ack-after-work",   "--vary", "worker.idle_threshold=5s,30s", "--seeds", "3",
        "--want", "answered_twice=0", "--set",  "republisher.republish=by_age", "--json"};
    const Json document = Json::parse(run_program({.arguments = arguments}).out);
    ASSERT_FALSE(document["wanted"]["fit"].empty());
    EXPECT_EQ(objections(document, schema_named("sweep-report.schema")), "");
}

TEST(RunJson, WithoutAPieceIsNotWhatTheSchemaSays) {
    const Json document = {{"as_expected", true}, {"stories", {{{"name", "short"}}}}};
    EXPECT_NE(objections(document, schema_named("run-report.schema")), "");
}

TEST(ExplainJson, IsAsItsSchemaSays) {
    const TemporaryFolder folder;
    for (const std::vector<std::string>& more :
         {std::vector<std::string>{}, std::vector<std::string>{"--out", "small.json"}}) {
        std::vector<std::string> arguments = {"explain", "check-then-insert", "--json"};
        arguments.insert(arguments.end(), more.begin(), more.end());
        const Json document =
            Json::parse(run_program({.arguments = arguments, .folder = folder.path()}).out);
        ASSERT_FALSE(document["variations"]["passing"].empty());
        EXPECT_EQ(objections(document, schema_named("explanation.schema")), "");
    }
}

TEST(TraceLines, AreAsTheirSchemaSays) {
    const Json schema = schema_named("trace.schema");
    for (const std::string story : {"crash-before-xack", "poison-to-dead-letter", "standard"}) {
        const TemporaryFolder folder;
        run_program({.arguments = {"report", story, "--out", "page"}, .folder = folder.path()});
        std::ifstream in(folder.path() / "page" / "trace.jsonl");
        std::size_t number = 0;
        for (std::string line; number < 400 && std::getline(in, line); ++number)
            ASSERT_EQ(objections(Json::parse(line), schema), "") << story << ": " << line;
        EXPECT_GT(number, 100u);
    }
    EXPECT_NE(objections({{"number", 1}, {"at_us", 0}}, schema), "") << "without its kind";
}

TEST(ExploreJson, IsAsItsSchemaSays) {
    for (const std::string strategy : {"random", "swarm", "enumerate"}) {
        const Json document =
            Json::parse(run_program({.arguments = {"explore", "crash-before-xack", "--strategy",
                                                   strategy, "--trials", "300", "--json"}})
                            .out);
        EXPECT_EQ(objections(document, schema_named("explore-report.schema")), "") << strategy;
        ASSERT_FALSE(document["breaches"].empty()) << strategy;
        const Json& explanation = document["breaches"][0]["explanation"];
        // No setting keeps a crash in the middle of the work from repeating it.
        EXPECT_EQ(explanation["variations"]["passing"].empty(),
                  explanation["promise"]["name"] == "work_is_executed_once")
            << strategy;
    }
}

TEST(BenchJson, IsAsItsSchemaSays) {
    const Json document =
        Json::parse(run_program({.arguments = {"bench", "--bugs", "--only", "ack-before-work",
                                               "--only", "check-then-insert", "--repeats", "1",
                                               "--trials", "20", "--json"}})
                        .out);
    ASSERT_EQ(document["bugs"].size(), 2u);
    EXPECT_EQ(objections(document, schema_named("bug-bench-report.schema")), "");
}

TEST(FaultListJson, IsAsItsSchemaSays) {
    const Json document =
        Json::parse(run_program({.arguments = {"list", "--faults", "--json"}}).out);
    EXPECT_EQ(objections(document, schema_named("fault-list.schema")), "");
}

TEST(CaseFile, IsAsItsSchemaSays) {
    const TemporaryFolder folder;
    run_program({.arguments = {"run", "ack-after-work", "--seeds", "1", "--set",
                               "worker.acknowledge=before_work", "--out", "found"},
                 .folder = folder.path()});
    const Json document =
        Json::parse(std::ifstream(folder.path() / "found/ack-after-work/1/case.json"));
    EXPECT_EQ(objections(document, schema_named("case.schema")), "");
}

TEST(WorkerJson, IsAsItsSchemasSay) {
    const TemporaryFolder folder;
    const std::string worker = (house::source_root() / "tests/workers/worker.py").string();
    const auto expect = [&](const std::string& mistake, std::vector<std::string> options) {
        std::vector<std::string> words = {"test", "--json", "--effects", "cat done.txt"};
        words.insert(words.end(), options.begin(), options.end());
        words.insert(words.end(), {"--", "python3", worker, mistake, "{name}", "."});
        const Finished finished = run_program(
            {.arguments = std::move(words),
             .environment = {"LC_ALL=C.UTF-8", std::string("PATH=") + std::getenv("PATH")},
             .folder = folder.path()});
        const Json document = Json::parse(finished.out);
        EXPECT_EQ(objections(document, schema_named("worker-report.schema")), "");
        ASSERT_EQ(document["findings"].size(), 1u);
        std::ifstream file(folder.path() / std::string(document["findings"][0]["case"]));
        EXPECT_EQ(objections(Json::parse(file), schema_named("worker-case.schema")), "");
    };
    expect("no_unique_key", {"--only", "killed-before"});
    expect("gives_up_early",
           {"--only", "killed-after", "--messages", "1", "--faults", "2", "--random", "2"});
    expect("begins_once",
           {"--only", "answer-lost", "--messages", "1", "--workers", "1", "--at-start"});
    expect("none", {"--message", "order=o-{n} account=a-{k}"});

    expect("no_unique_key", {"--only", "killed-before", "--shard", "1/1"});
    std::ifstream shard(folder.path() / "out/shard-1-of-1/shard.json");
    EXPECT_EQ(objections(Json::parse(shard), schema_named("worker-shard.schema")), "");
    const Finished merged =
        run_program({.arguments = {"merge", "out", "--json"}, .folder = folder.path()});
    EXPECT_EQ(objections(Json::parse(merged.out), schema_named("worker-report.schema")), "");
}

}  // namespace schema_test
}  // namespace redeliver::cli
