// What the lines of older accept files, and the steps of older cases, mean today.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include <fmt/format.h>

#include "tester/setup/accept/accept_migration.h"
#include "tester/setup/accept/known.h"
#include "tester/setup/case.h"

namespace redeliver::tester {
namespace migration_test {

using testing::ElementsAre;
using testing::IsEmpty;

/// Whether a line about `written`, in a file that starts with `version`, accepts this step. The
/// file that is written from it must agree.
bool accepts(const std::string& version, const std::string& written, const Step& step) {
    const KnownBreaches known(fmt::format("{}\nLOST  paused  {} # ours", version, written), "a");
    const Breach lost = {Promise::none_lost, 1};
    const TrialPlan plan = {.fault = PlannedFault{step, Fault::paused}};
    EXPECT_EQ(KnownBreaches(known.text(), "b").has(lost, plan), known.has(lost, plan));
    return known.has(lost, plan);
}

TEST(AcceptMigration, AnOldNameMatchesTheStepsThatHadIt) {
    EXPECT_TRUE(accepts("", "EXEC", {"EXEC (INCR DEL)"}));
    EXPECT_TRUE(accepts("", "EVALSHA", {"EVAL (SET)"}));
    EXPECT_TRUE(accepts("", "EVAL Move job to", {"EVAL (Move job to finished ...)"}));
    EXPECT_TRUE(accepts("", "EVAL local id KEYS", {"EVAL (SADD)"}));
    EXPECT_TRUE(accepts("", "INSERT public", {"INSERT public.paid"}));
    EXPECT_TRUE(accepts("", "POST /orders/4711", {"POST /orders/{id}"}));
    EXPECT_TRUE(accepts("version 7", "BRPOP mail", {"BRPOP default"}));
    EXPECT_TRUE(accepts("version 11", "SELECT", {"SELECT"}));
    EXPECT_TRUE(
        accepts("version 11", "SELECT in app", {.command = "SELECT plans", .service = "app"}));
    EXPECT_TRUE(accepts("version 12", "POST /charges", {"POST pay.test/charges"}));
    EXPECT_TRUE(accepts("version 12", "POST /charges", {"POST /charges"}));
}

TEST(AcceptMigration, AnOldNameMatchesNoOtherStep) {
    EXPECT_FALSE(accepts("", "EXEC", {"EXECUTE plan"}));
    EXPECT_FALSE(accepts("", "EVAL Move job to", {"EVAL (Add job)"}));
    EXPECT_FALSE(accepts("", "INSERT public", {"INSERT publications"}));
    EXPECT_FALSE(accepts("", "SELECT", {"SELECT plans"}));
    EXPECT_FALSE(accepts("version 12", "SELECT", {"SELECT plans"}));
    EXPECT_FALSE(accepts("version 11\nversion 12", "SELECT", {"SELECT plans"}));
    EXPECT_FALSE(accepts("version 12", "BRPOP mail", {"BRPOP default"}));
    EXPECT_FALSE(
        accepts("version 11", "SELECT in app", {.command = "SELECT plans", .service = "web"}));
    EXPECT_FALSE(accepts("version 12", "POST /charges", {"POST pay.test/v1/charges"}));
    EXPECT_FALSE(accepts("version 13", "POST /charges", {"POST pay.test/charges"}));
}

TEST(AcceptMigration, AStarThatStandsForAnIdBecomesNoPattern) {
    EXPECT_TRUE(accepts("version 12", "SET *", {"SET *"}));
    EXPECT_FALSE(accepts("version 12", "SET *", {"SET balance"}));
    EXPECT_FALSE(accepts("version 13", "SET order:*", {"SET order:total"}));
    EXPECT_TRUE(accepts("version 13", "SET *", {"SET balance"}));

    KnownBreaches known;
    known.add({Promise::none_lost, 1}, {.fault = PlannedFault{{"SET *"}, Fault::paused}});
    EXPECT_THAT(known.text(), testing::EndsWith("LOST  paused  SET \\*\n"));
}

TEST(AcceptMigration, ALabelKeepsOnlyTheDamageThatItHasNamed) {
    const auto has = [](int version, const Breach& breach) {
        return KnownBreaches(fmt::format("version {}\nHALF DONE  paused  XACK", version), "a")
            .has(breach, {.fault = PlannedFault{{"XACK"}, Fault::paused}});
    };
    const Breach repeated = {.promise = Promise::none_twice, .ending = {.has_failed = true}};
    const Breach stranded = {.promise = Promise::none_stuck, .is_stranded = true};
    EXPECT_TRUE(has(11, repeated));
    EXPECT_FALSE(has(12, repeated));
    EXPECT_FALSE(has(11, {Promise::none_twice}));
    EXPECT_TRUE(has(5, stranded));
    EXPECT_FALSE(has(7, stranded));
    EXPECT_FALSE(has(5, {Promise::none_stuck}));
}

TEST(AcceptMigration, AnEndingKeepsItsForeignKeysAndLosesAJobLibrarysRows) {
    const auto has = [](int version, const std::string& order) {
        const KnownBreaches known(fmt::format("version {}\nending  the request succeeds\n"
                                              "  extra in payments: parent=7\n"
                                              "  extra in pgboss.job: name=mail\n",
                                              version),
                                  "a");
        const RowDifference row = {
            .how = RowDifference::How::extra, .table = "payments", .cells = {{"parent", order}}};
        return KnownBreaches(known.text(), "b")
            .has({.promise = Promise::none_twice, .ending = {.rows = {row}}}, {});
    };
    EXPECT_TRUE(has(7, "<new orders>"));
    EXPECT_TRUE(has(7, "7"));
    EXPECT_FALSE(has(7, "8"));
    EXPECT_TRUE(has(8, "7"));
    EXPECT_FALSE(has(8, "<new orders>"));
    EXPECT_FALSE(has(9, "7"));
}

TEST(AcceptMigration, KeepsCommentsAndLineEnds) {
    const std::string migrated = migrated_accept_file(
        "\xEF\xBB\xBFVersion 2 # ours\r\n\r\n  LOST paused  EXEC # why\r\n# EXEC");
    EXPECT_EQ(migrated,
              "\xEF\xBB\xBFversion 13 # ours\r\n\r\n  LOST paused  EXEC * # why\r\n# EXEC");
    EXPECT_EQ(migrated_accept_file(migrated), migrated);
}

Case case_at(const std::string& version, const std::string& command) {
    return read_case(fmt::format(R"({{{} "breach": {{"what": "LOST", "message": 1}}, "fault":
        {{"kind": "paused", "command": "{}", "message": 1, "occurrence": 2}}}})",
                                 version, command),
                     "case.json");
}

TEST(CaseMigration, AnOldNameBecomesAPattern) {
    const Case transaction = case_at(R"("worker_case": 1,)", "EXEC");
    EXPECT_EQ(transaction.fault.value().at, (Step{"EXEC *", 1, 2}));
    EXPECT_THAT(transaction.patterns, ElementsAre(0));
    EXPECT_EQ(read_case(write_case(transaction), "again.json"), transaction);
    // Only some queries had this name, so the stored occurrence says nothing.
    EXPECT_EQ(case_at(R"("worker_case": 15,)", "SELECT").fault.value().at,
              (Step{"SELECT *", 1, 0}));
}

TEST(CaseMigration, ACaseWithoutAVersionIsOfTheNewest) {
    for (const char* const version : {"", R"("worker_case": 16,)"})
        EXPECT_THAT(case_at(version, "SELECT").patterns, IsEmpty());
}

}  // namespace migration_test
}  // namespace redeliver::tester
