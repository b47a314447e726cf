// What a reader sees of a finding: its steps, its rows and its place in the list. Files that were
// stored with other words still match.

#include "reports/tester/finding_words.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <deque>
#include <ranges>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "reports/tester/key_steps.h"
#include "reports/tester/row_words.h"
#include "tester/findings/aftermath.h"
#include "tester/findings/damage.h"
#include "tester/setup/case.h"
#include "tests/tester/located_trials.h"

namespace redeliver::tester {
namespace finding_words_test {

using model::Access;
using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;

/// Appends a step of message 1 and its event. Without `sql` it is a Redis command.
Step send(Record& record, const std::string& command, const std::string& sql = {},
          Access access = Access::writes, const std::string& service = "app") {
    Step step = {.command = command, .message = 1, .service = service};
    while (record.traits.contains(step)) ++step.occurrence;
    record.steps.push_back(step);
    record.traits[step] = {.is_for_broker = false, .access = access};
    record.events.push_back({.message = 1,
                             .what = command,
                             .service = service,
                             .server = sql.empty() ? "Redis" : "PostgreSQL",
                             .request = sql.empty() ? command : "'" + sql + "'",
                             .connection = 1});
    return step;
}

/// Appends a step at which the service is killed.
void kill_before(Record& record, const std::string& command, const std::string& sql = {}) {
    send(record, command, sql);
    record.fault_positions.push_back(record.steps.size());
    Event& event = record.events.back();
    event.kind = Event::Kind::crashed;
    event.fault = Fault::killed_before;
    event.what = "killed before: " + command;
}

StepLabels labels_for(const Record& record) {
    StepLabels labels;
    labels.add(record);
    return labels;
}

TEST(StepLabels, NameTheColumnsThatTellStatementsApart) {
    Record record;
    const Step first = send(record, "UPDATE letters", "update letters set position = 2, at = $1");
    const Step second = send(record, "UPDATE letters", "update letters set sent = 1, at = $1");
    kill_before(record, "UPDATE letters", "update letters set state = $1, at = $2");

    const StepLabels labels = labels_for(record);

    EXPECT_EQ(labels.of(first), "UPDATE letters (position)");
    EXPECT_EQ(labels.of(second), "UPDATE letters (sent)");
    EXPECT_EQ(labels.occurrence_of(second), 1U);
    EXPECT_EQ(labels.of(record.events[1]), "UPDATE letters (sent)");
    EXPECT_EQ(labels.of(record.events[2]), "killed before: UPDATE letters (state)");
    EXPECT_EQ(labels.sql(second), "update letters set sent = 1, at = $1");
}

TEST(StepLabels, LeaveOneStatementWithOtherValuesItsName) {
    Record record;
    send(record, "UPDATE letters", "update letters set position = 1");
    const Step again = send(record, "UPDATE letters", "update letters set position = 2");

    const StepLabels labels = labels_for(record);

    EXPECT_EQ(labels.of(again), "UPDATE letters");
    EXPECT_EQ(labels.occurrence_of(again), 2U);
}

TEST(StepLabels, CompareOnlyTheStatementsOfOneService) {
    Record record;
    const Step own = send(record, "UPDATE letters", "update letters set position = 1");
    send(record, "UPDATE letters", "update letters set sent = 1", Access::writes, "mailer");
    const Step command = send(record, "SET cursor");

    const StepLabels labels = labels_for(record);

    EXPECT_EQ(labels.of(own), "UPDATE letters");
    EXPECT_EQ(labels.of(command), "SET cursor");
    EXPECT_EQ(labels.sql(command), "");
}

std::string statement_of_fault_at(const std::string& sql) {
    Record record;
    kill_before(record, "UPDATE letters", sql);
    return statement_at_fault(record);
}

TEST(StatementAtFault, DependsOnColumnsAndNotOnValues) {
    const std::string stored = statement_of_fault_at("update letters set sent = 1 where id = 7");

    EXPECT_EQ(statement_of_fault_at("UPDATE letters\n  SET sent = 2 WHERE id = 81"), stored);
    EXPECT_NE(statement_of_fault_at("update letters set state = 1 where id = 7"), stored);
    EXPECT_EQ(statement_of_fault_at(""), "");
}

std::vector<std::string> key_steps_of(const Finding& finding) {
    std::vector<const Event*> events;
    events.reserve(finding.record.events.size());
    for (const Event& event : finding.record.events) events.push_back(&event);
    const std::vector<const Event*> chosen = reports::key_steps(finding, events);
    EXPECT_TRUE(std::ranges::is_sorted(chosen));
    std::vector<std::string> texts;
    texts.reserve(chosen.size());
    for (const Event* const event : chosen) texts.push_back(event->what);
    return texts;
}

TEST(KeySteps, HaveAReadOnlyIfItIsABound) {
    Finding finding;
    finding.shown_steps = {send(finding.record, "GET stock", {}, Access::reads)};
    send(finding.record, "GET settings", {}, Access::reads);
    send(finding.record, "SET stock");
    kill_before(finding.record, "XACK");

    EXPECT_THAT(key_steps_of(finding),
                ElementsAre("GET stock", "SET stock", "killed before: XACK"));
}

TEST(KeySteps, AreTwelveWithTheFaultTheBoundAndTheEnd) {
    Finding finding;
    finding.shown_steps = {send(finding.record, "SET mark")};
    for (int i = 1; i <= 20; ++i) send(finding.record, fmt::format("SET before-{}", i));
    kill_before(finding.record, "XACK");
    for (int i = 1; i <= 20; ++i) send(finding.record, fmt::format("SET after-{}", i));

    const std::vector<std::string> steps = key_steps_of(finding);

    EXPECT_EQ(steps.size(), 12U);
    EXPECT_THAT(steps, testing::IsSupersetOf({"SET mark", "SET before-20", "killed before: XACK",
                                              "SET after-1", "SET after-20"}));
}

TEST(KeySteps, AreNotCrowdedOutByOneThatRepeats) {
    Finding finding;
    send(finding.record, "SET order");
    for (int i = 1; i <= 30; ++i) send(finding.record, "INCR attempts");
    kill_before(finding.record, "XACK");

    EXPECT_THAT(key_steps_of(finding), Contains("SET order"));
}

const RowDifference seats = {
    .how = RowDifference::How::different,
    .table = "workshops",
    .cells = {{"seats_left", "old"}},
    .baseline = {{"seats_left", "old-1"}},
    .real = {.cells = {{"about", std::string(50, 'a')}, {"seats_left", "2"}, {"slug", "pottery"}},
             .expected = {{"seats_left", "1"}},
             .identity = {"slug"}}};

TEST(RowLine, StartsWithTheIdentityAndTheWrongCellHoweverLittleRoomItHas) {
    const std::string start = "different in workshops: slug=pottery seats_left=2 (should be 1)";
    for (std::size_t room = 0; room <= 140; ++room) {
        const std::string line = reports::row_line(seats, room);
        EXPECT_THAT(line, testing::StartsWith(start)) << room;
        EXPECT_LE(line.size(), std::max(room, (start + " …").size()));
    }
    EXPECT_EQ(reports::row_line(seats, 80), start + " …");
    EXPECT_EQ(reports::row_line(seats), start + " about=" + std::string(50, 'a'));
}

TEST(RowLine, KeepsTheRecipientOfAMissingMail) {
    const RowDifference mail = {
        .table = "mail",
        .real = {.cells = {{"body", std::string(200, 'b')}, {"to", "ann@shop.test"}},
                 .identity = {"to"}}};

    EXPECT_EQ(reports::row_line(mail, 40), "missing in mail: to=ann@shop.test …");
}

TEST(RowLine, ShowsWhereTwoLongValuesDiffer) {
    std::string common;
    for (int i = 1; i <= 20; ++i) common += "word ";

    EXPECT_THAT(
        reports::row_text({{"body", common + "paid"}}, {{"body", common + "due"}}, "should be"),
        testing::ContainsRegex(R"(word paid \(should be .*word due\))"));
}

TEST(RowLine, HasMarksOnlyForFiles) {
    EXPECT_EQ(reports::marked_row_line(seats), "different in workshops: seats_left=old");
    EXPECT_EQ(reports::table_text({.table = "workshops", .details = {seats}}),
              "workshops.seats_left is 2, and should be 1");
}

class BugsOf : public testing::Test {
protected:
    /// Adds a confirmed finding, which `bugs` calls `name`.
    reports::FindingReport& add(const std::string& name, Promise promise) {
        findings.push_back(
            {.breach = {promise, 1}, .plan = {}, .tries = 1, .hits = 1, .record = {}});
        return reported.emplace_back(
            reports::FindingReport{.finding = &findings.back(), .key = name});
    }

