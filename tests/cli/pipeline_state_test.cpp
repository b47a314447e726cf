// Keyed rows, promises about the end, dead-letter queues and children. The results were worked out
// by hand.

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>
#include <nlohmann/json.hpp>

#include "tests/cli/program.h"

namespace redeliver::cli {
namespace pipeline_state_test {

using Json = nlohmann::json;
using Words = std::vector<std::string>;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

const Words brokers = {"redis", "kafka", "rabbitmq", "sqs", "rocketmq", "pulsar"};

/// Two workers on a queue `q`, with two messages of one session that arrive together.
Json design(const std::string& steps, const std::string& promises,
            const std::string& patch = "{}") {
    Json story = Json::parse(R"({"name": "state", "story": "A test.", "seeds": 3,
        "system": {"kind": "pipeline", "broker": "rabbitmq", "queues": {"q": {}},
                   "tables": {"k": {"kind": "keyed", "counter": 1}, "a": "unique", "b": "plain"},
                   "services": {"card": {"honours_keys": true}, "refund": {"undoes": "card"}},
                   "handlers": {"w": {"on": "q", "count": 2}}},
        "workload": {"runs": 0, "messages": [{"number": 1, "at": "1s"}, {"number": 2, "at": "1s"}]}})");
    story["system"]["handlers"]["w"]["steps"] = Json::parse("[" + steps + "]");
    story["system"]["promises"] = Json::parse("{" + promises + "}");
    Json changes = Json::parse(patch);
    for (const char* const key : {"workload", "faults"})
        if (changes.contains(key)) {
            story[key] = changes[key];
            changes.erase(key);
        }
    story["system"].merge_patch(changes);
    return story;
}

Finished command(const Json& story, Words words) {
    const TemporaryFolder folder;
    std::ofstream(folder.path() / "story.json") << story;
    words.insert(words.begin() + 1, "story.json");
    return run_program({.arguments = std::move(words), .folder = folder.path()});
}

Json result_of(const Json& story) {
    const Finished ran = command(story, {"run", "--json", "--explain-seconds", "0"});
    EXPECT_EQ(ran.err, "") << story;
    return Json::parse(ran.out)["stories"][0];
}

Words with_verdict(const Json& result, const char* verdict) {
    Words names;
    for (const Json& promise : result["promises"])
        if (promise["verdicts"][verdict] > 0) names.push_back(promise["name"]);
    return names;
}

/// Also demands that each promise was tested.
Words broken(const Json& story) {
    const Json result = result_of(story);
    EXPECT_THAT(with_verdict(result, "inconclusive"), IsEmpty()) << story;
    EXPECT_THAT(with_verdict(result, "vacuous"), IsEmpty()) << story;
    return with_verdict(result, "violated");
}

Json on(const std::string& broker, Json story) {
    story["system"]["broker"] = broker;
    return story;
}

TEST(PipelineState, EachWayToChangeACounter) {
    const std::string adds = R"("k": {"adds": 5})";
    EXPECT_THAT(broken(design(R"("read k", "work 50ms", {"write": "k", "add": 5}, "ack")", adds)),
                ElementsAre("k_counter_is_right"));
    for (
        const char* const steps :
        {R"("read k", "work 50ms", {"update": "k", "add": 5}, "ack")",
         R"("read k", "work 50ms", {"write": "k", "add": 5, "if": "unchanged", "else": ["nack"]}, "ack")",
         R"("begin", {"read": "k", "lock": true}, "work 50ms", {"write": "k", "add": 5}, "commit", "ack")"})
        EXPECT_THAT(broken(design(steps, adds)), IsEmpty()) << steps;
    EXPECT_THAT(
        broken(design(R"({"update": "k", "add": 5}, "ack")",
                      R"("k": [{"adds": 5}, "at_least_once", "at_most_once"])",
                      R"({"faults": {"pinned": [{"before": "ack", "in": "w", "crash": {}}]}})")),
        ElementsAre("k_counter_is_right", "k_at_most_once"));
}

TEST(PipelineState, AFailoverLosesUpdatesButNoKeyedRow) {
    const auto failing_over = [](const std::string& at) {
        return design(R"({"update": "k", "add": 1}, "ack")",
                      R"("k": [{"adds": 1}, "newest_wins", "exactly_once"])",
                      R"({"handlers": {"w": {"count": 1}},
                          "workload": {"runs": 0, "messages": [{"number": 1, "at": "9s"}, {"number": 2, "at": "9100ms"}]},
                          "faults": {"pinned": [{"at": ")" +
                          at + R"(", "target": "postgres", "failover": {"lag": "1s"}}]}})");
    };
    EXPECT_THAT(broken(failing_over("100ms")), IsEmpty());
    EXPECT_THAT(broken(failing_over("9500ms")),
                ElementsAre("k_counter_is_right", "k_newest_wins", "k_exactly_once"));
}

