// Handlers for the requests that a client sends first: API versions, authentication, metadata and
// coordinator lookup.

#include <set>

#include "model/kafka/wire/handlers.h"

namespace redeliver::model::kafka::wire {
namespace {

/// Has 22 characters, because Kafka tools expect a cluster id to be 16 bytes in base64.
constexpr std::string_view cluster_id = "redeliver-kafka-modelA";

void add_topic_metadata(Value& response, const Node& node, const HostedTopic& topic) {
    Value& entry = response.add("Topics").set("Name", topic.name).set("TopicId", topic.uuid());
    for (std::int64_t index = 0; index < std::ssize(topic.partitions); ++index) {
        Value& partition = entry.add("Partitions").set("PartitionIndex", index);
        partition.set("LeaderId", node.leader()).set("LeaderEpoch", node.leader_epoch());
        partition.add("ReplicaNodes", Value(node.leader()));
        partition.add("IsrNodes", Value(node.leader()));
    }
}

void add_requested_topic(Value& response, const Call& call, const Value& wanted) {
    Node& node = call.node;
    const std::string& name = wanted["Name"].text();
    const std::string& uuid = wanted["TopicId"].text();
    const bool is_by_id = name.empty() && uuid.find_first_not_of('\0') != std::string::npos;
    if (const HostedTopic* const topic = is_by_id ? node.topic_with_uuid(uuid) : node.topic(name))
        return add_topic_metadata(response, node, *topic);

    Error error = Error::unknown_topic_or_partition;
    if (is_by_id) {
        error = unknown_topic_id;
    } else if (!is_valid_topic_name(name)) {
        error = invalid_topic;
    } else if (call.body["AllowAutoTopicCreation"].is_true()) {
        if (node.has_room_for(node.default_partitions())) {
            HostedTopic& topic = node.reserve(name);
            node.grow(topic, node.default_partitions());
            return add_topic_metadata(response, node, topic);
        }
        call.reply.problem = "asks for the new topic " + quote(name) +
                             ", but the broker has no room for more partitions: delete some topics";
    }
    response.add("Topics").set("ErrorCode", error).set("Name", wanted["Name"]).set("TopicId", uuid);
}

Value& set_address(Value& broker, const Peer& peer, BrokerId id = node_id) {
    return broker.set("Host", peer.advertised_host)
        .set("Port", id == node_id ? peer.advertised_port : peer.second_port);
}

}  // namespace

Value api_versions(const Call& call) {
    Value response;
    if (!call.request.api->versions.contains(call.request.version))
        response.set("ErrorCode", Error::unsupported_version);
    for (const Api& api : served_apis()) {
        // Older librdkafka compresses only if Produce version 0 is offered. Kafka 4 offers that
        // version for the same reason.
        const std::int64_t first = api.name == "Produce" ? 0 : api.versions.first;
        response.add("ApiKeys")
            .set("ApiKey", api.key)
            .set("MinVersion", first)
            .set("MaxVersion", api.versions.last);
    }
    return response;
}

Value sasl_handshake(const Call& call) {
    const StartLogin& start_scram = call.node.start_login;
    const std::string& mechanism = call.body["Mechanism"].text();
    Value response;
    response.add("Mechanisms", Value("PLAIN"));
    if (start_scram)
        for (const char* const name : {"SCRAM-SHA-256", "SCRAM-SHA-512"})
            response.add("Mechanisms", Value(name));
    call.login = start_scram ? start_scram(mechanism) : Login();
    if (mechanism == "PLAIN")
        call.login = [](std::string_view) { return LoginStep{.answer = "", .is_last = true}; };
    if (!call.login) {
        response.set("ErrorCode", unsupported_sasl_mechanism);
        call.reply.problem =
            "asks for the SASL mechanism " + quote(mechanism) +
            (mechanism.starts_with("SCRAM-") && !start_scram
                 ? ": give redeliver its test password in REDELIVER_SCRAM_PASSWORD"
                 : ": set sasl.mechanism to PLAIN, SCRAM-SHA-256 or SCRAM-SHA-512");
        call.reply.closes = true;
    }
    return response;
}

std::optional<std::string> continue_login(const Call& call, std::string_view message) {
    if (!call.login) return "";
    LoginStep step = call.login(message);
    if (step.is_last || !step.answer) call.login = nullptr;
    if (!step.answer) {
        call.reply.problem = "logs in with another password than that in REDELIVER_SCRAM_PASSWORD";
        call.reply.closes = true;
    }
    return std::move(step.answer);
}

Value sasl_authenticate(const Call& call) {
    Value response;
    if (const auto answer = continue_login(call, call.body["AuthBytes"].text()))
        return response.set("ErrorMessage", Value::null()).set("AuthBytes", *answer);
    return response.set("ErrorCode", sasl_authentication_failed)
        .set("ErrorMessage", "Authentication failed: invalid credentials");
}

Value find_coordinator(const Call& call) {
    const auto describe = [&](Value& coordinator) {
        set_address(coordinator, call.peer, call.node.leader())
            .set("NodeId", call.node.leader())
            .set("ErrorMessage", Value::null());
    };
    Value response;
    describe(response);
    for (const Value& key : call.body["CoordinatorKeys"].items())
        describe(response.add("Coordinators").set("Key", key));
    return response;
}

Value describe_cluster(const Call& call) {
    constexpr std::int64_t controllers = 2;
    Value response;
    if (call.body["EndpointType"].number() == controllers)
        return response.set("ErrorCode", mismatched_endpoint_type)
            .set("ErrorMessage", "this is a broker, and not a controller");
    set_address(response.add("Brokers"), call.peer).set("BrokerId", node_id);
    if (call.node.leader_epoch() > 0)
        set_address(response.add("Brokers"), call.peer, second_node_id)
            .set("BrokerId", second_node_id);
    return response.set("ClusterId", cluster_id).set("ControllerId", node_id);
}

Value metadata(const Call& call) {
    Value response;
    response.set("ClusterId", cluster_id).set("ControllerId", node_id);
    set_address(response.add("Brokers"), call.peer).set("NodeId", node_id);
    if (call.node.leader_epoch() > 0)
        set_address(response.add("Brokers"), call.peer, second_node_id)
            .set("NodeId", second_node_id);
    const Value& topics = call.body["Topics"];
    if (topics.is_null() || (call.request.version == 0 && topics.items().empty()))
        for (const HostedTopic& topic : call.node.topics())
            if (!topic.partitions.empty()) add_topic_metadata(response, call.node, topic);
    // Answer each topic once, so that repeating a topic in the request cannot inflate the response.
    std::set<std::string> seen;
    for (const Value& wanted : topics.items()) {
        const std::string& name = wanted["Name"].text();
        if (seen.insert(name.empty() ? wanted["TopicId"].text() : name).second)
            add_requested_topic(response, call, wanted);
    }
    return response;
}

}  // namespace redeliver::model::kafka::wire
