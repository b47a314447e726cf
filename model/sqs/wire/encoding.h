#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "model/sqs/core/service.h"

namespace redeliver::model::sqs::wire {

/// These two return the digest of the bytes in lower-case hexadecimal.
std::string md5(std::string_view bytes);
std::string sha256(std::string_view bytes);
/// MD5OfMessageAttributes, which SDKs compute too and compare.
std::string md5_of_attributes(const MessageAttributes& attributes);

std::string to_base64(std::string_view bytes);
std::optional<std::string> from_base64(std::string_view text);

/// Quotes a client's text for a one-line error message. Cuts it at 80 bytes, and replaces all but
/// printable ASCII with `?`.
std::string quote(std::string_view text);

}  // namespace redeliver::model::sqs::wire
