// The writes that a private PostgreSQL and a private MySQL or MariaDB report, and their undoing.
// The servers are the first in PATH.

#include <array>
#include <random>
#include <thread>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gmock/gmock.h>

#include "tester/world/stores/byte_cursor.h"
#include "tester/world/stores/mysql/mysql_connection.h"
#include "tester/world/stores/postgres_connection.h"

namespace redeliver::tester {
namespace {

using testing::AnyOf;
using testing::ElementsAre;
using testing::HasSubstr;

/// A private server that all tests share, each with tables of its own.
class Database {
public:
    explicit Database(bool postgres)
        : is_postgres(postgres),
          store((postgres ? postgres_store : mysql_store)("empty", context_)) {
        store->load(store->dump_original());
        socket_ = first(postgres ? "select current_setting('unix_socket_directories') || "
                                   "'/.s.PGSQL.' || current_setting('port')"
                                 : "select @@socket");
        connect()->ask("create table seeded (n int); insert into seeded values (1)");
        connect()->ask("create database billing");
        connect("billing")->ask("create table invoices (n int); insert into invoices values (1)");
        if (!postgres)
            connect("billing")->ask(
                "create view v as select * from invoices; create function f() returns int return "
                "1; create trigger g before insert on invoices for each row set new.n = f()");
        seed = store->dump();
        store->load(seed);
    }

    std::unique_ptr<SqlConnection> connect(const std::string& database = "app") const {
        if (!is_postgres)
            return std::make_unique<MysqlConnection>(programs_, socket_, "use " + database);
        return std::make_unique<PostgresConnection>(
            programs_, socket_,
            PostgresConnection::Parameters{{"user", "postgres"}, {"database", database}});
    }
    std::string first(const std::string& query) const { return store->select(query).value().at(0); }

private:
    StoreContext context_ = {.attend = [] {}};
    StorePrograms programs_{"the client", "", context_};
    std::string socket_;

public:
    bool is_postgres;
    std::unique_ptr<Store> store;
    std::string seed;
};

Database& postgres() {
    static Database database(true);
    return database;
}

Database& mysql() {
    static Database database(false);
    return database;
}

/// `t 1,5>1,6; t >2,7` for an update and an insert. The cells are in the order of their names.
std::string summary_of(const std::vector<Write>& writes) {
    const auto cells = [](const std::optional<Row>& row) {
        std::vector<std::string> values;
        for (const auto& [column, value] : row.value_or(Row())) values.push_back(value);
        return fmt::to_string(fmt::join(values, ","));
    };
    std::string text;
    for (const Write& write : writes)
        text += fmt::format("{}{} {}>{}", text.empty() ? "" : "; ", write.place,
                            cells(write.before), cells(write.after));
    return text;
}

class WithDatabase : public testing::Test {
protected:
    explicit WithDatabase(Database& database) : database_(database) {
        store_.reset(database_.seed);
        store_.begin();
    }

    void given(const std::string& statements) {
        client_->ask(statements);
        store_.begin();
    }
    std::string writes_of(const std::string& statements) {
        client_->ask(statements);
        return summary_of(store_.take_writes());
    }
    /// Runs two trials, and checks that `undo` restores the table `t` after each.
    void expect(const std::string& statements, const testing::Matcher<std::string>& writes) {
        const auto rows = store_.select("select * from t").value();
        for (int trial = 0; trial < 2; ++trial) {
            ASSERT_THAT(writes_of(statements), writes) << statements;
            ASSERT_TRUE(store_.undo()) << statements;
            ASSERT_EQ(summary_of(store_.take_writes()), "") << statements;
            ASSERT_THAT(store_.select("select * from t").value(),
                        testing::UnorderedElementsAreArray(rows))
                << statements;
        }
    }
    void reset() {
        client_->close();
        store_.reset(database_.seed);
    }
    /// The next `begin` is then the first. A test must drop the tables that exist by then.
    void load_again() {
        client_->ask("alter table seeded add z int");
        reset();
    }
    /// TRUNCATE reads the value with a query, which must agree with the log.
    void expect_value(const std::string& type, const std::string& literal,
                      const std::string& cell) {
        SCOPED_TRACE(type);
        given("drop table if exists t; create table t (v " + type + ", z int)");
        const std::string insert = "insert into t values (" + literal + ", 1)";
        expect(insert, "t >" + cell + ",1");
        given(insert);
        expect("truncate t", "t " + cell + ",1>");
    }

