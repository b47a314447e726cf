#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include <nlohmann/json_fwd.hpp>

#include "model/sqs/core/service.h"

/// Reads and checks the members of a request. The functions that take JSON may throw ApiError.
namespace redeliver::model::sqs::wire {

using Json = nlohmann::json;

/// The limit for one message, and for all messages of a batch.
inline constexpr std::int64_t max_message_bytes = 1 << 20;

struct ApiError : std::runtime_error {
    ApiError(const char* error_type, const std::string& message)
        : std::runtime_error(message), type(error_type) {}

    bool is_senders_fault() const { return std::string_view(type) != "InternalError"; }
    /// The error's code in AWS's older query protocol. SDKs still show this code.
    std::string code() const;

    /// The error's name in the JSON protocol, such as `QueueDoesNotExist`.
    const char* type;
};

/// These read a member of a JSON object. A missing member reads as empty, unless it is required.
std::string text_in(const Json& object, const char* name);
std::string required_text_in(const Json& object, const char* name);
std::vector<std::string> texts_in(const Json& object, const char* name);
std::map<std::string, std::string> text_map_in(const Json& object, const char* name);
std::optional<std::int64_t> number_in(const Json& object, const char* name, std::int64_t least,
                                      std::int64_t most);
std::optional<std::chrono::seconds> seconds_in(const Json& object, const char* name,
                                               std::chrono::seconds most);

/// Returns the entries of a batch request, after checking that there are 1 to 10 with distinct ids.
const Json& entries_in(const Json& request);
/// The message of a SendMessage, or of one entry of a batch.
Message message_in(const Json& entry);
/// The size of a message as it counts towards MaximumMessageSize: its body and its attributes.
std::int64_t size_of(const Message& message);

/// Whether the text has 1 to `longest` characters, each a letter, a digit or one of `others`.
bool is_name(std::string_view text, std::size_t longest, std::string_view others = "-_");
/// Parses a decimal integer. Returns nothing unless the whole text is one.
std::optional<std::int64_t> number_of(std::string_view text);

}  // namespace redeliver::model::sqs::wire
