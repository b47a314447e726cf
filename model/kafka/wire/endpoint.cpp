#include "model/kafka/wire/endpoint.h"

#include <algorithm>
#include <map>
#include <utility>

#include "model/kafka/wire/handlers.h"
#include "sim/ensure.h"

namespace redeliver::model::kafka::wire {
namespace {

struct Handler {
    std::string_view request;
    Value (*respond)(const Call&);
};

/// Handlers for the requests that are answered immediately.
constexpr Handler handlers[] = {
    {"Produce", produce},
    {"ListOffsets", list_offsets},
    {"Metadata", metadata},
    {"OffsetCommit", offset_commit},
    {"OffsetFetch", offset_fetch},
    {"FindCoordinator", find_coordinator},
    {"Heartbeat", heartbeat},
    {"LeaveGroup", leave_group},
    {"DescribeGroups", describe_groups},
    {"ListGroups", list_groups},
    {"SaslHandshake", sasl_handshake},
    {"ApiVersions", api_versions},
    {"CreateTopics", create_topics},
    {"DeleteTopics", delete_topics},
    {"InitProducerId", init_producer_id},
    {"OffsetForLeaderEpoch", offset_for_leader_epoch},
    {"AddPartitionsToTxn", add_partitions_to_txn},
    {"AddOffsetsToTxn", add_offsets_to_txn},
    {"EndTxn", end_txn},
    {"TxnOffsetCommit", txn_offset_commit},
    {"DescribeConfigs", describe_configs},
    {"SaslAuthenticate", sasl_authenticate},
    {"CreatePartitions", create_partitions},
    {"DescribeCluster", describe_cluster},
    {"ConsumerGroupHeartbeat", consumer_group_heartbeat},
    {"ConsumerGroupDescribe", consumer_group_describe},
};

Instant as_instant(sim::WallTime time) { return Instant{time.time_since_epoch()}; }

}  // namespace

struct Endpoint::Connection {
    Peer peer;
    std::string input = {};
    std::size_t parsed = 0;  ///< Bytes at the start of `input` that are already parsed.
    /// After SaslHandshake version 0, the login's messages come in frames without a request header.
    bool expects_bare_token = false;
    Login login = {};

    // State of the current request, from when it is parsed until its reply is taken.
    std::optional<Request> request = {};
    bool is_executed = false;
    bool is_answered = false;
    Reply reply = {};
    Instant fetch_deadline = no_deadline;
    /// The value of `Node::log_changes` when the waiting fetch was last tried. The fetch is not
    /// tried again until the logs change or its deadline passes.
    std::optional<std::uint64_t> fetched_at = {};
    /// The id of a JoinGroup or SyncGroup at the coordinator.
    RequestId waiting_as = 0;
};

struct Endpoint::State {
    State(const Settings& settings, Instant now) : node(settings, now) {}

    Node node;
    std::map<ConnectionId, Connection> connections;
    std::map<RequestId, ConnectionId> waiting;
    RequestId last_request = 0;

