#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "sim/words.h"

/// Formats numbers and times for people to read. These times are for display, and are never parsed.
namespace redeliver::reports {

using sim::counted;
using sim::grouped;
using sim::length;
using sim::moment;
using sim::ordinal;
using sim::Precision;

/// Formats a fingerprint as 16 hexadecimal digits.
std::string fingerprint_text(std::uint64_t fingerprint);

/// Quotes an argument for a POSIX shell, unless it has only safe characters.
std::string shell_word(std::string_view argument);

}  // namespace redeliver::reports
