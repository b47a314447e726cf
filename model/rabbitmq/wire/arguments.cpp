#include "model/rabbitmq/wire/arguments.h"

#include <limits>

namespace redeliver::model::rabbitmq::wire {
namespace {

Refusal invalid(const Field& field) {
    return {Code::precondition_failed,
            "invalid arg " + quote(field.name) + ": " + quote(field.text())};
}

std::optional<std::int64_t> number_argument(
    const FieldTable& table, const std::string& name, std::int64_t least,
    std::int64_t most = std::numeric_limits<std::int64_t>::max()) {
    const Field* const field = find_field(table, name);
    if (field == nullptr) return {};
    const auto number = field->integer();
    if (!number || *number < least || *number > most) throw invalid(*field);
    return number;
}

std::optional<sim::Duration> duration_argument(const FieldTable& table, const std::string& name) {
    const auto number = number_argument(table, name, 0, max_ttl_ms);
    if (!number) return {};
    return std::chrono::milliseconds{*number};
}

}  // namespace

std::optional<std::string> text_argument(const FieldTable& table, const std::string& name) {
    const Field* const field = find_field(table, name);
    if (field == nullptr) return {};
    if (field->type != 'S' || field->bytes.size() > 255) throw invalid(*field);
    return field->bytes;
}

bool flag_argument(const FieldTable& table, const std::string& name) {
    const Field* const field = find_field(table, name);
    return field != nullptr && field->text() == "true";
}

QueueRules rules_from(const FieldTable& table, const std::string& prefix) {
    QueueRules rules = {
        .message_ttl = duration_argument(table, prefix + "message-ttl"),
        .dead_letter_exchange = text_argument(table, prefix + "dead-letter-exchange"),
        .dead_letter_routing_key = text_argument(table, prefix + "dead-letter-routing-key"),
        .delivery_limit = number_argument(table, prefix + "delivery-limit",
                                          std::numeric_limits<std::int64_t>::min()),
        .max_length = number_argument(table, prefix + "max-length", 0),
        .max_length_bytes = number_argument(table, prefix + "max-length-bytes", 0),
        .overflow = text_argument(table, prefix + "overflow"),
        .consumer_timeout = duration_argument(table, prefix + "consumer-timeout")};
    if (rules.overflow && rules.overflow != "drop-head" && rules.overflow != "reject-publish" &&
        rules.overflow != "reject-publish-dlx")
        throw invalid(*find_field(table, prefix + "overflow"));
    return rules;
}

std::optional<std::string> queue_type_argument(const FieldTable& table, const std::string& name) {
    auto type = text_argument(table, name);
    if (type == "undefined") return {};
    return type;
}

QueueSettings queue_settings_from(const FieldTable& arguments, QueueType default_type) {
    const std::string type =
        queue_type_argument(arguments, "x-queue-type")
            .value_or(default_type == QueueType::quorum ? "quorum" : "classic");
    if (type == "stream")
        throw Unsupported("redeliver has no stream queues: use a classic or quorum queue");
    if (type != "classic" && type != "quorum")
        throw invalid(*find_field(arguments, "x-queue-type"));
    for (const char* const name : {"x-max-priority", "x-queue-mode"})
        if (const Field* const field = find_field(arguments, name); field && type == "quorum")
            throw invalid(*field);
    return {.type = type == "quorum" ? QueueType::quorum : QueueType::classic,
            .has_single_active_consumer = flag_argument(arguments, "x-single-active-consumer"),
            .max_priority = number_argument(arguments, "x-max-priority", 0, UINT8_MAX),
            .expires = duration_argument(arguments, "x-expires"),
            .arguments = rules_from(arguments, "x-")};
}

std::int64_t consumer_priority_from(const FieldTable& arguments) {
    return number_argument(arguments, "x-priority", std::numeric_limits<std::int64_t>::min())
        .value_or(0);
}

ExchangeSettings exchange_settings_from(const std::string& type, const FieldTable& arguments) {
    if (type == "headers" || type.starts_with("x-"))
        throw Unsupported("redeliver has no exchanges of the type " + quote(type) +
                          ": use direct, fanout or topic");
    if (type != "direct" && type != "fanout" && type != "topic")
        throw Refusal(Code::precondition_failed, "unknown exchange type " + quote(type));
    return {.type = type == "direct"   ? ExchangeType::direct
                    : type == "fanout" ? ExchangeType::fanout
                                       : ExchangeType::topic,
            .alternate_exchange = text_argument(arguments, "alternate-exchange")};
}

}  // namespace redeliver::model::rabbitmq::wire
