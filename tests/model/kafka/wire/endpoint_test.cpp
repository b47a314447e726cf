#include "model/kafka/wire/endpoint.h"

#include <gmock/gmock.h>

#include <algorithm>

#include "model/kafka/wire/codec.h"
#include "model/kafka/wire/handlers.h"

namespace redeliver::model::kafka::wire {
namespace endpoint_test {

using namespace std::chrono_literals;
using namespace std::string_literals;
using testing::ElementsAre;
using testing::HasSubstr;

constexpr ConnectionId alice{1};
constexpr ConnectionId bob{2};

const Api& api_named(std::string_view name) {
    return *std::ranges::find(served_apis(), name, &Api::name);
}

std::string frame_of(const Api& api, std::int16_t version, const Value& body) {
    std::string content;
    put_integer(content, api.key, 2);
    put_integer(content, version, 2);
    content += "\0\0\0\7\0\1c"s;
    if (api.flexible.contains(version)) content += '\0';
    write_message(content, body, request_layout(api, version));
    std::string frame;
    put_integer(frame, std::ssize(content), 4);
    return frame + content;
}

Value body_of(const std::string& frame, const Api& api, std::int16_t version) {
    ByteReader in(frame);
    in.take(api.flexible.contains(version) && api.name != "ApiVersions" ? 9 : 8);
    Value body = read_message(in, response_layout(api, version));
    EXPECT_EQ(in.rest(), "");
    return body;
}

Value first(const Value& message, std::string_view array) { return message[array].items().at(0); }

Error error_in(const Value& part) { return static_cast<Error>(part["ErrorCode"].number()); }

Value produce_body(const WireBatch& batch, std::int64_t acks = -1) {
    Value body;
    body.set("Acks", acks).set("TransactionalId", "tx");
    body.add("TopicData")
        .set("Name", "orders")
        .add("PartitionData")
        .set("Records", write_batch(batch));
    return body;
}

Value fetch_body(Offset offset, std::int64_t max_bytes = 1000) {
    Value body;
    body.set("MaxWaitMs", 500).set("MinBytes", 1).set("IsolationLevel", 1);
    body.add("Topics")
        .set("Topic", "orders")
        .add("Partitions")
        .set("FetchOffset", offset)
        .set("PartitionMaxBytes", max_bytes);
    return body;
}

Value join_body(const std::string& member_id) {
    Value body;
    body.set("GroupId", "g").set("MemberId", member_id).set("ProtocolType", "consumer");
    body.set("SessionTimeoutMs", 10'000).set("RebalanceTimeoutMs", 60'000);
    body.add("Protocols").set("Name", "range");
    return body;
}

Value named(std::string_view array, std::string_view name) {
    Value body;
    body.add(array).set("Name", name);
    return body;
}

const WireBatch one_order{.records = {{.key = "o-1", .value = "paid", .timestamp_ms = 100}}};

/// The newest, except that Fetch names its topics, and that a new member needs only one JoinGroup.
std::int16_t version_of(std::string_view name) {
    if (name == "Fetch") return 12;
    if (name == "JoinGroup") return 3;
    return api_named(name).versions.last;
}

class KafkaEndpoint : public testing::Test {
protected:
    KafkaEndpoint() {
        endpoint.open(alice, {.advertised_port = 1111});
        endpoint.open(bob, {.advertised_port = 2222});
    }

    void feed(ConnectionId connection, std::string_view name, const Value& body) {
        endpoint.feed(connection, frame_of(api_named(name), version_of(name), body));
    }
    void send(ConnectionId connection, std::string_view name, const Value& body) {
        feed(connection, name, body);
        endpoint.execute(connection);
    }
    Value receive(ConnectionId connection, std::string_view name) {
        return body_of(endpoint.reply(connection).value().bytes, api_named(name), version_of(name));
    }
    Value ask(std::string_view name, const Value& body) {
        send(alice, name, body);
        return receive(alice, name);
    }
    Value produce(const WireBatch& batch) {
        return first(first(ask("Produce", produce_body(batch)), "Responses"), "PartitionResponses");
    }
    Value fetched(ConnectionId connection) {
        return first(first(receive(connection, "Fetch"), "Responses"), "Partitions");
    }

