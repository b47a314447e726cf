#pragma once

#include <string>
#include <string_view>

namespace redeliver::model {

/// Formats a request's name, such as `XACK`, for use in a sentence. A name that could be misread as
/// part of the sentence is quoted: `"UPDATE failed" request`.
std::string request_name(std::string_view operation);

}  // namespace redeliver::model
