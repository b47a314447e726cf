// Searches over pipelines: random designs, the hand-written systems, and suggested fixes.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <array>
#include <cstdint>
#include <nlohmann/json.hpp>
#include <random>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "tests/cli/program.h"
#include "tests/source_root.h"

namespace redeliver::cli {
namespace pipeline_search_test {

using Json = nlohmann::ordered_json;
using testing::HasSubstr;
using testing::Not;

Finished command(const char* name, const Json& story, std::vector<std::string> options = {}) {
    const TemporaryFolder folder;
    folder.write("mine.json", story.dump());
    options.insert(options.begin(), {name, "mine.json"});
    return run_program({.arguments = std::move(options), .folder = folder.path()});
}

Json story_of(Json system) {
    system["kind"] = "pipeline";
    return {{"name", "mine"}, {"story", "A test."}, {"system", std::move(system)}};
}

/// A repaired design, and for each of its safeguards the patch that removes it.
class RandomPipeline {
public:
    explicit RandomPipeline(std::uint32_t seed) : random_(seed) {
        constexpr std::array brokers = {"redis", "kafka", "rabbitmq", "sqs", "rocketmq", "pulsar"};
        const std::string broker = brokers[seed % brokers.size()];
        system_["broker"] = {{"kind", broker}};
        if (broker == "kafka") system_["broker"]["brokers"] = 1 + 2 * below(2);
        add_entry();
        const std::uint32_t stages = 1 + below(2);
        for (std::uint32_t stage = 1; stage <= stages; ++stage) add_stage(stage, stage == stages);
    }

    Json story() const {
        Json story = story_of(system_);
        story["expect"]["holds"] = promises_;
        return story;
    }
    const std::vector<Json>& removals() const { return removals_; }

private:
    /// The standard's distributions differ between libraries, and its engines do not.
    std::uint32_t below(std::uint32_t limit) {
        return static_cast<std::uint32_t>(random_() % limit);
    }

    void can_lose(const std::string& handler, Json steps) {
        removals_.push_back({{"handlers", {{handler, {{"steps", std::move(steps)}}}}}});
    }

    void add_entry() {
        if (below(2) == 0) {
            system_["handlers"]["api"]["on"] = "request";
            system_["handlers"]["api"]["steps"] = Json::array({"publish q1", "reply"});
            return can_lose("api", Json::array({"reply", "publish q1"}));
        }
        system_["tables"]["outbox"] = "plain";
        system_["handlers"]["api"] = {{"on", "request"},
                                      {"steps", Json::array({"insert outbox", "reply"})}};
        system_["handlers"]["relay"] = {{"on", {{"rows", "outbox"}, {"every", "1s"}}},
                                        {"count", 1 + below(2)},
                                        {"steps", Json::array({"publish q1", "delete outbox"})}};
        can_lose("relay", Json::array({"delete outbox", "publish q1"}));
    }

    void add_stage(std::uint32_t stage, bool is_last) {
        const std::string number = std::to_string(stage);
        const std::string handler = "h" + number;
        const std::string effect = "e" + number;
        Json safe = Json::array({"work 20ms"});
        Json unsafe = safe;
        switch (below(3)) {
        case 0:
            system_["services"][effect] = {{"time", "30ms"}, {"honours_keys", true}};
            safe.push_back({{"call", effect}, {"key", "message"}});
            unsafe.push_back({{"call", effect}, {"key", "fresh"}});
            break;
        case 1:
            system_["tables"][effect] = "unique";
            safe.push_back("insert " + effect);
            removals_.push_back({{"tables", {{effect, "plain"}}}});
            unsafe = nullptr;
            break;
        default:
            system_["tables"][effect] = "plain";
            Json known = Json::array({"rollback", "ack"});
            if (!is_last) known.insert(known.begin() + 1, "publish q2");
            for (const Json& step :
                 {Json("begin"), Json{{"insert", "processed_messages"}, {"if_exists", known}},
                  Json("insert " + effect), Json("commit")})
                safe.push_back(step);
            unsafe.push_back("insert " + effect);
        }
        if (!is_last) safe.push_back("publish q2");
        Json early = Json::array({"ack", "work 20ms"});
        early.push_back(safe[1] == "begin" ? Json("insert " + effect) : safe[1]);
        if (!is_last) early.push_back("publish q2");
        can_lose(handler, early);
        if (!unsafe.is_null()) {
            if (!is_last) unsafe.push_back("publish q2");
            unsafe.push_back("ack");
            can_lose(handler, unsafe);
        }
        safe.push_back(below(2) == 0 ? "ack" : "ack batch");
        system_["queues"]["q" + number] = {{"ordered", below(2) == 0}};
        system_["handlers"][handler] = {{"on", "q" + number},
                                        {"count", 1 + below(3)},
                                        {"concurrency", 1 + below(2)},
                                        {"batch", 1 + below(5)},
                                        {"steps", safe}};
        // To go on after a failure would commit the offset past the failed record.
        if (system_["broker"]["kind"] == "kafka")
            system_["handlers"][handler]["rest_of_batch"] = "give_back";
        system_["promises"][effect] = "exactly_once";
        promises_.push_back(effect + "_exactly_once");
    }

