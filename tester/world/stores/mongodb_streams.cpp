#include "tester/world/stores/mongodb_streams.h"

#include <charconv>
#include <optional>

#include "sim/byte_order.h"
#include "tester/world/servers/bson.h"
#include "tester/world/stores/byte_cursor.h"

namespace redeliver::tester::mongodb {
namespace {

constexpr bson::Type oplog_timestamp{0x11};

/// Reads a timestamp, or a resume token. That is a byte for the type, and then a timestamp, in hex.
std::optional<std::uint64_t> oplog_time_in(const bson::Field& field) {
    if (field.type == oplog_timestamp) return ByteCursor{field.value}.little(8);
    if (field.type != bson::Type::document) return {};
    const std::string token = text_of(bson::field_of(field.value, "_data"));
    std::uint64_t time = 0;
    if (token.size() < 18 || std::from_chars(&token[2], &token[18], time, 16).ec != std::errc())
        return {};
    return time;
}

std::string with_field_replaced(std::string_view document, std::string_view name,
                                const bson::Field& replacement) {
    std::string fields;
    for (const bson::Field& field : bson::fields_of(document))
        fields += bson::encoded(field.name == name ? replacement : field);
    return bson::document(fields);
}

}  // namespace

void ChangeStreams::skip_history(Connection& server) {
    const std::string reply = server.ask(command("admin", bson::number_field("ping", 1)));
    start_ = oplog_time_in(bson::field_of(reply, "operationTime")).value_or(0) + 1;
}

void ChangeStreams::watch(std::string& message) {
    const std::string_view body = bson::body_of(message);
    const std::string_view pipeline = bson::field_of(body, "pipeline").value;
    const bson::Field stream = bson::field_of(bson::field_of(pipeline, "0").value, "$changeStream");
    if (stream.name.empty()) return;
    are_used_ = true;
    for (const char* const option : {"resumeAfter", "startAfter", "startAtOperationTime"}) {
        if (oplog_time_in(bson::field_of(stream.value, option)).value_or(start_) >= start_)
            continue;
        const std::string options = with_field_replaced(
            stream.value, option,
            {oplog_timestamp, "startAtOperationTime", sim::little_endian_bytes(start_, 8)});
        const std::string stage =
            bson::document(bson::encoded({stream.type, stream.name, options}));
        const std::string stages =
            with_field_replaced(pipeline, "0", {bson::Type::document, "0", stage});
        const std::string request_id = message.substr(4, 4);
        message = bson::message(
            with_field_replaced(body, "pipeline", {bson::Type::list, "pipeline", stages}));
        message.replace(4, 4, request_id);
        return;
    }
}

}  // namespace redeliver::tester::mongodb