    /// The same with a window that opens at `line`.
    void add(const std::string& name, const Harm& harm, const std::string& operation,
             std::uint32_t line) {
        add(name, harm.kind).source = {{"A", {"app.py", line}}};
        Tried tried =
            located_trials::trial(located_trials::course_of("app", {"A", "B"}), 1, {harm});
        tried.operation = operation;
        const WindowGroup group = window_groups({tried}).at(0);
        findings.back().window_id = group.id;
        findings.back().windows = group.windows;
    }

    std::vector<std::string> bugs() const {
        std::vector<std::string> names;
        for (const reports::Bug& bug : reports::bugs_of(reported)) {
            names.push_back(bug.first->key);
            for (const reports::FindingReport* const other : bug.others)
                names.back() += ", also " + other->key;
        }
        return names;
    }

    std::deque<Finding> findings;
    std::vector<reports::FindingReport> reported;
};

TEST_F(BugsOf, ListsLostThenRepeatedThenOtherThenUnconfirmed) {
    add("unconfirmed", Promise::none_half_done);
    findings.back().hits = 0;
    add("different", Promise::none_different);
    add("twice", Promise::none_twice);
    add("stuck", Promise::none_stuck);
    add("lost", Promise::none_lost);

    EXPECT_THAT(bugs(), ElementsAre("lost", "twice", "different", "stuck", "unconfirmed"));
}

TEST_F(BugsOf, ListsAnUnconfirmedViolationWhereItsDamageIsShown) {
    add("confirmed", located_trials::lost("orders"), "POST /a", 10);
    add("echo", located_trials::lost("orders", "status"), "POST /a", 20);
    findings.back().hits = 0;
    add("news", located_trials::lost("refunds"), "POST /a", 30);
    findings.back().hits = 0;

    EXPECT_THAT(bugs(), ElementsAre("confirmed, also echo", "news"));
}

TEST_F(BugsOf, AreNamedInTheNoteOnMissingSourceLines) {
    add("with a line", located_trials::twice("mail"), "", 10);
    add("without", located_trials::lost("orders"), "", 20);
    reported.back().why_no_source = "no source lines";

    EXPECT_THAT(reports::finding_notes(reported), ElementsAre("finding B has no source lines"));
}

TEST(Observations, NameAStoredTimeThatOnlyTheTrialHasNotReached) {
    const auto with_retry_at = [](const char* time) {
        TrialWrites data = {.writes = {{.place = "jobs", .after = Row{{"run_at", time}}}},
                            .ended = std::chrono::sys_days(std::chrono::year(2027) / 1 / 1)};
        Record record;
        record.application.emplace().writes = std::make_shared<const TrialWrites>(std::move(data));
        return record;
    };
    const Record later = with_retry_at("2027-01-01 22:00:00+00");
    const auto seen_beside = [&](const Record& baseline) {
        return observations_of({{Promise::none_lost, 1}, {}, later, baseline, {}});
    };

    EXPECT_THAT(seen_beside(with_retry_at("2026-12-31 22:00:00+00")),
                ElementsAre(testing::StartsWith("jobs.run_at is set to 22 hours after")));
    EXPECT_THAT(seen_beside(later), testing::IsEmpty());
}

TEST(DamageOfRows, IsNoLossIfTheWriteHasGoneIntoAnotherRow) {
    using How = RowDifference::How;
    const RowDifference too_low = {
        .how = How::different,
        .real = {.expected = {{"total", "2"}}, .writes = RealValues::Writes::too_few}};
    const auto kinds_of = [](const std::vector<RowDifference>& rows) {
        Record trial;
        trial.application.emplace().differences = {{.table = "visits", .details = rows}};
        std::vector<Breach> breaches = {{Promise::none_different, 1}};
        describe_damage(breaches, trial, {});
        return breaches.front().damage | std::views::transform(&Harm::kind) |
               std::ranges::to<std::set>();
    };

    EXPECT_THAT(kinds_of({too_low}), ElementsAre(Promise::none_lost));
    EXPECT_THAT(kinds_of({too_low, {.how = How::extra}}), ElementsAre(Promise::none_different));
}

TEST_F(BugsOf, ListsARepeatedMailBeforeALostRecord) {
    add("record", located_trials::lost("notices"), "", 10);
    add("mail", located_trials::twice("mail"), "", 20);

    EXPECT_THAT(bugs(), ElementsAre("mail", "record"));
}

TEST_F(BugsOf, MergesOperationsOnlyIfTheirGapOpensAtOneLine) {
    add("A", located_trials::lost("orders"), "POST /a", 10);
    add("B", located_trials::lost("orders"), "POST /b", 20);
    add("C", located_trials::lost("refunds"), "POST /c", 10);

    EXPECT_THAT(bugs(), ElementsAre("A, also C", "B"));
}

TEST(HalfDoneLine, StillAcceptsAFailedRequestThatHasRepeatedARow) {
    const KnownBreaches known("version 11\nHALF DONE  answer lost  POST /mail in app\n",
                              "known.txt");
    const TrialPlan plan = {
        .fault = PlannedFault{{.command = "POST /mail", .message = 1, .service = "app"},
                              Fault::answer_lost}};
    const Breach failed = {.promise = Promise::none_twice, .message = 1, .ending = {true}};

    EXPECT_TRUE(known.has(failed, plan));
    EXPECT_THAT(known.unmatched({{failed, plan}}), testing::IsEmpty());
    EXPECT_FALSE(known.has({.promise = Promise::none_twice, .message = 1}, plan));
}

TEST(CaseWithStatement, IsReadAsItWasWritten) {
    Case stored = {.setup = {},
                   .fault = PlannedFault{{"UPDATE letters", 1}, Fault::killed_before},
                   .breach = {Promise::none_lost, 1}};
    EXPECT_THAT(write_case(stored), Not(HasSubstr("statement")));

    stored.statement = "update letters set position where id";

    EXPECT_THAT(write_case(stored), HasSubstr("\"statement\""));
    EXPECT_EQ(read_case(write_case(stored), "case.json"), stored);
}

}  // namespace finding_words_test
}  // namespace redeliver::tester