    Call call_of(Connection& connection) {
        return {node,
                connection.peer,
                *connection.request,
                connection.request->body,
                connection.reply,
                connection.login};
    }
    void respond_at_once(Connection& connection);
    void try_fetch(Connection& connection);
    void advance(Instant now);
};

void Endpoint::State::respond_at_once(Connection& connection) {
    const Request& request = *connection.request;
    Reply& reply = connection.reply;
    connection.is_answered = true;
    if (connection.expects_bare_token) {
        const auto answer = continue_login(call_of(connection), request.body["AuthBytes"].text());
        connection.expects_bare_token = connection.login != nullptr;
        if (!answer) return;
        for (const unsigned shift : {24U, 16U, 8U, 0U})
            reply.bytes += static_cast<char>(answer->size() >> shift);
        reply.bytes += *answer;
        return;
    }
    const auto* const handler = std::ranges::find(handlers, request.name(), &Handler::request);
    sim::ensure(handler != std::end(handlers), "every request in the tables has a handler");
    const Value response = handler->respond(call_of(connection));
    if (request.name() != "Produce" || request.body["Acks"].number() != 0)
        reply.bytes = write_response(request, response);
    connection.expects_bare_token =
        request.name() == "SaslHandshake" && request.version == 0 && !reply.closes;
}

void Endpoint::State::try_fetch(Connection& connection) {
    const bool is_due = connection.fetch_deadline <= node.now();
    if (!is_due && connection.fetched_at == node.log_changes()) return;
    connection.fetched_at = node.log_changes();
    const Fetched fetched = fetch(node, connection.request->body);
    if (!is_due && !fetched.is_complete) return;
    connection.is_answered = true;
    connection.reply.bytes = write_response(*connection.request, fetched.response);
    connection.fetch_deadline = no_deadline;
    connection.fetched_at.reset();
}

void Endpoint::State::advance(Instant now) {
    node.advance(now);
    for (const DelayedAnswer& answer : node.groups.take_answers()) {
        const auto found = waiting.find(answer.request);
        if (found == waiting.end()) continue;
        Connection& connection = connections.at(found->second);
        waiting.erase(found);
        const Call call = call_of(connection);
        connection.is_answered = true;
        connection.reply.bytes = write_response(call.request, delayed_response(call, answer));
    }
}

Endpoint::Endpoint(const Settings& settings, sim::WallTime now)
    : state_(std::make_unique<State>(settings, as_instant(now))) {}

Endpoint::~Endpoint() = default;

void Endpoint::open(ConnectionId connection, const Peer& peer) {
    state_->connections[connection].peer = peer;
}

void Endpoint::close(ConnectionId connection) {
    state_->waiting.erase(state_->connections.at(connection).waiting_as);
    state_->connections.erase(connection);
}

void Endpoint::feed(ConnectionId connection, std::string_view bytes) {
    // Allow one request of the maximum size, and as many bytes again queued behind it.
    if (buffered(connection) + bytes.size() > 2 * max_input_bytes)
        throw ProtocolViolation(
            "sends more than 128 MiB ahead of the responses: lower its "
            "max.in.flight.requests.per.connection");
    Connection& own = state_->connections.at(connection);
    own.input.erase(0, std::exchange(own.parsed, 0));
    own.input += bytes;
}

std::size_t Endpoint::buffered(ConnectionId connection) const {
    const Connection& own = state_->connections.at(connection);
    return own.input.size() - own.parsed;
}

const Request* Endpoint::request(ConnectionId connection) {
    Connection& own = state_->connections.at(connection);
    if (own.is_executed) return nullptr;
    if (own.request) return &*own.request;
    const auto frame = first_frame(std::string_view(own.input).substr(own.parsed));
    if (!frame) return nullptr;
    if (own.expects_bare_token) {
        own.request.emplace().api =
            &*std::ranges::find(served_apis(), "SaslAuthenticate", &Api::name);
        own.request->body.set("AuthBytes", *frame);
    } else {
        own.request = parse_request(*frame);
    }
    own.parsed += 4 + frame->size();
    return &*own.request;
}

void Endpoint::execute(ConnectionId connection) {
    const Request* const next = request(connection);
    sim::ensure(next != nullptr, "a connection has a request when it is executed");
    Connection& own = state_->connections.at(connection);
    Error error = wrong_node_error(connection);
    if (error == Error::none && next->name() == "SyncGroup")
        error = check_sync_group(state_->call_of(own));
    if (error != Error::none) return refuse(connection, error);
    own.is_executed = true;
    if (next->name() == "Fetch") {
        own.fetch_deadline = state_->node.now() + milliseconds_in(next->body["MaxWaitMs"]);
        state_->try_fetch(own);
    } else if (next->name() == "JoinGroup" || next->name() == "SyncGroup") {
        own.waiting_as = ++state_->last_request;
        state_->waiting[own.waiting_as] = connection;
        const Call call = state_->call_of(own);
        (next->name() == "JoinGroup" ? join_group : sync_group)(call, own.waiting_as);
    } else {
        state_->respond_at_once(own);
    }
    state_->advance(state_->node.now());
}

void Endpoint::answer(ConnectionId connection, const Value& body) {
    Connection& own = state_->connections.at(connection);
    own.is_executed = own.is_answered = true;
    own.reply.bytes = write_response(*own.request, body);
}

void Endpoint::refuse(ConnectionId connection, Error error) {
    Connection& own = state_->connections.at(connection);
    answer(connection, error_response(*own.request, error));
    // With `acks=0` no response could carry the error, so close the connection, as Kafka does.
    if (own.request->name() == "Produce" && own.request->body["Acks"].number() == 0)
        own.reply = {.closes = true};
}

Error Endpoint::wrong_node_error(ConnectionId connection) const {
    const Connection& own = state_->connections.at(connection);
    const bool is_at_leader = own.peer.is_at_second_node == (state_->node.leader() != node_id);
    return is_at_leader ? Error::none : error_at_other_node(*own.request);
}

Node& Endpoint::node() { return state_->node; }

std::optional<Reply> Endpoint::reply(ConnectionId connection) {
    Connection& own = state_->connections.at(connection);
    if (own.fetch_deadline != no_deadline) state_->try_fetch(own);
    if (!own.is_answered) return std::nullopt;
    own.request.reset();
    own.is_executed = own.is_answered = false;
    return std::exchange(own.reply, {});
}

void Endpoint::advance(sim::WallTime now) {
    state_->advance(as_instant(now));
    for (auto& [id, connection] : state_->connections)
        if (connection.fetch_deadline <= state_->node.now()) state_->try_fetch(connection);
}

std::optional<sim::WallTime> Endpoint::next_deadline() const {
    Instant first = state_->node.next_deadline().value_or(no_deadline);
    for (const auto& [id, connection] : state_->connections)
        first = std::min(first, connection.fetch_deadline);
    if (first == no_deadline) return std::nullopt;
    return sim::WallTime{first.time_since_epoch()};
}

}  // namespace redeliver::model::kafka::wire
