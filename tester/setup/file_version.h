#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "scenarios/json/value.h"

namespace redeliver::tester {

/// The version that selects a migration. Nothing unless the document has a whole number under
/// `key`: the reader refuses any other value.
std::optional<std::uint32_t> version_in(const scenarios::json::Value& document,
                                        std::string_view key);

}  // namespace redeliver::tester
