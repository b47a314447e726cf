#include "model/rabbitmq/wire/frames.h"

#include <algorithm>

#include "model/protocol.h"
#include "model/rabbitmq/wire/properties.h"

namespace redeliver::model::rabbitmq::wire {
namespace {

enum FrameType : std::uint8_t { method_type = 1, header_type, body_type, heartbeat_type = 8 };
constexpr std::size_t frame_overhead = 8;
constexpr char frame_end = '\xCE';
constexpr std::uint64_t basic_class = 60;

struct Signature {
    Method method;
    std::string_view name;
    /// One character for each argument: a digit is a number of that many bytes, `-` the reserved
    /// number, `s` a short string, `S` a long string, `b` an octet of bits, and `F` a table.
    std::string_view arguments = {};
    std::optional<unsigned> no_wait_bit = {};
};

constexpr Signature signatures[] = {
    {Method::header, "protocol header"},
    {Method::connection_start_ok, "connection.start-ok", "FsSs"},
    {Method::connection_tune_ok, "connection.tune-ok", "242"},
    {Method::connection_open, "connection.open", "ssb"},
    {Method::connection_close, "connection.close", "2s22"},
    {Method::connection_close_ok, "connection.close-ok"},
    {Method::connection_update_secret, "connection.update-secret", "Ss"},
    {Method::channel_open, "channel.open", "s"},
    {Method::channel_flow, "channel.flow", "b"},
    {Method::channel_close, "channel.close", "2s22"},
    {Method::channel_close_ok, "channel.close-ok"},
    {Method::exchange_declare, "exchange.declare", "-ssbF", 4},
    {Method::exchange_delete, "exchange.delete", "-sb", 1},
    {Method::exchange_bind, "exchange.bind", "-sssbF"},
    {Method::exchange_unbind, "exchange.unbind", "-sssbF"},
    {Method::queue_declare, "queue.declare", "-sbF", 4},
    {Method::queue_bind, "queue.bind", "-sssbF", 0},
    {Method::queue_purge, "queue.purge", "-sb", 0},
    {Method::queue_delete, "queue.delete", "-sb", 2},
    {Method::queue_unbind, "queue.unbind", "-sssF"},
    {Method::basic_qos, "basic.qos", "42b"},
    {Method::basic_consume, "basic.consume", "-ssbF", 3},
    {Method::basic_cancel, "basic.cancel", "sb", 0},
    {Method::basic_cancel_ok, "basic.cancel-ok", "s"},
    {Method::basic_publish, "basic.publish", "-ssb"},
    {Method::basic_get, "basic.get", "-sb"},
    {Method::basic_ack, "basic.ack", "8b"},
    {Method::basic_reject, "basic.reject", "8b"},
    {Method::basic_recover_async, "basic.recover-async", "b"},
    {Method::basic_recover, "basic.recover", "b"},
    {Method::basic_nack, "basic.nack", "8b"},
    {Method::confirm_select, "confirm.select", "b", 0},
    {Method::tx_select, "tx.select"},
    {Method::tx_commit, "tx.commit"},
    {Method::tx_rollback, "tx.rollback"}};

Command read_method(std::uint16_t channel, Reader in) {
    const std::uint64_t class_id = in.number(2);
    const std::uint64_t method_id = in.number(2);
    Command command{channel, static_cast<Method>(class_id * 1000 + method_id)};
    const auto* const found = std::ranges::find(signatures, command.method, &Signature::method);
    if (found == std::end(signatures) || class_id == 0 || method_id >= 1000)
        throw Refusal(Code::frame_error, "class " + std::to_string(class_id) + " has no method " +
                                             std::to_string(method_id) + " that a client may send");
    for (const char type : found->arguments) {
        switch (type) {
        case '-': in.take(2); break;
        case 's': command.texts.push_back(in.short_text()); break;
        case 'S': command.texts.push_back(in.long_text()); break;
        case 'b': command.bits = in.number(1); break;
        case 'F': command.table = in.table(); break;
        default: command.numbers.push_back(in.number(static_cast<std::size_t>(type - '0')));
        }
    }
    command.is_no_wait = found->no_wait_bit && command.bit(*found->no_wait_bit);
    return command;
}

std::string frame(FrameType type, std::uint16_t channel, std::string_view payload) {
    return Writer().number(type, 1).number(channel, 2).long_text(payload).bytes + frame_end;
}

}  // namespace

std::string name_of(Method method) {
    const auto* const found = std::ranges::find(signatures, method, &Signature::method);
    return std::string(found == std::end(signatures) ? "" : found->name);
}

void CommandReader::feed(std::string_view bytes) {
    if (position_ > input_.size() / 2) input_.erase(0, std::exchange(position_, 0));
    if (!is_broken_) input_ += bytes;
}

std::optional<Command> CommandReader::next() {
    if (is_broken_) return {};
    try {
        return has_header_ ? read_frames() : read_header();
    } catch (const Refusal& refusal) {
        is_broken_ = true;
        position_ = input_.size();
        return Command{.malformed = refusal};
    }
}

std::optional<Command> CommandReader::read_header() {
    const std::string_view start = std::string_view(input_).substr(0, protocol_header.size());
    if (start.starts_with('\x16'))
        throw ProtocolViolation("connects to RabbitMQ with TLS: add --tls");
    if (!protocol_header.starts_with(start.substr(0, 4)))
        throw ProtocolViolation("sends " + quote(start) +
                                " to RabbitMQ's port, which is not AMQP: check its address");
    if (start.size() < protocol_header.size()) return {};
    has_header_ = true;
    position_ = start.size();
    return Command{.texts = {std::string(start)}};
}

std::optional<Command> CommandReader::read_frames() {
    while (buffered() >= frame_overhead - 1) {
        Reader in(std::string_view(input_).substr(position_));
        const std::uint64_t type = in.number(1);
        const auto channel = static_cast<std::uint16_t>(in.number(2));
        const std::size_t size = in.number(4);
        if (type != heartbeat_type && (type < method_type || type > body_type))
            throw Refusal(Code::frame_error, "unknown frame type " + std::to_string(type));
        if (size > max_frame_bytes)
            throw Refusal(Code::frame_error, "a frame of " + std::to_string(size) +
                                                 " bytes exceeds the limit of " +
                                                 std::to_string(max_frame_bytes));
        if (buffered() < size + frame_overhead) break;
        const Reader payload(in.take(size));
        if (in.take(1).front() != frame_end)
            throw Refusal(Code::frame_error, "a frame does not end with the octet 0xCE");
        position_ += size + frame_overhead;

        if (type == heartbeat_type) continue;
        if (type != method_type) {
            if (auto complete = add_content(type, channel, payload, size)) return complete;
            continue;
        }
        if (partial_.contains(channel))
            throw Refusal(Code::unexpected_frame,
                          "expected the content of basic.publish, but got a method");
        Command command = read_method(channel, payload);
        if (command.method != Method::basic_publish) return command;
        partial_.emplace(channel, Partial{std::move(command)});
    }
    return {};
}

std::optional<Command> CommandReader::add_content(std::uint64_t type, std::uint16_t channel,
                                                  Reader payload, std::size_t size) {
    const auto found = partial_.find(channel);
    if (found == partial_.end() || found->second.missing.has_value() != (type == body_type))
        throw Refusal(Code::unexpected_frame,
                      "content must follow basic.publish, as one header and then the body");
    auto& [command, missing] = found->second;
    const std::size_t size_before = command.properties.size() + command.body.size();
    if (type == header_type) {
        if (payload.number(2) != basic_class)
            throw Refusal(Code::unexpected_frame, "a content header is not of the class basic");
        payload.take(2);
        missing = command.body_size = payload.number(8);
        command.properties = payload.take(size - 12);
        Properties::read(command.properties);
    } else {
        if (size > *missing)
            throw Refusal(Code::frame_error, "a body is longer than its content header says");
        *missing -= size;
        if (command.body_size <= max_message_bytes) command.body += payload.take(size);
    }
    partial_bytes_ += command.properties.size() + command.body.size() - size_before;
    if (partial_bytes_ > max_input_bytes)
        throw Refusal(Code::resource_error, "incomplete messages exceed 64 MiB");
    // Return an oversized message right after its header, so that the server refuses it at once.
    // Its body frames are skipped.
    if (command.body_size > max_message_bytes && type == header_type) return command;
    if (*missing > 0) return {};
    partial_bytes_ -= command.properties.size() + command.body.size();
    Command complete = std::move(command);
    partial_.erase(found);
    if (complete.body_size > max_message_bytes) return {};
    return complete;
}

std::string method_frame(std::uint16_t channel, Method method, const Writer& arguments) {
    const auto id = static_cast<std::uint32_t>(method);
    return frame(method_type, channel,
                 Writer().number(id / 1000, 2).number(id % 1000, 2).bytes + arguments.bytes);
}

std::string content_frames(std::uint16_t channel, std::string_view properties,
                           std::string_view body, std::size_t frame_max) {
    Writer header;
    header.number(basic_class, 2).number(0, 2).number(body.size(), 8).bytes += properties;
    std::string frames = frame(header_type, channel, header.bytes);
    const std::size_t step = frame_max - frame_overhead;
    for (std::size_t start = 0; start < body.size(); start += step)
        frames += frame(body_type, channel, body.substr(start, step));
    return frames;
}

std::string heartbeat_frame() { return frame(heartbeat_type, 0, ""); }

}  // namespace redeliver::model::rabbitmq::wire
