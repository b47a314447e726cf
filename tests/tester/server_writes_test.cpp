// The writes that Redis, the brokers, the stubs and files report.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fcntl.h>

#include <filesystem>
#include <fstream>

#include <fmt/format.h>

#include "model/kafka/wire/batch.h"
#include "model/rabbitmq/wire/frames.h"
#include "model/redis/wire/frames.h"
#include "tester/evidence/messages/decoding.h"
#include "tester/world/sandbox/sandbox.h"
#include "tester/world/servers/http_stub.h"
#include "tester/world/servers/smtp_stub.h"
#include "tester/world/writes/file_writes.h"
#include "tester/world/writes/server_writes.h"
#include "tests/cli/program.h"
#include "tests/tester/namespaces.h"
#include "tests/tester/workers.h"

namespace redeliver::tester {
namespace server_writes_test {

using namespace std::chrono_literals;
using namespace std::string_literals;
using testing::ElementsAre;
using testing::IsEmpty;
using Lines = std::vector<std::string>;

/// `place: before -> after`, with `!` after each column of the key.
Lines shown(const std::vector<Write>& writes) {
    Lines lines;
    for (const Write& write : writes) {
        const auto cells = [&](const std::optional<Row>& row) {
            std::string text;
            for (const auto& [column, cell] : row.value_or(Row()))
                text += fmt::format(" {}{}={}", column,
                                    std::ranges::count(write.key, column) > 0 ? "!" : "", cell);
            return text;
        };
        lines.push_back(
            fmt::format("{}:{} ->{}", write.place, cells(write.before), cells(write.after)));
    }
    return lines;
}

/// A server with one client.
struct Watched {
    explicit Watched(std::unique_ptr<model::Server> started) : server(std::move(started)) {
        server->set_time(now);
        server->open(client, 0);
        writes.begin();
    }

    Lines send(const std::string& bytes) {
        server->feed(client, bytes);
        std::vector<Write> all;
        while (const model::Request* const next = server->request(client)) {
            const model::Request request = *next;
            if (request.role == model::Request::Role::waiting) break;
            server->execute(client);
            const model::Response reply = server->reply(client).value();
            delivered_ids = ids_delivered_by(*server, request, reply);
            if (reply.changed_data)
                std::ranges::move(writes.after(*server, request), std::back_inserter(all));
        }
        if (!all.empty()) headers = all.back().headers;
        return shown(all);
    }
    Lines rest() { return shown(writes.rest()); }

