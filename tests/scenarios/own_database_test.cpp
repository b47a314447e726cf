// A database for systems that somebody writes in C++: the SQL it takes, and what faults do to it.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <stdexcept>

#include "explore/search/campaign.h"
#include "explore/search/enumeration.h"
#include "explore/shrink/breakage.h"
#include "model/database/statements/sql.h"
#include "scenarios/own/database.h"
#include "scenarios/own/own_kind.h"
#include "scenarios/own/redis.h"
#include "scenarios/own/sql.h"

namespace redeliver::own {
namespace own_database_test {

using namespace std::chrono_literals;
using explore::Level;
using properties::Holds;
using scenarios::Scenario;
using testing::HasSubstr;

constexpr std::string_view orders_and_outbox = R"(
    CREATE TABLE IF NOT EXISTS orders (  -- One for each basket.
        id text PRIMARY KEY,
        customer bigint NOT NULL,
        state varchar(20) NOT NULL DEFAULT 'new',
        attempts integer NOT NULL DEFAULT 0,
        changed_at timestamptz NOT NULL DEFAULT now(),
        note text
    );
    CREATE TABLE outbox (order_id text, number int, CONSTRAINT one UNIQUE (order_id, number));
    CREATE INDEX by_state ON orders (state, changed_at);
)";

/// As the model writes for PostgreSQL what was read.
std::string read_back(std::string_view text, std::vector<SqlValue> parameters = {}) {
    const Tables tables = read_tables(orders_and_outbox);
    return sql(tables.schema, read_query(tables, text, parameters).statement);
}

TEST(Sql, TablesAreReadWhole) {
    const Tables tables = read_tables(orders_and_outbox);
    EXPECT_EQ(sql(tables.schema.tables[0]),
              "create table orders (id text collate \"C\" not null, customer bigint not null, "
              "state text collate \"C\" not null, attempts bigint not null, changed_at bigint not "
              "null, note text collate \"C\", constraint orders_pkey primary key (id)); create "
              "index by_state on orders (state, changed_at)");
    EXPECT_EQ(sql(tables.schema.tables[1]),
              "create table outbox (order_id text collate \"C\", number bigint, constraint one "
              "unique (order_id, number))");
}

TEST(Sql, StatementsAreReadAsTheyAreMeant) {
    EXPECT_EQ(read_back("INSERT INTO orders (id, customer) VALUES ($1, $2) ON CONFLICT DO NOTHING;",
                        {"o'1", 7}),
              "insert into orders values ('o''1', 7, 'new', 0, (extract(epoch from now()) * "
              "1000000)::bigint, null) on conflict do nothing");
    EXPECT_EQ(read_back("select id, state from orders where state in ('new', 'it''s') and customer "
                        "<> -3 and note is not null order by changed_at desc, id limit 10 for "
                        "update skip locked"),
              "select * from orders where state in ('new', 'it''s') and customer <> -3 and note is "
              "not null order by changed_at desc, id limit 10 for update skip locked");
    EXPECT_EQ(read_back("UPDATE orders SET attempts = attempts + 1, state = 'held' WHERE "
                        "changed_at < now() - interval '5 minutes'"),
              "update orders set attempts = attempts + 1, state = 'held' where changed_at < "
              "(extract(epoch from now()) * 1000000)::bigint + (-300000000)");
    EXPECT_EQ(read_back("delete from outbox where order_id = $1 and number = $2", {"o-1", "4"}),
              "delete from outbox where order_id = 'o-1' and number = 4");
    EXPECT_EQ(read_back("start transaction"), "begin");
}

std::string refusal(std::string_view text, std::vector<SqlValue> parameters = {}) {
    try {
        return "read as " + read_back(text, std::move(parameters));
    } catch (const std::logic_error& error) {
        return error.what();
    }
}

TEST(Sql, ATimeIsRoundedToThePrecisionOfItsColumn) {
    const Tables tables =
        read_tables("CREATE TABLE t (a timestamp(3), b timestamp(0), c timestamp)");
    const std::vector<SqlValue> times = {1'000'500, 2'499'999, 3'000'001};
    EXPECT_EQ(sql(tables.schema,
                  read_query(tables, "INSERT INTO t VALUES ($1, $2, $3)", times).statement),
              "insert into t values (1001000, 2000000, 3000001)");
}

TEST(Sql, WhatIsNotKnownIsRefusedAndNotTakenForSomethingElse) {
    EXPECT_EQ(refusal("select * from orders join outbox on true"),
              "SQL: found 'join' at character 22 of \"select * from orders join outbox on true\", "
              "allowed is the end");
    EXPECT_THAT(refusal("select * from basket"), HasSubstr("a table of this database"));
    EXPECT_THAT(refusal("update orders set colour = 1"), HasSubstr("a column of orders"));
    EXPECT_THAT(refusal("select * from orders where id = $2", {"o-1"}),
                HasSubstr("one of the 1 parameters"));
    EXPECT_THAT(refusal("insert into orders values ('o-1', 'many', 'new', 0, now(), null)"),
                HasSubstr("found 'many' for customer"));
    EXPECT_THAT(refusal("select customer from orders group by customer"), HasSubstr("'group'"));
    EXPECT_THAT(refusal("insert into outbox values ('o-1', 1) on conflict (number) do nothing"),
                HasSubstr("the columns of the table's key"));
    EXPECT_THAT(refusal("update orders set customer = -$1", {7}), HasSubstr("a number after '-'"));
    EXPECT_THAT(refusal("select 'o-1"), HasSubstr("without an end"));
    EXPECT_THAT(refusal("update orders set state = $1", {std::string(21, 'x')}),
                HasSubstr("found a text of 21 letters for state, which takes 20"));
    EXPECT_THAT(
        refusal("insert into orders (id, customer, attempts) values ('o-1', 7, 2147483648)"),
        HasSubstr("found 2147483648 for attempts, which takes -2147483648 to 2147483647"));
    EXPECT_THROW(read_tables("create table t (id numeric)"), std::logic_error);
    EXPECT_THROW(read_tables("create table t (a int, a int)"), std::logic_error);
    EXPECT_THROW(read_tables(""), std::logic_error);
}

/// Books each order in a transaction, and acknowledges it then.
struct Ledger : System {
    Redis redis{*this};
    std::string key = setting("key", "absent", {"absent", "present"});
    Database database{*this, key == "present"
                                 ? "create table bookings (order_id text primary key, cents bigint)"
                                 : "create table bookings (order_id text, cents bigint)"};

