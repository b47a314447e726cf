#pragma once

#include <cstdint>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include "sim/time.h"

/// The types of the RabbitMQ model, which simulates one node of RabbitMQ 4.2.
namespace redeliver::model::rabbitmq {

/// The caller chooses channel ids and owner (connection) ids, which must not be 0. A channel id is
/// unique across connections.
using ChannelId = std::uint64_t;
using OwnerId = std::uint64_t;
using ConsumerId = std::uint64_t;
/// Identifies one message in one queue. A copy in another queue or a dead letter gets a new id.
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

/// Returns the code's name in AMQP, such as `NOT_FOUND`.
std::string_view name_of(Code code);

/// An AMQP error. If a command causes it, RabbitMQ closes the channel, or the whole connection if
/// the code is 500 or higher. The `Node` closes nothing when it throws one, so the caller must do
/// the closing.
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
    // These fields describe the first time that this queue dead-lettered the message for this
    // reason.
    sim::WallTime time{};
    std::string exchange = {};
    std::string routing_key = {};
    std::optional<sim::Duration> original_expiration = {};
    /// This entry is the message's first dead-lettering, which the `x-first-death-*` headers
    /// report.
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
    /// The entries of the `x-death` header, latest first.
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
    /// The alternate exchange from a policy. It applies only if `alternate_exchange` is not set.
    std::optional<std::string> alternate_exchange_of_policy = {};
};

enum class QueueType : std::uint8_t { classic, quorum };

/// What a queue's `x-` arguments or a policy can set.
struct QueueRules {
    std::optional<sim::Duration> message_ttl = {};
    std::optional<std::string> dead_letter_exchange = {};
    std::optional<std::string> dead_letter_routing_key = {};
    /// Only quorum queues have a delivery limit. The default is 20, which allows 21 deliveries. A
    /// negative value means no limit.
    std::optional<std::int64_t> delivery_limit = {};
    std::optional<std::int64_t> max_length = {};
    /// Limits the total size of the bodies of the ready messages.
    std::optional<std::int64_t> max_length_bytes = {};
    /// `drop-head`, `reject-publish` or `reject-publish-dlx`
    std::optional<std::string> overflow = {};
    /// How long a delivery may stay unacknowledged. The default is 30 minutes.
    std::optional<sim::Duration> consumer_timeout = {};
};

struct QueueSettings {
    QueueType type = QueueType::classic;
    bool is_durable = true;
    bool is_auto_delete = false;
    /// For an exclusive queue, the connection that owns it. Otherwise 0.
    OwnerId owner = 0;
    bool has_single_active_consumer = false;
    /// `x-max-priority`, only for classic queues. Without it, a classic queue ignores priorities.
    std::optional<std::int64_t> max_priority = {};
    /// `x-expires`. A redeclaration must match it, but the model never deletes an unused queue.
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
    /// The consumer gets a message only if no consumer with a higher priority can take it.
    std::int64_t priority = 0;
    // The `Node` maintains the remaining fields. Callers leave them at their defaults.
    std::uint32_t prefetch = 0;
    std::uint32_t unacknowledged = 0;
    bool is_paused = false;
};

struct Delivery {
    DeliveryTag tag = 0;
    MessageId id = 0;
    Message message = {};
    /// How often this queue has delivered the message before. If not 0, `redelivered` is set.
    std::uint32_t earlier_deliveries = 0;
};

enum class Settlement : std::uint8_t {
    ack,
    requeue,  ///< basic.nack or basic.reject with requeue
    discard   ///< basic.nack or basic.reject without requeue: dead-letters or drops the message.
};

struct Routed {
    /// The number of queues that the message was routed to. An unroutable message (0) is still
    /// confirmed, after a basic.return if it is mandatory.
    std::size_t queues = 0;
    /// A full queue has refused the message, so the publisher's confirm is a basic.nack.
    bool is_refused = false;
};

/// What happened to a message.
struct Event {
    enum class Kind : std::uint8_t {
        enqueued,
        unroutable,  ///< No queue took the message, so `queue` and `id` are not set.
        delivered,
        acknowledged,  ///< With auto-ack, this event directly follows `delivered`.
        requeued,
        dead_lettered,  ///< An `enqueued` event follows for each queue that takes the dead letter.
        dropped,        ///< The message was due for dead-lettering, but no queue took it.
        purged,         ///< The message's queue was purged or deleted.
        lost_in_restart
    };
    Kind kind = Kind::enqueued;
    std::string queue = {};
    MessageId id = 0;
    std::string body = {};
    std::uint32_t deliveries = 0;
    /// The channel on which the message is or was unacknowledged, or 0.
    ChannelId channel = 0;
    /// Only for `dead_lettered` and `dropped`.
    DeathReason reason = DeathReason::rejected;
};

/// An action of the node that the caller must report to the affected client.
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
