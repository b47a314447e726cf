#include "model/rabbitmq/wire/ignored_settings.h"

#include <algorithm>
#include <initializer_list>
#include <string_view>

namespace redeliver::model::rabbitmq::wire {
namespace {

bool is_among(std::string_view key, std::initializer_list<std::string_view> keys) {
    return std::ranges::find(keys, key) != keys.end();
}

/// Whether the model applies this queue rule or can safely ignore it. `key` is the rule's name in a
/// policy, which is the queue argument's name without `x-`.
bool is_handled_rule(std::string_view key, const Field& value) {
    const bool is_applied =
        is_among(key, {"message-ttl", "dead-letter-exchange", "dead-letter-routing-key",
                       "delivery-limit", "max-length", "max-length-bytes", "overflow",
                       "consumer-timeout"}) ||
        (key == "dead-letter-strategy" && value.text() == "at-most-once");
    // These keys decide where and how a queue is stored, which makes no difference to its clients.
    const bool is_about_storage =
        key.starts_with("ha-") ||
        is_among(key,
                 {"queue-mode", "queue-version", "queue-leader-locator", "queue-master-locator",
                  "quorum-initial-group-size", "quorum-target-group-size", "target-group-size",
                  "max-in-memory-length", "max-in-memory-bytes"});
    return is_applied || is_about_storage;
}

/// Whether the key is applied, is harmless, or gets a more specific note from `Definitions`.
bool is_handled(IgnoredSettings::Object kind, const Field& field) {
    using enum IgnoredSettings::Object;
    const std::string_view key = field.name;
    switch (kind) {
    case file:
        return is_among(key, {"vhosts", "policies", "exchanges", "queues", "bindings", "parameters",
                              "permissions", "users", "global_parameters", "rabbit_version",
                              "rabbitmq_version", "product_name", "product_version",
                              "rabbitmq_definition_format", "original_vhost_name", "explanation",
                              "description", "metadata", "default_queue_type"});
    case vhost:
        return is_among(key, {"name", "description", "tags", "metadata", "default_queue_type",
                              "protected_from_deletion", "tracing"});
    case policy:
        if (key == "apply-to")
            return is_among(field.text(), {"all", "exchanges", "queues", "classic_queues",
                                           "quorum_queues", "streams"});
        if (key == "priority") return field.integer().has_value();
        return is_among(key, {"name", "vhost", "pattern", "definition"});
    case policy_definition: return key == "alternate-exchange" || is_handled_rule(key, field);
    case exchange:
        return is_among(
            key, {"name", "vhost", "type", "durable", "auto_delete", "internal", "arguments"});
    case exchange_arguments: return key == "alternate-exchange";
    case queue:
        return is_among(key, {"name", "vhost", "type", "durable", "auto_delete", "arguments"});
    case queue_arguments:
        return is_among(key, {"x-queue-type", "x-single-active-consumer", "x-max-priority"}) ||
               (key.starts_with("x-") && is_handled_rule(key.substr(2), field));
    case binding: break;
    }
    // A binding's `arguments` are harmless, because only unsupported exchange types read them.
    return is_among(key, {"vhost", "source", "destination", "destination_type", "routing_key",
                          "arguments", "properties_key"});
}

/// Whether the value is `[]`, `{}` or `false`, which an export writes for unused settings.
bool is_unset(const Field& field) {
    if (field.type == 't') return field.text() == "false";
    return (field.type == 'A' || field.type == 'F') && field.bytes.empty();
}

}  // namespace

void IgnoredSettings::check(Object kind, const FieldTable& object, const std::string& owner) {
    for (const Field& field : object)
        if (!is_unset(field) && !is_handled(kind, field)) add(quote(field.name), owner);
}

void IgnoredSettings::add(const std::string& setting, const std::string& owner) {
    ++owners_.try_emplace(setting, owner, 0).first->second.second;
}

std::vector<std::string> IgnoredSettings::notes() const {
    std::vector<std::string> notes;
    for (const auto& [setting, owners] : owners_) {
        const auto& [first, count] = owners;
        std::string& note = notes.emplace_back("redeliver ignores " + setting);
        if (!first.empty()) note += " of " + first;
        if (!first.empty() && count > 1) note += " and of " + std::to_string(count - 1) + " more";
        note += " in the definitions file";
    }
    return notes;
}

}  // namespace redeliver::model::rabbitmq::wire
