#pragma once

#include <string>
#include <string_view>

namespace redeliver::model {

/// The name of an operation within a sentence. A name that would read as part of the sentence gets
/// quotes: `"UPDATE failed" request`.
std::string request_name(std::string_view operation);

}  // namespace redeliver::model
