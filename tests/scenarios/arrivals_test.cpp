// Load as it is: when messages come, and what a story file says of it.

#include "scenarios/story/arrivals.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>

#include "scenarios/format/codec.h"
#include "scenarios/story/plan.h"

namespace redeliver::scenarios {
namespace arrivals_test {

using testing::ElementsAre;
using testing::HasSubstr;

Scenario story_with(const std::string& workload) {
    return read_scenario(R"({"name": "a", "story": "b", "workload": )" + workload + "}", "a.json");
}

std::string refusal(const std::string& workload) {
    try {
        story_with(workload);
    } catch (const BadInput& error) {
        return error.what();
    }
    return "nothing";
}

std::ptrdiff_t between(const Scenario& story, Duration from, Duration to) {
    return std::ranges::count_if(draw_messages(story, 1), [&](const Message& message) {
        return message.at >= sim::at(from) && message.at < sim::at(to);
    });
}

std::vector<sim::Instant> instants_in(const Scenario& story, std::uint64_t seed) {
    std::vector<sim::Instant> all;
    for (const Message& message : draw_messages(story, seed)) all.push_back(message.at);
    return all;
}

TEST(Arrivals, OfARateAreSoManyInAnyPart) {
    const Scenario story = story_with(R"({"arrivals": {"rate": "40/s", "lasts": "5m"}})");
    EXPECT_EQ(draw_messages(story, 1).size(), 12'000u);
    EXPECT_NEAR(static_cast<double>(between(story, 60s, 120s)), 2'400, 150);
    EXPECT_EQ(
        draw_messages(story_with(R"({"arrivals": {"rate": "0.5/m", "lasts": "1h"}})"), 1).size(),
        30u);
}

TEST(Arrivals, AreDrawnForEachSeedUnlessTheyWereMeasured) {
    const Scenario drawn = story_with(R"({"poison": 1, "arrivals": {"rate": "1/s", "lasts": "1m",
        "burst": 5, "every": "20s", "within": "5s"}})");
    EXPECT_EQ(draw_messages(drawn, 1), draw_messages(drawn, 1));
    EXPECT_NE(instants_in(drawn, 1), instants_in(drawn, 2));
    EXPECT_EQ(instants_in(drawn, 1).size(), 75u);
    EXPECT_EQ(instants_in(drawn, 2).size(), 75u);
    EXPECT_THAT(instants_in(drawn, 2), testing::Each(testing::Lt(sim::at(60s))));
    const Scenario measured =
        story_with(R"({"poison": 1, "arrivals": {"instants": "0 1000000 2500000"}})");
    EXPECT_EQ(draw_messages(measured, 1), draw_messages(measured, 2));
    EXPECT_THAT(instants_in(measured, 1), ElementsAre(sim::at(0s), sim::at(1s), sim::at(2500ms)));
}

TEST(Arrivals, SayHowLongFaultsStrike) {
    EXPECT_EQ(faults_until(story_with(R"({"arrivals": {"rate": "1/s", "lasts": "3m"}})")), 180s);
    EXPECT_EQ(faults_until(story_with(R"({"arrivals": {"burst": 5, "every": "1m", "lasts": "61s",
                                          "within": "30s"}})")),
              90s);
    EXPECT_EQ(faults_until(story_with(R"({"arrivals": {"instants": "0 25000000"}})")), 25s);
}

TEST(Arrivals, LetFaultsAtInstantsBeDrawnWithoutATrial) {
    Scenario story = story_with(R"({"arrivals": {"rate": "1/s", "lasts": "1h"}})");
    story.faults.random = {{*find_fault("deploy"), {1, 1}}};
    EXPECT_FALSE(needs_address_book(story));
    sim::Instant latest{};
    for (std::uint64_t seed = 1; seed <= 20; ++seed)
        for (const sim::Fault& fault : expand(story, {}, seed).faults)
            latest = std::max(latest, std::get<sim::AtInstant>(fault.when).at);
    EXPECT_GT(latest, sim::at(30min));
    story.faults.random = {{FaultKind::crash_worker, {1, 1}}};
    EXPECT_TRUE(needs_address_book(story));
}

TEST(Arrivals, OfACurveFollowIt) {
    // From 2 a second at midnight to 40 at noon and back; the hour before noon has about 38.4.
    const Scenario story = story_with(R"({"arrivals": {"curve": [
        {"at": "0h", "rate": "2/s"}, {"at": "12h", "rate": "40/s"}], "from": "11h", "lasts": "2h"}})");
    EXPECT_NEAR(static_cast<double>(message_count(story.workload)), 7'200 * 38.417, 40);
    EXPECT_EQ(message_count(story.workload), draw_messages(story, 1).size());
    const Scenario day = story_with(R"({"arrivals": {"curve": [
        {"at": "0h", "rate": "1/m"}, {"at": "12h", "rate": "20/m"}], "lasts": "24h"}})");
    EXPECT_GT(between(day, 11h, 13h), 5 * between(day, 0h, 2h));
}

