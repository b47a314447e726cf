#pragma once

#include <array>

#include "model/protocol.h"
#include "model/rabbitmq/core/types.h"
#include "model/rabbitmq/wire/codec.h"

namespace redeliver::model::rabbitmq::wire {

/// The AMQP properties of a message. Each value is in wire format, without its length prefix.
struct Properties {
    enum Index : std::uint8_t {
        content_type,
        content_encoding,
        headers,
        delivery_mode,
        priority,
        correlation_id,
        reply_to,
        expiration,
        message_id,
        timestamp,
        type,
        user_id,
        app_id,
        cluster_id,
        count
    };

    /// Parses the properties of a content header. Throws a Refusal if they are malformed.
    static Properties read(std::string_view bytes);
    std::string write() const;
    FieldTable header_table() const;

    std::array<std::optional<std::string>, count> values = {};
};

/// Builds the message of a basic.publish. Throws a Refusal for an invalid expiration, `CC` or
/// `BCC`.
Message published_message(const std::string& exchange, const std::string& routing_key,
                          Properties properties, const std::string& body);

/// Builds the message for `queue` from the fields of the `--message` option.
Message message_of_fields(const MessageFields& fields, const std::string& queue);

/// Returns the encoded properties of a delivery, including the headers that RabbitMQ adds.
/// `clock_ahead` is subtracted from the timestamps in `x-death`.
std::string delivered_properties(const Delivery& delivery, QueueType queue_type,
                                 sim::Duration clock_ahead);

/// Joins the body, the headers and some properties, such as `message_id`, into one text.
/// `redeliver test` searches that text for the key of a test message, such as `o-1`.
std::string text_of(const std::string& body, const std::string& properties);

}  // namespace redeliver::model::rabbitmq::wire
