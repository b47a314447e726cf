#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace redeliver::group_conformance {

enum class Protocol : std::uint8_t { classic, consumer };

/// Commands for an `Interpreter`. Most are what a correct client would send next, so that the group
/// gets far. The others are late, repeated or wrong, or belong to the other protocol.
std::vector<std::string> write_script(Protocol protocol, std::uint64_t seed);

}  // namespace redeliver::group_conformance
