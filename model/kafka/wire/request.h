#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "model/kafka/wire/batch.h"
#include "model/kafka/wire/schema.h"
#include "model/kafka/wire/value.h"

namespace redeliver::model::kafka::wire {

struct Request {
    const Api* api = nullptr;
    /// Only an ApiVersions request can have an unsupported version. Its body is then empty.
    std::int16_t version = 0;
    std::int32_t correlation_id = 0;
    std::string client_id = {};
    Value body = {};

    std::string_view name() const { return api->name; }
};

/// The first frame without its length, or nothing if it has not fully arrived. Throws
/// ProtocolViolation for TLS, and for a length above `max_input_bytes`.
std::optional<std::string_view> first_frame(std::string_view input);
/// Throws ProtocolViolation if the request is not served or is malformed.
Request parse_request(std::string_view frame);
/// Serializes a response, including its length prefix and header.
std::string write_response(const Request& request, const Value& body);

/// The group, topics and records that a request names. `summarize` does not execute the request.
struct RequestSummary {
    struct Produced {
        std::string topic;
        std::int32_t partition = 0;
        std::vector<WireRecord> records = {};
    };
    std::string group = {};  ///< The first group that the request names, if any.
    std::vector<std::string> topics = {};
    std::vector<Produced> produced = {};  ///< Malformed batches are left out.
};
RequestSummary summarize(const Request& request);

/// A client's text in quotes, shortened and without control characters, for a one-line message.
std::string quote(std::string_view text);

}  // namespace redeliver::model::kafka::wire
