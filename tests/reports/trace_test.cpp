// A trace says of its tables what the trial itself says of them, and a file of it is read as it was
// written, or refused where it is wrong.

#include "reports/trace/trace_of.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <fstream>
#include <sstream>

#include "explore/search/campaign.h"
#include "reports/steps/table_comparison.h"
#include "reports/text/words.h"
#include "reports/trace/trace_messages.h"
#include "scenarios/catalog/catalog.h"
#include "scenarios/json/bad_input.h"
#include "tests/source_root.h"

namespace redeliver::reports {
namespace trace_test {

using scenarios::Scenario;
using testing::AllOf;
using testing::HasSubstr;

struct Traced {
    Scenario scenario;
    scenarios::Plan plan;
    std::uint64_t seed;
    Trace trace;
};

Traced traced(const std::string& story, std::uint64_t seed = 1, const TraceWindow& window = {}) {
    explore::TrialRunner runner;
    const Scenario scenario = *scenarios::find_story(story);
    const scenarios::Plan plan = plan_of(runner, scenario, seed);
    const explore::TrialResult result =
        runner.run(scenario, plan, seed, explore::Level::everything);
    return {scenario, plan, seed,
            trace_of({scenario, plan, seed, result}, runner.states_of(scenario, plan, seed), {},
                     window)};
}

/// A table as a reader of the trace has it.
struct Table {
    std::string title;
    std::vector<std::string> columns;
    std::vector<std::vector<std::string>> rows;
};

/// Applies what a trace says, and nothing else.
class Tables {
public:
    void apply(const std::vector<TableChange>& changes) {
        for (const TableChange& change : changes) {
            if (change.kind == TableChange::Kind::drop) {
                std::erase_if(all, [&](const Table& each) { return each.title == change.title; });
                continue;
            }
            if (change.kind == TableChange::Kind::create)
                all.insert(all.begin() + change.place, Table{change.title, change.columns, {}});
            apply(change, *std::ranges::find(all, change.title, &Table::title));
        }
    }

