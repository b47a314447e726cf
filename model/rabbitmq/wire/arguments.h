#pragma once

#include "model/rabbitmq/core/types.h"
#include "model/rabbitmq/wire/codec.h"

/// From the arguments of a declaration, or a policy, to the node's settings. All of these throw a
/// Refusal for an invalid value.
namespace redeliver::model::rabbitmq::wire {

/// Ten years, as in RabbitMQ.
inline constexpr std::int64_t max_ttl_ms = 315'360'000'000;

/// RabbitMQ can do this, and the model cannot. The text says what to do instead.
struct Unsupported : Refusal {
    explicit Unsupported(const std::string& text) : Refusal(Code::not_implemented, text) {}
};

std::optional<std::string> text_argument(const FieldTable& table, const std::string& name);
bool flag_argument(const FieldTable& table, const std::string& name);

/// The prefix is `x-` for arguments, and empty for a policy.
QueueRules rules_from(const FieldTable& table, const std::string& prefix);
/// Nothing if it is absent or `undefined`, which RabbitMQ accepts and exports for "not set".
std::optional<std::string> queue_type_argument(const FieldTable& table, const std::string& name);
/// Sets only what the arguments say, and the type.
QueueSettings queue_settings_from(const FieldTable& arguments, QueueType default_type);
std::int64_t consumer_priority_from(const FieldTable& arguments);
ExchangeSettings exchange_settings_from(const std::string& type, const FieldTable& arguments);

}  // namespace redeliver::model::rabbitmq::wire