    Database& database_;
    Store& store_ = *database_.store;
    std::unique_ptr<SqlConnection> client_ = database_.connect();
};

struct Both : WithDatabase, testing::WithParamInterface<Database& (*)()> {
    Both() : WithDatabase(GetParam()()) {}
};
INSTANTIATE_TEST_SUITE_P(Postgres, Both, testing::Values(postgres));
INSTANTIATE_TEST_SUITE_P(Mysql, Both, testing::Values(mysql));

struct Postgres : WithDatabase {
    Postgres() : WithDatabase(postgres()) {}
};
struct Mysql : WithDatabase {
    Mysql() : WithDatabase(mysql()) {}
    bool is_mariadb() const { return database_.first("select version() like '%MariaDB%'") == "1"; }
};

const std::string two_rows =
    "create table t (id int primary key, n int unique); insert into t values (1, 10), (2, 20);";

TEST_P(Both, EachCommittedWriteInOrder) {
    given(two_rows);
    expect(
        "update t set n = 11 where id = 1; update t set n = 10 where id = 2; update t set n = 20 "
        "where id = 1; insert into t values (3, null); delete from t where id = 3",
        "t 1,10>1,11; t 2,20>2,10; t 1,11>1,20; t >3,NULL; t 3,NULL>");
    expect("begin; delete from t; rollback", "");
    expect("begin; delete from t where id = 1; savepoint s; delete from t; rollback to s; commit",
           "t 1,10>");
    client_->ask("delete from t");
    EXPECT_THAT(store_.take_writes().at(0).key, ElementsAre("id"));
}

TEST_P(Both, APausedClientBlocksNothing) {
    given(two_rows);
    client_->ask(database_.is_postgres
                     ? "update t set n = 11 where id = 1; commit; begin; lock t; delete from t"
                     : "update t set n = 11 where id = 1; set autocommit = 0; lock tables t write; "
                       "delete from t");
    EXPECT_EQ(summary_of(store_.take_writes()), "t 1,10>1,11");
    EXPECT_FALSE(store_.undo());
    EXPECT_EQ(store_.undo_failure(), "");
    EXPECT_THAT(writes_of("commit"), HasSubstr("t 1,11>"));
}

TEST_P(Both, EqualRowsWithoutAKeyAndGeneratedColumns) {
    given(
        "create table t (t varchar(9), g int generated always as (length(t)) stored); insert into "
        "t (t) values ('A'), ('a'), ('a')");
    expect("insert into t (t) values ('a'), ('a')", "t >a; t >a");
    expect("update t set t = 'bb' where ascii(t) = 97", "t a>bb; t a>bb");
}

TEST_P(Both, Truncate) {
    given(two_rows);
    expect("truncate t; insert into t values (3, 30)",
           database_.is_postgres ? "t 1,10>; t 2,20>; t >3,30" : "t >3,30; t 1,10>; t 2,20>");
    expect("/* again */ truncate t; insert into t values (1, 5)",
           database_.is_postgres ? "t 1,10>; t 2,20>; t >1,5" : "t 1,10>1,5; t 2,20>");
}

/// The newest MySQL logs cascades itself, and before the write that causes them.
TEST_P(Both, Cascades) {
    given(R"(create table a (id int primary key);
        create table b (id int primary key, p int, foreign key (p) references a (id) on delete cascade on update cascade);
        create table t (id int primary key, p int, foreign key (p) references b (id) on delete set null);
        insert into a values (1), (2); insert into b values (3, 1), (4, 2); insert into t values (5, 3), (6, 4))");
    expect("delete from a where id = 1",
           AnyOf("a 1>; b 3,1>; t 5,3>5,NULL", "b 3,1>; t 5,3>5,NULL; a 1>"));
    expect("update a set id = 7 where id = 1", AnyOf("a 1>7; b 3,1>3,7", "b 3,1>3,7; a 1>7"));
    expect("delete from a where id = 1; insert into a values (1); insert into b values (3, 1)",
           AnyOf("a 1>; b 3,1>; t 5,3>5,NULL; a >1; b >3,1", "a 1>; a >1; t 5,3>5,NULL",
                 "b 3,1>; t 5,3>5,NULL; a 1>; a >1; b >3,1"));
}

TEST_P(Both, TheWritesOfRandomStatementsLeadToTheData) {
    load_again();
    given(
        R"(create table a (id int primary key, p int, foreign key (p) references a (id) on delete cascade);
        create table b (id int primary key, p int, foreign key (p) references a (id) on delete cascade on update cascade);
        create table c (id int primary key, p int, foreign key (p) references b (id) on delete set null on update cascade);
        insert into a values (0, null), (1, null), (2, 1); insert into b values (0, 0), (1, 2), (2, 2);
        insert into c values (0, 0), (1, 1), (2, 1))");
    const auto data = [&] {
        std::map<std::string, std::string> rows;
        for (const Cells& row : client_->ask("select 'a', a.* from a union select 'b', b.* from b "
                                             "union select 'c', c.* from c"))
            rows[*row[0] + *row[1]] = row[2].value_or("NULL");
        return rows;
    };
    constexpr std::array forms = {
        "insert into {} values ({}, {})",      "insert into {} values ({}, null)",
        "delete from {} where id = {}",        "update {} set p = {} where id = {}",
        "update {} set id = {} where id = {}", "truncate {}"};
    const auto at_begin = data();
    for (unsigned seed = 0; seed < 30; ++seed) {
        std::mt19937 random(seed);
        auto rows = at_begin;
        std::string history;
        for (int step = 1; step <= 20; ++step) {
            const std::array picks = {random() % forms.size(), random() % 3, random() % 4,
                                      random() % 4};
            const std::string statement =
                fmt::format(fmt::runtime(forms.at(picks[0])), "abc"[picks[1]], picks[2], picks[3]);
            try {
                client_->ask(statement);
                history += statement + "; ";
            } catch (const SqlError&) {
                history += "(refused) ";
            }
            if (step % (seed % 2 == 0 ? 4 : 20) != 0) continue;
            const std::vector<Write> writes = store_.take_writes();
            history += "\n" + summary_of(writes) + "\n";
            for (const Write& write : writes) {
                if (write.before) {
                    ASSERT_EQ(rows[write.place + write.before->at("id")], write.before->at("p"))
                        << history;
                    rows.erase(write.place + write.before->at("id"));
                }
                ASSERT_TRUE(
                    !write.after ||
                    rows.emplace(write.place + write.after->at("id"), write.after->at("p")).second)
                    << history;
            }
            ASSERT_EQ(rows, data()) << history;
        }
        ASSERT_TRUE(store_.undo()) << history;
        ASSERT_EQ(data(), at_begin) << history;
    }
    client_->ask("drop table c, b, a");
}

TEST_P(Both, PartitionsAreTheirTable) {
    given("create table t (id int primary key) partition by hash (id)" +
          std::string(database_.is_postgres ? R"(;
        create table t0 partition of t for values with (modulus 2, remainder 0);
        create table t1 partition of t for values with (modulus 2, remainder 1))"
                                            : " partitions 2"));
    expect("insert into t values (1), (2), (3)", "t >1; t >2; t >3");
    given("insert into t values (1)");
    expect("truncate t", "t 1>");
    EXPECT_EQ(writes_of("drop table t"), "t 1>");
}

TEST_P(Both, TablesThatComeAndGo) {
    given(two_rows);
    expect(
        "create table if not exists t (id int); create temporary table x (n int); insert into x "
        "values (1); drop table x",
        "");
    EXPECT_EQ(writes_of("create table u as select 1 n; update u set n = 2"), "u >1; u 1>2");
    EXPECT_FALSE(store_.undo());
    EXPECT_EQ(writes_of("drop table seeded; drop table u"), "seeded 1>; u 2>");
    EXPECT_THAT(writes_of("alter table t add z int; insert into t values (3, 30, 7)"),
                HasSubstr("t >3,30,7"));
    reset();
    EXPECT_EQ(database_.first("select * from seeded"), "1");
    EXPECT_THROW(store_.select("select * from t"), NotTestable);
}

TEST_P(Both, OtherDatabasesAndAResetWithoutTheDump) {
    given("update seeded set n = 2");
    database_.connect("billing")->ask("update invoices set n = 2");
    EXPECT_EQ(writes_of("update seeded set n = 3"), "billing.invoices 1>2; seeded 2>3");
    ASSERT_TRUE(store_.undo());
    EXPECT_EQ(database_.connect("billing")->value("select * from invoices"), "1");
    EXPECT_EQ(database_.first("select * from seeded"), "2");
    client_->ask(database_.is_postgres ? "create database tenant template template0"
                                       : "create database tenant");
    database_.connect("tenant")->ask(two_rows);
    EXPECT_THAT(writes_of(two_rows), HasSubstr("tenant.t >1,10; tenant.t >2,20"));
    client_->close();
    store_.reset("no dump");
    EXPECT_EQ(database_.first("select * from seeded"), "1");
    EXPECT_THROW(database_.connect("tenant")->ask("select 1"), NotTestable);
}

TEST_P(Both, SequencesGoOn) {
    given("create table t (id serial, n int)");
    EXPECT_EQ(writes_of("insert into t (n) values (0)"), "t >1,0");
    ASSERT_TRUE(store_.undo());
    EXPECT_EQ(writes_of("insert into t (n) values (0)"), "t >2,0");
    EXPECT_EQ(
        client_->value(database_.is_postgres ? "select lastval()" : "select last_insert_id()"),
        "2");
}

TEST_P(Both, ARestartedSequenceGoesBackToItsStart) {
    given("create table t (id serial, n int); insert into t (n) values (0), (0); delete from t");
    for (int trial = 0; trial < 2; ++trial) {
        EXPECT_EQ(writes_of("insert into t (n) values (0)"), "t >3,0");
        client_->ask(database_.is_postgres ? "truncate t restart identity" : "truncate t");
        ASSERT_TRUE(store_.undo()) << store_.undo_failure();
    }
}

TEST_P(Both, TheKeysOfUsedTablesSpread) {
    given("create table k1 (id serial); create table k2 (id serial); create table k3 (id serial)");
    for (const char* const writes : {"k1 >1; k2 >1", "k1 >2; k2 >3", "k1 >3; k2 >5"}) {
        store_.spread_keys();
        EXPECT_EQ(writes_of("insert into k1 values (default); insert into k2 values (default)"),
                  writes);
        ASSERT_TRUE(store_.undo()) << store_.undo_failure();
    }
    EXPECT_EQ(writes_of("insert into k3 values (default)"), "k3 >1");
}

TEST_P(Both, WritesHaveTheirColumns) {
    using enum Column::Type;
    given(
        two_rows +
        fmt::format("create table u (id serial, owner int, cents decimal(9), day date, note text, "
                    "token char(36) default ({}()), foreign key (owner) references t (id))",
                    database_.is_postgres ? "gen_random_uuid" : "uuid"));
    client_->ask("insert into u (owner) values (1), (2)");
    const std::vector<Write> writes = store_.take_writes();
    EXPECT_EQ(writes.at(0).columns, writes.at(1).columns);
    EXPECT_EQ(*writes[0].columns, (Columns{{"id", {number, true}},
                                           {"owner", {number, false, "t"}},
                                           {"cents", {number}},
                                           {"day", {time}},
                                           {"note", {}},
                                           {"token", {other, true}}}));
}

TEST_F(Postgres, APartitionHasTheColumnsOfItsTable) {
    given(
        R"(create table t (id int generated always as identity primary key, parent int) partition by range (id);
        create table rest partition of t default; alter table rest add foreign key (parent) references rest)");
    client_->ask("insert into t default values");
    EXPECT_EQ(*store_.take_writes().at(0).columns,
              (Columns{{"id", {Column::Type::number, true}},
                       {"parent", {Column::Type::number, false, "t"}}}));
}

TEST_F(Postgres, AFailedUndoSaysWhy) {
    given(two_rows + "create materialized view stale as select * from t; update t set n = n + 1");
    client_->ask("refresh materialized view stale");
    EXPECT_FALSE(store_.undo());
    EXPECT_EQ(store_.undo_failure(), "");
    given("alter table t add constraint large check (n > 99) not valid");
    client_->ask("delete from t");
    EXPECT_FALSE(store_.undo());
    EXPECT_THAT(store_.undo_failure(), HasSubstr("large"));
    store_.begin();
    client_->ask("insert into t values (1, 100); set redeliver.quiet = on; delete from t");
    EXPECT_FALSE(store_.undo());
    EXPECT_EQ(store_.undo_failure(), "the undo did not cancel the writes to t");
}

TEST_P(Both, ACheckOnlyReads) {
    EXPECT_THAT(store_.select("select n, null from seeded;").value(), ElementsAre("1|NULL"));
    EXPECT_THROW(store_.select("delete from seeded"), NotTestable);
    EXPECT_THAT([&] { store_.select("select typo from seeded"); },
                testing::ThrowsMessage<NotTestable>(HasSubstr("typo")));
}

TEST_F(Postgres, ValuesWhateverTheSessionSets) {
    client_->ask(
        "set timezone = 'Asia/Tokyo'; set datestyle = german; set bytea_output = escape; set "
        "extra_float_digits = -9");
    expect_value("timestamptz", "'2001-02-03 09:00'", "2001-02-03 00:00:00+00");
    expect_value("text", R"('"é''\, ()')", R"("é'\, ())");
    expect_value("text", "''", "");
    expect_value("char(5)", "'a'", "a");
    expect_value("bool", "true", "true");
    expect_value("bytea", "'a'", "\\x61");
    expect_value("float8", "0.123456789012", "0.123456789012");
    expect_value("json", R"('{"a":  [7]}')", "7");
    expect_value("text", "repeat('x', 99999)", std::string(99'999, 'x'));
}

TEST_F(Postgres, WritesHaveTheClockOfTheServices) {
    const TimeOfDay now(std::chrono::hours{600'000});
    store_.set_time(now);
    client_->ask("delete from seeded");
    EXPECT_EQ(std::chrono::floor<std::chrono::seconds>(store_.take_writes().at(0).clock.value()),
              now);
    store_.set_time({});
}

TEST_F(Postgres, ATriggerThatChangesTheNextRow) {
    given(
        two_rows +
        R"(create function f() returns trigger language plpgsql as 'begin update t set n = n + 5 where id = 2; return null; end';
        create trigger f after insert or update on t for each row when (new.id = 1) execute function f())");
    expect("update t set n = n + 1", "t 1,10>1,11; t 2,20>2,21; t 2,21>2,26");
}

TEST_F(Postgres, NoTriggerOrRuleReactsToTheUndo) {
    given(two_rows + R"(
        create function bump() returns trigger language plpgsql as 'begin new.n = new.n + 1; return new; end';
        create trigger a before insert on t for each row execute function bump();
        create trigger r before insert on t for each row execute function bump();
        create rule a as on delete to t do also update seeded set n = n + 1;
        create rule r as on delete to t do instead nothing;
        alter table t enable always trigger a, enable replica trigger r, enable always rule a, enable replica rule r)");
    expect("delete from t where id = 1; insert into t values (3, 30)",
           "seeded 1>2; t 1,10>; t >3,31");
}

TEST_F(Postgres, APublishedTableWithoutAKey) {
    given("create table t (n int); create publication outbox for table t");
    expect("insert into t values (1)", "t >1");
    EXPECT_THROW(client_->ask("delete from t"), SqlError);
}

TEST_P(Both, VirtualColumns) {
    if (database_.is_postgres && std::stoi(database_.first("show server_version")) < 18)
        GTEST_SKIP() << "it needs PostgreSQL 18";
    load_again();
    given(
        "create table t (n int, g int generated always as (2 * n) virtual); insert into t (n) "
        "values (1), (2)");
    expect("update t set n = 5 where n = 1; insert into t (n) values (3)", "t 1>5; t >3");
    expect("truncate t", "t 1>; t 2>");
    client_->ask("drop table t");
}

TEST_F(Postgres, UnloggedTablesViewsAndLargeObjects) {
    given(
        "create unlogged table t (n int); create materialized view v as select count(*) from t; "
        "select lo_from_bytea(7, 'a')");
    expect("insert into t values (5); refresh materialized view v", "t >5; v 0>1");
    expect("select lo_put(7, 0, 'b')", R"(pg_largeobject \x61,7,0>\x62,7,0)");
    EXPECT_EQ(writes_of("insert into t values (5); refresh materialized view v; commit; begin; "
                        "refresh materialized view v"),
              "t >5");
    EXPECT_EQ(writes_of("rollback"), "v 0>1");
}

TEST_F(Postgres, AnOwnerWithoutPrivilegesMayDisableTriggers) {
    given(two_rows +
          "create role clerk; alter table t owner to clerk, enable row level security, force row "
          "level security; create policy p on t using (id > 1)");
    expect("set session_replication_role = replica; delete from t where id = 1; reset all",
           "t 1,10>");
    expect(
        "set role clerk; alter table t disable trigger all; delete from t; alter table t enable "
        "trigger all; truncate t",
        "t 2,20>; t 1,10>");
}

TEST_F(Postgres, ToolsSeeNothingOfTheLog) {
    given(two_rows);
    EXPECT_EQ(client_->value("select count(*) from information_schema.triggers"), "0");
    EXPECT_THAT(client_->lines("select relname from pg_stat_user_tables order by 1"),
                ElementsAre("seeded", "t"));
    EXPECT_THAT(store_.dump(), testing::Not(HasSubstr("redeliver_")));
    EXPECT_EQ(
        writes_of("drop schema public cascade; create schema public; create table u as select 1"),
        "seeded 1>; t 1,10>; t 2,20>; u >1");
    client_->ask("create index concurrently i on u ((1))");
    client_->ask("drop index concurrently i");
}

TEST_F(Postgres, SerializableTransactionsDoNotConflict) {
    given(two_rows);
    const auto other = database_.connect();
    client_->ask("begin isolation level serializable; delete from t where id = 1");
    other->ask("begin isolation level serializable; delete from seeded");
    EXPECT_EQ(writes_of("delete from t; commit"), "t 1,10>; t 2,20>");
    other->ask("insert into seeded values (2); commit");
}

TEST_F(Postgres, ASmallTableKeepsItsOrder) {
    load_again();
    given(
        "create table coupons (code text, used bool); insert into coupons values ('b', false), "
        "('a', false)");
    client_->ask("update coupons set used = true where code = 'b'");
    ASSERT_TRUE(store_.undo());
    EXPECT_EQ(database_.first("select code from coupons"), "b");
    client_->ask("drop table coupons");
}

/// Its clients go through the proxy, as services do.
struct PostgresProxied : Postgres {
    static std::string with_length(const std::string& body) {
        const std::string length = sim::little_endian_bytes(body.size() + 4, 4);
        return std::string(length.rbegin(), length.rend()) + body;
    }
    model::ConnectionId open(const std::string& options = "") {
        using namespace std::string_literals;
        const model::ConnectionId id{++last_id};
        proxy->open(id, 0);
        proxy->feed(id, with_length("\0\3\0\0user\0postgres\0database\0app\0options\0"s + options +
                                    "\0\0"s));
        proxy->request(id);
        while (!proxy->unasked(id).bytes.ends_with("\5I")) std::this_thread::sleep_for(pause);
        return id;
    }
    std::string send(model::ConnectionId id, const std::string& sql) {
        proxy->feed(id, 'Q' + with_length(sql + '\0'));
        proxy->request(id);
        proxy->execute(id);
        while (!proxy->reply(id)) std::this_thread::sleep_for(pause);
        return summary_of(store_.take_writes());
    }

    static constexpr std::chrono::milliseconds pause{1};
    std::unique_ptr<model::Server> proxy = store_.server();
    std::uint64_t last_id = 0;
};

TEST_F(PostgresProxied, ANotificationWithoutAListenerIsAMessage) {
    given(two_rows + R"(
        create function announce() returns void language plpgsql as $$ begin notify news, 'n'; end $$;
        create function state() returns trigger language plpgsql as $$ begin notify state; return null; end $$;
        create trigger state after delete on t execute function state())");
    const auto api = open();
    EXPECT_EQ(send(api, R"(/* it's */ NOTIFY Orders, '{"a": 1, "b": 2}')"), "NOTIFY orders >1,2");
    EXPECT_EQ(send(api, "select pg_notify(E'it''s'::text, 'drop database')"),
              "NOTIFY it's >drop database");
    EXPECT_EQ(send(api, R"(begin; notify "User_7", 'x')"), "");
    EXPECT_EQ(send(api, "commit"), "NOTIFY User_* >User_7,x");
    EXPECT_EQ(send(api, "begin; notify orders; rollback"), "");
    EXPECT_EQ(send(api, "select announce()"), "NOTIFY news >n");
    EXPECT_EQ(send(api, "delete from t where id = 1"), "t 1,10>");
    EXPECT_TRUE(store_.undo());
    EXPECT_THAT(store_.untested(), ElementsAre());
    EXPECT_EQ(send(api, "select pg_notify('a' || 'b', '')"), "");
    EXPECT_THAT(store_.untested(), ElementsAre(HasSubstr("NOTIFY")));

    const auto worker = open();
    send(worker, "listen orders");
    EXPECT_EQ(send(api, "notify orders, 'wake'"), "");
    std::string heard;
    while (proxy->owes_reply()) heard += proxy->unasked(worker).bytes;
    EXPECT_TRUE(heard.ends_with(std::string("wake") + '\0')) << heard;
}

TEST_F(PostgresProxied, TimeoutsOfSessionsAreNotTested) {
    const auto has = [&](const std::string& name) {
        return store_.untested().contains("PostgreSQL's " + name);
    };
    send(open("-c idle_session_timeout=1h"), "set idle_in_transaction_session_timeout = 0");
    EXPECT_TRUE(has("idle_session_timeout"));
    EXPECT_FALSE(has("idle_in_transaction_session_timeout"));
    send(open(), "SET idle_in_transaction_session_timeout TO '5s'");
    EXPECT_TRUE(has("idle_in_transaction_session_timeout"));
}

TEST_F(Mysql, Values) {
    client_->ask("set sql_mode = '', time_zone = '+09:00'");
    for (const auto& [type, text] : std::vector<std::pair<std::string, std::string>>{
             {"tinyint", "-128"},
             {"mediumint", "-2"},
             {"smallint(5) zerofill", "7"},
             {"bigint unsigned", "18446744073709551615"},
             {"decimal(30, 10)", "-12345678901234567890.0000000001"},
             {"decimal(9, 9)", "0.500000000"},
             {"decimal(9)", "0"},
             {"double", "1e+300"},
             {"float(7, 2)", "1234.5"},
             {"year", "2001"},
             {"date", "2001-02-03"},
             {"time(3)", "-838:00:01.250"},
             {"time(6)", "-00:00:00.000001"},
             {"datetime(1)", "2001-12-31 23:59:58.5"},
             {"datetime", "0000-00-00 00:00:00"},
             {"char(200)", "é😀"},
             {"varchar(300)", "a "},
             {"text charset latin1", "é"},
             {"char(3) charset utf16", "a"},
             {"longblob", ""},
             {"enum('it''s', '1')", "1"},
             {"set('a', 'b', 'c')", "a,c"}})
        expect_value(type, sql_quoted(text, '\''), text);
    expect_value("timestamp(6) null", "'2001-02-03 09:00:00.000001'",
                 "2001-02-03 00:00:00.000001+00");
    expect_value("float", "0.1", "0.10000000149011612");
    expect_value("bit(9)", "257", "257");
    expect_value("binary(3)", "'a'", std::string("a\0\0", 3));
    expect_value("point", "point(0, 0)", std::string(4, '\0') + "\1\1" + std::string(19, '\0'));
    expect_value("json", R"('{"a": [1, -70000, 5000000000, 1.0, 0.25, null], "b": "é\\n\\u0001"}')",
                 "1,-70000,5000000000,1.0,0.25,NULL,é\n\1");
    expect_value("json", "'[1e300, true]'", "[1e300, true]");
    expect_value("json", "json_array(repeat('x', 70000), 70000)",
                 "[\"" + std::string(70'000, 'x') + "\", 70000]");
    if (!is_mariadb()) return;
    for (const char* const id :
         {"123e4567-e89b-12d3-a456-426655440000", "123e4567-e89b-72d3-a456-426655440000"})
        expect_value("uuid", sql_quoted(id, '\''), id);
    expect_value("inet6", "'2001:db8::'", "2001:db8::");
    expect_value("text compressed", "'a'", "a");
    expect_value("text unique", "'a'", "a");
}

TEST_F(Mysql, TriggersFireOnlyForClients) {
    given(two_rows +
          "create trigger z before insert on t for each row set new.n = new.n + 1; create trigger "
          "a before insert on t for each row begin set new.n = new.n * 2; update seeded set n = n "
          "+ 1; end");
    expect("delete from t where id = 1; insert into t values (3, 1)",
           "t 1,10>; seeded 1>2; t >3,4");
}

TEST_F(Mysql, ACascadeFollowsTheCollation) {
    load_again();
    given(R"(create table a (id varchar(9) primary key);
        create table t (id int primary key, p varchar(9), foreign key (p) references a (id) on delete cascade);
        insert into a values ('e'), ('x'); insert into t values (1, 'E'), (2, 'é'), (3, 'x'))");
    expect("delete from a where id = 'e'", AnyOf("a e>; t 1,E>; t 2,é>", "t 1,E>; t 2,é>; a e>"));
    client_->ask("drop table t, a");
}

TEST_F(Mysql, OtherFormsOfTheLog) {
    given(two_rows);
    for (const std::string before :
         {"flush logs", "set binlog_row_image = minimal", "set binlog_format = statement"})
        expect(before + "; update t set n = 11 where id = 1", "t 1,10>1,11");
}

TEST_F(Mysql, APreparedTransactionIsNotCommitted) {
    given(two_rows);
    EXPECT_EQ(writes_of("xa start 'x'; delete from t where id = 1; xa end 'x'; xa prepare 'x'"),
              "");
    EXPECT_EQ(writes_of("xa commit 'x'"), "t 1,10>");
}

TEST_F(Mysql, ALockedTableIsComparedLater) {
    given(two_rows);
    EXPECT_EQ(writes_of("truncate t; lock tables t write"), "");
    EXPECT_EQ(writes_of("unlock tables"), "t 1,10>; t 2,20>");
}

}  // namespace
}  // namespace redeliver::tester
