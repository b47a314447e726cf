// The calls of RedisClient beyond a consumer group, in a redeliver::System.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <functional>

#include "explore/shrink/breakage.h"
#include "explore/trial/trial.h"
#include "scenarios/own/own_kind.h"
#include "scenarios/own/redis.h"

namespace redeliver::own {
namespace own_redis_test {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsSupersetOf;
using Calls = std::function<void(RedisClient&)>;

/// Makes the calls once, as the sender of the one message `order-1`.
struct Caller : System {
    Redis redis;

    Caller(const Calls& calls, Redis::Commands commands) : redis(*this, commands) {
        workload("order-", "sender", [this, calls, has_run = false] mutable {
            RedisClient client = redis.client();
            while (next_arrival())
                if (!std::exchange(has_run, true)) calls(client);
        });
    }
};

/// Returns the lines of the timeline, without their details, and what was thrown as the last one.
std::vector<std::string> run(const Calls& calls, Redis::Commands commands = Redis::Commands::all) {
    const OwnKind kind("caller", [&] { return std::make_unique<Caller>(calls, commands); });
    const scenarios::Scenario story = kind.story().value();
    const scenarios::Plan plan{.messages = {scenarios::Message{}}, .faults = {}};
    explore::TrialRunner runner;
    const auto result = runner.run(story, plan, 1, explore::Level::everything);
    std::vector<std::string> lines;
    for (const sim::Step& step : result.recording->steps) {
        const model::Line line = model::StepContext{*result.recording, step}.line();
        lines.push_back(line.what + " " + line.about);
    }
    lines.push_back(verdict_of(result, "nobody_throws").evidence);
    return lines;
}

TEST(OwnRedis, ACallOnAKeyIsAboutTheMessageThatItNames) {
    const auto lines = run([](RedisClient& redis) {
        EXPECT_TRUE(redis.set_if_absent("seen:order-1", "a", 1min).value());
        EXPECT_FALSE(redis.set_if_absent("seen:order-1", "b", 1min).value());
        EXPECT_EQ(redis.increment("seen:order-1").value(), 0);  // It is not a number.
        EXPECT_TRUE(redis.del("seen:order-1").value());
        EXPECT_FALSE(redis.del("seen:order-1").value());
        EXPECT_TRUE(redis.set("count", "4", 1s).value());
        EXPECT_EQ(redis.increment("count").value(), 5);
        System::sleep_for(2s);
        EXPECT_EQ(redis.get("count").value(), std::nullopt);
    });
    EXPECT_THAT(lines, IsSupersetOf({"SET NX order-1", "DEL order-1", "INCR "}));
}

TEST(OwnRedis, AMemberIsClaimedOnceUntilItsLeaseEnds) {
    const auto lines = run([](RedisClient& redis) {
        EXPECT_TRUE(redis.zadd("due", "order-1", 10).value());
        EXPECT_TRUE(redis.zrange_by_score("due", 9)->empty());
        EXPECT_TRUE(redis.zclaim("due", "order-1", 10, 20).value());
        EXPECT_FALSE(redis.zclaim("due", "order-1", 19, 30).value());
        EXPECT_EQ(redis.zrange_by_score("due", 20)->at(0).score, 20);
        EXPECT_TRUE(redis.zrem("due", "order-1").value());
        EXPECT_FALSE(redis.zrem("due", "order-1").value());
        EXPECT_FALSE(redis.zclaim("due", "order-1", 99, 100).value());
    });
    EXPECT_THAT(lines, IsSupersetOf({"ZADD order-1", "EVAL claim order-1", "ZREM order-1"}));
}

TEST(OwnRedis, ALeaseKeepsItsTokenUntilItExpires) {
    const auto lines = run([](RedisClient& redis) {
        EXPECT_THAT(redis.hold_leases({"a", "b"}, "one", 3s).value(), ElementsAre(1, 1));
        System::sleep_for(2s);
        EXPECT_THAT(redis.hold_leases({"a"}, "one", 3s).value(), ElementsAre(1));
        System::sleep_for(2s);
        EXPECT_THAT(redis.hold_leases({"a", "b"}, "two", 3s).value(), ElementsAre(0, 2));
    });
    EXPECT_THAT(lines, testing::Contains("EVAL lease "));
}

TEST(OwnRedis, APendingEntryIsClaimedByIdAndMovedInOneTransaction) {
    const auto calls = [](RedisClient& redis) {
        const Group group{.stream = "orders"};
        redis.create(group);
        redis.add("orders", {{"order", "order-1"}});
        const Entry entry = redis.read(group, "one")->at(0);
        EXPECT_TRUE(redis.claim_entry(group, "two", entry.id, 1s)->empty());
        System::sleep_for(1s);
        EXPECT_EQ(redis.pending(group, 1s)->at(0).consumer, "one");
        EXPECT_EQ(redis.claim_entry(group, "two", entry.id, 1s)->size(), 1U);
        EXPECT_TRUE(redis.add_and_acknowledge("later", entry.fields, group, entry).value());
        EXPECT_TRUE(redis.pending(group, 0s)->empty());
    };
    EXPECT_THAT(run(calls, Redis::Commands::streams),
                IsSupersetOf({"XCLAIM order-1", "XACK order-1"}));
}

TEST(OwnRedis, ACallThatIsNotEnabledSaysHowToEnableIt) {
    const auto lines = run([](RedisClient& redis) { redis.del("key"); }, Redis::Commands::streams);
    EXPECT_THAT(lines.back(), HasSubstr("Redis::Commands::all"));
}

}  // namespace own_redis_test
}  // namespace redeliver::own
