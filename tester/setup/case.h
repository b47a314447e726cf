#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "tester/setup/options.h"

namespace redeliver::tester {

inline constexpr std::uint64_t case_version = 17;

/// The command is not in it: it is typed behind `--`.
std::string write_case(const Case& recorded);

/// Throws scenarios::BadInput.
Case read_case(std::string_view text, const std::string& file);

}  // namespace redeliver::tester
