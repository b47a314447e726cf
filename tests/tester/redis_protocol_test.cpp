// Redis as the trial loop uses it, with the built-in backend and with a real server.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "model/redis/wire/frames.h"
#include "model/redis/wire/protocol.h"
#include "model/redis/wire/step_names.h"
#include "tests/tester/workers.h"

namespace redeliver::tester {
namespace redis_protocol_test {

namespace redis = model::redis::wire;
using namespace std::chrono_literals;
using Meaning = model::Request::Meaning;
using Role = model::Request::Role;
using testing::ElementsAre;
using testing::HasSubstr;

constexpr model::ConnectionId alice{1};
constexpr model::ConnectionId bob{2};

/// The parameter says whether the server is real.
class RedisProtocolTest : public testing::TestWithParam<bool> {
protected:
    void SetUp() override {
        tester::Setup setup;
        if (GetParam()) setup.redis = "real";
        broker = built_in_broker("redis", {.setup = setup}).start([] {});
        ASSERT_TRUE(broker->has_own_clock());
        broker->set_time(now);
        broker->open(alice, 0);
        broker->open(bob, 0);
    }

    model::Request current(model::ConnectionId client = alice) const {
        const model::Request* const next = broker->request(client);
        if (next == nullptr) throw std::logic_error("no complete request has arrived");
        return *next;
    }
    model::Request send(const redis::Words& words, model::ConnectionId client = alice) const {
        broker->feed(client, redis::encode(words));
        return current(client);
    }
    std::string finish(model::ConnectionId client = alice) const {
        broker->execute(client);
        return broker->reply(client).value().bytes;
    }
    std::string ask(const redis::Words& words, model::ConnectionId client = alice) const {
        send(words, client);
        return finish(client);
    }
    void pass(std::chrono::seconds time) { broker->set_time(now += time); }