    Endpoint endpoint{{.topics = {{"orders", 1}}, .default_partitions = 3}, sim::wall_start};
};

TEST_F(KafkaEndpoint, CreatesATopicOnFirstUseAndAdvertisesThePortOfEachConnection) {
    Value body = named("Topics", "new").set("AllowAutoTopicCreation", Value(0));
    EXPECT_EQ(error_in(first(ask("Metadata", body), "Topics")), Error::unknown_topic_or_partition);

    send(bob, "Metadata", body.set("AllowAutoTopicCreation", 1));
    const Value response = receive(bob, "Metadata");
    EXPECT_EQ(first(response, "Topics")["Partitions"].items().size(), 3U);
    EXPECT_EQ(first(response, "Brokers")["Port"].number(), 2222);
    Value groups;
    groups.add("CoordinatorKeys", Value("g"));
    EXPECT_EQ(first(ask("FindCoordinator", groups), "Coordinators")["Port"].number(), 1111);
}

TEST_F(KafkaEndpoint, ShowsARequestBeforeItTakesEffect) {
    send(bob, "Fetch", fetch_body(0));
    feed(alice, "Produce", produce_body(one_order));

    const RequestSummary summary = summarize(*endpoint.request(alice));
    EXPECT_THAT(summary.topics, ElementsAre("orders"));
    EXPECT_EQ(summary.produced.at(0).records, one_order.records);
    EXPECT_FALSE(endpoint.reply(bob));

    endpoint.execute(alice);
    EXPECT_EQ(read_batch(fetched(bob)["Records"].text()).records, one_order.records);
}

TEST_F(KafkaEndpoint, AnswersAnEmptyFetchAtItsDeadlineAndOnlyThenTheNextRequest) {
    feed(bob, "Fetch", fetch_body(0));
    feed(bob, "Metadata", {});
    EXPECT_FALSE(wire::fetch(endpoint.node(), endpoint.request(bob)->body).is_complete);
    endpoint.execute(bob);
    EXPECT_EQ(endpoint.next_deadline(), sim::wall_start + 500ms);
    endpoint.advance(sim::wall_start + 499ms);
    EXPECT_FALSE(endpoint.reply(bob));
    EXPECT_EQ(endpoint.request(bob), nullptr);

    endpoint.advance(sim::wall_start + 500ms);
    EXPECT_FALSE(endpoint.next_deadline());
    EXPECT_EQ(fetched(bob)["Records"].text(), "");
    EXPECT_EQ(endpoint.request(bob)->name(), "Metadata");
}

TEST_F(KafkaEndpoint, FetchesOneBatchEvenIfItPassesTheLimit) {
    produce(one_order);
    produce(one_order);
    send(bob, "Fetch", fetch_body(0, 60));
    EXPECT_EQ(fetched(bob)["Records"].text().size(), write_batch(one_order).size());
    send(bob, "Fetch", fetch_body(3));
    EXPECT_EQ(error_in(fetched(bob)), Error::offset_out_of_range);
}

TEST_F(KafkaEndpoint, WritesARetriedBatchOnce) {
    WireBatch batch{.producer = {5, 0}, .base_sequence = 0, .records = one_order.records};
    EXPECT_EQ(produce(batch)["BaseOffset"].number(), 0);
    EXPECT_EQ(produce(batch)["BaseOffset"].number(), 0);
    batch.base_sequence = 2;
    EXPECT_EQ(error_in(produce(batch)), Error::out_of_order_sequence_number);
    EXPECT_EQ(produce(one_order)["BaseOffset"].number(), 1);
}

TEST_F(KafkaEndpoint, SendsNothingForAcksZero) {
    send(alice, "Produce", produce_body(one_order, 0));
    EXPECT_EQ(endpoint.reply(alice).value().bytes, "");
    EXPECT_EQ(produce(one_order)["BaseOffset"].number(), 1);
}

TEST_F(KafkaEndpoint, HidesAnOpenTransactionAndReportsItAsAbortedAfterItsTimeout) {
    const Value id =
        ask("InitProducerId",
            Value().set("TransactionalId", "tx").set("TransactionTimeoutMs", 1000))["ProducerId"];
    const WireBatch batch{.producer = {id.number(), 0},
                          .base_sequence = 0,
                          .is_transactional = true,
                          .records = one_order.records};
    EXPECT_EQ(error_in(produce(batch)), Error::invalid_txn_state);
    Value add;
    add.set("V3AndBelowTransactionalId", "tx").set("V3AndBelowProducerId", id);
    add.add("V3AndBelowTopics").set("Name", "orders").add("Partitions", Value(0));
    ask("AddPartitionsToTxn", add);
    EXPECT_EQ(error_in(produce(batch)), Error::none);
    feed(bob, "Fetch", fetch_body(0));
    EXPECT_FALSE(wire::fetch(endpoint.node(), endpoint.request(bob)->body).is_complete);

    endpoint.advance(endpoint.next_deadline().value());
    endpoint.execute(bob);
    const Value partition = fetched(bob);
    EXPECT_EQ(partition["LastStableOffset"].number(), 2);
    EXPECT_EQ(first(partition, "AbortedTransactions")["ProducerId"].number(), id.number());
    const WireBatch marker =
        read_batch(partition["Records"].text().substr(write_batch(batch).size()));
    EXPECT_TRUE(marker.is_control);
    EXPECT_EQ(marker.records.at(0).key, "\0\0\0\0"s);
}

TEST_F(KafkaEndpoint, ParksAJoinUntilTheSessionOfASilentMemberEnds) {
    EXPECT_EQ(ask("JoinGroup", join_body(""))["GenerationId"].number(), 1);
    endpoint.close(alice);
    send(bob, "JoinGroup", join_body(""));
    endpoint.advance(sim::wall_start + 9s);
    EXPECT_FALSE(endpoint.reply(bob));

    endpoint.advance(sim::wall_start + 10s);
    const Value joined = receive(bob, "JoinGroup");
    EXPECT_EQ(joined["GenerationId"].number(), 2);
    EXPECT_EQ(joined["Leader"].text(), joined["MemberId"].text());
}

TEST_F(KafkaEndpoint, DropsTheAnswerToAJoinWhoseConnectionHasClosed) {
    const std::string id = ask("JoinGroup", join_body(""))["MemberId"].text();
    send(bob, "JoinGroup", join_body(""));
    endpoint.close(bob);
    EXPECT_EQ(ask("JoinGroup", join_body(id))["Members"].items().size(), 2U);
}

TEST_F(KafkaEndpoint, AssignsATopicThatIsCreatedAfterTheSubscription) {
    Value join;
    join.set("GroupId", "g")
        .set("MemberId", "m")
        .set("RebalanceTimeoutMs", 1000)
        .set("TopicPartitions", Value());
    join.add("SubscribedTopicNames", Value("later"));
    const Value epoch = ask("ConsumerGroupHeartbeat", join)["MemberEpoch"];
    const Value topic = first(ask("Metadata", named("Topics", "later")), "Topics");

    const Value response =
        ask("ConsumerGroupHeartbeat",
            Value().set("GroupId", "g").set("MemberId", "m").set("MemberEpoch", epoch));
    const Value assigned = first(response["Assignment"], "TopicPartitions");
    EXPECT_EQ(assigned["TopicId"].text(), topic["TopicId"].text());
    EXPECT_EQ(assigned["Partitions"].items().size(), 3U);
}

TEST_F(KafkaEndpoint, KeepsACommittedOffsetUntilItsTopicIsDeleted) {
    Value commit;
    commit.set("GroupId", "g")
        .add("Topics")
        .set("Name", "orders")
        .add("Partitions")
        .set("CommittedOffset", 42)
        .set("CommittedMetadata", "note");
    ask("OffsetCommit", commit);
    Value query;
    query.add("Groups")
        .set("GroupId", "g")
        .add("Topics")
        .set("Name", "orders")
        .add("PartitionIndexes", Value(0));
    const auto committed = [&] {
        return first(first(first(ask("OffsetFetch", query), "Groups"), "Topics"), "Partitions");
    };
    EXPECT_EQ(committed()["CommittedOffset"].number(), 42);
    EXPECT_EQ(committed()["Metadata"].text(), "note");

    Value removal;
    removal.add("TopicNames", Value("orders"));
    ask("DeleteTopics", removal);
    ask("Metadata", named("Topics", "orders"));
    EXPECT_EQ(committed()["CommittedOffset"].number(), no_offset);
}

TEST_F(KafkaEndpoint, FindsAnOffsetByItsTimestamp) {
    produce(one_order);
    produce({.records = {{.timestamp_ms = 200}, {.timestamp_ms = 300}}});
    const auto offset_at = [&](std::int64_t timestamp) {
        Value query;
        query.add("Topics").set("Name", "orders").add("Partitions").set("Timestamp", timestamp);
        return first(first(ask("ListOffsets", query), "Topics"), "Partitions")["Offset"].number();
    };
    EXPECT_EQ(offset_at(201), 2);
    EXPECT_EQ(offset_at(301), no_offset);
    EXPECT_EQ(offset_at(-1), 3);
    EXPECT_EQ(offset_at(-2), 0);
    EXPECT_EQ(offset_at(-3), 2);
}

TEST_F(KafkaEndpoint, AnswersANewerApiVersionsInVersionZero) {
    const Api& api = api_named("ApiVersions");
    endpoint.feed(alice, frame_of(api, 99, {}));
    endpoint.execute(alice);
    const Value response = body_of(endpoint.reply(alice).value().bytes, api, 0);
    EXPECT_EQ(error_in(response), Error::unsupported_version);
    EXPECT_EQ(response["ApiKeys"].items().size(), served_apis().size());
}

TEST_F(KafkaEndpoint, AcceptsOnlySaslPlain) {
    endpoint.feed(alice,
                  frame_of(api_named("SaslHandshake"), 0, Value().set("Mechanism", "PLAIN")) +
                      "\0\0\0\4\0u\0p"s);
    endpoint.execute(alice);
    EXPECT_FALSE(endpoint.reply(alice).value().closes);
    endpoint.execute(alice);
    EXPECT_EQ(endpoint.reply(alice).value().bytes, "\0\0\0\0"s);

    send(bob, "SaslHandshake", Value().set("Mechanism", "GSSAPI"));
    const Reply reply = endpoint.reply(bob).value();
    EXPECT_TRUE(reply.closes);
    EXPECT_THAT(reply.problem, HasSubstr("'GSSAPI': set sasl.mechanism to PLAIN"));
}

/// Every number is `number`, every text is `orders`, and every array has one element.
Value filled(Fields fields, std::int64_t number) {
    Value message;
    for (std::size_t row = 0; row < fields.size() && fields[row].depth >= fields[0].depth; ++row) {
        const Field& field = fields[row];
        if (field.depth > fields[0].depth) continue;
        Value value(number);
        if (field.type == Field::Type::structure) value = filled(fields.subspan(row + 1), number);
        if (field.type == Field::Type::string) value = Value("orders");
        if (field.type == Field::Type::bytes) value = Value(write_batch(one_order));
        if (field.shape == Field::Shape::array)
            message.add(field.name, value);
        else
            message.set(field.name, value);
    }
    return message;
}

// A handler that reads or sets a field that is not in the tables ends this test.
TEST_F(KafkaEndpoint, AnswersEveryVersionOfEveryRequestWhateverItsNumbersAre) {
    sim::WallTime now = sim::wall_start;
    for (const std::int64_t number : {0L, 1L, -1L, 10'000L, 0x7fff'ffffL, -0x8000'0000L})
        for (const Api& api : served_apis())
            for (std::int16_t version = api.versions.first; version <= api.versions.last;
                 ++version) {
                SCOPED_TRACE(testing::Message()
                             << api.name << " " << version << " with " << number);
                if (api.name == "DeleteTopics" && number != -0x8000'0000L) continue;
                if (api.name.starts_with("Create") && number == 10'000) continue;
                endpoint.feed(alice, frame_of(api, version, filled(api.request, number)));
                summarize(*endpoint.request(alice));
                endpoint.execute(alice);
                endpoint.advance(now += 30 * 24h);
                const Reply reply = endpoint.reply(alice).value();
                if (api.name != "Produce" || !reply.bytes.empty())
                    body_of(reply.bytes, api, version);
            }
}

}  // namespace endpoint_test
}  // namespace redeliver::model::kafka::wire
