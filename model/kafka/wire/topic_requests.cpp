// Handlers for the admin requests about topics.

#include <algorithm>
#include <charconv>

#include "model/kafka/wire/handlers.h"

namespace redeliver::model::kafka::wire {
namespace {

constexpr std::string_view batch_limit_key = "max.message.bytes";
constexpr std::string_view no_such_topic = "the topic does not exist";
constexpr std::string_view too_many_partitions = "the broker holds at most 100000 partitions";

struct TopicOutcome {
    Error error = Error::none;
    std::string_view message = {};
};

void set_outcome(Value& result, TopicOutcome outcome) {
    result.set("ErrorCode", outcome.error);
    result.set("ErrorMessage", outcome.message.empty() ? Value::null() : Value(outcome.message));
}

TopicOutcome create_topic(const Call& call, const Value& wanted, Value& result) {
    Node& node = call.node;
    const std::string& name = wanted["Name"].text();
    if (!is_valid_topic_name(name)) return {invalid_topic, topic_name_rule};
    if (node.topic(name) != nullptr) return {topic_already_exists, "the topic already exists"};
    std::int32_t partitions = wanted["NumPartitions"].int32();
    if (partitions == -1) {
        const auto assigned = static_cast<std::int32_t>(wanted["Assignments"].items().size());
        partitions = assigned > 0 ? assigned : node.default_partitions();
    }
    if (partitions < 1) return {invalid_partitions, "a topic needs at least one partition"};
    if (!node.has_room_for(partitions)) return {invalid_partitions, too_many_partitions};
    // Accept any positive replication factor although there is one node, so that an application can
    // run with its production settings.
    if (const std::int32_t factor = wanted["ReplicationFactor"].int32(); factor < 1 && factor != -1)
        return {invalid_replication_factor, "the replication factor must be positive, or -1"};

    std::map<std::string, std::string> configs;
    std::size_t max_batch_bytes = HostedTopic::default_max_batch_bytes;
    for (const Value& config : wanted["Configs"].items()) {
        const std::string& text = config["Value"].text();
        configs[config["Name"].text()] = text;
        if (config["Name"].text() != batch_limit_key) continue;
        const auto [end, error] =
            std::from_chars(text.data(), text.data() + text.size(), max_batch_bytes);
        if (error != std::errc{} || end != text.data() + text.size())
            return {invalid_config, "max.message.bytes must be a number"};
    }
    result.set("NumPartitions", partitions).set("ReplicationFactor", 1);
    if (call.body["validateOnly"].is_true()) return {};
    HostedTopic& topic = node.reserve(name);
    topic.configs = std::move(configs);
    topic.max_batch_bytes = max_batch_bytes;
    node.grow(topic, partitions);
    result.set("TopicId", topic.uuid());
    return {};
}

TopicOutcome grow_topic(const Call& call, const Value& wanted) {
    HostedTopic* const topic = call.node.topic(wanted["Name"].text());
    if (topic == nullptr) return {Error::unknown_topic_or_partition, no_such_topic};
    const std::int32_t count = wanted["Count"].int32();
    const auto present = static_cast<std::int32_t>(topic->partitions.size());
    if (count <= present) return {invalid_partitions, "the number of partitions can only grow"};
    if (!call.node.has_room_for(count - present)) return {invalid_partitions, too_many_partitions};
    if (!call.body["ValidateOnly"].is_true()) call.node.grow(*topic, count);
    return {};
}

/// Where a setting's value comes from. The numbers are those of DescribeConfigs.
enum class ConfigSource : std::uint8_t { topic = 1, built_in = 5 };

void add_config(Value& result, const Value& resource, std::string_view name, std::string_view value,
                ConfigSource source) {
    const std::vector<Value>& keys = resource["ConfigurationKeys"].items();
    if (!keys.empty() && std::ranges::find(keys, name, &Value::text) == keys.end()) return;
    Value& config = result.add("Configs").set("Name", name).set("Value", value);
    config.set("ConfigSource", static_cast<std::int64_t>(source))
        .set("Documentation", Value::null());
}

TopicOutcome describe_resource(Node& node, const Value& resource, Value& result) {
    constexpr std::int32_t topic_resource = 2;
    constexpr std::int32_t broker_resource = 4;
    const std::string batch_limit = std::to_string(HostedTopic::default_max_batch_bytes);
    const auto add_default = [&](std::string_view name, std::string_view value) {
        add_config(result, resource, name, value, ConfigSource::built_in);
    };
    if (resource["ResourceType"].int32() == broker_resource) {
        add_default("auto.create.topics.enable", "true");
        add_default("default.replication.factor", "1");
        add_default("message.max.bytes", batch_limit);
        add_default("num.partitions", std::to_string(node.default_partitions()));
        return {};
    }
    if (resource["ResourceType"].int32() != topic_resource)
        return {Error::invalid_request, "only topics and brokers have configurations here"};
    const HostedTopic* const topic = node.topic(resource["ResourceName"].text());
    if (topic == nullptr) return {Error::unknown_topic_or_partition, no_such_topic};
    for (const auto& [name, value] : topic->configs)
        add_config(result, resource, name, value, ConfigSource::topic);
    const std::pair<std::string_view, std::string_view> defaults[] = {
        {"cleanup.policy", "delete"},
        {batch_limit_key, batch_limit},
        {"message.timestamp.type", "CreateTime"},
        {"min.insync.replicas", "1"},
        {"retention.ms", "-1"}};
    for (const auto& [name, value] : defaults)
        if (!topic->configs.contains(std::string(name))) add_default(name, value);
    return {};
}

}  // namespace

Value create_topics(const Call& call) {
    std::map<std::string, std::size_t> mentions;
    for (const Value& wanted : call.body["Topics"].items()) ++mentions[wanted["Name"].text()];
    Value response;
    for (const Value& wanted : call.body["Topics"].items()) {
        const std::size_t times = std::exchange(mentions[wanted["Name"].text()], 0);
        if (times == 0) continue;
        Value& result = response.add("Topics").set("Name", wanted["Name"]);
        set_outcome(result, times > 1
                                ? TopicOutcome{Error::invalid_request, "the topic is named twice"}
                                : create_topic(call, wanted, result));
    }
    return response;
}

Value create_partitions(const Call& call) {
    Value response;
    for (const Value& wanted : call.body["Topics"].items())
        set_outcome(response.add("Results").set("Name", wanted["Name"]), grow_topic(call, wanted));
    return response;
}

Value delete_topics(const Call& call) {
    Value response;
    for (const Value& name : call.body["TopicNames"].items()) {
        Value& result = response.add("Responses").set("Name", name);
        if (HostedTopic* const topic = call.node.topic(name.text()))
            call.node.remove(*topic);
        else
            set_outcome(result, {Error::unknown_topic_or_partition, no_such_topic});
    }
    return response;
}

Value describe_configs(const Call& call) {
    Value response;
    for (const Value& resource : call.body["Resources"].items()) {
        Value& result = response.add("Results").set("ResourceType", resource["ResourceType"]);
        result.set("ResourceName", resource["ResourceName"]);
        set_outcome(result, describe_resource(call.node, resource, result));
    }
    return response;
}

}  // namespace redeliver::model::kafka::wire