    std::mt19937 random_;
    Json system_;
    std::vector<std::string> promises_;
    std::vector<Json> removals_;
};

TEST(RandomPipelines, RaiseNoFalseAlarm) {
    for (std::uint32_t seed = 0; seed < 48; ++seed) {
        Json story = RandomPipeline(seed).story();
        story["workload"] = {{"runs", 8}, {"flaky", seed % 3}, {"duplicates", 1}};
        story["faults"] = {{"until", "2m"}, {"longest", seed % 2 == 0 ? "90s" : "5s"}};
        for (const char* const fault :
             {"crash_worker", "pause_worker", "pause_near", "lose_request", "lose_reply", "reset",
              "partition", "cut_off", "half_open", "latency_burst", "crash_broker", "pause_server"})
            story["faults"]["random"][fault] = {0, 1};
        const Finished ran = command("run", story, {"--seeds", "15", "--no-hints"});
        EXPECT_EQ(ran.exit_code, 0) << "seed " << seed << ": " << story << ran.out << ran.err;
    }
}

TEST(RandomPipelines, BreakWithoutAnyOneSafeguard) {
    for (std::uint32_t seed = 0; seed < 12; ++seed) {
        const RandomPipeline pipeline(seed);
        for (const Json& removal : pipeline.removals()) {
            Json story = pipeline.story();
            story["workload"] = {{"runs", 1}};
            story["system"].merge_patch(removal);
            // Two relays publish the same row twice, and one crash loses only one of the copies.
            if (Json& handlers = story["system"]["handlers"]; handlers.contains("relay"))
                handlers["relay"]["count"] = 1;
            const Finished ran =
                command("explore", story, {"--only", "crash", "--no-hints", "--json"});
            EXPECT_EQ(ran.exit_code, 1) << "seed " << seed << ": " << story << ran.err;
        }
    }
}

TEST(RandomPipelineFixes, SurviveAFreshSearch) {
    std::size_t checked = 0;
    for (std::uint32_t seed = 100; seed < 112; ++seed) {
        const RandomPipeline pipeline(seed);
        Json story = pipeline.story();
        story["system"].merge_patch(pipeline.removals()[seed / 2 % pipeline.removals().size()]);
        story["workload"] = {{"runs", 3}};
        story["faults"]["random"]["crash_worker"] = {1, 2};
        const Finished explained = command("explain", story, {"--json"});
        ASSERT_EQ(explained.exit_code, 1) << story << explained.err;
        const Json document = Json::parse(explained.out);
        const Json& fixes = document["variations"]["passing"];
        EXPECT_FALSE(fixes.empty()) << story;
        story["expect"]["holds"] = Json::array({document["promise"]["name"]});
        story["workload"] = {
            {"runs", 7}, {"sessions", 2}, {"span", "300ms"}, {"flaky", 1}, {"duplicates", 1}};
        story["faults"]["longest"] = "40s";
        for (const char* const fault :
             {"pause_worker", "pause_near", "lose_request", "lose_reply", "reset"})
            story["faults"]["random"][fault] = {0, 1};
        for (const Json& fix : fixes) {
            const Finished ran =
                command("run", story, {"--set", fix["setting"], "--from", "777000", "--no-hints"});
            EXPECT_EQ(ran.exit_code, 0) << story << fix["summary"] << ran.out << ran.err;
            ++checked;
        }
    }
    EXPECT_GE(checked, 12U);
}

/// An included mistake, and the same design as a pipeline.
struct SameMistake {
    const char* mistake;
    const char* repair;
    /// The names of its promises that nothing is lost, and that nothing happens twice.
    const char* none_lost;
    const char* at_most_once;
    /// `effect` is what the pipeline promises. The patch is the repair.
    const char* design;
    const char* patch;
};

constexpr auto same_mistakes = std::to_array<SameMistake>({
    {"commit-before-work", "commit-after-work", "charged_none_lost", "charged_at_most_once",
     R"({"broker": "kafka", "tables": {"effect": "unique"},
         "handlers": {"w": {"on": "q", "steps": ["ack", "work 10ms", "insert effect"]}}})",
     R"({"handlers": {"w": {"steps": ["work 10ms", "insert effect", "ack"]}}})"},
    {"crash-before-offset-commit", "crash-absorbed", "charged_none_lost", "charged_at_most_once",
     R"({"broker": "kafka", "tables": {"effect": "plain"},
         "handlers": {"w": {"on": "q", "steps": ["begin", "insert effect", "commit", "ack"]}}})",
     R"({"handlers": {"w": {"steps": ["begin",
         {"insert": "processed_messages", "if_exists": ["rollback", "ack"]},
         "insert effect", "commit", "ack"]}}})"},
    {"charge-outside-transaction", "charge-with-idempotency-key", "charged_none_lost",
     "charged_at_most_once",
     R"({"broker": "kafka", "services": {"effect": {}}, "handlers": {"w": {"on": "q", "steps":
         ["begin", {"insert": "processed_messages", "if_exists": ["rollback", "ack"]},
          {"call": "effect", "key": "message"}, "commit", "ack"]}}})",
     R"({"services": {"effect": {"honours_keys": true}}})"},
    {"auto-ack", "manual-ack", "done_none_lost", "done_at_most_once",
     R"({"broker": "rabbitmq", "tables": {"effect": "unique"},
         "handlers": {"w": {"on": "q", "steps": ["ack", "work 100ms", "insert effect"]}}})",
     R"({"handlers": {"w": {"steps": ["work 100ms", "insert effect", "ack"]}}})"},
    {"ack-before-work", "ack-after-work", "no_run_lost", "",
     R"({"broker": "redis", "tables": {"effect": "unique"},
         "handlers": {"w": {"on": "q", "steps": ["ack", "work 100ms", "insert effect"]}}})",
     R"({"handlers": {"w": {"steps": ["work 100ms", "insert effect", "ack"]}}})"},
    {"commit-then-send", "commit-with-outbox", "no_event_lost", "reserved_at_most_once",
     R"({"broker": "rocketmq", "tables": {"orders": "unique", "outbox": "plain", "effect": "unique"},
         "handlers": {
           "api": {"on": "request", "steps":
                   [{"insert": "orders", "if_exists": ["reply"]}, "publish q", "reply"]},
           "relay": {"on": {"rows": "outbox"}, "steps": ["publish q", "delete outbox"]},
           "w": {"on": "q", "steps": ["insert effect", "ack"]}}})",
     R"({"handlers": {"api": {"steps": ["begin",
         {"insert": "orders", "if_exists": ["rollback", "reply"]},
         "insert outbox", "commit", "reply"]}}})"},
    {"setnx-in-front-of-inbox", "redis-key-after-commit", "no_event_lost", "reserved_at_most_once",
     R"({"broker": "rocketmq", "tables": {"effect": "unique"}, "handlers": {"w": {"on": "q",
         "steps": [{"mark": "seen", "if_exists": ["ack"]}, "work 30ms", "insert effect", "ack"]}}})",
     R"({"handlers": {"w": {"steps": ["work 30ms", "insert effect", "mark seen", "ack"]}}})"},
    {"keys-in-memory", "keys-in-the-transaction", "no_event_lost", "reserved_at_most_once",
     R"({"broker": "rocketmq", "tables": {"effect": "plain"},
         "handlers": {"w": {"on": "q", "steps": ["insert effect", "ack"]}}})",
     R"({"handlers": {"w": {"steps": ["begin",
         {"insert": "processed_messages", "if_exists": ["rollback", "ack"]},
         "insert effect", "commit", "ack"]}}})"},
    {"visibility-shorter-than-work", "visibility-longer-than-work", "done_none_lost",
     "done_at_most_once",
     R"({"broker": "sqs", "tables": {"effect": "plain"}, "queues": {"q": {"timeout": "30s"}},
         "handlers": {"w": {"on": "q", "count": 2, "steps": ["work 45s", "insert effect", "ack"]}}})",
     R"({"queues": {"q": {"timeout": "2m"}}})"},
    {"batch-outwaits-visibility", "one-job-per-receive", "done_none_lost", "done_at_most_once",
     R"({"broker": "sqs", "tables": {"effect": "plain"}, "queues": {"q": {"timeout": "30s"}},
         "operations": [{"at": "3s", "scale": "w", "to": 2}], "handlers": {"w": {"on": "q",
         "count": 0, "batch": 10, "steps": ["work 20s", "insert effect", "ack"]}}})",
     R"({"handlers": {"w": {"batch": 1}}})"},
});

