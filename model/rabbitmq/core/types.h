#pragma once

#include <cstdint>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include "sim/time.h"

/// One RabbitMQ node as a state machine. It follows version 4.2.
namespace redeliver::model::rabbitmq {

/// Chosen by the caller, and never 0. A channel id is unique across connections.
using ChannelId = std::uint64_t;
using OwnerId = std::uint64_t;
using ConsumerId = std::uint64_t;
/// One message in one queue. A copy in another queue, and a dead letter, has another id.
using MessageId = std::uint64_t;
/// Counts the deliveries of a channel, from 1.
using DeliveryTag = std::uint64_t;

/// AMQP's reply codes.
enum class Code : std::uint16_t {
    no_route = 312,
    connection_forced = 320,
    access_refused = 403,
    not_found = 404,
    resource_locked = 405,
    precondition_failed = 406,
    frame_error = 501,
    syntax_error = 502,
    command_invalid = 503,
    channel_error = 504,
    unexpected_frame = 505,
    resource_error = 506,
    not_allowed = 530,
    not_implemented = 540
};

/// `NOT_FOUND`
std::string_view name_of(Code code);

/// RabbitMQ answers this by closing the channel, or the connection from code 500 on. The node is
/// unchanged, so the caller must close it.
struct Refusal : std::runtime_error {
    Refusal(Code why, const std::string& text) : std::runtime_error(text), code(why) {}
    Code code;
};

enum class DeathReason : std::uint8_t { rejected, expired, maxlen, delivery_limit };
std::string_view name_of(DeathReason reason);

/// One entry of the `x-death` header.
struct Death {
    std::string queue;
    DeathReason reason = DeathReason::rejected;
    std::uint64_t count = 1;
    // These describe the first death in this queue for this reason.
    sim::WallTime time{};
    std::string exchange = {};
    std::string routing_key = {};
    std::optional<sim::Duration> original_expiration = {};
    /// It was the message's first death of all.
    bool is_first = false;
};

struct Message {
    /// Empty for the default exchange, which routes to the queue that the routing key names.
    std::string exchange = {};
    std::string routing_key = {};
    std::string body = {};
    /// Headers and other properties. The node does not look inside.
    std::string properties = {};
    bool is_persistent = true;
    std::optional<sim::Duration> expiration = {};
    /// The latest comes first.
    std::vector<Death> deaths = {};
    std::uint8_t priority = 0;
    /// More routing keys, from the headers `CC` and `BCC`.
    std::vector<std::string> copy_keys = {};
};

enum class ExchangeType : std::uint8_t { direct, fanout, topic };

struct ExchangeSettings {
    ExchangeType type = ExchangeType::direct;
    bool is_durable = true;
    bool is_auto_delete = false;
    bool is_internal = false;
    std::optional<std::string> alternate_exchange = {};
    /// It applies only if the argument above is not set.
    std::optional<std::string> alternate_exchange_of_policy = {};
};

enum class QueueType : std::uint8_t { classic, quorum };

/// What a queue's `x-` arguments or a policy can set.
struct QueueRules {
    std::optional<sim::Duration> message_ttl = {};
    std::optional<std::string> dead_letter_exchange = {};
    std::optional<std::string> dead_letter_routing_key = {};
    /// Only quorum queues have one: 20 unless set, which allows 21 deliveries. Negative means none.
    std::optional<std::int64_t> delivery_limit = {};
    std::optional<std::int64_t> max_length = {};
    /// Counts the bodies of the ready messages.
    std::optional<std::int64_t> max_length_bytes = {};
    /// `drop-head`, `reject-publish` or `reject-publish-dlx`
    std::optional<std::string> overflow = {};
    /// 30 minutes unless set.
    std::optional<sim::Duration> consumer_timeout = {};
};

struct QueueSettings {
    QueueType type = QueueType::classic;
    bool is_durable = true;
    bool is_auto_delete = false;
    /// The connection that has it as an exclusive queue, or 0.
    OwnerId owner = 0;
    bool has_single_active_consumer = false;
    /// Only a classic queue has one. Without it, that queue ignores priorities.
    std::optional<std::int64_t> max_priority = {};
    /// `x-expires`. It is only compared: an unused queue stays.
    std::optional<sim::Duration> expires = {};
    QueueRules arguments = {};
    QueueRules policy = {};
};

struct Consumer {
    ChannelId channel = 0;
    std::string queue = {};
    std::string tag = {};
    bool is_auto_ack = false;
    bool is_exclusive = false;
    /// Overrides the queue's consumer timeout.
    std::optional<sim::Duration> timeout = {};
    /// It gets a message only if no consumer with a higher priority has room.
    std::int64_t priority = 0;
    // The node sets these.
    std::uint32_t prefetch = 0;
    std::uint32_t unacknowledged = 0;
    bool is_paused = false;
};

struct Delivery {
    DeliveryTag tag = 0;
    MessageId id = 0;
    Message message = {};
    /// How often it was delivered from this queue before. `redelivered` is set if this is not 0.
    std::uint32_t earlier_deliveries = 0;
};

enum class Settlement : std::uint8_t {
    ack,
    requeue,  ///< basic.nack or basic.reject with requeue
    discard   ///< The same without requeue: the message is dead-lettered or dropped.
};

struct Routed {
    /// 0 if it was unroutable. It is confirmed all the same, after a return if it is mandatory.
    std::size_t queues = 0;
    /// A full queue has refused it, so the confirm is a basic.nack.
    bool is_refused = false;
};

/// What happened to a message.
struct Event {
    enum class Kind : std::uint8_t {
        enqueued,
        unroutable,  ///< It has no queue and no id.
        delivered,
        acknowledged,  ///< Also follows `delivered` at once for a consumer with auto-ack.
        requeued,
        dead_lettered,  ///< `enqueued` follows for each queue that takes it.
        dropped,        ///< It died, and no dead-letter queue took it.
        purged,         ///< Also when its queue is deleted.
        lost_in_restart
    };
    Kind kind = Kind::enqueued;
    std::string queue = {};
    MessageId id = 0;
    std::string body = {};
    std::uint32_t deliveries = 0;
    /// The channel that has or had it, or 0.
    ChannelId channel = 0;
    /// Only for `dead_lettered` and `dropped`.
    DeathReason reason = DeathReason::rejected;
};

/// What the node has done to a client, which must be told.
struct Notice {
    enum class Kind : std::uint8_t {
        timed_out,  ///< The consumer timeout has closed the channel.
        cancelled   ///< The consumer's queue was deleted.
    };
    Kind kind = Kind::timed_out;
    ChannelId channel = 0;
    std::string consumer_tag = {};
    sim::Duration timeout = {};
};

}  // namespace redeliver::model::rabbitmq
