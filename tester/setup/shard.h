#pragma once

#include <cstdint>
#include <string>

namespace redeliver::tester {

inline constexpr std::uint32_t most_shards = 10'000;

/// One part of a run, as `--shard I/N` names it.
struct Shard {
    /// From 1.
    std::uint32_t index = 1;
    std::uint32_t count = 1;

    /// `2/8`
    std::string text() const;
};

/// Throws std::invalid_argument with one line for the user.
Shard read_shard(const std::string& text);

}  // namespace redeliver::tester