    static constexpr model::ConnectionId client{1};
    sim::WallTime now = sim::wall_start;
    std::unique_ptr<model::Server> server;
    ServerWrites writes{{server.get()}};
    /// Those of the last write, and of the last reply.
    Row headers;
    std::set<std::string> delivered_ids;
};

std::unique_ptr<model::Server> broker(const std::string& name, const Setup& setup = {}) {
    return built_in_broker(name, {.setup = setup}).start([] {});
}

/// The parameter says whether the server is real.
class RedisWritesTest : public testing::TestWithParam<bool>, protected Watched {
protected:
    RedisWritesTest()
        : Watched(broker("redis", GetParam() ? tester::Setup{.redis = "real"} : tester::Setup())) {}
    Lines ask(const model::redis::wire::Words& words) {
        return send(model::redis::wire::encode(words));
    }
};
INSTANTIATE_TEST_SUITE_P(BuiltInAndReal, RedisWritesTest, testing::Bool());

TEST_P(RedisWritesTest, StringsHashesAndScoresAreUpdated) {
    ask({"SET", "price:7", "5"});
    ask({"HSET", "user", "cents", "1", "o-1", "x"});
    ask({"ZADD", "top", "1.5", "ann"});
    writes.begin();
    EXPECT_THAT(ask({"SET", "price:7", "5"}), IsEmpty());
    EXPECT_THAT(ask({"incr", "price:7"}),
                ElementsAre("Redis price:*: key!=price:7 value=5 -> key!=price:7 value=6"));
    EXPECT_THAT(ask({"HSET", "user", "cents", "3", "o-2", "x"}),
                ElementsAre("Redis user: -> key!=user key.field!=o-2 o-*=x",
                            "Redis user: cents=1 key!=user -> cents=3 key!=user"));
    EXPECT_THAT(
        ask({"ZADD", "top", "4", "ann"}),
        ElementsAre("Redis top: key!=top score=1.5 value!=ann -> key!=top score=4 value!=ann"));
    EXPECT_THAT(ask({"DEL", "none", "price:7"}),
                ElementsAre("Redis price:*: key!=price:7 value=6 ->"));
    EXPECT_THAT(rest(), IsEmpty());
}

TEST_P(RedisWritesTest, EntriesAreInsertedAndDeletedUnlessAServiceWaitsForThem) {
    EXPECT_THAT(ask({"RPUSH", "log", "a", "a"}),
                ElementsAre("Redis log: -> key=log value=a", "Redis log: -> key=log value=a"));
    EXPECT_THAT(ask({"XADD", "done", "*", "order", "o-1"}),
                ElementsAre("Redis done: -> key=done value.order=o-1"));
    ask({"XGROUP", "CREATE", "jobs", "g", "0", "MKSTREAM"});
    ask({"XREADGROUP", "GROUP", "g", "w", "STREAMS", "jobs", ">"});
    EXPECT_THAT(ask({"XADD", "jobs", "*", "order", "o-1"}), IsEmpty());
    ask({"SELECT", "2"});
    ask({"SADD", "paid", "o-1"});
    ask({"FLUSHDB"});
    EXPECT_THAT(rest(), ElementsAre("Redis paid: key!=paid key.database!=2 value!=o-1 ->"));
    EXPECT_THAT(writes.left_out(), IsEmpty());
}

TEST_P(RedisWritesTest, AKeyThatExpiresCountsOnlyIfItGrows) {
    EXPECT_THAT(ask({"SET", "lock:1", "1", "EX", "9"}), IsEmpty());
    ask({"SET", "cache", "x"});
    EXPECT_THAT(ask({"EXPIRE", "cache", "9"}), ElementsAre("Redis cache: key!=cache value=x ->"));
    for (int i = 0; i < 2; ++i) {
        ask({"MULTI"});
        ask({"INCRBY", "usage", "999"});
        ask({"EXPIRE", "usage", "60"});
        EXPECT_THAT(ask({"EXEC"}), ElementsAre("Redis usage: -> key!=usage value=999"));
        server->set_time(now += 1h);
    }
    EXPECT_THAT(rest(), IsEmpty());
    EXPECT_THAT(writes.left_out(), ElementsAre("Redis cache", "Redis lock:*"));
}

TEST_P(RedisWritesTest, AKeyKeepsTheLifetimeThatItWasLastGiven) {
    ask({"SET", "a:1", "0", "EX", "60"});
    ask({"SET", "b", "1", "EX", "60"});
    ask({"SET", "deleted", "1", "EX", "60"});
    ask({"XADD", "jobs", "*", "id", "0123456789abcdef01234567"});
    ask({"XGROUP", "CREATE", "jobs", "g", "0"});
    ask({"XREADGROUP", "GROUP", "g", "w", "STREAMS", "jobs", ">"});
    EXPECT_THAT(delivered_ids, testing::Contains("0123456789abcdef01234567"));
    server->set_time(now += 10s);
    ask({"INCR", "a:1"});
    ask({"SET", "b", "1"});
    ask({"DEL", "deleted"});
    server->set_time(now += 1h);
    rest();
    EXPECT_THAT(writes.expiries(), ElementsAre(testing::FieldsAre("Redis a:*", 60s, true),
                                               testing::FieldsAre("Redis b", std::nullopt, false)));
}

TEST_P(RedisWritesTest, ReleasingALockAlsoRemovesTheCountOfADeadHolder) {
    ask({"HINCRBY", "lock", "ann", "1"});
    ask({"EXPIRE", "lock", "30"});
    server->set_time(now + 1h);
    ask({"HINCRBY", "lock", "bob", "1"});
    EXPECT_THAT(ask({"DEL", "lock"}),
                ElementsAre("Redis lock: ann=1 key!=lock ->", "Redis lock: bob=1 key!=lock ->"));
}

TEST_P(RedisWritesTest, ANumberThatIsReadAndSetAgainGrows) {
    ask({"SET", "n", "1", "EX", "9"});
    EXPECT_THAT(ask({"SET", "n", "2", "EX", "9"}), IsEmpty());
    ask({"GET", "n"});
    EXPECT_THAT(ask({"SET", "n", "3", "EX", "9"}),
                ElementsAre("Redis n: key!=n value=2 -> key!=n value=3"));
}

TEST_P(RedisWritesTest, AFieldGrowsOnlyIfItWasReadItself) {
    ask({"HSET", "process", "info", "x", "memory", "1", "total", "1"});
    ask({"EXPIRE", "process", "9"});
    ask({"HGET", "process", "info"});
    EXPECT_THAT(ask({"HSET", "process", "memory", "2"}), IsEmpty());
    ask({"HMGET", "process", "info", "total"});
    EXPECT_THAT(ask({"HSET", "process", "memory", "3"}), IsEmpty());
    EXPECT_THAT(ask({"HSET", "process", "total", "2"}),
                ElementsAre("Redis process: key!=process total=1 -> key!=process total=2"));
}

TEST_P(RedisWritesTest, AWriteThatIsTakenBackIsReportedInReverse) {
    server->checkpoint();
    ask({"INCR", "n"});
    ask({"EXPIRE", "n", "9"});
    server->roll_back();
    server->set_time(now + 1h);
    EXPECT_THAT(rest(), ElementsAre("Redis n: key!=n value=1 ->"));
}

TEST_P(RedisWritesTest, ALargeKeyWaitsForTheEndOfTheTrial) {
    model::redis::wire::Words fill = {"RPUSH", "log"};
    for (int i = 0; i < 2000; ++i) fill.push_back(std::to_string(i));
    ask(fill);
    writes.begin();
    EXPECT_THAT(ask({"RPUSH", "log", "a"}), IsEmpty());
    EXPECT_THAT(rest(), ElementsAre("Redis log: -> key=log value=a"));
}

TEST(ServerWrites, AScriptCountsByTheCommandsThatItRuns) {
    Watched redis(broker("redis", {.redis = "real"}));
    const std::string script = R"(local key = 'é"' .. ARGV[1]
        redis.call('hincrby', key, 'n', 2); redis.call('hset', key, 'at', 5)
        redis.call('expire', key, 9); redis.call('setex', 'lock', 9, 1))";
    EXPECT_THAT(redis.send(model::redis::wire::encode({"EVAL", script, "0", "x"})),
                ElementsAre("Redis é\"x: -> key!=é\"x n=2"));
    EXPECT_THAT(redis.writes.left_out(), testing::Contains("Redis lock"));
}

std::string post(const std::string& target, const std::string& type, const std::string& body) {
    return fmt::format(
        "POST {} HTTP/1.1\r\nHost: pay.test\r\nContent-Type: {}\r\nContent-Length: {}\r\n\r\n{}",
        target, type, body.size(), body);
}

TEST(ServerWrites, ACallHasItsPathQueryAndBodyAsCells) {
    Watched stub(http_stub("{}", {}, {"pay.test"}));
    const std::string form = "application/x-www-form-urlencoded";
    EXPECT_THAT(
        stub.send(post("/v1/users/7/orders/o-1?to=a%40b", form, R"({"a": {"b": 1}})")),
        ElementsAre(
            "POST pay.test/v1/users/{id}/orders/{id}: -> a.b=1 path.1=7 path.2=o-1 query.to=a@b"));
    EXPECT_THAT(stub.send(post("/2/a", form, "n=1&n=2&text=a+b")),
                ElementsAre("POST pay.test/2/a: -> value.n=1 value.n.1=2 value.text=a b"));
    EXPECT_EQ(stub.headers["content-type"], form);
    stub.writes.begin();
    stub.server->next_trial();
    EXPECT_THAT(stub.send(post("/a", "application/json", R"([{"n": 1}])")),
                ElementsAre("POST pay.test/a: -> value.0.n=1"));
    EXPECT_THAT(stub.send(post("/a", "multipart/form-data; boundary=X",
                               "--X\r\nContent-Disposition: form-data; name=\"f\"; "
                               "filename=\"a;b.csv\"\r\n\r\n1,2\r\n--X--\r\n")),
                ElementsAre("POST pay.test/a: -> value.f=1,2 value.f.filename=a;b.csv"));
    EXPECT_THAT(stub.send(post("/a", "text/plain", "{\xff")),
                ElementsAre("POST pay.test/a: -> value={\\xff"));
    EXPECT_THAT(stub.rest(), IsEmpty());
}

std::string smtp(std::string_view mail) {
    std::string bytes = "MAIL FROM:<a@a.test>\r\nRCPT TO:<b@b.test>\r\nDATA\r\n";
    for (const char c : mail) bytes += c == '\n' ? "\r\n" : std::string(1, c);
    return bytes + "\r\n.\r\n";
}

constexpr std::string_view nested_mail = R"(Subject: =?utf-8?q?caf=C3=A9_o?=
 =?UTF-8?B?LTE=?= is
 paid
Message-ID: <123@a.test>
Content-Type: multipart/mixed;
 boundary="=_1"

--=_1
Content-Type: multipart/alternative; boundary="=_12"

--=_12
Content-Transfer-Encoding: quoted-printable

..o=
-2 =3D
--=_12
Content-Type: text/html
Content-Transfer-Encoding: BASE64

PHA+by
0zIQ==
--=_12--
--=_1
Content-Type: application/pdf
Content-Disposition: attachment; filename*0*=utf-8''%C3%A9; filename*1=".pdf"
Content-Transfer-Encoding: base64

ACBvLTQg
--=_1--)";