/// Which of the two promises broke in a report of `run`: `lost`, `twice`, both or neither.
std::set<std::string> broken_in(const Finished& ran, const std::string& none_lost,
                                const std::string& at_most_once) {
    std::set<std::string> broken;
    const Json report = Json::parse(ran.out);
    for (const Json& promise : report["stories"][0]["promises"]) {
        if (promise["verdicts"]["violated"] == 0) continue;
        if (promise["name"] == none_lost) broken.insert("lost");
        if (promise["name"] == at_most_once) broken.insert("twice");
    }
    return broken;
}

TEST(Pipeline, AgreesWithTheHandWrittenSystems) {
    for (const SameMistake& each : same_mistakes) {
        Json system = Json::parse(each.design);
        if (!system.contains("queues")) system["queues"]["q"] = Json::object();
        system["promises"]["effect"] = Json::array({"at_least_once", "at_most_once"});
        for (const char* const included : {each.mistake, each.repair}) {
            Json story = story_of(system);
            story["workload"] = {{"runs", 3}};
            // These mistakes need a crash, and those with a timeout need no fault.
            if (!system["queues"]["q"].contains("timeout"))
                story["faults"]["random"]["crash_worker"] = {1, 1};
            const std::set<std::string> expected =
                broken_in(run_program({.arguments = {"run", included, "--json"}}), each.none_lost,
                          each.at_most_once);
            EXPECT_EQ(expected.empty(), included == each.repair) << included;
            EXPECT_EQ(broken_in(command("run", story, {"--seeds", "100", "--no-hints", "--json"}),
                                "effect_at_least_once", "effect_at_most_once"),
                      expected)
                << included;
            system.merge_patch(Json::parse(each.patch));
        }
    }
}

