#include "model/rabbitmq/core/node.h"

#include <gtest/gtest.h>

namespace redeliver::model::rabbitmq {
namespace node_test {

using namespace std::chrono_literals;

/// `work` dead-letters to `dead`.
Node node_with(QueueSettings work) {
    Node node;
    work.arguments.dead_letter_exchange = "";
    work.arguments.dead_letter_routing_key = "dead";
    node.declare_queue("work", work);
    node.declare_queue("dead", {});
    return node;
}

std::string ready_in(const Node& node, const std::string& queue) {
    std::string bodies;
    for (const Queue::Entry* const entry : node.queues().at(queue).head(Node::unlimited))
        bodies += entry->payload.message.body;
    return bodies;
}

TEST(RabbitmqNode, TopicPatternsMatchWords) {
    EXPECT_TRUE(matches_topic("a.*.c", "a.b.c"));
    EXPECT_TRUE(matches_topic("a.#.c", "a.c"));
    EXPECT_TRUE(matches_topic("#", ""));
    EXPECT_FALSE(matches_topic("*", ""));
    EXPECT_FALSE(matches_topic("a.*", "a.b.c"));
}

TEST(RabbitmqNode, QuorumQueueDeliversAMessageThatCrashesItsWorker21Times) {
    Node node = node_with({.type = QueueType::quorum});
    node.publish({"", "work", "a"});
    int deliveries = 0;
    for (; deliveries < 99 && node.get(1, "work", false); ++deliveries) node.close_channel(1);

    EXPECT_EQ(deliveries, 21);
    EXPECT_EQ(node.get(1, "dead", true)->message.deaths.at(0).reason, DeathReason::delivery_limit);
}

TEST(RabbitmqNode, MessagesExpireOnlyAtTheHead) {
    Node node = node_with({});
    node.publish({.routing_key = "work", .body = "a", .expiration = 10s});
    node.publish({.routing_key = "work", .body = "b", .expiration = 1s});

    node.advance(sim::wall_start + 9s);
    EXPECT_EQ(ready_in(node, "work"), "ab");
    node.advance(sim::wall_start + 10s);
    EXPECT_EQ(ready_in(node, "dead"), "ab");
}

TEST(RabbitmqNode, FullClassicQueueDropsARequeuedMessage) {
    Node node = node_with({.arguments = {.max_length = 1}});
    const ConsumerId consumer = node.consume({1, "work"});
    node.publish({"", "work", "a"});
    node.deliver(consumer);
    node.publish({"", "work", "b"});

    node.settle(1, 1, false, Settlement::requeue);
    EXPECT_EQ(ready_in(node, "dead"), "a");
}

TEST(RabbitmqNode, ConsumerTimeoutClosesTheChannelAndRequeues) {
    Node node = node_with({});
    node.publish({"", "work", "a"});
    node.deliver(node.consume({1, "work"}));
    EXPECT_EQ(node.next_deadline(), sim::wall_start + 30min);

    node.advance(sim::wall_start + 30min);
    EXPECT_EQ(node.take_notices().size(), 1U);
    EXPECT_EQ(ready_in(node, "work"), "a");
    EXPECT_THROW(node.settle(1, 1, false, Settlement::ack), Refusal);
}

TEST(RabbitmqNode, RestartKeepsOnlyWhatIsDurable) {
    Node node;
    node.exchanges().declare("transient", {.is_durable = false});
    node.declare_queue("classic", {});
    node.declare_queue("quorum", {.type = QueueType::quorum});
    node.declare_queue("transient", {.is_durable = false});
    for (const char* const queue : {"classic", "quorum", "transient"})
        node.bind("amq.fanout", queue, "");
    node.publish({.exchange = "amq.fanout", .body = "a"});
    node.publish({.exchange = "amq.fanout", .body = "b", .is_persistent = false});
    node.get(1, "classic", false);

    node.restart();
    EXPECT_EQ(ready_in(node, "classic"), "a");
    EXPECT_EQ(ready_in(node, "quorum"), "ab");
    EXPECT_FALSE(node.exchanges().contains("transient"));
    EXPECT_EQ(node.publish({"amq.fanout"}).queues, 2U);
}

TEST(RabbitmqNode, ForgottenMessageFreesPrefetchAndItsAckIsHarmless) {
    Node node = node_with({});
    node.set_prefetch(1, 1);
    const ConsumerId consumer = node.consume({1, "work"});
    node.publish({"", "work", "a"});
    node.deliver(consumer);

    node.forget_messages("work");
    node.publish({"", "work", "b"});
    EXPECT_EQ(node.deliver(consumer)->message.body, "b");
    node.settle(1, 1, false, Settlement::ack);
    EXPECT_EQ(node.queues().at("work").messages.leased(), 1U);
}

}  // namespace node_test
}  // namespace redeliver::model::rabbitmq