TEST(ServerWrites, AMailIsDecoded) {
    Watched stub(smtp_stub());
    EXPECT_THAT(stub.send(smtp(nested_mail)),
                ElementsAre("mail: -> from=a@a.test subject=café o-1 is paid text=.o-2 = "
                            "text.attachments=é.pdf text.html=<p>o-3! to=b@b.test"));
    const DecodedText text(stub.server->places().at(0).items.at(0).text);
    for (const char* const key : {"o-1", "o-2", "o-3", "o-4"})
        EXPECT_TRUE(text.mentions(key)) << key;
}

TEST(ServerWrites, AMailIsConvertedFromItsCharsetIfThatIsKnown) {
    Watched stub(smtp_stub());
    EXPECT_THAT(
        stub.send(smtp("Subject: =?ISO-8859-1?q?caf=E9?= =?unknown?q?s?=\n"
                       "Content-Type: text/plain; charset=\"iso-2022-jp\"\n\n\x1b$BCmJ8\x1b(Bo-1")),
        ElementsAre("mail: -> from=a@a.test subject=cafés text=注文o-1 to=b@b.test"));
}

TEST(ServerWrites, AMailThatIsCutAnywhereIsStillOneWrite) {
    Watched stub(smtp_stub());
    for (std::size_t size = 0; size < nested_mail.size(); ++size) {
        if (nested_mail.substr(0, size).ends_with("\n.")) continue;
        stub.server->next_trial();
        EXPECT_EQ(stub.send(smtp(nested_mail.substr(0, size))).size(), 1U) << size;
    }
}

