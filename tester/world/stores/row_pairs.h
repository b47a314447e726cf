#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "tester/evidence/rows.h"

namespace redeliver::tester {

/// Positions in the removed and in the added rows. An update has both.
struct RowPair {
    std::optional<std::size_t> removed = {};
    std::optional<std::size_t> added = {};
    friend bool operator==(const RowPair&, const RowPair&) = default;
};

/// Finds the updates among the rows that a table has lost and gained: by the columns of its primary
/// key, or by likeness if it has none. Each row is in one pair, and inserts come last.
std::vector<RowPair> pair_rows(const std::vector<Row>& removed, const std::vector<Row>& added,
                               const std::vector<std::string>& key);

}  // namespace redeliver::tester
