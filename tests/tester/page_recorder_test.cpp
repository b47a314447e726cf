#include "tester/trial/state/page_recorder.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fmt/format.h>

#include "model/protocol.h"

namespace redeliver::tester {
namespace page_recorder_test {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::Field;
using testing::HasSubstr;

TEST(PageRecorder, CutsLargeTablesButKeepsTheRowsOfTheTrial) {
    model::Table table{"list jobs", {{"item"}}, {{"job o-7"}}};
    for (int i = 0; i < 1000; ++i) table.rows.push_back({fmt::format("{}{:1000}", i, "")});
    PageRecorder recorder;
    const auto kept = recorder.keep({table}, {"o-7"});
    ASSERT_EQ(kept->size(), 2U);
    EXPECT_EQ(kept->front().rows.size(), PageRecorder::most_rows);
    EXPECT_THAT(kept->front().rows.front(), ElementsAre("job o-7"));
    EXPECT_EQ(kept->front().rows.back().front().size(), PageRecorder::longest_cell + 3);
    EXPECT_THAT(kept->back().rows, ElementsAre(ElementsAre("rows of list jobs", "951")));

    for (int i = 0; i < 200; ++i) recorder.keep(*kept, {});
    EXPECT_FALSE(recorder.has_room_for_tables());
}

TEST(PageRecorder, KeepsWholeLinesOfThisTrialUpToALimit) {
    const auto log = std::make_shared<WorkerLog>("worker-1");
    Record record;
    record.logs = {log};
    PageRecorder recorder;
    log->append("an earlier trial\n");
    recorder.skip_output(record);
    log->append("\x1b[31mone\x1b[0m\r\ntw");
    recorder.read_output(record, 1us);
    log->append("o\n");
    recorder.flush_output(record, 2us);
    EXPECT_THAT(record.output,
                ElementsAre(Field(&OutputLine::text, "one"), Field(&OutputLine::text, "two")));

    for (int i = 0; i < 100; ++i) log->append("retrying\n");
    log->append("the cause\n");
    recorder.flush_output(record, 3us);
    const std::size_t note = 2 + PageRecorder::most_lines_in_a_row;
    ASSERT_EQ(record.output.size(), note + 1 + PageRecorder::last_lines_in_a_row);
    EXPECT_THAT(record.output[note].text, HasSubstr("left out 66 of"));
    EXPECT_EQ(record.output.back().text, "the cause");
}

TEST(TablesOfPlaces, GiveEveryRowAKeyOfItsOwn) {
    const model::Place list = {
        .kind = model::Place::Kind::list, .name = "jobs", .items = {{.text = "a"}, {.text = "a"}}};
    const std::vector<model::Table> tables = model::tables_of_places({list});
    ASSERT_EQ(tables.size(), 1U);
    EXPECT_EQ(tables.front().title, "list jobs");
    EXPECT_THAT(tables.front().rows, ElementsAre(ElementsAre("a"), ElementsAre("a (copy 2)")));
}

}  // namespace page_recorder_test
}  // namespace redeliver::tester
