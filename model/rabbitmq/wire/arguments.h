#pragma once

#include "model/rabbitmq/core/types.h"
#include "model/rabbitmq/wire/codec.h"

/// Converts the arguments of a declaration or a policy into the node's settings. All functions
/// except `flag_argument` throw a Refusal for an invalid value.
namespace redeliver::model::rabbitmq::wire {

/// The longest allowed TTL: ten years, as in RabbitMQ.
inline constexpr std::int64_t max_ttl_ms = 315'360'000'000;

/// Thrown for a feature that RabbitMQ has and the model lacks. The text says what to use instead.
struct Unsupported : Refusal {
    explicit Unsupported(const std::string& text) : Refusal(Code::not_implemented, text) {}
};

std::optional<std::string> text_argument(const FieldTable& table, const std::string& name);
bool flag_argument(const FieldTable& table, const std::string& name);

/// Reads queue rules. `prefix` is `x-` for a queue's arguments, and empty for a policy.
QueueRules rules_from(const FieldTable& table, const std::string& prefix);
/// Returns nullopt if the argument is absent or `undefined`, which is RabbitMQ's word for "not
/// set".
std::optional<std::string> queue_type_argument(const FieldTable& table, const std::string& name);
/// Returns the queue type and the settings that the arguments specify. The rest keep their
/// defaults.
QueueSettings queue_settings_from(const FieldTable& arguments, QueueType default_type);
std::int64_t consumer_priority_from(const FieldTable& arguments);
ExchangeSettings exchange_settings_from(const std::string& type, const FieldTable& arguments);

}  // namespace redeliver::model::rabbitmq::wire
