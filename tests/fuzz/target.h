#pragma once

#include <cstdint>
#include <stdexcept>
#include <string_view>
#include <vector>

namespace redeliver::fuzz {

enum class Input : std::uint8_t { binary, text };

struct Target {
    std::string_view name;
    Input input;
    /// Returns whether the parser accepted the input, or for a protocol, whether a request got past
    /// the handshake. It catches only the documented refusals: any other exception is a finding.
    bool (*run)(std::string_view input);
};

Target binlog_target();
Target compose_target();
std::vector<Target> file_targets();
std::vector<Target> wire_targets();

inline void require(bool claim, const char* what_should_be_true) {
    if (!claim) throw std::runtime_error(what_should_be_true);
}

}  // namespace redeliver::fuzz
