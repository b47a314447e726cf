// Every mistake that a user can make in a file, and what is said of it.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include "scenarios/format/codec.h"
#include "scenarios/json/limits.h"

namespace redeliver::scenarios {
namespace json_errors_test {

using testing::AllOf;
using testing::HasSubstr;
using testing::StartsWith;

/// What is said of a text; empty when nothing is wrong with it.
std::string complaint(std::string_view text) {
    try {
        read_scenario(text, "mine.json");
        return {};
    } catch (const BadInput& error) {
        return error.what();
    }
}

/// A scenario with these members besides name and story.
std::string scenario_with(const std::string& members) {
    return "{\n\"name\": \"mine\",\n\"story\": \"A story.\",\n" + members + "\n}";
}

std::string fault(const std::string& text) {
    return complaint(scenario_with(R"("faults": {"pinned": [)" + text + "]}"));
}

TEST(BadInputTest, BrokenJsonIsShownByLineAndColumn) {
    EXPECT_THAT(complaint("{\n  \"name\": \"mine\",\n  \"story\" 5\n}"),
                AllOf(StartsWith("mine.json:3:12: this is no JSON: "), HasSubstr("expected ':'")));
    EXPECT_THAT(complaint("{\"name\": \"mine\""), HasSubstr("unexpected end of input"));
    EXPECT_THAT(complaint(scenario_with("\"seeds\": 5") + "}"), StartsWith("mine.json:5:2: "));
    EXPECT_THAT(complaint("{\"name\": \"a\xff\"}"), HasSubstr("\\xff"));
    EXPECT_THAT(complaint("{ /* never closed "), HasSubstr("comment"));
}

TEST(BadInputTest, ACommaMayFollowTheLastItemAndNothingElse) {
    EXPECT_EQ(complaint("{\"name\": \"mine\", \"story\": \"Ends, so,]\", // ,\n"
                        "\"expect\": {\"holds\": [\"no_run_lost\", /* , */ ], }, }"),
              "");
    EXPECT_THAT(complaint("{\n,}"), StartsWith("mine.json:2:1: this is no JSON: "));
    EXPECT_THAT(complaint("{\"name\": \"mine\",\n , }"), StartsWith("mine.json:2:2: "));
    EXPECT_THAT(complaint("{\"name\": , }"), StartsWith("mine.json:1:10: "));
    EXPECT_THAT(complaint("{},"), StartsWith("mine.json:1:3: "));
}

TEST(BadInputTest, ASchemaIsForEditorsAndIgnored) {
    EXPECT_EQ(complaint(scenario_with("\"$schema\": \"scenario.schema.json\"")), "");
    EXPECT_THAT(complaint(scenario_with("\"system\": {\"$schema\": \"a\"}")),
                HasSubstr("unknown key '$schema'"));
}

TEST(BadInputTest, AFileThatWasSavedOtherwiseIsToldWhatItIs) {
    constexpr const char* utf16 =
        "mine.json: found UTF-16, allowed is UTF-8; save the file with the encoding UTF-8";
    EXPECT_EQ(complaint(std::string_view("\xff\xfe{\0}\0", 6)), utf16);
    EXPECT_EQ(complaint(std::string_view("{\0}\0", 4)), utf16);
    EXPECT_EQ(complaint(std::string_view("\0{\0}", 4)), utf16);
    for (const char* const empty : {"", " \r\n", "\xef\xbb\xbf"})
        EXPECT_EQ(complaint(empty),
                  "mine.json: found nothing, the file is empty; wanted is an object: { … }");
    EXPECT_EQ(complaint("\xef\xbb\xbf" + scenario_with("\"seeds\": 5")), "");
}

TEST(BadInputTest, AByteOfAnotherEncodingIsNamedWithItsLetter) {
    EXPECT_EQ(complaint("{\n\"story\": \"Gr\xf6\xdf"
                        "er\"}"),
              "mine.json:2:13: found the byte \\xf6, which is no UTF-8 (it is ö in Windows-1252); "
              "save the file with the encoding UTF-8");
    EXPECT_THAT(complaint("{\x93name\x94: 5}"),
                AllOf(StartsWith("mine.json:1:2: "), HasSubstr("\\x93"), HasSubstr("“")));
}

TEST(BadInputTest, WhatAChatOrAWordProcessorAddsIsNamed) {
    const auto fenced = [](int line) {
        return "mine.json:" + std::to_string(line) +
               ":1: found ```, a fence of Markdown; keep only what stands between the fences";
    };
    EXPECT_EQ(complaint("```json\n{}\n```\n"), fenced(1));
    EXPECT_EQ(complaint("Here it is:\n\n```json\n{}\n```\n"), fenced(3));
    EXPECT_EQ(complaint(scenario_with("\"seeds\": 5") + "\n```\n"), fenced(6));
    EXPECT_THAT(complaint("{ // ```\n oops }"), StartsWith("mine.json:2:2: this is no JSON"));
    EXPECT_EQ(complaint("{“name”: 5}"),
              "mine.json:1:2: found “, allowed is the plain quotation mark \"");
}

TEST(BadInputTest, AWholeThatIsNoObjectIsRefused) {
    EXPECT_EQ(complaint("[]"), "mine.json:1: found a list, wanted is an object");
    EXPECT_EQ(complaint("5"), "mine.json:1: found 5, wanted is an object");
}

TEST(BadInputTest, AKeyThatOccursTwiceIsNamedWithBothLines) {
    EXPECT_EQ(complaint(scenario_with("\"system\": {\"worker\": {\"batch\": 5,\n\"batch\": 6}}")),
              "mine.json:5: /system/worker/batch: key 'batch' occurs twice, first on line 4");
    EXPECT_EQ(complaint("{\"faults\": {\"pinned\": [{},\n{\"at\": \"1s\", \"at\": \"2s\"}]}}"),
              "mine.json:2: /faults/pinned/1/at: key 'at' occurs twice, first on line 2");
}

TEST(BadInputTest, AnUnknownKeyIsNamedWithTheNearestValidOne) {
    EXPECT_EQ(complaint(scenario_with("\"quite\": \"2m\"")),
              "mine.json:4: /quite: unknown key 'quite'; nearest is 'quiet'; allowed are 'name', "
              "'story', 'system', 'workload', 'faults', 'schedule', 'expect', 'seeds', "
              "'repaired_by', 'quiet', 'stream_bound'");
    EXPECT_THAT(complaint(scenario_with("\"system\": {\n\"worker\": {\n\"idle_treshold\": 5}}")),
                StartsWith("mine.json:6: /system/worker/idle_treshold: unknown key "
                           "'idle_treshold'; nearest is 'idle_threshold'; allowed are 'count', "));
    EXPECT_THAT(complaint(scenario_with("\"a/b~\\u001b\": 1")),
                StartsWith("mine.json:4: /a~1b~0\\x1b: unknown key 'a/b~\\x1b'"));
}

TEST(BadInputTest, AnUnknownWordIsNamedWithTheNearestValidOne) {
    EXPECT_EQ(complaint(scenario_with("\"system\": {\"worker\": {\"claim\": \"fresh-first\"}}")),
              "mine.json:4: /system/worker/claim: found \"fresh-first\"; nearest is 'fresh_first'; "
              "allowed are 'abandoned_first', 'fresh_first', 'never'");
    EXPECT_THAT(complaint(scenario_with("\"system\": {\"worker\": {\"claim\": true}}")),
                HasSubstr("found true; allowed are 'abandoned_first'"));
    EXPECT_THAT(complaint(scenario_with("\"expect\": {\"holds\": [\"exactly_one_replay\"]}")),
                HasSubstr("/expect/holds/0: found \"exactly_one_replay\", which is no promise; "
                          "nearest is 'exactly_one_reply'"));
    EXPECT_THAT(complaint(scenario_with("\"expect\": {\"reaches\": [\"retried_submision\"]}")),
                HasSubstr("which is no rare path; nearest is 'retried_submission'"));
    EXPECT_THAT(complaint(scenario_with("\"expect\": {\"totals\": {\"efects\": 3}}")),
                HasSubstr("unknown key 'efects'; nearest is 'effects'"));
}

TEST(BadInputTest, AMissingKeyIsNamed) {
    EXPECT_EQ(complaint("{\"name\": \"mine\"}"), "mine.json:1: key 'story' is missing");
    EXPECT_THAT(complaint(scenario_with("\"workload\": {\"messages\": [{}]}")),
                HasSubstr("/workload/messages/0: key 'number' is missing"));
}

TEST(BadInputTest, AWrongTypeIsShownWithWhatIsWanted) {
    EXPECT_EQ(
        complaint(scenario_with("\"seeds\": \"many\"")),
        "mine.json:4: /seeds: found \"many\", allowed are whole numbers from 1 to 1000000000");
    EXPECT_THAT(complaint(scenario_with("\"seeds\": 1.5")), HasSubstr("found 1.5, allowed are"));
    EXPECT_THAT(complaint(scenario_with("\"seeds\": null")), HasSubstr("found null, allowed are"));
    EXPECT_EQ(complaint(scenario_with("\"system\": 5")),
              "mine.json:4: /system: found 5, wanted is an object");
    EXPECT_THAT(complaint(scenario_with("\"expect\": {\"holds\": \"all\"}")),
                HasSubstr("/expect/holds: found \"all\", wanted is a list of words"));
    EXPECT_THAT(complaint("{\"name\": 5}"), HasSubstr("/name: found 5, wanted is a name"));
    EXPECT_THAT(complaint(scenario_with("\"faults\": {\"random\": {\"reset\": 2}}")),
                HasSubstr("/faults/random/reset: found 2, wanted is a pair such as [0, 2]"));
}

TEST(BadInputTest, DurationsAreShownWithTheirForm) {
    EXPECT_EQ(complaint(scenario_with("\"faults\": {\"longest\": \"5 seconds\"}")),
              "mine.json:4: /faults/longest: found \"5 seconds\", allowed are durations from "
              "\"1ms\" to \"8760h\": a whole number and its unit, us, ms, s, m or h; write \"5s\"");
    EXPECT_THAT(complaint(scenario_with("\"faults\": {\"until\": 10}")), HasSubstr("found 10"));
    EXPECT_THAT(complaint(scenario_with("\"faults\": {\"until\": \"-1s\"}")), HasSubstr("-1s"));
    EXPECT_THAT(complaint(scenario_with("\"faults\": {\"until\": \"8761h\"}")), HasSubstr("8760h"));
}

TEST(BadInputTest, ADurationWithAFractionIsToldAsAWholeNumber) {
    const auto advice = [](const std::string& written) {
        const std::string all =
            complaint(scenario_with("\"faults\": {\"longest\": \"" + written + "\"}"));
        const std::size_t write = all.find("; write ");
        return write == std::string::npos ? std::string() : all.substr(write + 8);
    };
    EXPECT_EQ(advice("1.5s"), "\"1500ms\"");
    EXPECT_EQ(advice("0.25 ms"), "");  // Less than is allowed here.
    EXPECT_EQ(advice("2.50 minutes"), "\"150s\"");
    EXPECT_EQ(advice("30 s"), "\"30s\"");
    for (const char* const senseless : {"1.2.3s", "1.5", ".", "s", "1.0000001s", "9999999999999.5h",
                                        "0.99999999999999999999s", "1.5 parsecs"})
        EXPECT_EQ(advice(senseless), "") << senseless;
}

TEST(BadInputTest, DistributionsAreOneOfFourForms) {
    const auto latency = [](const std::string& text) {
        return complaint(scenario_with("\"system\": {\"network\": {\"latency\": " + text + "}}"));
    };
    EXPECT_EQ(latency("\"5ms\""), "");
    EXPECT_EQ(latency(R"({"mean": "5ms"})"), "");
    EXPECT_EQ(latency(R"({"median": "5ms"})"), "");
    EXPECT_EQ(latency(R"({"from": "1ms", "to": "5ms"})"), "");
    EXPECT_THAT(latency(R"({"from": "1ms"})"), HasSubstr("key 'to' is missing"));
    EXPECT_THAT(latency(R"({"from": "5ms", "to": "1ms"})"), HasSubstr("less than \"from\""));
    EXPECT_THAT(latency(R"({"mean": "5ms", "median": "5ms"})"),
                HasSubstr("found 'median' beside 'mean'; allowed is exactly one of 'from', 'mean', "
                          "'median'"));
    EXPECT_THAT(latency("{}"),
                HasSubstr("found none of 'from', 'mean', 'median', 'histogram', 'csv'"));
    EXPECT_THAT(latency(R"({"maen": "5ms"})"), HasSubstr("nearest is 'mean'"));
    EXPECT_THAT(latency("7"), HasSubstr("found 7, allowed are durations"));
}

TEST(BadInputTest, NamesBecomePathsAndHoldNothingElse) {
    const auto named = [](const std::string& name) {
        return complaint("{\"name\": \"" + name + "\", \"story\": \"A story.\"}");
    };
    EXPECT_EQ(named("crash-before-xack-2"), "");
    EXPECT_EQ(named(std::string(64, 'a')), "");
    for (const char* const name : {"", "../etc", "A", "a b", "a_b", "a\\u0000", "\\u001b[31m", "ü"})
        EXPECT_THAT(named(name), HasSubstr("allowed is a name of 1 to 64 letters a-z, digits"))
            << name;
    EXPECT_THAT(named(std::string(65, 'a')), HasSubstr("1 to 64"));
}

TEST(BadInputTest, ActorsHaveNamesOfLetters) {
    const auto workers = [](const std::string& name) {
        return complaint(scenario_with("\"system\": {\"worker\": {\"name\": " + name + "}}"));
    };
    EXPECT_EQ(workers("\"stamp_mill\""), "");
    EXPECT_EQ(workers('"' + std::string(24, 'a') + '"'), "");
    EXPECT_EQ(workers("\"mill-2\""),
              "mine.json:4: /system/worker/name: found \"mill-2\", allowed is a name of 1 to 24 "
              "letters a-z and '_', the first of them a letter");
    for (const char* const name :
         {"\"\"", "\"_mill\"", "\"Mill\"", "\"mill2\"", "\"a b\"", "\"ü\""})
        EXPECT_THAT(workers(name), HasSubstr("allowed is a name of 1 to 24 letters")) << name;
    EXPECT_THAT(workers('"' + std::string(25, 'a') + '"'), HasSubstr("1 to 24"));
    EXPECT_EQ(workers("5"), "mine.json:4: /system/worker/name: found 5, wanted is a name");
}

TEST(BadInputTest, NoTwoNodesAndNoRunHaveOneName) {
    const auto system = [](const std::string& text) {
        return complaint(scenario_with("\"system\": {\n" + text + "}"));
    };
    EXPECT_EQ(system(R"("users": {"name": "worker"})"),
              "mine.json:5: /system/users/name: found \"worker\", allowed is any name but 'redis', "
              "'postgres', 'republisher', 'pruner', 'run', 'gateway', 'worker', 'relay'");
    EXPECT_THAT(system(R"("gateway": {"name": "mill"}, "worker": {"name": "mill"})"),
                HasSubstr("/system/gateway/name: found \"mill\", allowed is any name but"));
    for (const char* const name : {"redis", "postgres", "republisher", "pruner", "run"})
        EXPECT_THAT(system(std::string(R"("relay": {"name": ")") + name + "\"}"),
                    HasSubstr("/system/relay/name: found"))
            << name;
    EXPECT_EQ(system(R"("users": {"name": "worker"}, "worker": {"name": "user"})"), "");
}

TEST(BadInputTest, FaultsNameActorsAsTheSystemDoes) {
    const auto mills = [](const std::string& fault) {
        return complaint(scenario_with(
            R"("system": {"worker": {"name": "mill"}}, "faults": {"pinned": [)" + fault + "]}"));
    };
    EXPECT_EQ(mills(R"({"at": "1s", "target": "mill-2", "crash": {}})"), "");
    EXPECT_EQ(mills(R"({"operation": "XREADGROUP", "subject": "mill-2", "node": "mill-2",
                        "crash": {}})"),
              "");
    EXPECT_THAT(mills(R"({"at": "1s", "target": "worker-2", "crash": {}})"),
                HasSubstr("found \"worker-2\", which is no node"));
    EXPECT_EQ(mills(R"({"at": "1s", "target": "mill-1",
                        "order": {"words": "restart under a new name", "lasts": "1s"}})"),
              "");
    EXPECT_THAT(mills(R"({"at": "1s", "target": "redis", "order": {"words": "GET koda:runs"}})"),
                HasSubstr("\"XGROUP DELCONSUMER * * NAME\""));
}

