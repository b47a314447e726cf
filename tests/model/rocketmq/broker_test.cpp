// The rules that tests/rocketmq/check.sh does not play against the real broker.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <stdexcept>

#include "model/rocketmq/core/broker.h"

namespace redeliver::model::rocketmq {
namespace {

using namespace std::chrono_literals;

class RocketMqTest : public testing::Test {
protected:
    void start(Options options = {}) {
        options.topics = {{"orders", 3}};
        options.groups = {{"billing", "orders"}};
        broker = Broker(std::move(options));
        advance_to(0s);
    }
    void advance_to(sim::Duration time) { broker.advance(sim::wall_start + time); }
    Offset send(std::uint32_t delay_level = 0) {
        return broker.send({.topic = "orders", .delay_level = delay_level}, 1).value_or(0);
    }
    Offset send_half() { return broker.send({.topic = "orders"}, 1, "shop").value_or(0); }

    Broker broker{{}};
    QueueId queue{"orders", 0};
};

TEST_F(RocketMqTest, OnlyALostMachineLosesTheUnflushedTail) {
    start();
    const Offset flushed = send();
    advance_to(500ms);
    const Offset unflushed = send();
    advance_to(999ms);

    broker.crash();
    EXPECT_THAT(broker.outstanding(), testing::ElementsAre(flushed, unflushed));
    broker.lose_machine();
    EXPECT_THAT(broker.outstanding(), testing::ElementsAre(flushed));
}

TEST_F(RocketMqTest, SynchronousFlushSurvivesALostMachine) {
    start({.flush = Flush::sync});
    const Offset offset = send();

    broker.lose_machine();
    EXPECT_THAT(broker.outstanding(), testing::ElementsAre(offset));
}

TEST_F(RocketMqTest, AStalledDiskLosesADelayedMessageThatIsAlreadyDue) {
    start({.flush = Flush::sync, .disk_stall = 6s});
    const Offset offset = send(1);
    advance_to(5s);

    EXPECT_FALSE(broker.is_flushed(offset));
    broker.lose_machine();
    EXPECT_THAT(broker.outstanding(), testing::IsEmpty());
}

TEST_F(RocketMqTest, AHalfMessageIsCheckedAgainIfItsCommitWasNotFlushed) {
    start();
    const Offset half = send_half();
    advance_to(1s);
    broker.end_transaction(half, TransactionState::commit);
    broker.lose_machine();
    advance_to(2s);
    advance_to(32s);

    EXPECT_EQ(broker.pull(queue, 0), nullptr);
    EXPECT_EQ(broker.log().at(half).checks, 1);
}

TEST_F(RocketMqTest, TheSixteenthScanParksAHalfMessage) {
    start();
    const Offset half = send_half();
    for (int scan = 1; scan <= 15; ++scan) advance_to(scan * 30s);
    EXPECT_EQ(broker.log().at(half).state, Stored::State::half);

    advance_to(480s);
    EXPECT_EQ(broker.log().at(half).state, Stored::State::parked);
}

TEST_F(RocketMqTest, ALockOutlastsItsHolderUntilTheLeaseEnds) {
    start();
    ASSERT_TRUE(broker.lock("billing", queue, 1));
    advance_to(20s);
    ASSERT_TRUE(broker.lock("billing", queue, 1));
    broker.disconnect(1);
    broker.unlock("billing", queue, 2);

    advance_to(79s);
    EXPECT_FALSE(broker.lock("billing", queue, 2));
    advance_to(80s);
    EXPECT_TRUE(broker.lock("billing", queue, 2));
}

TEST_F(RocketMqTest, ASilentConsumerLosesItsQueuesAfterTwoMinutes) {
    start();
    broker.heartbeat("billing", 1);
    advance_to(119s);
    broker.heartbeat("billing", 2);
    EXPECT_THAT(broker.share("billing", 2), testing::ElementsAre(QueueId{"orders", 2}));

    advance_to(120s);
    EXPECT_THAT(broker.share("billing", 1), testing::IsEmpty());
    EXPECT_THAT(broker.share("billing", 2), testing::SizeIs(4));
}

TEST_F(RocketMqTest, TheProxyChoosesTheFirstLevelThatIsStrictlyLonger) {
    EXPECT_EQ(delay_level_for(47min), 17);
    EXPECT_EQ(delay_level_for(30min), 17);
    EXPECT_EQ(delay_level_for(29min), 16);
    EXPECT_EQ(delay_level_for(3h), 18);
}

TEST_F(RocketMqTest, RejectsImpossibleOptions) {
    EXPECT_THROW(Broker({.groups = {{"billing", "missing"}}}), std::logic_error);
    EXPECT_THROW(Broker({.topics = {{"orders", 0}}}), std::logic_error);
    EXPECT_THROW(Broker({.delay_levels = {}}), std::logic_error);
}

}  // namespace
}  // namespace redeliver::model::rocketmq
