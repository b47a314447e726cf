#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "sim/words.h"

/// Numbers and times as people read them. Times of this kind are never parsed again.
namespace redeliver::reports {

using sim::counted;
using sim::grouped;
using sim::length;
using sim::moment;
using sim::ordinal;
using sim::Precision;

/// 16 hexadecimal digits.
std::string fingerprint_text(std::uint64_t fingerprint);

/// One argument as a POSIX shell reads it back: quoted unless it is plain.
std::string shell_word(std::string_view argument);

}  // namespace redeliver::reports
