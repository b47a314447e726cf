// Describes a Kafka request for `redeliver test` before it is executed: whether it is a step (an
// injection point), which messages it touches, and which faults can be injected at it.

#include <algorithm>

#include <fmt/format.h>

#include "model/kafka/wire/faults.h"
#include "model/kafka/wire/handlers.h"
#include "model/kafka/wire/kafka_protocol.h"

namespace redeliver::model::kafka::wire {
namespace {

using Role = model::Request::Role;
using Meaning = model::Request::Meaning;

/// Notes that the request `step` touches these records. Its name gets the first topic as a suffix,
/// because a message may pass through several topics.
void add_items(model::Request& step, const std::string& topic, const std::vector<Item*>& items) {
    if (items.empty()) return;
    // A client lists its topics in any order, so a fault planned for any of them matches.
    const std::string name = step.name.substr(0, step.name.find(' ')) + " " + topic;
    if (!std::ranges::contains(step.batch_names, name)) step.batch_names.push_back(name);
    if (step.item_ids.empty()) {
        step.role = Role::ordinary;
        step.name = name;
        step.target = topic;
    }
    for (const Item* const item : items) step.item_ids.push_back(item->id);
}

}  // namespace

void KafkaProtocol::describe(const wire::Request& request, Client& client, bool is_misdirected) {
    const std::string_view name = request.name();
    model::Request& step = client.request = {.role = Role::setup, .name = std::string(name)};
    if (name == "Fetch") {
        if (!is_misdirected) describe_fetch(request.body, client);
    } else if (name == "OffsetCommit" || name == "TxnOffsetCommit") {
        describe_commit(request, step);
    } else if (name == "Produce") {
        step.role = Role::ordinary;
        for (const RequestSummary::Produced& produced : summarize(request).produced) {
            if (step.texts.empty()) {
                step.name += " " + produced.topic;
                step.target = produced.topic;
            }
            // Let this Produce match a fault planned for any of its topics, because a race between
            // the client's threads decides which topics share a request.
            step.batch_names.push_back("Produce " + produced.topic);
            for (const WireRecord& record : produced.records) step.texts.push_back(text_of(record));
        }
        // Without acknowledgements there is no reply that could carry an error.
        step.is_unconfirmed = request.body["Acks"].number() == 0;
        if (!step.is_unconfirmed) step.faults = {faults::failed.name};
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
    if (step.role == Role::ordinary) step.faults.insert(faults::leader_moves.name);
    if (step.meaning != Meaning::none && !uncommitted_partitions(client).empty())
        step.faults.insert({faults::no_committed_offset.name, faults::offset_out_of_range.name});
    step.joins_group |= name == "JoinGroup" || name == "ConsumerGroupHeartbeat";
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
    if (!client.described_for) memberships_.count_fetch();
    step.joins_group = memberships_.uses_manual_assignment();
    for (const Value& topic : body["Topics"].items())
        for (const Value& wanted : topic["Partitions"].items()) {
            const std::string name = fetched_topic_name(node(), topic);
            const auto which = node().locate(name, wanted["Partition"].int32());
            if (!which ||
                node().check_leader_epoch(wanted["CurrentLeaderEpoch"].int32()) != Error::none) {
                has_news = true;
                continue;
            }
            fetched_topics_.insert(name);
            const Log& log = node().partition(*which)->replica.log();
            const Offset from = wanted["FetchOffset"].number();
            const Offset end = isolation == Isolation::read_committed ? log.last_stable_offset()
                                                                      : log.end_offset();
            const bool is_in_range = from >= log.start_offset() && from <= log.end_offset();
            has_news |= from < end || !is_in_range;
            // librdkafka may still fetch a partition that it has given up, and drops the records.
            if (!is_in_range ||
                !memberships_.note_fetch(node(), client.port, *which, !client.described_for))
                continue;
            records_.note_position(*which, from, memberships_.has_no_offsets());
            add_items(step, name, records_.between(node(), *which, from, end, isolation));
        }
    if (!step.item_ids.empty()) step.meaning = Meaning::reads;
    if (has_news) return;
    // Cap the wait, because some clients notice a rebalance only when their fetch returns.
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

std::vector<TopicPartition> KafkaProtocol::uncommitted_partitions(const Client& client) {
    std::vector<TopicPartition> partitions;
    for (const auto& [member, which] : memberships_.committers(client.port))
        if (node().topics()[which.topic].name == client.request.target &&
            node().groups.committed(member.group, which).offset <= records_.start_of(which))
            partitions.push_back(which);
    return partitions;
}

}  // namespace redeliver::model::kafka::wire