TEST(Arrivals, OfBurstsComeTogether) {
    const Scenario story = story_with(
        R"({"arrivals": {"burst": 50, "every": "10m", "within": "1s", "lasts": "30m"}})");
    EXPECT_EQ(message_count(story.workload), 150u);
    EXPECT_EQ(between(story, 0s, 1'001ms), 50);
    EXPECT_EQ(between(story, 10min, 10min + 1'001ms), 50);
}

TEST(Arrivals, HaveTheContentsThatTheWorkloadAsksFor) {
    const std::vector<Message> messages = draw_messages(
        story_with(R"({"poison": 2, "duplicates": 3, "arrivals": {"rate": "1/s", "lasts": "1m"}})"),
        1);
    EXPECT_EQ(std::ranges::count(messages, model::Content::poison, &Message::content), 2);
    EXPECT_EQ(std::ranges::count(messages, 2u, &Message::submissions), 3);
}

TEST(Arrivals, StayShortInFilesAndCanBeSet) {
    Scenario story = story_with(R"({"arrivals": {"rate": "40/s", "lasts": "5m"}})");
    EXPECT_LT(write_scenario(story).size(), 10'000u);
    EXPECT_THAT(write_scenario(story), HasSubstr(R"("arrivals": {"rate": "40/s", "lasts": "5m"})"));
    apply_setting(story, "workload.arrivals.rate=2.5/s");
    EXPECT_EQ(message_count(story.workload), 750u);
    EXPECT_EQ(read_scenario(write_scenario(story), "a").workload.arrivals, story.workload.arrivals);
    apply_setting(story, R"(workload={"runs": 0, "messages": [{"number": 7}]})");
    EXPECT_EQ(message_count(story.workload), 1u);
}

TEST(Arrivals, AreRefusedWithWhatIsAllowed) {
    EXPECT_THAT(refusal(R"({"arrivals": {"rate": "40", "lasts": "5m"}})"), HasSubstr("\"40/s\""));
    EXPECT_THAT(refusal(R"({"arrivals": {"rate": "40/s"}})"), HasSubstr("'lasts' is missing"));
    EXPECT_THAT(refusal(R"({"arrivals": {"lasts": "5m"}})"), HasSubstr("no \"rate\""));
    EXPECT_THAT(refusal(R"({"runs": 5, "arrivals": {"rate": "1/s", "lasts": "5m"}})"),
                HasSubstr("/workload/runs: found 5"));
    EXPECT_THAT(refusal(R"({"arrivals": {"rate": "900/s", "lasts": "24h"}})"),
                HasSubstr("found 77760000 messages"));
    EXPECT_THAT(refusal(R"({"arrivals": {"curve": [{"at": "2h", "rate": "1/s"},
                            {"at": "1h", "rate": "1/s"}], "lasts": "5m"}})"),
                HasSubstr("do not ascend"));
    EXPECT_THAT(refusal(R"({"arrivals": {"csv": "a.csv"}})"), HasSubstr("file of a story"));
    EXPECT_THAT(refusal(R"({"arrivals": {"column": "at"}})"), HasSubstr("a column of no table"));
}

// ------------------------------------------------------------------ tables

Scenario story_of_table(const std::string& table, const std::string& more = "") {
    return read_scenario(
        R"({"name": "a", "story": "b", "workload": {"arrivals": {"csv": "t.csv")" + more + "}}}",
        "a.json", [&](const std::string&) { return table; });
}

std::vector<Duration> instants(const std::string& table, const std::string& more = "") {
    return story_of_table(table, more).workload.arrivals.instants;
}

std::string table_refusal(const std::string& table, const std::string& more = "") {
    try {
        story_of_table(table, more);
    } catch (const BadInput& error) {
        return error.what();
    }
    return "nothing";
}

TEST(ArrivalsTable, IsReadAsSpreadsheetsSaveIt) {
    const auto expected = ElementsAre(0s, 1500ms, 60s);
    EXPECT_THAT(instants("08:15:00\n08:15:01.5\n08:16:00\n"), expected);
    EXPECT_THAT(instants("\xef\xbb\xbfid;Zeit\r\na;08:16:00\r\nb;08:15:00\r\nc;08:15:01,5\r\n"),
                expected);
    EXPECT_THAT(instants("sep=;\ncreated\n2026-01-05 08:15:00\n2026-01-05T07:15:01.5Z\n"
                         "2026-01-05T09:16:00+01:00\n"),
                ElementsAre(0s, 3'598'500ms, 3'658'500ms));
    EXPECT_THAT(instants("time [s]\n\n0,0\n1,5\n60,0\n"), expected);
    EXPECT_THAT(instants("\"at\"\n\"05.01.2026 08:15\"\n\"05.01.2026 08:15:01.5\"\n"
                         "\"05.01.2026 08:16\"\n"),
                expected);
    EXPECT_THAT(instants("8:15 AM\n8:16 AM\n12:15 PM\n"), ElementsAre(0s, 60s, 4h));
    EXPECT_THAT(instants("epoch\n1767600900\n1767600960\n"), ElementsAre(0s, 60s));
    EXPECT_THAT(instants("epoch\n1767600900000\n1767600901500\n1767600960000\n"), expected);
    const std::string wide = "08:15:00\n08:15:01.5\n08:16:00\n";
    std::string utf16 = "\xff\xfe";
    for (const char each : wide) utf16 += {each, '\0'};
    EXPECT_THAT(instants(utf16), expected);
    EXPECT_THAT(instants("at\n5 Jan 2026 08:15\n05-Jan-2026 08:15:01.5\n05-JAN-2026 08:16\n"),
                expected);
}

TEST(ArrivalsTable, NeedsNoColumnToBeNamedWhereOnlyOneHasTimes) {
    const auto expected = ElementsAre(0s, 1500ms, 60s);
    EXPECT_THAT(instants("id,created,items\n1,08:15:00,3\n2,08:15:01.5,1\n3,08:16:00,7\n"),
                expected);
    EXPECT_THAT(instants("Our shop,\n,\nid,created\n1,08:15:00\n2,08:15:01.5\n3,08:16:00\n"),
                expected);
    EXPECT_THAT(instants("Our shop\n\"\"\ncreated\n08:15:00\n08:15:01.5\n08:16:00\n"), expected);
    // What stands in somebody's text parts no cells.
    EXPECT_THAT(instants("what,at\n\"a \"\"b, c\"\"\",08:15:00\nd;e\tf,08:15:01.5\ng,08:16:00\n"),
                expected);
}

TEST(ArrivalsTable, FindsOutWhichNumberOfADateIsTheDay) {
    const auto expected = ElementsAre(0s, 24h);
    EXPECT_THAT(instants("at\n12/01/2026 08:15\n13/01/2026 08:15\n"), expected);
    EXPECT_THAT(instants("at\n1/12/2026 08:15\n1/13/2026 08:15\n"), expected);
    // Of one day it is no matter.
    EXPECT_THAT(instants("at\n01/02/2026 08:15\n01/02/2026 08:16\n"), ElementsAre(0s, 60s));
}

TEST(ArrivalsTable, GoesOnAfterMidnightAndNeedsNoOrder) {
    EXPECT_THAT(instants("23:59:00\n23:59:30\n00:00:30\n"), ElementsAre(0s, 30s, 90s));
    EXPECT_THAT(instants("00:00:30\n23:59:30\n23:59:00\n"), ElementsAre(0s, 86'310s, 86'340s));
}

TEST(ArrivalsTable, SaysWhatIsNotClear) {
    const auto said = [](const std::string& table, const std::string& more = "") {
        return table_refusal(table, more);
    };
    EXPECT_THAT(said("0,25\n1,50\n"), HasSubstr("t.csv:1: found two numbers with a comma"));
    EXPECT_THAT(said("at\n1\n2\n"), HasSubstr("t.csv:2: found '1', a number without a unit"));
    EXPECT_THAT(said("at\n08:15\nlater\n"), HasSubstr("t.csv:3: found 'later'"));
    EXPECT_THAT(said("at\n01/02/2026 08:15\n02/02/2026 08:15\n"),
                HasSubstr("t.csv:2: found '01/02/2026 08:15', a day that two countries"));
    EXPECT_THAT(said("at\n13/02/2026 08:15\n02/13/2026 08:15\n"),
                HasSubstr("t.csv:3: found '02/13/2026 08:15', allowed are"));
    EXPECT_THAT(said("start;end\n08:15;08:16\n"), HasSubstr("\"column\": 'start', 'end'"));
    EXPECT_THAT(said("start;end\n08:15;08:16\n", R"(, "column": "ende")"), HasSubstr("'end'"));
    EXPECT_THAT(said("id,At\n1,1.2.3 08:15\n", R"(, "column": "at")"),
                HasSubstr("t.csv:2: found '1.2.3 08:15', allowed are"));
    EXPECT_THAT(said("what,at\na,\n"), HasSubstr("t.csv:1: found no column of numbers"));
    EXPECT_THAT(said("at\n\"08:15\n08:16\n"), HasSubstr("t.csv:2: found a quotation mark"));
    EXPECT_THAT(said("PK\x03\x04 xl/workbook.xml"), HasSubstr("save it as CSV"));
    EXPECT_THAT(said("at\n08:15\n", R"(, "columm": "at")"), HasSubstr("nearest is 'column'"));
    EXPECT_THAT(said(""), HasSubstr("the table is empty"));
    EXPECT_THAT(instants("Start Time,End\r08:15,1\r08:16,2\r", R"(, "column": "start_time")"),
                ElementsAre(0s, 60s));
    EXPECT_THAT(instants("start;end\n08:15;08:16\n08:16;09:16\n", R"(, "column": "end")"),
                ElementsAre(0s, 1h));
    EXPECT_THAT(instants("at\n1\n2\n", R"(, "unit": "min")"), ElementsAre(0s, 60s));
}

TEST(ArrivalsTable, ReadsUtcAndShowsTheCellWithAnotherZone) {
    EXPECT_THAT(instants("at\n2026-01-13 08:15:30 UTC\n2026-01-13 08:15:31 +0000 UTC\n"
                         "2026-01-13 09:15:32 GMT+0100\n"),
                ElementsAre(0s, 1s, 2s));
    EXPECT_THAT(table_refusal("at\n2026-01-13 08:15:30 IST\n"),
                HasSubstr("t.csv:2: found '2026-01-13 08:15:30 IST'"));
}

TEST(ArrivalsTable, ReadsAZoneOfLessThanAnHour) {
    EXPECT_THAT(instants("at\n2026-01-05T12:00:00Z\n2026-01-05T12:30:10+0030\n"
                         "2026-01-05T11:15:20-0045\n"),
                ElementsAre(0s, 10s, 20s));
}

TEST(ArrivalsTable, ReadsTheDaysOfASpreadsheet) {
    const std::string table = "at\n46035.3440972222\n46035.3466435185\n";
    EXPECT_THAT(table_refusal(table), HasSubstr(R"(counts days, add "unit": "d")"));
    EXPECT_THAT(instants(table, R"(, "unit": "d")"), ElementsAre(0s, 220s));
    EXPECT_THAT(table_refusal("at\n999999999\n", R"(, "unit": "d")"), HasSubstr("too large"));
}

TEST(ArrivalsTable, DoesNotTakeARowWithACountForOneMessage) {
    const std::string table = "Time,requests\n08:15,2400\n08:16,2600\n08:17,2500\n";
    EXPECT_THAT(table_refusal(table), HasSubstr(R"(set "column": "requests")"));
    EXPECT_THAT(table_refusal(table, R"(, "column": "Time")"), HasSubstr("remove that column"));
    EXPECT_THAT(table_refusal("Time,rps\n08:15,40\n08:16,45\n"), HasSubstr("hold rates"));
    EXPECT_THAT(
        table_refusal("Time,requests/s\n08:15,40\n08:16,45\n", R"(, "column": "requests/s")"),
        HasSubstr("hold rates"));

    const std::string regular = "Time,Value\n08:15,7\n08:16,3\n08:17,5\n";
    EXPECT_THAT(table_refusal(regular), HasSubstr(R"(one message, set "column": "Time")"));
    EXPECT_THAT(instants(regular, R"(, "column": "Time")"), ElementsAre(0s, 60s, 120s));
    EXPECT_THAT(instants("n,at\n1,08:15\n2,08:16\n3,08:17\n"), ElementsAre(0s, 60s, 120s));
}

TEST(ArrivalsTable, SpreadsEachCountOverItsInterval) {
    const std::string counts = R"(, "column": "count")";
    EXPECT_THAT(instants("at,count\n08:15,3\n08:16,0\n08:18,1\n08:19,2\n", counts),
                ElementsAre(0s, 20s, 40s, 180s, 240s, 270s));
    EXPECT_THAT(table_refusal("at,count\n08:15,3\n", counts), HasSubstr("one time only"));
    EXPECT_THAT(table_refusal("at,count\n08:15,2.5\n08:16,1\n", counts),
                HasSubstr("t.csv:2: found '2.5' in a column of counts"));
    EXPECT_THAT(table_refusal("at,count\n08:15,2\n08:16,999999\n", counts),
                HasSubstr("t.csv:3: the counts up to this row add up to more than 1000000"));
    EXPECT_THAT(table_refusal("at,offset\n08:15,2\n08:16,9\n", R"(, "column": "offset")"),
                HasSubstr("has no unit"));
}

TEST(WorkTimeTable, NeedsToBeToldWhatAColonSeparates) {
    const auto seconds = [](const std::string& table, const std::string& more = "") {
        const Scenario story = read_scenario(
            R"({"name": "a", "story": "b", "system": {"worker": {"work_time": {"csv": "t.csv")" +
                more + "}}}}",
            "a.json", [&](const std::string&) { return table; });
        return story.system.worker.work_time.sample(0) / 1s;
    };
    EXPECT_THAT([&] { seconds("took\n1:30\n"); },
                testing::ThrowsMessage<BadInput>(HasSubstr("minutes:seconds or hours:minutes")));
    EXPECT_THROW(seconds("took\n1:30:00 PM\n"), BadInput);
    EXPECT_EQ(seconds("took\n1:30\n", R"(, "unit": "m")"), 90);
    EXPECT_EQ(seconds("took\n1:30\n", R"(, "unit": "h")"), 5'400);
    EXPECT_EQ(seconds("took (mm:ss)\n1:30\n"), 90);
    EXPECT_EQ(seconds("took\n0:01:30\n"), 90);
}

TEST(ArrivalsTable, IsRefusedByItsLengthBeforeItIsRead) {
    std::string table = "at\n";
    for (int row = 0; row < 1'000'020; ++row) table += "x\n";  // None of which is a time.
    try {
        story_of_table(table);
        ADD_FAILURE() << "it was taken";
    } catch (const BadInput& error) {
        EXPECT_THAT(error.what(), HasSubstr("t.csv:1000011: found more than 1000000 rows"));
    }
}

TEST(WorkTimeTable, TakesNothingThatNobodyMeasured) {
    const auto said = [](const std::string& table) {
        try {
            read_scenario(
                R"({"name": "a", "story": "b", "system": {"worker": {"work_time": {"csv": "t.csv",
                   "column": "wait_ms"}}}})",
                "a.json", [&](const std::string&) { return table; });
        } catch (const BadInput& error) {
            return std::string(error.what());
        }
        return std::string("nothing");
    };
    EXPECT_EQ(said("call;wait_ms\na;1200\nb;45250.5\n"), "nothing");
    EXPECT_THAT(said("call;wait_ms\na;1.200\nb;700\n"),
                HasSubstr("t.csv:2: found '1.200', which may"));
    EXPECT_THAT(said("call;wait_ms\na;1,200\nb;700\n"),
                HasSubstr("t.csv:2: found '1,200', which may"));
    EXPECT_THAT(said("call;wait_ms\na;NaN\nb;700\n"), HasSubstr("t.csv:2: found 'NaN'"));
    EXPECT_THAT(said("call;wait_ms\na;1200\nTotal;1200\n"), HasSubstr("t.csv:3: found the row"));
}

