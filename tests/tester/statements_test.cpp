// What statements of SQL are called as steps of the protocol.

#include "tester/evidence/messages/statements.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace redeliver::tester {
namespace statements_test {

using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;

TEST(StatementName, IsWhatItDoesToWhichTable) {
    EXPECT_EQ(statement_name("insert into payments (order_id) values ('o-1')"), "INSERT payments");
    EXPECT_EQ(statement_name("select 1 from users where id = $1 for update"), "SELECT users");
    EXPECT_EQ(statement_name("UPDATE ONLY shop.stock SET n = n - 1"), "UPDATE shop.stock");
    EXPECT_EQ(statement_name("delete from \"Cart\""), "DELETE Cart");
    EXPECT_EQ(statement_name("select 1"), "SELECT");
    EXPECT_EQ(statement_name("select finish_job($1)"), "SELECT finish_job");
    EXPECT_EQ(statement_name("select count(*) from jobs"), "SELECT jobs");
    EXPECT_EQ(statement_name("start transaction read write"), "BEGIN");
    EXPECT_EQ(statement_name("END"), "COMMIT");
    EXPECT_EQ(statement_name(""), "");
}

TEST(StatementName, IsNotTakenFromTextsAndComments) {
    EXPECT_EQ(statement_name("-- delete from a;\n/* commit; */ select ';commit' from b"),
              "SELECT b");
    EXPECT_EQ(statement_name("do $$ begin; commit; $$"), "DO");
    EXPECT_EQ(statement_name("do $body$ begin; commit; $body$"), "DO");
    EXPECT_EQ(statement_name(R"(select E'it\'s; commit' from b)"), "SELECT b");
}

TEST(StatementName, IsOfSeveralWhatMattersMost) {
    EXPECT_EQ(statement_name("begin; select 1 from a; insert into b values (1)"), "INSERT b");
    EXPECT_EQ(statement_name("set lock_timeout = 5; insert into b values (1)"), "INSERT b");
    EXPECT_EQ(statement_name("begin; insert into b values (1); commit"), "COMMIT");
    EXPECT_EQ(statement_name("with old as (select 1 from a) insert into b select 1 from old"),
              "INSERT b");
}

constexpr const char* quoted_schema = R"(insert into "public"."paid" values ($1))";
constexpr const char* locking_read =
    "with job as (select id from jobs for update skip locked) select id from job";

TEST(StatementName, ReadsQuotedSchemasAndRowLocks) {
    EXPECT_EQ(statement_name(quoted_schema), "INSERT public.paid");
    EXPECT_EQ(statement_name(locking_read), "SELECT jobs");
}

constexpr const char* qualified_star = R"(select "plans".* from "plans")";
constexpr const char* from_subquery = "select count(*) from (select id from plans) as p";
constexpr const char* from_with = "with cheap as (select id from plans) select id from cheap";

TEST(StatementName, HasTheFirstTableThatAQueryReads) {
    EXPECT_EQ(statement_name(qualified_star), "SELECT plans");
    EXPECT_EQ(statement_name("select p.*, o.* from plans p join orders o on true"), "SELECT plans");
    EXPECT_EQ(statement_name(from_subquery), "SELECT plans");
    EXPECT_EQ(statement_name("select exists (select 1 from plans)"), "SELECT plans");
    EXPECT_EQ(statement_name(from_with), "SELECT plans");
}

TEST(StatementName, HasTheTableOfTheQueryBehindAWithClause) {
    EXPECT_EQ(statement_name("with t as (select post from tags) select * from posts left join t"),
              "SELECT posts");
    EXPECT_EQ(statement_name("with t (post) as (select 1 from tags) select * from (table t) u"),
              "SELECT tags");
}

TEST(StatementName, DoesNotTakeTheArgumentOfAFunctionForATable) {
    EXPECT_EQ(statement_name("select extract(epoch from due) from jobs"), "SELECT jobs");
    EXPECT_EQ(statement_name("select extract(epoch from due) from (select due from jobs) j"),
              "SELECT jobs");
    EXPECT_THAT(statement_name("select extract(epoch from now())"), Not(HasSubstr("now")));
}

TEST(StatementColumns, AreThoseThatAnUpdateSets) {
    EXPECT_THAT(statement_columns("update letters set position = 2 where id = $1"),
                ElementsAre("position"));
    EXPECT_THAT(
        statement_columns(R"(UPDATE "letters" SET "sent" = sent + 1, "state" = 'a, b = c')"),
        ElementsAre("sent", "state"));
    EXPECT_THAT(statement_columns("update a set n = (select max(n) from b where k = 1), m = 0"),
                ElementsAre("n", "m"));
}

TEST(StatementColumns, AreThoseThatAnInsertLists) {
    EXPECT_THAT(statement_columns("insert into letters (name, state) values ($1, 'open')"),
                ElementsAre("name", "state"));
    EXPECT_THAT(statement_columns("insert into letters values ($1, 'open')"), IsEmpty());
}

TEST(StatementColumns, AreOtherwiseThoseThatTheConditionCompares) {
    EXPECT_THAT(statement_columns("select name from letters l where l.state = $1 and due < now() "
                                  "order by id limit 1"),
                ElementsAre("state", "due"));
    EXPECT_THAT(statement_columns("delete from letters where id in (1, 2) and sent is null"),
                ElementsAre("id", "sent"));
}

TEST(StatementColumns, AreNoneIfTheTextEndsBeforeThem) {
    for (const char* const sql :
         {"", "commit", "select * from a", "update a set", "insert into a ("})
        EXPECT_THAT(statement_columns(sql), IsEmpty()) << sql;
}

TEST(Query, IsToldFromACommandOfTheShell) {
    EXPECT_TRUE(is_query("select order_id from payments"));
    EXPECT_TRUE(is_query("WITH a AS (SELECT 1) SELECT * FROM a"));
    EXPECT_FALSE(is_query("cat done.txt"));
    EXPECT_FALSE(is_query("psql -Atc 'select order_id from payments'"));
}

}  // namespace statements_test
}  // namespace redeliver::tester
