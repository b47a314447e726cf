// Handlers for producer ids and transactions. The node writes a transaction's markers before it
// takes the next request.

#include "model/kafka/wire/handlers.h"

namespace redeliver::model::kafka::wire {
namespace {

/// Maps PRODUCER_FENCED to INVALID_PRODUCER_EPOCH for request versions before KIP-588.
Error for_version(const Call& call, Error error) {
    const int known_from = call.request.name() == "InitProducerId" ? 4 : 2;
    const bool is_unknown = error == Error::producer_fenced && call.request.version < known_from;
    return is_unknown ? Error::invalid_producer_epoch : error;
}

ProducerEpoch producer_of(const Call& call) {
    return producer_in(call.body["ProducerId"], call.body["ProducerEpoch"]);
}

}  // namespace

Value init_producer_id(const Call& call) {
    const Value& id = call.body["TransactionalId"];
    TransactionCoordinator::Initialized result{.error = Error::invalid_request};
    const ProducerEpoch given = producer_of(call);
    const bool is_half_given = (given.id == no_producer) != (given.epoch == no_epoch);
    if ((id.is_null() || !id.text().empty()) && !is_half_given)
        result = call.node.transactions.init_producer(
            id.text(), milliseconds_in(call.body["TransactionTimeoutMs"]), given, call.node.now());
    Value response;
    response.set("ErrorCode", for_version(call, result.error));
    return response.set("ProducerId", result.producer.id)
        .set("ProducerEpoch", result.producer.epoch);
}

Value add_partitions_to_txn(const Call& call) {
    Node& node = call.node;
    const Value& body = call.body;
    std::vector<TopicPartition> partitions;
    Error error = Error::none;
    for (const Value& topic : body["V3AndBelowTopics"].items())
        for (const Value& index : topic["Partitions"].items()) {
            if (const auto which = node.locate(topic["Name"].text(), index.int32()))
                partitions.push_back(*which);
            else
                error = operation_not_attempted;
        }
    if (error == Error::none)
        error = node.transactions.add_partitions(
            body["V3AndBelowTransactionalId"].text(),
            producer_in(body["V3AndBelowProducerId"], body["V3AndBelowProducerEpoch"]), partitions,
            node.now());

    Value response;
    for (const Value& topic : body["V3AndBelowTopics"].items()) {
        Value& results = response.add("ResultsByTopicV3AndBelow").set("Name", topic["Name"]);
        for (const Value& index : topic["Partitions"].items()) {
            const bool exists = node.locate(topic["Name"].text(), index.int32()).has_value();
            results.add("ResultsByPartition")
                .set("PartitionIndex", index)
                .set("PartitionErrorCode",
                     exists ? for_version(call, error) : Error::unknown_topic_or_partition);
        }
    }
    return response;
}

Value add_offsets_to_txn(const Call& call) {
    const Error error =
        call.node.transactions.add_offsets(call.body["TransactionalId"].text(), producer_of(call),
                                           call.body["GroupId"].text(), call.node.now());
    return Value().set("ErrorCode", for_version(call, error));
}

Value end_txn(const Call& call) {
    const TransactionResult result =
        call.body["Committed"].is_true() ? TransactionResult::commit : TransactionResult::abort;
    const Error error = call.node.transactions.end_transaction(
        call.body["TransactionalId"].text(), producer_of(call), result, call.node.now());
    return Value().set("ErrorCode", for_version(call, error));
}

}  // namespace redeliver::model::kafka::wire