TEST(WorkTimeTable, ReadsNumbersAsTheirColumnWritesThem) {
    const auto longest = [](const std::string& cells) {
        const Scenario story = read_scenario(
            R"({"name": "a", "story": "b", "system": {"worker": {"work_time": {"csv": "t.csv"}}}})",
            "a.json", [&](const std::string&) { return "call;wait_ms\n" + cells; });
        return story.system.worker.work_time.longest() / 100ms;
    };
    // Only the second row says what the comma of the first one parts.
    EXPECT_EQ(longest("a;7,250\nb;1,306.32\n"), 72);
    EXPECT_EQ(longest("a;7.250\nb;1.306,32\n"), 72);
    EXPECT_EQ(longest("a;7 250,5\nb;900\n"), 72);
    EXPECT_EQ(longest("a;7\xe2\x80\xaf"
                      "250,5\nb;900\n"),
              72);
    EXPECT_EQ(longest("a;7.2505E+03\nb;900\n"), 72);
    EXPECT_EQ(longest("a;0,725\nb;7250,5\n"), 72);
    EXPECT_EQ(longest("a;\nb;-\nc;7250\n"), 72);
}

TEST(WorkTimeTable, BecomesAHistogramThatKeepsTheTail) {
    std::string table = "duration_ms\n";
    for (int call = 0; call < 999; ++call) table += "8000\n";
    table += "1234567\n";
    const Scenario story = read_scenario(
        R"({"name": "a", "story": "b", "system": {"worker": {"work_time": {"csv": "t.csv"}}}})",
        "a.json", [&](const std::string&) { return table; });
    const Distribution& work_time = story.system.worker.work_time;
    EXPECT_NEAR(static_cast<double>(work_time.sample(0).count()) / 1e6, 8, 0.01);
    EXPECT_NEAR(static_cast<double>(work_time.longest().count()) / 1e6, 1'235, 6);
    EXPECT_EQ(read_scenario(write_scenario(story), "a").system.worker.work_time, work_time);
}

}  // namespace arrivals_test
}  // namespace redeliver::scenarios
