#include "tester/effects/additions.h"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tester/effects/shared_total.h"
#include "tester/endings/job_libraries.h"

namespace redeliver::tester {
namespace {

/// Each outcome is a command tag, `ERROR`, or the status of a ReadyForQuery.
std::string committed_by(PostgresCommits& connection, const std::string& sql,
                         const std::vector<std::string>& outcomes) {
    model::Response reply;
    for (const std::string& outcome : outcomes) {
        const std::string body = outcome.size() == 1 ? outcome : outcome + '\0';
        reply.bytes += outcome.size() == 1 ? 'Z' : outcome == "ERROR" ? 'E' : 'C';
        reply.bytes += std::string(3, '\0') + static_cast<char>(body.size() + 4) + body;
    }
    constexpr std::array words = {"adds", "overwrites", "removes", "clears"};
    std::string text;
    for (const CommittedWrite& write :
         connection.after({.shape = {"name", sql}, .texts = {sql}}, reply))
        text += fmt::format("{} {} {};", write.key, words.at(static_cast<std::size_t>(write.kind)),
                            write.count);
    return text;
}

std::string committed_by(const std::string& sql, const std::string& tag) {
    PostgresCommits connection;
    return committed_by(connection, sql, {tag, "I"});
}

TEST(Additions, AStatementAddsIfItBuildsOnTheOldValue) {
    EXPECT_EQ(committed_by("update b set at = now(), cents = cents + 5", "UPDATE 2"), "b adds 1;");
    EXPECT_EQ(committed_by(R"(UPDATE "b" SET "cents" = ("b"."cents" - $1))", "UPDATE 1"),
              "b adds 1;");
    EXPECT_EQ(committed_by("update b set cents = 7, at = 1800000000 where id = id + 1", "UPDATE 1"),
              "b overwrites 1;");
    EXPECT_EQ(committed_by("update b set cents = cents + 5", "UPDATE 0"), "");
    EXPECT_EQ(committed_by("select * from b for update", "SELECT 1"), "");
}

TEST(Additions, OnlySmallNumbersTellTwoUpdatesApart) {
    const auto numbers = [](const std::string& sql) {
        const model::Response reply = {.bytes = std::string("C\0\0\0\15UPDATE 1\0Z\0\0\0\5I", 20)};
        return PostgresCommits()
            .after({.shape = {"name", sql}, .texts = {sql}}, reply)
            .at(0)
            .numbers;
    };
    const std::string first = numbers("update b set cents = 7, at = 1800000000, day = '2027 1'");
    EXPECT_EQ(numbers("update b set cents = 7, at = 1800000001, day = '2027 2'"), first);
    EXPECT_NE(numbers("update b set cents = 14, at = 1800000000, day = '2027 1'"), first);
}

TEST(Additions, AnUpsertIsJudgedByItsAssignments) {
    const std::string upsert = "insert into b values ('a') on conflict (id) do update set ";
    EXPECT_EQ(committed_by(upsert + "n = b.n + excluded.n", "INSERT 0 1"), "b adds 1;");
    EXPECT_EQ(committed_by(upsert + "n = excluded.n + excluded.m", "INSERT 0 1"),
              "b overwrites 1;");
    EXPECT_EQ(committed_by("insert into b values (1), (2)", "INSERT 0 2"), "b adds 2;");
    EXPECT_EQ(committed_by("with new as (insert into p values (1) returning 1) "
                           "update b set n = n + 1 from new",
                           "UPDATE 1"),
              "b adds 1;");
}

TEST(Additions, OnlyWhatIsCommittedCounts) {
    PostgresCommits db;
    EXPECT_EQ(committed_by(db, "begin; insert into a values (1)", {"BEGIN", "INSERT 0 1", "T"}),
              "");
    EXPECT_EQ(committed_by(db, "savepoint s; insert into b values (1); insert into b values (1)",
                           {"SAVEPOINT", "INSERT 0 1", "ERROR", "E"}),
              "");
    EXPECT_EQ(committed_by(db, "ROLLBACK TO SAVEPOINT s", {"ROLLBACK", "T"}), "");
    EXPECT_EQ(committed_by(db, "commit", {"COMMIT", "I"}), "a adds 1;");
    EXPECT_EQ(
        committed_by(db, "insert into a values (1); select 1/0", {"INSERT 0 1", "ERROR", "I"}), "");
    EXPECT_EQ(committed_by(db, "begin; insert into a values (1); rollback",
                           {"BEGIN", "INSERT 0 1", "ROLLBACK", "I"}),
              "");
}

TEST(Additions, ALockInRedisIsNone) {
    EXPECT_THAT(writes_of({.words = {"SET", "lock", "17", "NX"}}), testing::IsEmpty());
    EXPECT_THAT(writes_of({.words = {"SADD", "paid", "o-1"}}), testing::IsEmpty());
    EXPECT_EQ(writes_of({.words = {"SET", "total", "17"}}).at(0).numbers, "17 ");
    EXPECT_EQ(writes_of({.words = {"RPUSH", "log", "a"}}).at(0).kind, CommittedWrite::Kind::adds);
}

TEST(SharedTotal, CountsMultiplesOfTheFirstAmount) {
    SharedTotal total;
    total.begin(100);
    total.set(90.1);
    total.learn_amount();
    total.begin(90.1);
    EXPECT_EQ(total.additions(), 0U);
    total.set(70.3);
    EXPECT_EQ(total.additions(), 2U);
    total.set(75);
    EXPECT_EQ(total.additions(), std::nullopt);
    EXPECT_EQ(only_number_in("5\n6\n"), std::nullopt);
}

std::string libraries_with(const std::set<std::string>& places) {
    ColumnRoles roles;
    recognise_libraries(places, roles);
    std::string names;
    for (const JobLibrary* const library : roles.libraries) names += library->name;
    return names;
}

TEST(JobLibraries, NeedSeveralSigns) {
    for (const char* const place : {"Redis stat:processed", "Redis rq:job:*", "Redis bull:*:id",
                                    "Redis unacked", "Redis arq:queue", "workflow_status"})
        EXPECT_EQ(libraries_with({place, "orders"}), "") << place;
    EXPECT_EQ(libraries_with({"Redis stat:processed", "Redis stat:failed"}), "");
    EXPECT_EQ(libraries_with({"Redis bull:angus:id", "Redis bull:angus:events"}), "");
    EXPECT_EQ(libraries_with({"Redis stat:processed", "Redis queues", "Redis processes"}),
              "Sidekiq");
    EXPECT_EQ(libraries_with({"Redis asynq:{pay}:t:*", "Redis asynq:{pay}:pending"}), "asynq");
    EXPECT_EQ(libraries_with({"Redis bull:pay:id", "Redis bull:pay:wait"}), "Bull");
    EXPECT_EQ(libraries_with({"Redis bull:pay:id", "Redis bull:pay:wait", "Redis bull:pay:events"}),
              "BullMQ");
}

}  // namespace
}  // namespace redeliver::tester
