#pragma once

#include <optional>
#include <string_view>

#include "scenarios/json/value.h"

namespace redeliver::scenarios::json {

/// Parses one line of a JSON Lines file. Returns nothing if it is no JSON, or is nested too deeply.
/// `parse` does not fit, because it allows fewer values than one line of a long trial has.
std::optional<Value> parse_line(std::string_view line);

}  // namespace redeliver::scenarios::json
