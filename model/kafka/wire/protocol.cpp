#include "model/kafka/wire/protocol.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "model/kafka/wire/faults.h"
#include "model/kafka/wire/handlers.h"
#include "model/kafka/wire/kafka_protocol.h"
#include "sim/ascii.h"

namespace redeliver::model::kafka::wire {
namespace {

using std::chrono::milliseconds;

bool is_for_retries_or_failures(std::string topic) {
    topic = sim::lower_case(topic);
    for (const char* const word : {"retry", "dlq", "dlt", "dead"})
        if (topic.contains(word)) return true;
    return false;
}

/// Whether the name looks like a topic that Kafka Streams, Faust or Quix Streams creates for its
/// own state.
bool is_named_like_internal(const std::string& topic) {
    return topic.contains("changelog") || topic.contains("repartition") ||
           topic.contains("__assignor");
}

}  // namespace

std::unique_ptr<model::Server> kafka_protocol(Options options) {
    return std::make_unique<KafkaProtocol>(std::move(options));
}

KafkaProtocol::KafkaProtocol(Options options)
    : topics_(std::move(options.topics)), has_consumers_(options.has_consumers) {
    for (const TopicOption& topic : topics_) settings_.topics[topic.name] = topic.partitions;
    settings_.start_login = std::move(options.start_login);
    reset();
}

void KafkaProtocol::reset() {
    endpoint_ = std::make_unique<Endpoint>(settings_, sim::wall_start);
    memberships_.reset();
    records_ = {};
    transactions_.clear();
}

void KafkaProtocol::start_ids_at(std::uint64_t number) {
    // Keep the first offset below 2^30, because some workers store offsets in 32 bits.
    if (has_consumers_) settings_.first_offset = static_cast<std::int32_t>(number % (1U << 30U));
}

std::optional<Memberships::Subscription> KafkaProtocol::source() const {
    const auto& all = memberships_.subscriptions();
    const auto found = std::ranges::find_if(all, [&](const Memberships::Subscription& each) {
        return topics_.empty() ? !is_for_retries_or_failures(each.second) &&
                                     !internal_topics_.contains(each.second)
                               : each.second == topics_.front().name;
    });
    if (found == all.end()) return {};
    return *found;
}

std::string KafkaProtocol::description() const {
    const auto read = source();
    if (!read) return "Kafka";
    return fmt::format("Kafka: {} {}{}",
                       memberships_.uses_manual_assignment()
                           ? "workers assign themselves"
                           : "group " + quote(read->first) + " reads",
                       quote(read->second), library_.empty() ? "" : " (" + library_ + ")");
}

std::string KafkaProtocol::why_cannot_publish() const {
    const auto& all = memberships_.subscriptions();
    if (all.empty())
        return "no worker subscribed to a topic in a consumer group: if they subscribe by a "
               "pattern, create a topic that matches it with --topic";
    return fmt::format(
        "the workers subscribe to {}: name the topic for the messages with {}--topic",
        quote(all.front().second), topics_.empty() ? "" : "the first ");
}

std::map<std::string, std::string> KafkaProtocol::environment(std::uint16_t port) const {
    const std::string address = fmt::format("127.0.0.1:{}", port);
    return {{"KAFKA_BOOTSTRAP_SERVERS", address},
            {"KAFKA_BROKERS", address},
            {"SPRING_KAFKA_BOOTSTRAP_SERVERS", address}};
}

std::map<std::string, std::string> KafkaProtocol::placeholders(std::uint16_t port) const {
    return {{"{host}", "127.0.0.1"},
            {"{port}", std::to_string(port)},
            {"{kafka}", fmt::format("127.0.0.1:{}", port)}};
}

void KafkaProtocol::open(ConnectionId connection, std::uint16_t port) {
    const auto first =
        std::ranges::find_if(second_ports_, [&](const auto& each) { return each.second == port; });
    const bool is_at_second_node = first != second_ports_.end();
    if (is_at_second_node) port = first->first;
    endpoint_->open(connection, {.advertised_port = port,
                                 .second_port = second_ports_[port],
                                 .is_at_second_node = is_at_second_node});
    clients_[connection].port = port;
}

void KafkaProtocol::client_gone(std::uint16_t port) {
    second_ports_.erase(port);
    end_sessions(port);
}

void KafkaProtocol::close(ConnectionId connection) {
    endpoint_->close(connection);
    clients_.erase(connection);
}

void KafkaProtocol::feed(ConnectionId connection, std::string_view bytes) {
    endpoint_->feed(connection, bytes);
}

std::size_t KafkaProtocol::buffered(ConnectionId connection) const {
    return endpoint_->buffered(connection);
}

const model::Request* KafkaProtocol::request(ConnectionId connection) {
    const wire::Request* const next = endpoint_->request(connection);
    if (next == nullptr) return nullptr;
    Client& client = clients_.at(connection);
    if (client.described_for != version_)
        describe(*next, client, endpoint_->wrong_node_error(connection) != Error::none);
    client.described_for = version_;
    // Do not let a fetch wait if more requests follow it. Replies keep their order, so it would
    // hold them up.
    if (client.request.timeout && buffered(connection) > 0)
        client.request.timeout = milliseconds{0};
    return &client.request;
}

void KafkaProtocol::create_topic(const std::string& name) {
    if (is_valid_topic_name(name) && !node().topic(name) && node().has_room_for(1))
        node().grow(node().reserve(name), 1);
}

void KafkaProtocol::learn_from(const wire::Request& request) {
    const Value& body = request.body;
    // Create the topics that a client names, except a library's internal topics. In production they
    // already exist, so most consumers do not ask for auto-creation.
    if (request.name() == "Metadata" || request.name() == "ConsumerGroupHeartbeat")
        for (const std::string& topic : summarize(request).topics)
            if (!is_named_like_internal(topic)) create_topic(topic);
    if (request.name() == "CreateTopics")
        for (const std::string& topic : summarize(request).topics)
            if (is_named_like_internal(topic)) internal_topics_.insert(topic);
    if (request.name() == "OffsetFetch" || request.name() == "OffsetCommit")
        memberships_.note_offsets_of(summarize(request).group);
    if (const Value* const library = body.find("ClientSoftwareName");
        library && is_valid_topic_name(library->text()))
        library_ = library->text();
    const Value* const session = body.find("SessionTimeoutMs");
    if (session && session->number() >= 6000)
        session_timeout_ = std::min(session_timeout_, milliseconds{session->number()});
    if (const Value* const interval = body.find("RebalanceTimeoutMs"))
        poll_interval_ = std::max(poll_interval_, milliseconds{interval->number()});
}

void KafkaProtocol::execute(ConnectionId connection) {
    const model::Request& step = *request(connection);
    const wire::Request& next = *endpoint_->request(connection);
    Client& client = clients_.at(connection);
    client.described_for.reset();
    client.result = {};
    client.is_logging_in = next.name().starts_with("Sasl");
    if (std::exchange(client.must_fail, false)) {
        client.result.line = "a retriable error";
        return endpoint_->refuse(connection, next.name() == "Produce"
                                                 ? Error::not_enough_replicas
                                                 : Error::coordinator_not_available);
    }
    if (const Error error = endpoint_->wrong_node_error(connection); error != Error::none) {
        client.result.line =
            error == Error::not_coordinator ? "NOT_COORDINATOR" : "NOT_LEADER_OR_FOLLOWER";
        return endpoint_->refuse(connection, error);
    }
    if (next.name() == "Fetch") {
        for (const std::string& id : step.item_ids)
            records_.note_delivery(id, std::to_string(client.port));
        client.result.changed_data = !step.item_ids.empty();
        client.result.line = line_of_words(step.item_ids);
        return endpoint_->answer(connection, fetch(node(), next.body).response);
    }

    learn_from(next);
    const std::uint64_t logs_before = node().log_changes();
    const bool is_step = step.role == model::Request::Role::ordinary;
    const bool settles_records = next.name() == "OffsetCommit" && !step.item_ids.empty();
    const std::vector<Offset> offsets_before =
        is_step ? committed_offsets() : std::vector<Offset>();
    if (const Value* const id = next.body.find("TransactionalId"); id && !id->text().empty()) {
        Transaction& open = transactions_[id->text()];
        open.texts.insert(open.texts.end(), step.texts.begin(), step.texts.end());
        open.item_ids.insert(open.item_ids.end(), step.item_ids.begin(), step.item_ids.end());
        if (!step.item_ids.empty()) open.topic = step.target;
        if (next.name() == "EndTxn" || next.name() == "InitProducerId") open = {};
    }
    endpoint_->execute(connection);
    const std::size_t subscribed = memberships_.subscriptions().size();
    memberships_.update(node(), client.port);
    // A client may join its group before it has asked for the topic by name.
    for (std::size_t i = subscribed; i < memberships_.subscriptions().size(); ++i)
        create_topic(memberships_.subscriptions()[i].second);
    ++version_;
    if (!is_step) return;
    client.result.changed_data =
        node().log_changes() != logs_before || committed_offsets() != offsets_before;
    client.result.line = client.result.changed_data ? "OK"
                         : settles_records          ? "refused"
                                                    : "changes nothing";
}

std::optional<Response> KafkaProtocol::reply(ConnectionId connection) {
    std::optional<Reply> reply = endpoint_->reply(connection);
    if (!reply) return {};
    // Treat a failed login as fatal: the client would only retry until its start-up times out.
    if (clients_.at(connection).is_logging_in && !reply->problem.empty())
        throw ProtocolViolation(reply->problem);
    constexpr std::size_t most_refusals = 10;
    if (!reply->problem.empty() && refusals_.size() < most_refusals)
        refusals_.insert("a worker " + reply->problem);
    Response response = std::move(clients_.at(connection).result);
    response.bytes = std::move(reply->bytes);
    response.closes = reply->closes;
    response.content = response.line;
    return response;
}

bool KafkaProtocol::has_use_for(std::string_view fault) const {
    return !memberships_.uses_manual_assignment() ||
           (fault != faults::expelled.name && fault != faults::joined.name &&
            fault != faults::slow.name);
}

void KafkaProtocol::inject(std::string_view fault, ConnectionId connection) {
    Client& client = clients_.at(connection);
    if (!client.request.faults.contains(fault)) return;
    client.must_fail = fault == faults::failed.name;
    if (client.must_fail) return;
    if (fault == faults::leader_moves.name)
        node().move_leadership();
    else
        lose_offsets(fault, client);
    ++version_;
}

/// Injects the faults "no committed offset" and "offset out of range". Records from before this
/// trial are deleted first, so that the consumer's offset reset cannot bring them back.
void KafkaProtocol::lose_offsets(std::string_view fault, const Client& client) {
    const std::vector<TopicPartition> partitions = uncommitted_partitions(client);
    for (const auto& [member, which] : memberships_.committers(client.port)) {
        if (std::ranges::count(partitions, which) == 0) continue;
        Partition& partition = *node().partition(which);
        node().delete_before(partition, records_.start_of(which));
        const Offset offset = fault == faults::no_committed_offset.name
                                  ? no_offset
                                  : partition.replica.log().start_offset() - 1;
        node().groups.commit(member, {{which, offset}}, node().now());
        records_.expect_reset(which);
    }
}

std::vector<std::string> KafkaProtocol::inputs() const {
    std::set<std::string> topics = fetched_topics_;
    // List the topics that workers consume messages from. Skip an internal topic that is fetched
    // without a subscription: a library reads such a changelog to restore a store. Also skip the
    // topic to which Faust subscribes only to elect a leader.
    for (const std::string& topic : internal_topics_) topics.erase(topic);
    for (const auto& [group, topic] : memberships_.subscriptions())
        if (!topic.ends_with("-__assignor-__leader")) topics.insert(topic);
    return {topics.begin(), topics.end()};
}

ServerBacklog KafkaProtocol::backlog() {
    if (!has_consumers_) return {places()};
    ConsumerGroups groups = {.members = memberships_.ports(),
                             .is_balanced = memberships_.is_balanced(node()),
                             .unfetched = memberships_.unfetched_partition(node()),
                             .has_moved_partition = memberships_.has_moved_partition(),
                             .session_timeout = session_timeout_,
                             .poll_interval = poll_interval_};
    if (const auto read = source())
        for (const std::string& group : memberships_.readers_of(read->second))
            groups.subscribers[group] = memberships_.has_members(group);
    return {places(), std::move(groups)};
}

TimeLimits KafkaProtocol::time_limits() {
    if (!has_consumers_) return {};
    // Limit how far the workers' clock skips ahead at once, so that every member can send a
    // heartbeat before its session expires.
    const milliseconds longest = std::min(session_timeout_ / 3, milliseconds{10'000});
    // Limit jumps to 5 s for Go clients: a kafka-go fetch times out after 10 s, even if its
    // response has arrived.
    return {.longest_jump = longest,
            .longest_blind_jump = milliseconds{5000},
            .horizon = horizon_with_heartbeats};
}

std::vector<std::string> KafkaProtocol::notes() const {
    std::vector<std::string> notes;
    notes.reserve(internal_topics_.size());
    for (const std::string& topic : internal_topics_)
        notes.push_back(
            fmt::format("{} is taken for a library's own topic, because a worker has created it "
                        "with such a name: it shows effects only with --effects-in",
                        quote(topic)));
    return notes;
}

std::vector<std::string> KafkaProtocol::refusals() const {
    return {refusals_.begin(), refusals_.end()};
}

void KafkaProtocol::set_time(sim::WallTime now) {
    const auto step = now - std::exchange(now_, now);
    endpoint_->advance(sim::WallTime{node().now().time_since_epoch() + step});
    memberships_.update(node(), 0);
    ++version_;
}

void KafkaProtocol::end_sessions(std::uint16_t port) {
    memberships_.end_sessions(node(), port);
    // Deliver pending answers, because the other members may have been waiting for this one.
    set_time(now_);
}

bool KafkaProtocol::restore_start_state() {
    memberships_.forget_replaced_groups();
    ++version_;
    return true;
}

void KafkaProtocol::next_trial() {
    // Commit everything, for two reasons. A group in production has committed offsets, whatever its
    // auto.offset.reset. And a failed last commit must not bring old messages into the next trial.
    memberships_.commit_everything(node());
    memberships_.forget_handovers(node());
    records_.next_trial(node());
    key_numbers_.clear();
    ++version_;
}

Item KafkaProtocol::publish(const MessageFields& fields, const std::string& input) {
    const auto read = source();
    HostedTopic* const topic = read ? node().topic(input.empty() ? read->second : input) : nullptr;
    if (topic == nullptr) throw ProtocolViolation("has deleted the topic for the messages");
    WireBatch batch{.records = {record_of(fields)}};
    WireRecord& record = batch.records.front();
    record.timestamp_ms = std::chrono::floor<milliseconds>(now_.time_since_epoch()).count();
    const std::size_t index =
        key_numbers_.emplace(record.key.value_or(""), key_numbers_.size()).first->second %
        topic->partitions.size();
    const Offset offset =
        node().append(topic->partitions[index], batch, write_batch(batch)).base_offset;
    ++version_;
    return *records_.between(node(), {topic->id, static_cast<std::int32_t>(index)}, offset).front();
}

const std::vector<Place>& KafkaProtocol::places() {
    places_ = records_.places(node(), memberships_);
    for (Place& place : places_) place.is_internal = internal_topics_.contains(place.name);
    return places_;
}

std::vector<OutgoingMessage> KafkaProtocol::outgoing() {
    const std::vector<std::string> read = inputs();
    std::vector<OutgoingMessage> messages;
    for (const Place& place : places())
        if (!place.is_internal && std::ranges::count(read, place.name) == 0)
            for (const Item& item : place.items) messages.push_back(records_.message(item.id));
    return messages;
}

std::vector<Offset> KafkaProtocol::committed_offsets() {
    std::vector<Offset> offsets;
    for (const auto& [group, topic] : memberships_.subscriptions())
        for (const PartitionOffset& each :
             node().groups.all_committed(memberships_.group_with_offsets(group)))
            offsets.push_back(each.offset);
    return offsets;
}

std::vector<Table> KafkaProtocol::tables() {
    std::vector<Table> tables;
    for (const Place& place : places()) {
        Table& table = tables.emplace_back(
            Table{"topic " + place.name, {{"offset"}, {"record"}, {"deliveries"}, {"committed"}}});
        for (const Item& item : place.items)
            table.rows.push_back({item.id, line_of_words({item.text}),
                                  std::to_string(item.deliveries),
                                  item.state == Item::State::settled ? "yes" : ""});
    }
    return tables;
}

}  // namespace redeliver::model::kafka::wire
