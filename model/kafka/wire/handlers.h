#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "model/kafka/wire/node.h"
#include "model/kafka/wire/peer.h"
#include "model/kafka/wire/reply.h"
#include "model/kafka/wire/request.h"

/// The request handlers, one for each Kafka API that is served. A handler turns the request into
/// calls of the model, and returns the body of the response.
namespace redeliver::model::kafka::wire {

struct Call {
    Node& node;
    const Peer& peer;
    const Request& request;
    const Value& body;
    /// A handler that refuses the request may put advice for the user in `reply.problem`. The
    /// endpoint fills in `reply.bytes`.
    Reply& reply;
    /// The SASL login in progress. Set from SaslHandshake until the login's last message.
    Login& login;
};

// cluster_requests.cpp
Value api_versions(const Call& call);
Value sasl_handshake(const Call& call);
Value sasl_authenticate(const Call& call);
/// Passes a client's message to the SASL login. Returns the answer, or nullopt if the login failed.
std::optional<std::string> continue_login(const Call& call, std::string_view message);
Value find_coordinator(const Call& call);
Value describe_cluster(const Call& call);
Value metadata(const Call& call);

// topic_requests.cpp
Value create_topics(const Call& call);
Value create_partitions(const Call& call);
Value delete_topics(const Call& call);
Value describe_configs(const Call& call);

// log_requests.cpp
Value produce(const Call& call);
struct Fetched {
    Value response;
    /// The response has an error or at least `MinBytes` of records, so the fetch need not wait.
    bool is_complete = false;
};
/// The name of a topic in a Fetch request. From version 13 the request carries only a topic id, and
/// the name is empty if that id is unknown.
std::string fetched_topic_name(const Node& node, const Value& topic);
/// Builds a Fetch response. It changes no state, so it can be repeated while the request waits.
Fetched fetch(Node& node, const Value& body);
Value list_offsets(const Call& call);
Value offset_for_leader_epoch(const Call& call);

// group_requests.cpp. The coordinator answers `join_group` and `sync_group`, possibly later.
void join_group(const Call& call, RequestId id);
/// Validates a SyncGroup's group id and protocol before the coordinator sees the request.
Error check_sync_group(const Call& call);
void sync_group(const Call& call, RequestId id);
Value delayed_response(const Call& call, const DelayedAnswer& answer);
Value heartbeat(const Call& call);
Value leave_group(const Call& call);
Value consumer_group_heartbeat(const Call& call);
Value list_groups(const Call& call);
Value describe_groups(const Call& call);
Value consumer_group_describe(const Call& call);

// offset_requests.cpp
Value offset_commit(const Call& call);
Value txn_offset_commit(const Call& call);
Value offset_fetch(const Call& call);

// transaction_requests.cpp
Value init_producer_id(const Call& call);
Value add_partitions_to_txn(const Call& call);
Value add_offsets_to_txn(const Call& call);
Value end_txn(const Call& call);

// refusals.cpp
/// A response that fails the whole request with `error`. The request must be of a kind that goes to
/// a partition's leader or to a coordinator.
Value error_response(const Request& request, Error error);
/// The error that this request gets from a node that is neither leader nor coordinator. Returns
/// `Error::none` if any node can serve the request.
Error error_at_other_node(const Request& request);

inline Duration milliseconds_in(const Value& field) {
    return std::chrono::milliseconds{field.number()};
}

inline ProducerEpoch producer_in(const Value& id, const Value& epoch) {
    return {id.number(), static_cast<std::int16_t>(epoch.number())};
}

}  // namespace redeliver::model::kafka::wire
