#pragma once

#include <map>
#include <optional>

#include "model/rabbitmq/core/types.h"
#include "model/rabbitmq/wire/codec.h"

/// Converts between AMQP frames and commands. A command is a method, plus its content if it has
/// any.
namespace redeliver::model::rabbitmq::wire {

// RabbitMQ's defaults.
inline constexpr std::size_t max_frame_bytes = 131'072;
inline constexpr std::size_t max_message_bytes = std::size_t{16} << 20U;
inline constexpr std::uint16_t max_channel = 2047;
inline constexpr std::string_view protocol_header{"AMQP\0\0\x09\x01", 8};

/// An AMQP method, numbered as its class id times 1000 plus its method id.
enum class Method : std::uint32_t {
    header = 0,  ///< The protocol header, which opens a connection.
    connection_start = 10'010,
    connection_start_ok = 10'011,
    connection_tune = 10'030,
    connection_tune_ok = 10'031,
    connection_open = 10'040,
    connection_close = 10'050,
    connection_close_ok = 10'051,
    connection_blocked = 10'060,
    connection_unblocked = 10'061,
    connection_update_secret = 10'070,
    channel_open = 20'010,
    channel_flow = 20'020,
    channel_close = 20'040,
    channel_close_ok = 20'041,
    exchange_declare = 40'010,
    exchange_delete = 40'020,
    exchange_bind = 40'030,
    exchange_unbind = 40'040,
    queue_declare = 50'010,
    queue_bind = 50'020,
    queue_purge = 50'030,
    queue_delete = 50'040,
    queue_unbind = 50'050,
    basic_qos = 60'010,
    basic_consume = 60'020,
    basic_cancel = 60'030,
    basic_cancel_ok = 60'031,
    basic_publish = 60'040,
    basic_return = 60'050,
    basic_deliver = 60'060,
    basic_get = 60'070,
    basic_get_ok = 60'071,
    basic_get_empty = 60'072,
    basic_ack = 60'080,
    basic_reject = 60'090,
    basic_recover_async = 60'100,
    basic_recover = 60'110,
    basic_nack = 60'120,
    confirm_select = 85'010,
    tx_select = 90'010,
    tx_commit = 90'020,
    tx_rollback = 90'030
};

/// Returns a name such as `basic.ack`. It knows only the methods that clients send.
std::string name_of(Method method);

/// A method that a client has sent. Its arguments are split by type into `texts`, `numbers`, `bits`
/// and `table`, each in the order of the AMQP specification. The reserved number is left out.
struct Command {
    std::uint16_t channel = 0;
    Method method = Method::header;
    std::vector<std::string> texts = {};
    std::vector<std::uint64_t> numbers = {};
    std::uint64_t bits = 0;
    FieldTable table = {};
    /// The client has asked for no reply.
    bool is_no_wait = false;

    std::string properties = {};
    /// The message body. It stays empty if `body_size` exceeds `max_message_bytes`.
    std::string body = {};
    std::uint64_t body_size = 0;
    /// Set if the input was malformed. Nothing more can be read from the connection after that.
    std::optional<Refusal> malformed = {};

    bool bit(unsigned index) const { return (bits >> index & 1U) != 0; }
};

class CommandReader {
public:
    void feed(std::string_view bytes);
    std::size_t buffered() const { return input_.size() - position_; }
    /// Returns the next complete command, if there is one, and skips heartbeats. Throws
    /// ProtocolViolation if the client does not speak AMQP at all.
    std::optional<Command> next();

private:
    /// A basic.publish whose content has not all arrived.
    struct Partial {
        Command command;
        std::optional<std::uint64_t> missing = {};
    };

    std::optional<Command> read_header();
    std::optional<Command> read_frames();
    std::optional<Command> add_content(std::uint64_t type, std::uint16_t channel, Reader payload,
                                       std::size_t size);

    std::string input_;
    std::size_t position_ = 0;
    bool has_header_ = false;
    bool is_broken_ = false;
    std::map<std::uint16_t, Partial> partial_;
    std::size_t partial_bytes_ = 0;
};

std::string method_frame(std::uint16_t channel, Method method, const Writer& arguments);
std::string content_frames(std::uint16_t channel, std::string_view properties,
                           std::string_view body, std::size_t frame_max);
std::string heartbeat_frame();

}  // namespace redeliver::model::rabbitmq::wire
