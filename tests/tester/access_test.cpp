// Which requests only read.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tester/campaign/stored/evidence_migration.h"
#include "tester/evidence/messages/statements.h"
#include "tester/evidence/values/job_libraries.h"
#include "tester/setup/setup.h"

namespace redeliver::tester {
namespace access_test {

using model::Access;
using testing::ElementsAre;
using testing::IsEmpty;

TEST(StatementAccess, ReadsOnlyIfEveryCallIsKnown) {
    for (const char* const sql :
         {"select count(*), pg_catalog.max(n) from t where id in (1, 2) and x = (select 1)",
          "with a(n) as (select 1) select * from a for update", "select n::numeric(8, 2) from t",
          "select * from (values (1)) as v(n)", "BEGIN", "rollback", "show all", ""})
        EXPECT_EQ(statement_access(sql), Access::reads) << sql;
    for (const char* const sql :
         {"select credit($1)", "select * from credit($1)", "call pay(1)", "do $$ begin end $$",
          "select 1 into t", "lock t", "vacuum", "select 1; execute plan(1)"})
        EXPECT_EQ(statement_access(sql), Access::unknown) << sql;
}

TEST(StatementAccess, KnowsEachFormOfAWrite) {
    for (const char* const sql :
         {"insert into t values (1)", "merge into t using s on true when matched then delete",
          "with u as (update t set n = 1 returning n) select n from u", "copy t from stdin",
          "replace into t values (1)", "begin; delete from t"})
        EXPECT_EQ(statement_access(sql), Access::writes) << sql;
    EXPECT_EQ(statement_access("update t set n = 1; commit"), Access::commits);
}

TEST(StatementAccess, LocksRowsThatExist) {
    EXPECT_TRUE(locks_rows("select 1 from t for no key update"));
    EXPECT_TRUE(locks_rows("delete from t"));
    EXPECT_FALSE(locks_rows("insert into t values (1) on conflict (id) do update set n = 1"));
    EXPECT_FALSE(locks_rows("select 'update' from t"));
}

TEST(OlderEvidence, GetsTheAccessOfEachStepFromItsName) {
    Record record;
    for (const char* const name : {"SELECT a", "UPDATE a", "COMMIT"})
        record.traits[{name}] = {.server = "MySQL"};
    migrate(record, 6);
    EXPECT_EQ(record.traits[{"SELECT a"}].access, Access::reads);
    EXPECT_EQ(record.traits[{"COMMIT"}].access, Access::commits);
    EXPECT_TRUE(record.traits[{"UPDATE a"}].may_write_rows());
    EXPECT_TRUE(record.traits[{"UPDATE a"}].locks_rows);
}

std::vector<std::string_view> libraries_in(const std::set<std::string>& places) {
    ColumnRoles roles;
    recognise_libraries(places, roles);
    std::vector<std::string_view> names;
    names.reserve(roles.libraries.size());
    for (const JobLibrary* const library : roles.libraries) names.push_back(library->name);
    return names;
}

TEST(JobLibraries, AreRecognisedOnlyByWholeNames) {
    EXPECT_THAT(libraries_in({"river_job", "river_queue"}), ElementsAre("River"));
    EXPECT_THAT(libraries_in({"jobs.river_job", "jobs.river_leader"}), ElementsAre("River"));
    // Each name of each library, with a letter in front of it, and some ordinary names.
    std::set<std::string> places = {"celery_order_taskresult", "Redis celery-sticks-meta-1",
                                    "Redis mytaskiq", "jobs", "queue"};
    for (const JobLibrary& library : every_job_library())
        for (const std::string& sign : library.signs) {
            const std::size_t start = sign.starts_with("Redis ") ? 6
                                      : sign.starts_with("*.")   ? 2
                                                                 : 0;
            places.insert(replaced(std::string(sign).insert(start, "d"), "*", "x"));
        }
    EXPECT_THAT(libraries_in(places), IsEmpty());
}

}  // namespace access_test
}  // namespace redeliver::tester