TEST(PipelineState, ACounterThatNeverRunsOutProvesNothing) {
    const Json story = design(R"({"update": "k", "add": -1}, "ack")", R"("k": "never_negative")",
                              R"({"tables": {"k": {"counter": 100}}})");
    EXPECT_THAT(with_verdict(result_of(story), "vacuous"), ElementsAre("k_never_negative"));
}

TEST(PipelineState, PromisesRelateTwoEffects) {
    struct Row {
        std::string steps, promises;
        Words broken;
    };
    for (const auto& [steps, promises, expected] : std::vector<Row>{
             {R"("call card", "call refund")", R"("card": [{"only_if": "a"}, "exactly_once"])", {}},
             {R"("call refund", "call card")", R"("card": {"only_if": "a"})", {"card_only_if"}},
             {R"("call card", "call card", "call refund")",
              R"("card": {"only_if": "a"})",
              {"card_only_if"}},
             {R"("insert a", "insert b", "delete b")", R"("a": {"never_with": "b"})", {}},
             {R"("insert a", "insert b", {"delete": "b", "undo": false})",
              R"("a": {"never_with": "b"})",
              {"a_never_with"}},
             {R"("insert a", "call card")",
              R"("a": [{"only_if": "card"}, {"only_if": "b"}])",
              {"a_only_if_b"}},
             {R"("insert a", "insert b")",
              R"("a": {"only_after": "b"}, "b": {"only_after": "a"})",
              {"a_only_after"}},
             {R"("begin", "insert a", "insert b", "commit")", R"("a": {"only_after": "b"})", {}},
             {R"("insert a", {"update": "a", "to": "paid"})", R"("a": {"ends_as": "paid"})", {}},
             {R"({"update": "a", "to": "paid"}, "insert a")",
              R"("a": {"ends_as": "paid"})",
              {"a_ends_as"}},
             {R"({"update": "a", "to": "paid"})", R"("a": {"ends_as": "paid"})", {"a_ends_as"}},
             {R"({"insert": "a", "status": "paid"}, "delete a")",
              R"("a": {"ends_as": "paid"})",
              {"a_ends_as"}},
             {R"("delete b", "insert b", {"delete": "b", "undo": false}, "insert a")",
              R"("a": {"never_with": "b"})",
              {"a_never_with"}},
             {R"({"update": "k", "from": "open", "to": "paid"})",
              R"("k": {"ends_as": "paid"})",
              {"k_ends_as"}}})
        EXPECT_EQ(broken(design(steps + R"(, "ack")", promises)), expected) << steps;
}

TEST(PipelineState, ExploreFindsARaceWithoutAFaultAndShowsBothMessages) {
    const Json story = design(R"("read k", {"write": "k", "add": 1}, "ack")", R"("k": {"adds": 1})",
                              R"({"workload": {"runs": 2, "sessions": 50, "span": "1m"}})");
    EXPECT_THAT(broken(story), IsEmpty());
    const std::string out = command(story, {"explore", "--only", "lose_request"}).out;
    for (const char* const text : {"'read k' for message-1", "'read k' for message-2",
                                   "no fault: the system", "in one statement; and in w, add an"})
        EXPECT_THAT(out, HasSubstr(text));
}