    const redis::Words read_new = {"XREADGROUP", "GROUP",   "g",      "alice", "BLOCK",
                                   "2000",       "STREAMS", "orders", ">"};
    sim::WallTime now = sim::wall_start;
    std::unique_ptr<model::Server> broker;
};

TEST_P(RedisProtocolTest, ExecutesPipelinedRequestsOneByOneAndOnlyWhenTold) {
    broker->feed(alice, redis::encode({"set", "key", "1"}) + redis::encode({"GET", "key"}));
    EXPECT_EQ(current().name, "SET");
    EXPECT_EQ(ask({"EXISTS", "key"}, bob), ":0\r\n");
    EXPECT_EQ(finish(), "+OK\r\n");
    EXPECT_EQ(current().name, "GET");
    EXPECT_EQ(finish(), "$1\r\n1\r\n");
    EXPECT_EQ(broker->request(alice), nullptr);
}

TEST_P(RedisProtocolTest, ShowsAKeyUntilItExpiresAndBlamesNoCommandForThat) {
    ask({"SET", "lock", "1", "EX", "60"});
    EXPECT_EQ(broker->places().at(0).expires_in, 60s);
    pass(20s);
    EXPECT_EQ(broker->places().at(0).expires_in, 40s);
    pass(41s);
    EXPECT_TRUE(broker->places().empty());
    send({"DEL", "other"});
    broker->execute(alice);
    EXPECT_FALSE(broker->reply(alice).value().changed_data);
}

TEST_P(RedisProtocolTest, KeepsABlockingReadWaitingUntilThereIsAMessage) {
    const model::Request waiting = send(read_new);
    EXPECT_EQ(waiting.role, Role::waiting);
    EXPECT_EQ(waiting.meaning, Meaning::reads);
    EXPECT_EQ(waiting.timeout, 2000ms);
    ASSERT_TRUE(broker->inbox()->can_publish());
    const model::Item item = broker->inbox()->publish({{"order", "o-1"}}, {});
    EXPECT_EQ(current().role, Role::ordinary);
    EXPECT_THAT(current().item_ids, ElementsAre(item.id));
    EXPECT_THAT(finish(), HasSubstr("o-1"));
    // Executing a waiting read times it out.
    EXPECT_EQ(ask(read_new), "*-1\r\n");
}

TEST_P(RedisProtocolTest, PredictsHistoryReadsClaimsAndAcknowledgements) {
    send(read_new);
    const model::Item item = broker->inbox()->publish({{"order", "o-1"}}, {});
    finish();
    EXPECT_THAT(send({"XREADGROUP", "GROUP", "g", "alice", "STREAMS", "orders", "0"}).item_ids,
                ElementsAre(item.id));
    finish();
    EXPECT_EQ(send({"XREADGROUP", "GROUP", "g", "bob", "STREAMS", "orders", "0"}).role,
              Role::empty_poll);
    finish();

    const model::Request claim = send({"XAUTOCLAIM", "orders", "g", "bob", "30000", "0"});
    EXPECT_EQ(claim.role, Role::empty_poll);
    EXPECT_EQ(claim.meaning, Meaning::claims);
    EXPECT_EQ(claim.idle_threshold, 30s);
    pass(30s);
    EXPECT_THAT(current().item_ids, ElementsAre(item.id));
    EXPECT_THAT(finish(), HasSubstr("o-1"));

    const model::Request acknowledgement = send({"XACK", "orders", "g", item.short_id});
    EXPECT_EQ(acknowledgement.meaning, Meaning::settles);
    EXPECT_THAT(acknowledgement.item_ids, testing::Contains(item.id));
}

TEST_P(RedisProtocolTest, AcceptsAnyPasswordAndDatabase) {
    EXPECT_EQ(send({"AUTH", "user", "password"}).role, Role::setup);
    EXPECT_EQ(finish(), "+OK\r\n");
    EXPECT_EQ(ask({"SELECT", "200"}), "+OK\r\n");
    ask({"SET", "key", "1"});
    EXPECT_EQ(ask({"EXISTS", "key"}), ":1\r\n");
    EXPECT_EQ(ask({"EXISTS", "key"}, bob), ":0\r\n");
}

TEST_P(RedisProtocolTest, NamesATransactionByItsWrites) {
    for (const redis::Words& words :
         std::vector<redis::Words>{{"MULTI"}, {"GET", "a"}, {"INCR", "paid:o-1"}, {"DEL", "a"}}) {
        EXPECT_EQ(send(words).role, Role::setup);
        finish();
    }
    const model::Request exec = send({"EXEC"});
    EXPECT_EQ(exec.name, "EXEC (INCR DEL)");
    EXPECT_THAT(exec.texts, testing::Contains("paid:o-1"));
}

TEST_P(RedisProtocolTest, NamesAScriptOrAsksForARealServer) {
    const model::Request script = send({"EVAL", "return redis.call('INCR', KEYS[1])", "1", "a"});
    finish();
    if (GetParam()) {
        EXPECT_EQ(script.name, "EVAL (INCR)");
    } else {
        EXPECT_THAT(broker->refusals(), ElementsAre(HasSubstr("--redis real")));
    }
}

TEST_P(RedisProtocolTest, ExpiresKeysByItsOwnClock) {
    ask({"SET", "lock", "1", "EX", "30"});
    pass(29s);
    EXPECT_EQ(ask({"EXISTS", "lock"}), ":1\r\n");
    pass(2s);
    EXPECT_EQ(ask({"EXISTS", "lock"}), ":0\r\n");
}

TEST_P(RedisProtocolTest, RollsBackToACheckpoint) {
    ask({"SET", "old", "1"});
    broker->checkpoint();
    ask({"SET", "new", "1"});
    broker->close(alice);
    broker->close(bob);
    broker->roll_back();
    EXPECT_THAT(broker->places(), ElementsAre(testing::Field(&model::Place::name, "old")));
}

TEST_P(RedisProtocolTest, RefusesWritesWhileMemoryIsFull) {
    ask({"SET", "key", "1"});
    broker->inject("memory full", alice);
    EXPECT_THAT(ask({"SET", "other", "1"}), HasSubstr("OOM"));
    broker->heal("memory full");
    EXPECT_EQ(ask({"SET", "other", "1"}), "+OK\r\n");
}

TEST_P(RedisProtocolTest, RefusesTls) {
    EXPECT_THAT([&] { broker->feed(alice, "\x16\x03\x01\x02"); },
                testing::ThrowsMessage<model::ProtocolViolation>(HasSubstr("TLS")));
}

INSTANTIATE_TEST_SUITE_P(Backends, RedisProtocolTest, testing::Bool());

TEST(ScriptName, ComesFromACommentOrASwitch) {
    const auto name = [](const std::string& source) {
        return redis::script_name(source, {"EVAL", source, "0", "ack"});
    };
    EXPECT_EQ(name("-- Finish the job\nreturn 1"), "EVAL (Finish the job)");
    EXPECT_EQ(name("if ARGV[1] == 'ack' then return 1 end"), "EVAL ack");
    EXPECT_EQ(name("-- Copyright\nredis.call('lrem') redis.call('get')"), "EVAL (LREM)");
}

TEST(RedisFrames, EndWithTheLastByteOfTheValue) {
    for (const std::string reply :
         {"+OK\r\n", "-ERR no\r\n", ":-1\r\n", "$-1\r\n", "$0\r\n\r\n", "$4\r\n\r\n\r\n\r\n",
          "*-1\r\n", "*0\r\n", "*2\r\n*2\r\n$1\r\na\r\n$-1\r\n:5\r\n",
          "%1\r\n+a\r\n~2\r\n,1.5\r\n#t\r\n", "_\r\n"}) {
        EXPECT_EQ(redis::frame_size(reply + ":2\r\n"), reply.size()) << reply;
        for (std::size_t size = 0; size < reply.size(); ++size)
            EXPECT_EQ(redis::frame_size(reply.substr(0, size)), 0u) << reply;
    }
}

}  // namespace redis_protocol_test
}  // namespace redeliver::tester