    std::vector<Table> all;

private:
    static void apply(const TableChange& change, Table& table) {
        for (const RowChange& each : change.rows) {
            const auto row = table.rows.begin() + each.row;
            switch (each.kind) {
            case RowChange::Kind::insert: table.rows.insert(row, each.cells); break;
            case RowChange::Kind::replace: *row = each.cells; break;
            case RowChange::Kind::erase: table.rows.erase(row); break;
            }
        }
    }
};

/// What the broker's clock shows at a step, in milliseconds since the trial began.
std::int64_t broker_ms(const Trace& trace, const TraceStep& step) {
    const std::int64_t at_us = step.at_us;
    TraceClock now;
    for (const TraceClock& each : trace.broker_clock)
        if (each.from <= step.number) now = each;
    const std::int64_t scaled = at_us * now.gains_ppm;
    const std::int64_t drifted =
        scaled >= 0 ? scaled / 1'000'000 : -((999'999 - scaled) / 1'000'000);
    const std::int64_t shown = at_us + now.ahead_us + drifted;
    return shown >= 0 ? shown / 1'000 : -((999 - shown) / 1'000);
}

/// As `replay --at` has them: with the time that entries have been idle.
std::vector<model::Table> at_time(std::int64_t broker_ms, const Tables& tables) {
    std::vector<model::Table> plain;
    for (const Table& table : tables.all) {
        model::Table& added = plain.emplace_back(model::Table{table.title, {}, table.rows});
        for (const std::string& column : table.columns) {
            const bool counts = column != "idle" && column != "seen at";
            added.columns.push_back({.name = column, .is_compared = counts});
            if (column != "idle") continue;
            for (auto& row : added.rows) {
                std::string& idle = row[added.columns.size() - 1];
                idle = length(std::chrono::milliseconds{broker_ms - std::stoll(idle)});
            }
        }
    }
    return plain;
}

std::string text_of(const std::vector<StateTable>& tables) {
    std::string text;
    for (const StateTable& table : tables) {
        text += fmt::format("{}: {}\n", table.title, fmt::join(table.columns, " | "));
        for (const StateRow& row : table.rows) {
            text += "+-~="[static_cast<std::size_t>(row.change)];
            for (const StateCell& cell : row.cells)
                text += fmt::format(" {}[{}]", cell.text, cell.was.value_or(""));
            text += "\n";
        }
    }
    return text;
}

/// Compares a trace with `replay --at` at every so manieth of its steps, and where clocks change.
void expect_tables_of(const Traced& it, std::size_t stride) {
    explore::TrialRunner runner;
    Tables before;
    Tables after;
    std::int64_t before_ms = 0;
    std::size_t compared = 0;
    after.apply(it.trace.tables);
    const TraceStep* previous = nullptr;
    for (const TraceStep& step : it.trace.steps) {
        if (step.served) {
            before = after;
            before_ms = previous == nullptr ? 0 : broker_ms(it.trace, *previous);
        }
        previous = &step;
        after.apply(step.tables);
        const bool is_about_clocks = step.kind == "ClockStepped" || step.kind == "Disturbed";
        if (step.number % stride != 0 && !is_about_clocks) continue;
        const auto change = runner.state_at(it.scenario, it.plan, it.seed, step.number);
        ASSERT_TRUE(change);
        const std::string expected = text_of(state_tables(*change));
        const auto shown =
            compare_tables(at_time(before_ms, before), at_time(broker_ms(it.trace, step), after));
        ASSERT_EQ(text_of(shown), expected) << "step " << step.number;
        compared += expected.size();
    }
    EXPECT_GT(compared, 10'000u);
}

class TracedTables : public testing::TestWithParam<const char*> {};

TEST_P(TracedTables, AreThoseOfTheTrialWithTheSameMarks) {
    const Traced it = traced(GetParam());
    expect_tables_of(it, it.trace.steps.size() / 40 + 1);
}

INSTANTIATE_TEST_SUITE_P(Stories, TracedTables,
                         testing::Values("crash-before-xack", "everything-at-once",
                                         "clock-jumps-ahead", "clock-runs-too-fast",
                                         "failover-forgets", "lease-with-fencing",
                                         "one-way-partition", "mark-expires-too-soon",
                                         "operator-destroys-the-group"));

TEST(TracedWindow, HoldsSoManyStepsRoundTheFirstBreachAndSaysSo) {
    const Trace trace = traced("crash-before-xack", 1, {.most = 40}).trace;
    ASSERT_EQ(trace.steps.size(), 40u);
    EXPECT_EQ(trace.step_count, 269u);
    EXPECT_NE(find_step(trace, trace.first_broken()->step), nullptr);
    EXPECT_EQ(find_step(trace, 1), nullptr);
    EXPECT_EQ(trace.extent(), "steps 218–257 of 269");
    EXPECT_EQ(trace.totals.at("attempted"), 3u) << "of the whole trial";
    EXPECT_EQ(traced("crash-before-xack", 1, {.most = 40, .around = 1}).trace.extent(),
              "steps 1–40 of 269");
    EXPECT_EQ(traced("crash-before-xack", 1, {.most = 40, .around = 269}).trace.extent(),
              "steps 230–269 of 269");
}

TEST(TracedWindow, HasTheTablesOfItsSteps) {
    for (const sim::StepNumber around : {100u, 247u, 800u})
        expect_tables_of(traced("everything-at-once", 1, {.most = 60, .around = around}), 1);
}

TEST(TracedWindow, IsReadAsItWasWritten) {
    const std::string text = write_trace(traced("crash-before-xack", 1, {.most = 40}).trace);
    EXPECT_EQ(write_trace(read_trace(text, "trace.jsonl")), text);
}

TEST(TraceFile, IsReadAsItWasWritten) {
    const Traced it = traced("everything-at-once");
    const std::string text = write_trace(it.trace);

    EXPECT_EQ(write_trace(read_trace(text, "trace.jsonl")), text);
}

TEST(TraceFile, IsTheSameForTheSameTrial) {
    EXPECT_EQ(write_trace(traced("standard", 7).trace), write_trace(traced("standard", 7).trace));
    EXPECT_NE(write_trace(traced("standard", 7).trace), write_trace(traced("standard", 8).trace));
}

TEST(TraceFile, HoldsWhateverATextHolds) {
    Trace hostile = traced("crash-before-xack").trace;
    const std::string text("</script>\x1b[31m ::error:: =cmd() \0 end \"\n", 39);
    hostile.story = text;
    hostile.steps[3].how = text;
    hostile.steps[3].about = "\xff\xfe";
    const std::string written = write_trace(hostile);

    const Trace read = read_trace(written, "trace.jsonl");
    EXPECT_EQ(read.story, text);
    EXPECT_EQ(read.steps[3].how, text);
    EXPECT_EQ(read.steps[3].about, "\xef\xbf\xbd\xef\xbf\xbd") << "what is no UTF-8";
    EXPECT_EQ(std::ranges::count(written, '\n'),
              static_cast<std::ptrdiff_t>(hostile.steps.size()) + 1);
}

std::string refusal(const std::string& text) {
    try {
        read_trace(text, "t.jsonl");
    } catch (const scenarios::BadInput& error) {
        return error.what();
    }
    return "";
}

std::string with(std::string text, std::string_view what, std::string_view instead) {
    const std::size_t at = text.find(what);
    EXPECT_NE(at, std::string::npos) << what;
    return text.replace(at, what.size(), instead);
}

TEST(TraceFile, IsRefusedWithThePlaceWhatWasFoundAndWhatIsAllowed) {
    const std::string good = write_trace(traced("crash-before-xack").trace);
    EXPECT_EQ(refusal(good), "");

    EXPECT_THAT(refusal(""), HasSubstr("cut off"));
    EXPECT_THAT(refusal(good.substr(0, good.rfind("{\"number\""))),
                AllOf(HasSubstr("found 268 steps"), HasSubstr("269")));
    EXPECT_THAT(refusal(good.substr(0, good.size() - 9)), HasSubstr("t.jsonl:270"));
    EXPECT_THAT(refusal("\xff\xfe{"), AllOf(HasSubstr("t.jsonl:1"), HasSubstr("found UTF-16")));
    EXPECT_THAT(refusal("{}\n"), AllOf(HasSubstr("t.jsonl:1"), HasSubstr("found no trace")));
    EXPECT_THAT(refusal(with(good, "\"trace\":6", "\"trace\":1")),
                AllOf(HasSubstr("found version 1"), HasSubstr("allowed are 2 to 6")));
    EXPECT_THAT(refusal(with(good, "\"step_count\":269", "\"step_count\":269,\"window\":[9,3]")),
                AllOf(HasSubstr("/window"), HasSubstr("[9,3]"), HasSubstr("from 1 to 269")));
    EXPECT_THAT(refusal(with(good, "\"number\":3,", "\"number\":4,")),
                AllOf(HasSubstr("t.jsonl:4"), HasSubstr("/number"), HasSubstr("found 4")));
    EXPECT_THAT(refusal(with(good, "\"cause\":1,", "\"cause\":9,")), HasSubstr("comes later"));
    EXPECT_THAT(refusal(with(good, "\"cause\":1,", "\"cause\":-1,")),
                AllOf(HasSubstr("/cause"), HasSubstr("found -1"), HasSubstr("whole number")));
    EXPECT_THAT(refusal(with(good, "\"cause\":1,", "\"cause\":\"1\",")), HasSubstr("found \"1\""));
    EXPECT_THAT(refusal(with(good, "\"cause\":1,", "\"because\":1,")),
                AllOf(HasSubstr("found 'because'"), HasSubstr("cause")));
    EXPECT_THAT(refusal(with(good, "\"kind\":\"create\"", "\"kind\":\"make\"")),
                AllOf(HasSubstr("found \"make\""), HasSubstr("change, create, drop")));
    EXPECT_THAT(refusal(with(good, "\"fingerprint\":\"", "\"fingerprint\":\"x")),
                HasSubstr("16 hexadecimal digits"));
    EXPECT_THAT(refusal(with(good, "\"seed\":1,", "")), HasSubstr("'seed' is missing"));
}

TEST(TraceFile, IsRefusedWhereAKeyOccursTwice) {
    const std::string good = write_trace(traced("crash-before-xack").trace);
    EXPECT_THAT(refusal(with(good, "\"seed\":1,", "\"seed\":1,\"seed\":2,")),
                AllOf(HasSubstr("t.jsonl:1"), HasSubstr("key 'seed' occurs twice")));
    EXPECT_THAT(refusal(with(good, "\"trace\":6,", "\"trace\":6,\"trace\":2,")),
                HasSubstr("key 'trace' occurs twice"));
    EXPECT_THAT(refusal(with(good, "\"totals\":{", "\"totals\":{\"lost\":7,")),
                AllOf(HasSubstr("/totals"), HasSubstr("key 'lost' occurs twice")));
    EXPECT_THAT(refusal(with(good, "\"number\":3,", "\"number\":3,\"number\":3,")),
                AllOf(HasSubstr("t.jsonl:4"), HasSubstr("key 'number' occurs twice")));
}

// The first release wrote version 2.
TEST(TraceFile, OfVersion2SaysWhatOneOfTodaySays) {
    Trace trace = traced("no-reply-key").trace;
    trace.complaints = {trace.promises.front().name + " was expected to hold and broke"};
    trace.promises.front().is_accused = true;
    const std::string today = write_trace(trace);
    std::string old = with(today, "\"trace\":6", "\"trace\":2");
    for (const std::string_view added :
         {"\"harm\":\"ANSWERED TWICE\",", "\"is_accused\":true,", "\"is_cost\":true,"})
        old = with(old, added, "");

    EXPECT_EQ(write_trace(read_trace(old, "old.jsonl")), today);
}

std::string released_trace(const std::string& name) {
    std::ostringstream text;
    text << std::ifstream(house::source_root() / "tests/released/traces" / name).rdbuf();
    return text.str();
}

TEST(TraceFile, OfAnOlderVersionGetsNodesAndMeanings) {
    for (const char* const name : {"no-reply-key.jsonl", "version-3-tiny.jsonl"}) {
        SCOPED_TRACE(name);
        const Trace trace = read_trace(released_trace(name), name);
        std::map<std::string, std::string> steps;
        std::map<std::string, TableChange> tables;
        std::uint64_t deliveries = 0;
        for (const TableChange& table : trace.tables) tables.emplace(table.title, table);
        for (const TraceStep& step : trace.steps) {
            steps[step.kind] = step.node + "/" + step.meaning;
            if (step.meaning == "delivered") ++deliveries;
            for (const TableChange& table : step.tables) tables.emplace(table.title, table);
        }
        EXPECT_EQ(steps["Added"], "redis/published");
        EXPECT_EQ(steps["Acknowledged"], "redis/settled");
        EXPECT_EQ(steps["ReplyStored"], "postgres/");
        EXPECT_EQ(steps["Sent"], "/");
        EXPECT_EQ(deliveries, trace.totals.at("delivered"));
        EXPECT_EQ(trace.broker_clock.at(0).node, "redis");
        const TableChange& pending = tables.at("pending list of workers in koda:runs");
        EXPECT_EQ(pending.node, "redis");
        EXPECT_THAT(pending.shows,
                    testing::ElementsAre("message", "text", "text", "instant", "age"));
        EXPECT_THAT(pending.not_compared, testing::ElementsAre("idle"));
        EXPECT_EQ(tables.at("table runs").node, "postgres");
        const TraceNeighbour& neighbour = trace.neighbours.at(0);
        EXPECT_GT(std::ranges::count(neighbour.shown, "published", &TraceStep::meaning), 0);
    }
}

TEST(TraceFile, OfVersion3HasItsLeasesInTheDatabase) {
    std::string old = released_trace("version-3-tiny.jsonl");
    constexpr std::string_view stored = "ReplyStored";
    old.replace(old.rfind(stored), stored.size(), "LeaseTaken");
    const Trace trace = read_trace(old, "old.jsonl");
    const auto lease = std::ranges::find(trace.steps, "LeaseTaken", &TraceStep::kind);
    ASSERT_NE(lease, trace.steps.end());
    EXPECT_EQ(lease->node, "postgres");
}

TEST(TraceFile, OfVersion4IsTakenAtItsWord) {
    const Trace trace = read_trace(
        with(released_trace("version-3-tiny.jsonl"), "\"trace\":3", "\"trace\":6"), "new.jsonl");
    for (const TraceStep& step : trace.steps) EXPECT_EQ(step.node + step.meaning, "");
}

TEST(Traces, SayWhichPromiseBrokeFirstOfThoseThatMatterMost) {
    const Trace trace = traced("crash-before-xack").trace;
    ASSERT_NE(trace.first_broken(), nullptr);
    EXPECT_EQ(trace.first_broken()->name, "work_is_executed_once");
    EXPECT_GE(trace.first_broken()->why.size(), 3u);
    EXPECT_EQ(traced("standard").trace.first_broken(), nullptr);
}

TEST(Traces, TellWhatBecameOfEachRun) {
    const Trace trace = traced("everything-at-once").trace;
    std::map<std::string, std::string> became;
    for (const TraceRun& run : trace.runs) became[run.run + " " + run.content] = run.status;
    EXPECT_EQ(became.count("run-0 healthy"), 0u) << "a number that no run has";
    EXPECT_EQ(became["run-1 healthy"], "done");
    EXPECT_EQ(became["run-4 poison"], "failed");
    std::uint64_t deliveries = 0;
    for (const TraceRun& run : trace.runs) deliveries += run.counts.at("deliveries");
    EXPECT_EQ(deliveries, trace.totals.at("delivered"));
}

}  // namespace trace_test
}  // namespace redeliver::reports