TEST(PipelineState, DeadLettersAreReadRedrivenAndPublishedOnEveryBroker) {
    const auto with_reader = [](const std::string& steps, const std::string& promises,
                                const std::string& content) {
        return design(R"("work 1ms", "insert a", "ack")", promises,
                      R"({"queues": {"q": {"attempts": 2, "dead": "parked", "timeout": "5s"}},
                          "handlers": {"r": {"on": "parked", "steps": [)" +
                          steps + R"(, "ack"]}},
                          "workload": {"runs": 0, "messages": [{"number": 1, )" +
                          content + R"(}, {"number": 2}]}})");
    };
    const std::string poison = R"("content": "poison")";
    const std::string flaky = R"("content": "flaky", "failures": 3)";
    const std::string once = R"("a": "exactly_once")";
    for (const std::string& broker : brokers) {
        SCOPED_TRACE(broker);
        EXPECT_THAT(broken(on(broker, with_reader(R"("publish q")", once, flaky))), IsEmpty());

        EXPECT_THAT(broken(on(broker, with_reader(R"("work 1ms", "insert a")", once, flaky))),
                    IsEmpty());
        EXPECT_THAT(broken(on(broker, with_reader(R"("pause 20s", "insert b")",
                                                  once + R"(, "b": {"only_if": "a"})", poison))),
                    ElementsAre("b_only_if"));
        EXPECT_THAT(broken(on(broker, with_reader(R"("insert b")", once, flaky))),
                    ElementsAre("dead_letters_are_deserved"));
        // A retry that drops the message is no dead letter.
        EXPECT_THAT(
            broken(on(broker, with_reader(R"({"work": "1ms", "on_error": ["ack"]}, "insert a")",
                                          once, poison))),
            ElementsAre("a_exactly_once"));
        for (const bool is_declared : {true, false}) {
            Json story = design(
                R"("work 1ms", "insert a", "ack")", once,
                R"({"handlers": {"w": {"give_up_after": 2, "on_give_up": ["publish z", "ack"]}},
                                    "workload": {"runs": 2, "poison": 1}})");
            story["system"]["queues"]["z"] = {{"dead_letters", is_declared}};

            EXPECT_EQ(broken(on(broker, story)), is_declared ? Words{} : Words{"a_exactly_once"});
        }
    }
}

TEST(PipelineState, ADeadLetterExcusesOnlyWhatHasNotHappened) {
    const auto poisoned = [](const std::string& steps, const std::string& promises,
                             const std::string& reader) {
        return design(
            steps + R"(, "ack")", promises,
            R"({"queues": {"q": {"attempts": 1, "dead": "parked"}}, "workload": {"runs": 2, "poison": 1},
                          "handlers": {"r": {"on": "parked", "steps": [)" +
                reader + R"(, "ack"]}}})");
    };
    const std::string take = R"({"update": "k", "add": -1})";
    EXPECT_THAT(broken(poisoned(R"("insert a", "work 1ms", )" + take,
                                R"("k": {"adds": -1, "for": "a"})", R"("insert b")")),
                ElementsAre("k_counter_is_right"));
    EXPECT_THAT(broken(poisoned(take + R"(, "work 1ms")", R"("k": {"adds": -1})",
                                R"({"update": "k", "add": 1})")),
                IsEmpty());
    EXPECT_THAT(broken(poisoned(R"({"read": "a", "if_missing": ["work 1ms", "insert a", "ack"]})",
                                R"("a": "exactly_once")", R"("insert b")")),
                IsEmpty());
}

TEST(PipelineState, NoRepairSkipsTheSecondUpdateOfAMessage) {
    const Json story = design(
        R"({"work": {"from": "1ms", "to": "1s"}}, {"update": "k", "to": "paid"}, {"update": "k", "to": "shipped"}, "ack")",
        R"("k": "newest_wins")");
    const std::string out = command(story, {"explore", "--only", "lose_request"}).out;
    EXPECT_THAT(out, HasSubstr("overwrites the newer update"));
    EXPECT_THAT(out, testing::Not(HasSubstr("\"if\":\"newer\"")));
}

TEST(PipelineState, ACallThatWaitsOutASlowSpellIsNotSlow) {
    EXPECT_THAT(broken(design(R"("call card", "ack")", R"("card": {"between": ["0s", "6s"]})",
                              R"({"services": {"card": {"time": "100ms", "capacity": 1}},
                                  "faults": {"pinned": [{"at": "0s", "target": "card", "slow": {"percent": 5000, "lasts": "2s"}}]}})")),
                IsEmpty());
}

TEST(PipelineState, APublishIsDelayedOnEveryBroker) {
    const Json story = design(
        R"("insert a", "ack")", R"("a": ["exactly_once", {"between": ["10m", "602s"]}])",
        R"({"handlers": {"api": {"on": "request", "steps": [{"publish": "q", "after": "10m"}, "reply"]}}})");
    for (const std::string& broker : brokers)
        EXPECT_THAT(broken(on(broker, story)), IsEmpty()) << broker;
}

TEST(PipelineState, ChildrenJoinOnEveryBroker) {
    const auto joining = [](const std::string& table, const std::string& faults) {
        return design(
            fmt::format(
                R"({{"call": "card", "key": "message"}}, "insert {0}", {{"join": "{0}", "else": ["ack"]}}, "insert z", "ack")",
                table),
            fmt::format(R"("card": "exactly_once", "z": ["exactly_once", {{"only_after": "{}"}}])",
                        table),
            R"({"tables": {"z": "unique"}, "workload": {"runs": 1}, "faults": )" + faults + R"(,
                          "handlers": {"w": {"count": 1},
                                       "api": {"on": "request", "steps": [{"publish": "q", "children": 3}, "reply"]}}})");
    };
    for (const std::string& broker : brokers)
        EXPECT_THAT(broken(on(broker, joining("a", "{}"))), IsEmpty()) << broker;
    const std::string crash = R"({"pinned": [{"before": "ack", "in": "w", "crash": {}}]})";
    EXPECT_THAT(broken(joining("a", crash)), IsEmpty());
    EXPECT_THAT(broken(joining("b", crash)), ElementsAre("z_only_after"));

    Json lossy = joining("a", R"({"pinned": [{"before": "call card", "in": "w", "drop": {}}]})");
    lossy["system"]["handlers"]["w"]["on_error"] = {"ack"};
    EXPECT_THAT(with_verdict(result_of(lossy), "violated"),
                ElementsAre("card_exactly_once", "z_exactly_once"));
}

TEST(PipelineState, BadInputSaysWhatIsAllowed) {
    struct Row {
        std::string steps, promises, says;
    };
    const std::string once = R"("a": "exactly_once")";
    for (const auto& [steps, promises, says] : std::vector<Row>{
             {R"("write k")", once, "without 'read k' before it"},
             {R"("insert k")", once, "allowed are read, update and write"},
             {R"({"read": "k", "lock": true})", once, "put 'begin' before it"},
             {R"({"read": "k", "if": "newer"})", once, "without \"else\""},
             {R"({"update": "k", "if": "at most 1"})", once, "\"at least N\""},
             {R"({"update": "k", "add": 1.5})", once, "a whole number"},
             {R"({"join": "a", "else": ["ack"]})", once, "no child inserts a row there"},
             {R"({"publish": "q", "children": 2})", once, "use a second one"},
             {R"("insert a")", R"("a": "newest_wins")", "needs a \"keyed\" table"},
             {R"({"insert": "a", "status": "paid"})", R"("a": {"ends_as": "payd"})",
              "which no step gives"}}) {
        const Finished ran = command(design(steps + R"(, "ack")", promises), {"run"});
        EXPECT_EQ(ran.exit_code, 64) << steps;
        EXPECT_THAT(ran.err, HasSubstr(says));
    }
}

}  // namespace pipeline_state_test
}  // namespace redeliver::cli