TEST(BadInputTest, AStoryIsVisibleText) {
    EXPECT_EQ(complaint("{\"name\": \"a\", \"story\": \"A \\u001b[31m red one.\"}"),
              "mine.json:1: /story: found \"A \\x1b[31m red one.\", which holds invisible "
              "characters");
    EXPECT_THAT(complaint("{\"name\": \"a\", \"story\": \"" + std::string(2'001, 'a') + "\"}"),
                HasSubstr("found a text of 2001 bytes, allowed are 1 to 2000"));
}

TEST(BadInputTest, NumbersOutOfRangeAreShownWithTheRange) {
    const auto system = [](const std::string& text) {
        return complaint(scenario_with("\"system\": {" + text + "}"));
    };
    EXPECT_THAT(system(R"("worker": {"count": 0})"), HasSubstr("found 0, allowed are whole numbers "
                                                               "from 1 to 10000"));
    EXPECT_THAT(system(R"("worker": {"count": 10001})"), HasSubstr("found 10001"));
    EXPECT_THAT(system(R"("worker": {"count": -1})"), HasSubstr("found -1"));
    EXPECT_THAT(system(R"("worker": {"count": 99999999999999999999999})"), HasSubstr("found 999"));
    EXPECT_THAT(system(R"("worker": {"count": 1e3})"), HasSubstr("found 1e3"));
    EXPECT_THAT(system(R"("users": {"attempts": 17})"), HasSubstr("from 1 to 16"));
}

TEST(BadInputTest, CountsThatTakeAllMemoryAreRefused) {
    EXPECT_THAT(complaint(scenario_with(R"("workload": {"runs": 20000001})")),
                HasSubstr("from 0 to 20000000"));
    EXPECT_THAT(
        complaint(scenario_with(R"("workload": {"runs": 20000000, "messages": [{"number": 1}]})")),
        HasSubstr("/workload/runs: found 20000001 messages in all, allowed are 20000000"));
    EXPECT_THAT(
        complaint(scenario_with(R"("system": {"gateway": {"count": 100, "handlers": 300}})")),
        HasSubstr("/system: found 30007 users, workers and handlers together, "
                  "allowed are 30000"));
    EXPECT_THAT(complaint(scenario_with(R"("faults": {"random": {"reset": [0, 1001]}})")),
                HasSubstr("/faults/random/reset/1: found 1001"));
}

TEST(BadInputTest, ListsHaveAnEnd) {
    std::string messages;
    for (std::size_t each = 0; each <= json::max_listed_messages; ++each)
        messages += each == 0 ? "{}" : ",{}";
    EXPECT_THAT(complaint(scenario_with("\"workload\": {\"messages\": [" + messages + "]}")),
                HasSubstr("found a list of 250001, allowed are at most 250000"));

    std::string faults;
    for (std::size_t each = 0; each <= json::max_faults; ++each) faults += each == 0 ? "{}" : ",{}";
    EXPECT_THAT(fault(faults), HasSubstr("found a list of 10001, allowed are at most 10000"));
}

TEST(BadInputTest, NestingSizeAndNumberOfValuesHaveAnEnd) {
    EXPECT_THAT(complaint(std::string(64, '[') + std::string(64, ']')), HasSubstr("found a list"));
    EXPECT_EQ(complaint(std::string(65, '[')),
              "mine.json:1: found lists and objects nested more than 64 deep, which no file needs");
    EXPECT_EQ(complaint(std::string(json::max_file_bytes + 1, ' ')),
              "mine.json: found 67108865 bytes, allowed are 67108864");
    std::string many = "[1";
    for (std::size_t each = 0; each < json::max_values; ++each) many += ",1";
    EXPECT_THAT(complaint(many), HasSubstr("found more than 2000000 values"));
}

TEST(BadInputTest, PairsHaveTwoEndsInOrder) {
    EXPECT_THAT(complaint(scenario_with(R"("faults": {"random": {"reset": [3, 2]}})")),
                HasSubstr("found [3, 2], but the least comes first"));
    EXPECT_THAT(complaint(scenario_with(R"("faults": {"random": {"reset": [1]}})")),
                HasSubstr("found a list of 1, wanted is a pair"));
}

TEST(BadInputTest, AFaultHasOneWhenAndOneWhat) {
    EXPECT_THAT(fault(R"({"target": "worker-1", "crash": {}})"),
                HasSubstr("found none of 'at', 'operation'; one is needed"));
    EXPECT_THAT(fault(R"({"at": "1s", "target": "worker-1"})"),
                HasSubstr("found none of 'crash', 'pause', 'drop'"));
    EXPECT_THAT(fault(R"({"at": "1s", "target": "worker-1", "crush": {}})"),
                HasSubstr("unknown key 'crush'; nearest is 'crash'"));
    EXPECT_THAT(fault(R"({"at": "1s", "target": "worker-1", "crash": {}, "reset": {}})"),
                HasSubstr("/faults/pinned/0/reset: found 'reset' beside 'crash'"));
    EXPECT_THAT(fault(R"({"at": "1s", "crash": {}})"), HasSubstr("key 'target' is missing"));
    EXPECT_THAT(fault(R"({"at": "1s", "target": "worker-1", "pause": {}})"),
                HasSubstr("/faults/pinned/0/pause: key 'lasts' is missing"));
}

TEST(BadInputTest, AFaultNamesOperationsNodesAndRunsThatThereAre) {
    EXPECT_THAT(fault(R"({"at": "1s", "target": "worker-4", "crash": {}})"),
                HasSubstr("found \"worker-4\", which is no node; nearest is 'worker-1'"));
    EXPECT_THAT(fault(R"({"operation": "XACKK", "subject": "run-1", "crash": {}})"),
                HasSubstr("which is no operation; nearest is 'XACK'"));
    EXPECT_THAT(fault(R"({"operation": "XACK", "subject": "run-13", "crash": {}})"),
                HasSubstr("found \"run-13\", which is neither a run from run-1 to run-12 nor a "
                          "node"));
    EXPECT_THAT(fault(R"({"operation": "XACK", "crash": {}})"),
                HasSubstr("key 'subject' is missing"));
    EXPECT_THAT(
        fault(R"({"operation": "XACK", "subject": "run-1", "node": "wroker-1", "crash": {}})"),
        HasSubstr("/faults/pinned/0/node: found \"wroker-1\", which is no node; nearest is "
                  "'worker-1'"));
    EXPECT_THAT(fault(R"({"operation": "XACK", "subject": "run-1", "occurrence": 0, "crash": {}})"),
                HasSubstr("found 0"));
}

TEST(BadInputTest, AFaultStrikesWhereItCan) {
    EXPECT_THAT(
        fault(R"({"operation": "XACK", "subject": "run-1", "point": "middle", "crash": {}})"),
        HasSubstr("found \"middle\"; work has the points start, middle and end"));
    EXPECT_THAT(
        fault(R"({"operation": "work", "subject": "run-1", "point": "before_send", "crash": {}})"),
        HasSubstr("found \"before_send\"; work has the points"));
    EXPECT_THAT(fault(R"({"at": "1s", "target": "worker-1", "drop": {}})"),
                HasSubstr("a message is dropped at a step of a request"));
    EXPECT_THAT(fault(R"({"at": "1s", "target": "worker-1", "failover": {"lag": "1s"}})"),
                HasSubstr("only a server fails over"));
    EXPECT_THAT(fault(R"({"at": "1s", "target": "worker-1",
                          "partition": {"to": "worker-1", "lasts": "1s"}})"),
                HasSubstr("between two different nodes"));
}

TEST(BadInputTest, MessagesAreOfUsersThatThereAreAndToldApart) {
    EXPECT_THAT(complaint(scenario_with(R"("workload": {"messages": [{"number": 1, "user": 5}]})")),
                HasSubstr("/workload/messages/0/user: found 5, allowed are whole numbers from 1 to "
                          "4"));
    EXPECT_THAT(
        complaint(scenario_with(R"("workload": {"messages": [{"number": 2}, {"number": 2}]})")),
        HasSubstr("found number 2 twice"));
    EXPECT_THAT(
        complaint(scenario_with(R"("workload": {"messages": [{"number": 1, "submissions": 5}]})")),
        HasSubstr("from 1 to 4"));
}

TEST(BadInputTest, CountsOfAWorkloadFitEachOther) {
    EXPECT_THAT(complaint(scenario_with(R"("workload": {"runs": 3, "poison": 2, "flaky": 2})")),
                HasSubstr("found 3, but poison, killers and flaky ask for 4"));
    EXPECT_THAT(complaint(scenario_with(R"("workload": {"runs": 3, "duplicates": 4})")),
                HasSubstr("found 4, but there are only 3 runs"));
    EXPECT_THAT(complaint(scenario_with(
                    R"("system": {"users": {"attempts": 9}}, "workload": {"duplicates": 1})")),
                HasSubstr("more than the 16 ids that a message has"));
}

TEST(BadInputTest, APromiseIsExpectedToHoldOrToBreakAndOnce) {
    EXPECT_THAT(complaint(scenario_with(
                    R"("expect": {"holds": ["no_run_lost"], "breaks": ["no_run_lost"]})")),
                HasSubstr("found \"no_run_lost\", which \"holds\" names as well"));
    EXPECT_THAT(complaint(scenario_with(R"("expect": {"holds": ["no_run_lost", "no_run_lost"]})")),
                HasSubstr("/expect/holds/1: found \"no_run_lost\" for the second time"));
}

TEST(BadInputTest, ATwinDiffersInAValueOfTheSystem) {
    EXPECT_THAT(
        complaint(scenario_with(
            R"("repaired_by": {"scenario": "other", "differs": "/system/worker/acknowlege"})")),
        HasSubstr("which is no value of the system; nearest is "
                  "'/system/worker/acknowledge'"));
    EXPECT_THAT(complaint(scenario_with(R"("repaired_by": {"scenario": "other"})")),
                HasSubstr("key 'differs' is missing"));
}

TEST(Quiet, IsTwiceTheLongestThresholdWhereItIsNoLonger) {
    const auto quiet = [](const std::string& members) {
        return quiet_of(read_scenario(scenario_with(members), "mine.json"));
    };
    EXPECT_EQ(quiet(R"("quiet": "1m")"), 1min);
    EXPECT_EQ(quiet(R"("quiet": "1m", "system": {"worker": {"idle_threshold": "90s"}})"), 3min);
    EXPECT_EQ(quiet(R"("workload": {"messages": [{"number": 1, "work_time": "1h"}]})"), 2h);
    EXPECT_EQ(quiet(R"("system": {"worker": {"deduplicate": "lease", "lease_time": "3m"}})"), 6min);
    EXPECT_EQ(quiet(R"("system": {"worker": {"lease_time": "3m"}})"), 2min);
}

TEST(Faults, EndWithTheWorkloadUnlessToldOtherwise) {
    const auto until = [](const std::string& members) {
        return faults_until(read_scenario(scenario_with(members), "mine.json"));
    };
    EXPECT_EQ(until(R"("seeds": 1)"), 10s);
    EXPECT_EQ(until(R"("workload": {"span": "10m"})"), 10min);
    EXPECT_EQ(until(R"("workload": {"span": "10m"}, "faults": {"until": "7s"})"), 7s);
    EXPECT_EQ(until(R"("workload": {"runs": 0, "messages": [{"number": 1, "at": "70s"}]})"), 70s);
}

TEST(BadInputTest, ABatchThatCannotBeOneTransactionIsRefused) {
    EXPECT_THAT(complaint(scenario_with(
                    R"("system": {"worker": {"commit": "batch", "deduplicate": "lease"}})")),
                AllOf(HasSubstr("/system/worker/commit"),
                      HasSubstr("does not go with \"deduplicate\": \"lease\"")));
    EXPECT_THAT(complaint(scenario_with(
                    R"("system": {"worker": {"commit": "batch", "mark_done": "after_reply"}})")),
                HasSubstr("goes with \"mark_done\": \"with_reply\" only"));
    EXPECT_EQ(complaint(scenario_with(
                  R"("system": {"worker": {"commit": "batch", "deduplicate": "none"}})")),
              "");
}

}  // namespace json_errors_test
}  // namespace redeliver::scenarios