    Ledger() {
        for (const char* const order : {"o-1", "o-2"}) redis.publish("orders", {{"order", order}});
        actor("clerk", [this] { book(); });
        exactly_once("bookings");
    }

    void book() {
        RedisClient client = redis.client();
        DatabaseClient books = database.client();
        const Group group{"orders"};
        while (!client.create(group).arrived()) {}
        while (true) {
            auto batch = client.claim(group, "clerk", 60s);
            if (!batch.arrived() || batch->empty()) batch = client.read(group, "clerk");
            if (!batch.arrived()) continue;
            for (const Entry& entry : batch.value())
                if (is_booked(books, entry["order"])) client.acknowledge(group, entry);
        }
    }

    static bool is_booked(DatabaseClient& books, std::string_view order) {
        if (!books.query("begin").arrived()) return false;
        const auto inserted =
            books.query("insert into bookings values ($1, 999) on conflict do nothing", {order});
        const auto committed = books.query("commit");
        return inserted.arrived() && inserted->ok() && committed.arrived();
    }
};

const OwnKind& ledger() {
    static const OwnKind kind("ledger", [] { return std::make_unique<Ledger>(); });
    [[maybe_unused]] static const bool is_known = (scenarios::add_system(kind), true);
    return kind;
}

Scenario calm_ledger(std::string key = "absent") {
    Scenario scenario = ledger().story().value();
    scenario.faults.random.clear();
    if (key != "absent") scenario.settings["key"] = std::move(key);
    return scenario;
}

/// Worked out by hand. What a dying clerk has sent still arrives; until COMMIT nothing is booked,
/// and from then on an order that is not acknowledged is booked again.
bool books_again(std::string_view operation, sim::Point point) {
    if (operation == "COMMIT") return point != sim::Point::before_send;
    return operation == "XACK" && point == sim::Point::before_send;
}

TEST(OwnDatabase, BooksAgainUnderExactlyTheCrashesThatItHasTo) {
    explore::TrialRunner runner;
    for (const std::string key : {"absent", "present"}) {
        const explore::BaseTrial base(calm_ledger(key), 1);
        const std::vector<explore::Site> sites = explore::sites_of(base.recording());
        std::size_t broken = 0;
        for (const auto& single : singles_at(sites, {scenarios::FaultVariant::crash})) {
            const explore::Site& site = sites[single.site];
            const scenarios::Plan plan{.messages = base.messages(),
                                       .faults = {base.fault(site, single)}};
            const auto result = runner.run(base.scenario(), plan, 1, Level::ledger);
            const std::string& operation = base.recording().operations[site.address.operation];
            const bool breaks =
                verdict_of(result, "bookings_exactly_once").holds == Holds::violated;
            EXPECT_EQ(breaks, key == "absent" && books_again(operation, single.point))
                << key << " " << operation << " " << scenarios::text(single.point);
            broken += breaks ? 1 : 0;
        }
        EXPECT_EQ(broken, key == "absent" ? 8u : 0u);  // Four places, two orders.
    }
}

TEST(OwnDatabase, ShowsItsRowsAndWhatAFailoverTakesBack) {
    Scenario scenario = calm_ledger();
    explore::TrialRunner runner;
    const auto calm = runner.run(scenario, plan_of(runner, scenario, 1), 1, Level::everything);
    EXPECT_EQ(verdict_of(calm, "bookings_exactly_once").holds, Holds::holds);
    const auto has_row = [](const explore::TrialResult& of, std::string_view what) {
        const auto& names = of.recording->names;
        return std::ranges::find(names, what) != names.end();
    };
    EXPECT_TRUE(has_row(calm, "order_id=o-1 cents=999"));
    EXPECT_FALSE(has_row(calm, "lost row in bookings"));

    scenario.faults.pinned = {{sim::AtInstant{sim::at(1s)}, sim::Failover{1s}, "postgres"}};
    const auto late = runner.run(scenario, plan_of(runner, scenario, 1), 1, Level::everything);
    EXPECT_TRUE(has_row(late, "lost row in bookings"));
    EXPECT_EQ(verdict_of(late, "bookings_exactly_once").evidence,
              "has no row in bookings (and 1 more like it)");
}

struct NoTable : System {
    NoTable() { exactly_once("bookings"); }
};

TEST(OwnDatabase, APromiseAboutATableThatIsNotThereIsRefused) {
    EXPECT_THROW(OwnKind("no-table", [] { return std::make_unique<NoTable>(); }), std::logic_error);
}

}  // namespace own_database_test
}  // namespace redeliver::own
