#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <vector>

namespace redeliver::tester {

/// Pairs as many patterns as possible with one item each. Returns the pattern of each item.
std::vector<std::optional<std::size_t>> largest_matching(
    std::size_t patterns, std::size_t items,
    const std::function<bool(std::size_t pattern, std::size_t item)>& fits);

}  // namespace redeliver::tester