/// The fixes that `explain` suggests, as `--set` takes them.
std::string fixes_of(const Finished& explained) {
    std::string settings;
    const Json document = Json::parse(explained.out);
    for (const char* const list : {"passing", "partial"})
        for (const Json& each : document.at("variations").at(list))
            settings += each.at("options").get<std::string>() + " ";
    return settings;
}

TEST(Explain, RedesignsAPipeline) {
    for (const auto& [steps, fix] : std::vector<std::pair<const char*, const char*>>{
             {R"(["ack", "insert once"])", R"(["insert once","ack"])"},
             {R"(["call card", "insert once", "ack"])", R"({"call":"card","key":"message"})"},
             {R"(["insert many", "insert once", "ack"])", "tables.many=unique"},
             {R"(["insert many", "insert once", "ack"])", R"({"insert":"processed_messages")"}}) {
        Json story = story_of(Json::parse(R"({"broker": "rabbitmq", "queues": {"q": {}},
            "tables": {"once": "unique", "many": "plain"},
            "services": {"card": {"honours_keys": true}}, "handlers": {"w": {"on": "q"}},
            "promises": {"once": "exactly_once", "many": "at_most_once", "card": "at_most_once"}})"));
        story["system"]["handlers"]["w"]["steps"] = Json::parse(steps);
        story["workload"] = {{"runs", 2}};
        story["faults"]["random"]["crash_worker"] = {1, 2};
        EXPECT_THAT(fixes_of(command("explain", story, {"--json"})), HasSubstr(fix)) << steps;
    }
}

TEST(Explain, NeverChangesTheQuestion) {
    const std::string own = house::source_root() / "tests/cli/stories/highest-offset.json";
    for (const std::string& story : std::vector<std::string>{
             own, "visibility-shorter-than-work", "batch-outwaits-visibility",
             "multiple-ack-covers-running-job", "group-reorders-a-user", "burst-without-a-queue",
             "retry-in-place-blocks", "slow-poll-is-late", "delay-level-rounds-up",
             "short-ttl-waits-behind-long"}) {
        const std::string fixes =
            fixes_of(run_program({.arguments = {"explain", story, "--json"}}));
        EXPECT_THAT(fixes, Not(testing::ContainsRegex(
                               "work_time|attempt_time|poison=|_after=|max_lateness|deadline")))
            << story;
        if (story == own) {
            EXPECT_THAT(fixes, HasSubstr("commit=after_work"));
        }
    }
}

TEST(Sweep, KeepsThePromisesOfTheStory) {
    const Finished swept = run_program(
        {.arguments = {"sweep", house::source_root() / "tests/cli/stories/long-jobs.json", "--vary",
                       "timeout=30s,5m", "--vary", "maxReceiveCount=1,3", "--want",
                       "lost=0, worked_twice<5%", "--json"}});
    const Json fit = Json::parse(swept.out)["wanted"]["fit"];
    ASSERT_EQ(fit.size(), 1) << swept.out;
    EXPECT_EQ(fit[0]["values"], Json::parse(R"({"timeout": "5m", "maxReceiveCount": "3"})"));
}

}  // namespace pipeline_search_test
}  // namespace redeliver::cli
