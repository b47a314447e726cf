#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "sim/time.h"

namespace redeliver::scenarios::json {

/// A whole number and a unit: `40us`, `250ms`, `30s`, `2m`, `1h`, `-3s`. Nothing for anything else,
/// or more than about 292,000 years.
std::optional<sim::Duration> parse_duration(std::string_view text);

/// What somebody meant by `1.5s`, `30 s` or `5 seconds`, if that is a whole number of microseconds.
std::optional<sim::Duration> meant_duration(std::string_view text);

/// In the largest unit that gives a whole number; `0s` for none.
std::string duration_text(sim::Duration duration);

/// The whole decimal number that was typed for an option. Throws std::invalid_argument, which names
/// the option, what was found and what is allowed.
std::uint64_t option_number(std::string_view option, std::string_view text, std::uint64_t least,
                            std::uint64_t most);

}  // namespace redeliver::scenarios::json
