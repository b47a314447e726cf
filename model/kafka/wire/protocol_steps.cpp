// What a Kafka request is to the trial loop, and what it would do now.

#include <algorithm>

#include <fmt/format.h>

#include "model/kafka/wire/faults.h"
#include "model/kafka/wire/kafka_protocol.h"

namespace redeliver::model::kafka::wire {
namespace {

using Role = model::Request::Role;
using Meaning = model::Request::Meaning;

/// The topic is part of a step's name, because a message may pass through several.
void add_items(model::Request& step, const std::string& topic, const std::vector<Item*>& items) {
    if (items.empty()) return;
    if (step.item_ids.empty()) {
        step.role = Role::ordinary;
        step.name += " " + topic;
        step.target = topic;
    }
    for (const Item* const item : items) step.item_ids.push_back(item->id);
}

}  // namespace

void KafkaProtocol::describe(const wire::Request& request, Client& client) {
    const std::string_view name = request.name();
    model::Request& step = client.request = {.role = Role::setup, .name = std::string(name)};
    if (name == "Fetch") {
        describe_fetch(request.body, client);
    } else if (name == "OffsetCommit" || name == "TxnOffsetCommit") {
        describe_commit(request, step);
    } else if (name == "Produce") {
        step.role = Role::ordinary;
        for (const RequestSummary::Produced& produced : summarize(request).produced) {
            if (step.texts.empty()) {
                step.name += " " + produced.topic;
                step.target = produced.topic;
            }
            for (const WireRecord& record : produced.records) step.texts.push_back(text_of(record));
        }
        // Without acknowledgements there is no reply that could carry an error.
        if (request.body["Acks"].number() != 0) step.faults = {faults::failed.name};
    } else if (name == "EndTxn") {
        const Transaction& open = transactions_[request.body["TransactionalId"].text()];
        const bool commits = request.body["Committed"].is_true();
        step.role = Role::ordinary;
        step.name += commits ? "" : " abort";
        step.texts = open.texts;
        step.item_ids = open.item_ids;
        step.target = open.topic;
        if (commits && !open.item_ids.empty()) step.meaning = Meaning::settles;
        step.faults = {faults::failed.name};
    }
    step.joins_group = name == "JoinGroup" || name == "ConsumerGroupHeartbeat";
    step.produces = name == "Produce";
    step.shape = {step.name};
    if (step.role == Role::ordinary)
        step.line =
            step.name + " " + line_of_words(step.item_ids.empty() ? step.texts : step.item_ids);
}

void KafkaProtocol::describe_fetch(const Value& body, Client& client) {
    model::Request& step = client.request;
    const Isolation isolation =
        body["IsolationLevel"].is_true() ? Isolation::read_committed : Isolation::read_uncommitted;
    bool has_news = false;
    for (const Value& topic : body["Topics"].items())
        for (const Value& wanted : topic["Partitions"].items()) {
            const auto which = node().locate(topic["Topic"].text(), wanted["Partition"].int32());
            has_news |= !which;
            if (!which) continue;
            fetched_topics_.insert(topic["Topic"].text());
            const Log& log = node().partition(*which)->replica.log();
            const Offset from = wanted["FetchOffset"].number();
            const Offset end = isolation == Isolation::read_committed ? log.last_stable_offset()
                                                                      : log.end_offset();
            has_news |= from < end || from > log.end_offset();
            // librdkafka may still fetch a partition that it has given up, and drops the records.
            if (from >= log.start_offset() &&
                memberships_.note_fetch(client.port, *which, !client.described_for))
                add_items(step, topic["Topic"].text(),
                          records_.between(node(), *which, from, end, isolation));
        }
    if (!step.item_ids.empty()) step.meaning = Meaning::reads;
    if (has_news) return;
    // Some clients notice a rebalance only when their fetch is back, so none waits for long.
    constexpr std::int64_t longest_wait_ms = 500;
    step.role = Role::waiting;
    step.timeout = std::chrono::milliseconds{std::min(body["MaxWaitMs"].number(), longest_wait_ms)};
}

void KafkaProtocol::describe_commit(const wire::Request& request, model::Request& step) {
    const std::string& group = request.body["GroupId"].text();
    for (const Value& topic : request.body["Topics"].items())
        for (const Value& partition : topic["Partitions"].items())
            if (const auto which =
                    node().locate(topic["Name"].text(), partition["PartitionIndex"].int32()))
                add_items(
                    step, topic["Name"].text(),
                    records_.between(node(), *which, node().groups.committed(group, *which).offset,
                                     partition["CommittedOffset"].number()));
    if (request.name() == "OffsetCommit") step.meaning = Meaning::settles;
    step.faults = {faults::failed.name};
}

Value KafkaProtocol::retriable_error(const wire::Request& request) {
    Value response;
    if (request.name() == "EndTxn")
        return response.set("ErrorCode", Error::coordinator_not_available);
    if (request.name() == "Produce") {
        for (const Value& topic : request.body["TopicData"].items()) {
            Value& results = response.add("Responses").set("Name", topic["Name"]);
            for (const Value& data : topic["PartitionData"].items())
                results.add("PartitionResponses")
                    .set("Index", data["Index"])
                    .set("ErrorCode", Error::not_enough_replicas)
                    .set("BaseOffset", no_offset);
        }
        return response;
    }
    for (const Value& topic : request.body["Topics"].items()) {
        Value& results = response.add("Topics").set("Name", topic["Name"]);
        for (const Value& partition : topic["Partitions"].items())
            results.add("Partitions")
                .set("PartitionIndex", partition["PartitionIndex"])
                .set("ErrorCode", Error::coordinator_not_available);
    }
    return response;
}

}  // namespace redeliver::model::kafka::wire
