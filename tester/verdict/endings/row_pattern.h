#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "tester/verdict/endings/cell_pattern.h"

namespace redeliver::tester {

/// The changes that are like its samples, which all have the same place and operation.
struct RowPattern {
    explicit RowPattern(const std::vector<const Change*>& samples);

    bool is_for(const Change& change) const {
        return change.operation == operation && change.place == place;
    }
    std::vector<std::string> differing_columns(const Change& change) const;
    bool matches(const Change& change) const;

    Write::Kind kind;
    Operation operation;
    std::string place;
    std::map<std::string, CellPattern> cells;
    /// Columns that only some samples have, with `*` for the ids in their names. They match
    /// anything.
    std::set<std::string> irregular;
};

/// One pattern for each group of changes that differ only in numbers, ids and times.
std::vector<RowPattern> patterns_by_shape(const std::vector<const Change*>& changes);

/// Whether it is an update that changes nothing but time stamps.
bool only_stamps(const RowPattern& row);

}  // namespace redeliver::tester
