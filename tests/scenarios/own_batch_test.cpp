// Batches, cached statements and the steps of rows, in a redeliver::System with a workload.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <array>
#include <functional>
#include <limits>
#include <stdexcept>

#include "explore/shrink/breakage.h"
#include "explore/trial/trial.h"
#include "model/database/statements/sql.h"
#include "scenarios/own/database.h"
#include "scenarios/own/own_kind.h"
#include "scenarios/own/sql_cache.h"

namespace redeliver::own {
namespace own_batch_test {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::HasSubstr;
using Values = std::vector<SqlValue>;

constexpr std::string_view marks_table =
    "CREATE TABLE marks (id varchar(9) PRIMARY KEY, n bigint, at timestamptz, note text)";
constexpr std::string_view mark = "INSERT INTO marks (id) VALUES ($1)";
constexpr std::string_view mark_once = "INSERT INTO marks (id) VALUES ($1) ON CONFLICT DO NOTHING";

struct Marked {};

/// Runs a script once, as the sender of the one message `order-1`.
struct Scripted : System {
    using Script = std::function<void(Database&)>;
    Database database;

    Scripted(const Script& script, DatabaseOptions options)
        : database(*this, marks_table, options) {
        workload("order-", "sender", [this, script, has_run = false] mutable {
            while (next_arrival())
                if (!std::exchange(has_run, true)) script(database);
        });
        counts_as<Marked>("marks");
        at_most_once<Marked>();
    }
};

struct Ran {
    std::string thrown;
    std::string duplicate;
    std::vector<std::string> rows;  ///< As timelines show them.
};

Ran run(const Scripted::Script& script, DatabaseOptions options = {}) {
    bool has_run = false;
    const Scripted::Script watched = [&](Database& database) {
        has_run = true;
        script(database);
    };
    const OwnKind kind("scripted", [&] { return std::make_unique<Scripted>(watched, options); });
    const scenarios::Scenario story = kind.story().value();
    const scenarios::Plan plan{.messages = {scenarios::Message{}}, .faults = {}};
    explore::TrialRunner runner;
    const auto result = runner.run(story, plan, 1, explore::Level::everything);
    EXPECT_TRUE(has_run);
    EXPECT_EQ(runner.run(story, plan, 1, explore::Level::fingerprint).fingerprint,
              result.fingerprint);
    Ran ran{.thrown = verdict_of(result, "nobody_throws").evidence,
            .duplicate = verdict_of(result, "marked_at_most_once").evidence,
            .rows = {}};
    for (const sim::Step& step : result.recording->steps) {
        const model::Line line = model::StepContext{*result.recording, step}.line();
        const std::string what = line.what.substr(0, line.what.find(" (Marked)"));
        if (what.ends_with("row in marks")) ran.rows.push_back(what + ": " + line.detail);
    }
    return ran;
}

/// Another process inserts this id at once, and ends its transaction after half a second.
void hold(Database& database, std::string_view id, std::string_view ending) {
    System::spawn([&database, id, ending] {
        DatabaseClient client = database.client();
        client.query("BEGIN");
        client.query(mark, {id});
        System::sleep_for(500ms);
        client.query(ending);
    });
    System::sleep_for(100ms);
}

TEST(OwnSql, CountsAllRowsWhateverTheLimit) {
    const Ran ran = run([](Database& database) {
        DatabaseClient client = database.client();
        for (const char* const id : {"a", "b", "c"}) client.query(mark, {id});
        EXPECT_EQ(client.query("SELECT count(*) FROM marks LIMIT 1")->at(0, "count").integer(), 3);
        EXPECT_TRUE(client.query("SELECT count(*) FROM marks LIMIT 0")->rows.empty());
    });
    EXPECT_EQ(ran.thrown, "");
    for (const std::string clause : {"FOR UPDATE", "ORDER BY id", "LIMIT 1 FOR UPDATE"})
        EXPECT_THAT(run([&](Database& database) {
                        database.client().query("SELECT count(*) FROM marks " + clause);
                    }).thrown,
                    HasSubstr("after an aggregate"));
}

TEST(OwnSql, TakesThePrecisionOfATimeForNoLimit) {
    const Tables tables = read_tables("CREATE TABLE stamps (at timestamp(3), code varchar(3))");
    EXPECT_NO_THROW(read_query(tables, "INSERT INTO stamps VALUES (1767225600000000, 'abc')", {}));
    EXPECT_THROW(read_query(tables, "INSERT INTO stamps VALUES (0, 'abcd')", {}), std::logic_error);
}

TEST(OwnBatch, WaitsForLocksInTheMiddleAndGoesOn) {
    const Ran ran = run([](Database& database) {
        hold(database, "b", "COMMIT");
        hold(database, "d", "ROLLBACK");
        DatabaseClient client = database.client();
        client.query("BEGIN");
        const auto began = System::now();
        const auto answer = client.execute_batch(mark_once, Values{"a", "b", "c", "d", "a"});
        EXPECT_GT(System::now() - began, 390ms);
        EXPECT_THAT(answer->affected, ElementsAre(1, 0, 1, 1, 0));
        client.query("COMMIT");
    });
    EXPECT_EQ(ran.thrown, "");
    EXPECT_EQ(ran.rows.size(), 4U);
}

TEST(OwnBatch, StopsAtTheFirstErrorAlsoAfterAWait) {
    const Ran ran = run([](Database& database) {
        hold(database, "b", "COMMIT");
        DatabaseClient client = database.client();
        for (int attempt = 0; attempt < 2; ++attempt) {
            client.query("BEGIN");
            const auto answer = client.execute_batch(mark, Values{"a", "b", "c"});
            EXPECT_EQ(answer->error, "23505 unique_violation");
            EXPECT_THAT(answer->affected, ElementsAre(1));
            client.query("COMMIT");
        }
    });
    EXPECT_EQ(ran.thrown, "");
    EXPECT_THAT(ran.rows, ElementsAre(HasSubstr("id=b")));
}

TEST(OwnBatch, ThatTimesOutIsRolledBack) {
    const Ran ran = run([](Database& database) {
        hold(database, "b", "ROLLBACK");
        DatabaseClient client = database.client(100ms);
        client.query("BEGIN");
        EXPECT_TRUE(client.execute_batch(mark, Values{"a", "b", "c"}).lost());
        EXPECT_TRUE(client.execute_batch(mark, Values{"d"}).refused());
        System::sleep_for(1s);
        client.query("BEGIN");
        EXPECT_THAT(client.execute_batch(mark, Values{"a"})->affected, ElementsAre(1));
        client.query("COMMIT");
    });
    EXPECT_EQ(ran.thrown, "");
    EXPECT_THAT(ran.rows, ElementsAre(HasSubstr("id=a")));
}

TEST(OwnBatch, UpdatesAndDeletes) {
    const Ran ran = run([](Database& database) {
        DatabaseClient client = database.client();
        client.query("BEGIN");
        client.execute_batch("INSERT INTO marks (id, n) VALUES ($1, 1)", Values{"a", "b"});
        EXPECT_THAT(
            client.execute_batch("UPDATE marks SET n = n + $1 WHERE n < $2", Values{4, 2, 4, 2})
                ->affected,
            ElementsAre(2, 0));
        EXPECT_THAT(
            client.execute_batch("DELETE FROM marks WHERE id = $1", Values{"x", "b"})->affected,
            ElementsAre(0, 1));
        EXPECT_TRUE(client.execute_batch(mark, {})->ok());
        client.query("COMMIT");
    });
    EXPECT_THAT(ran.rows, ElementsAre("row in marks: id=a n=5 at=null note=null"));
}

TEST(OwnBatch, RejectsMisuse) {
    const auto thrown = [](std::string_view first, std::string_view sql, const Values& values) {
        return run([&](Database& database) {
                   DatabaseClient client = database.client();
                   client.query(first);
                   client.execute_batch(sql, values);
               })
            .thrown;
    };
    EXPECT_THAT(thrown("COMMIT", mark, {"a"}), HasSubstr("needs a transaction"));
    EXPECT_THAT(thrown("BEGIN", "UPDATE marks SET n = $2 WHERE id = $1", {"a", 1, "b"}),
                HasSubstr("found 3 for a statement with 2"));
    EXPECT_THAT(thrown("BEGIN", "SELECT * FROM marks WHERE id = $1", {"a"}),
                HasSubstr("not SELECT"));
    EXPECT_THAT(thrown("BEGIN", mark, {"a", "0123456789"}), HasSubstr("a text of 10 letters"));
}

TEST(OwnBatch, TheNumberOfConnectionsCanBeRaised) {
    for (const int limit : {97, 128})
        run(
            [limit](Database& database) {
                std::vector<DatabaseClient> clients;
                int connected = 0;
                while (clients.size() < 130)
                    connected +=
                        clients.emplace_back(database.client()).query("BEGIN")->ok() ? 1 : 0;
                EXPECT_EQ(connected, limit);
            },
            {.max_connections = limit});
}

TEST(OwnRows, ReadTheSameWhetherOrNotTheyFitIntoAStep) {
    const Ran ran = run([](Database& database) {
        constexpr std::string_view insert = "INSERT INTO marks VALUES ($1, $2, $3, $4)";
        DatabaseClient client = database.client();
        client.query(insert, {"order-1", -300, 1'000'001, "key-1"});
        client.query(insert, {"b", std::numeric_limits<std::int64_t>::min(), -1, ""});
        client.query("DELETE FROM marks WHERE id = 'order-1'");
    });
    const std::string first =
        "row in marks: id=order-1 n=-300 at=1970-01-01 00:00:01.000001+00 note=key-1";
    EXPECT_THAT(
        ran.rows,
        ElementsAre(
            first,
            "row in marks: id=b n=-9223372036854775808 at=1969-12-31 23:59:59.999999+00 note=",
            "deleted " + first));
}

TEST(OwnRows, ADeleteDoesNotHideADuplicateEvent) {
    const Ran ran = run([](Database& database) {
        DatabaseClient client = database.client();
        client.query(mark, {"order-1"});
        client.query("DELETE FROM marks");
        client.query(mark, {"order-1"});
    });
    EXPECT_EQ(ran.duplicate, "has a second Marked event");
}

TEST(SqlCache, GivesWhatReadingTheStatementAgainWouldGive) {
    SqlCache cache(marks_table);
    const Tables& tables = cache.tables();
    for (const std::string_view text :
         {"INSERT INTO marks (note, id, n) VALUES ($1, $1, $2)",
          "UPDATE marks SET note = 'x', n = $2 WHERE n > 1 AND id = $1",
          "UPDATE marks SET n = n + $2 WHERE id = $1", "DELETE FROM marks WHERE id IN ($1, 'z')",
          "DELETE FROM marks WHERE n <= $2 AND note <> $1",
          "SELECT id FROM marks WHERE id = $1 LIMIT $2", "SELECT id FROM marks WHERE n = $2"})
        for (const Values& values : {Values{"a", 1}, Values{7, "2"}, Values{nullptr, 3}}) {
            const Query expected = read_query(tables, text, values);
            const Query& found = cache.query(text, values);
            EXPECT_EQ(sql(tables.schema, found.statement), sql(tables.schema, expected.statement));
            EXPECT_TRUE(found.values == expected.values) << text;
        }
    EXPECT_THROW(cache.query("SELECT id FROM marks WHERE n = $2", Values{1}), std::logic_error);
}

TEST(OwnPromises, ADefaultPromiseMustExist) {
    static constexpr std::array<std::string_view, 1> names = {"marked_once"};
    const auto make = [] {
        return std::make_unique<Scripted>([](Database&) {}, DatabaseOptions{});
    };
    EXPECT_THROW(OwnKind("scripted", make, {.default_promises = names}), std::logic_error);
}

}  // namespace own_batch_test
}  // namespace redeliver::own