TEST(ServerWrites, AnSqsMessageCountsUnlessAServiceReadsItsQueue) {
    Watched sqs(broker("sqs"));
    const auto call = [&](const std::string& action, const std::string& more) {
        return sqs.send(post("/", "application/x-amz-json-1.0\r\nX-Amz-Target: AmazonSQS." + action,
                             R"({"QueueUrl": "http://sqs.test/000000000000/events")" + more + "}"));
    };
    const std::string body = R"(, "MessageBody": "{\"n\": 1}")";
    EXPECT_THAT(call("SendMessage", body), ElementsAre("SQS events: -> n=1"));
    call("ReceiveMessage", "");
    EXPECT_THAT(call("SendMessage", body), IsEmpty());
    EXPECT_THAT(sqs.rest(), ElementsAre("SQS events: n=1 ->"));
    sqs.send(post("/", "application/x-amz-json-1.0\r\nX-Amz-Target: AmazonSQS.SendMessage",
                  R"({"QueueUrl": "http://sqs.test/000000000000/a.fifo", "MessageBody": "b",
                      "MessageGroupId": "g", "MessageDeduplicationId": "m"})"));
    EXPECT_EQ(sqs.headers, (Row{{"message-id", "m"}}));
}

TEST(ServerWrites, AKafkaRecordHasItsKeyAndValue) {
    Watched kafka(broker("kafka", {.topics = {"events"}}));
    const std::string batch = model::kafka::wire::write_batch(
        {.records = {{.key = "k",
                      .value = R"({"n": 1})",
                      .headers = {{"trace", "7"}, {"Message-Id", "m"}}}}});
    const auto sized = [](const std::string& bytes) {
        return "\0\0\0"s + static_cast<char>(bytes.size()) + bytes;
    };
    // Produce in version 3, with acks=1, for partition 0 of one topic.
    const std::string head =
        "\0\0\0\3\0\0\0\1\0\0\xff\xff\0\1\0\0\0\1\0\0\0\1\0\6events\0\0\0\1\0\0\0\0"s;
    EXPECT_THAT(kafka.send(sized(head + sized(batch))), ElementsAre("Kafka events: -> key=k n=1"));
    EXPECT_EQ(kafka.headers, (Row{{"message-id", "m"}}));
    EXPECT_THAT(kafka.rest(), IsEmpty());
}

TEST(ServerWrites, AnExchangeWithoutAQueueKeepsItsMessages) {
    using namespace model::rabbitmq::wire;
    Watched rabbit(broker("rabbitmq"));
    const auto named = [](const std::string& name) {
        return Writer().number(0, 2).short_text(name);
    };
    const auto publish = [&](const std::string& exchange, const std::string& key) {
        return rabbit.send(
            method_frame(1, Method::basic_publish, named(exchange).short_text(key).number(0, 1)) +
            content_frames(1, "\0\x80\1m"s, R"({"key": 1})", max_frame_bytes));
    };
    rabbit.send(
        "AMQP\0\0\x09\x01"s +
        method_frame(
            0, Method::connection_start_ok,
            Writer().number(0, 4).short_text("PLAIN").long_text("\0a\0b"s).short_text("en_US")) +
        method_frame(0, Method::connection_tune_ok, Writer().number(0, 8)) +
        method_frame(0, Method::connection_open, Writer().short_text("/").number(0, 2)) +
        method_frame(1, Method::channel_open, Writer().number(0, 1)));
    constexpr int exclusive = 4;
    rabbit.send(
        method_frame(1, Method::queue_declare, named("own").number(exclusive, 1).number(0, 4)) +
        method_frame(1, Method::queue_bind,
                     named("own").short_text("amq.topic").short_text("gossip.#").number(0, 5)) +
        method_frame(1, Method::queue_delete, named("own").number(0, 1)));

    EXPECT_THAT(publish("", "audit"), ElementsAre("RabbitMQ audit: -> @key=audit key=1"));
    EXPECT_EQ(rabbit.headers, (Row{{"message-id", "m"}}));
    publish("amq.topic", "gossip.hello");
    publish("celeryev", "worker.online");
    publish("amq.topic", "order.paid");
    EXPECT_THAT(rabbit.rest(), ElementsAre("RabbitMQ amq.topic: -> @key=order.paid key=1"));
    EXPECT_THAT(rabbit.writes.left_out(), ElementsAre("RabbitMQ celeryev"));
}

TEST(FileWrites, APatternIsAPathAFolderOrAGlob) {
    for (const char* const pattern :
         {"out/a.csv", "./out/", "out", ".", "*.csv", "out/**/*.csv", "o*t"})
        EXPECT_TRUE(matches_file(pattern, "out/a.csv")) << pattern;
    for (const char* const pattern : {"", "ou", "a.csv", "*.log", "/out"})
        EXPECT_FALSE(matches_file(pattern, "out/a.csv")) << pattern;
}

TEST(FileWrites, OnlyChangedLinesAreWrites) {
    if (!machine_allows_namespaces()) GTEST_SKIP() << "this machine denies namespaces";
    const cli::TemporaryFolder project;
    const std::string root = canonical_path(project.path());
    for (const char* const folder : {"/in", "/__pycache__"})
        std::filesystem::create_directory(root + folder);
    for (const char* const file : {"/pay", "/same", "/in/job"}) std::ofstream(root + file) << "a\n";
    const Sandbox sandbox(plan_view({root}, {}), {}, [] {});
    const PrivateFiles& files = sandbox.files();
    files.replace(root + "/state", "old\nkept\n");
    const FileState before = files.save();

    files.replace(root + "/pay", "a\na\n");
    files.replace(root + "/same", "a\n");
    files.replace(root + "/state", "kept\n");
    files.replace(root + "/zero", "\0"s);
    files.replace(root + "/__pycache__/a.pyc", "x");
    files.replace(root + "/in/job", {});
    ASSERT_EQ(::unlinkat(files.open_folder(root).get(), "in", AT_REMOVEDIR), 0);

    const auto previous = std::filesystem::current_path();
    std::filesystem::current_path(root);
    EXPECT_THAT(changed_files(files, before), ElementsAre("in/job", "pay", "state", "zero"));
    EXPECT_THAT(shown(file_writes(files, before, {"in", "*"})),
                ElementsAre("file in: line=a path=in/job ->", "file *: -> line=a path=pay",
                            "file *: line=old path=state ->",
                            "file *: -> line=1 bytes, CRC d202ef8d path=zero"));
    std::filesystem::current_path(previous);
}

}  // namespace server_writes_test
}  // namespace redeliver::tester
