#pragma once

#include <string>
#include <vector>

#include "scenarios/tables/csv.h"
#include "sim/time.h"

namespace redeliver::scenarios::tables {

/// Selects the column of a table to read, and the unit of its numbers.
struct Column {
    /// The column's heading, or its number from 1. If empty, the only column of times is used.
    std::string name = {};
    /// The unit of numbers that have none. If empty, the heading must name it.
    std::string unit = {};
};

/// Reads the column as one duration per row, and skips cells that are empty or `-`. Throws BadInput
/// with the line of an invalid cell.
std::vector<sim::Duration> lengths_in(const Csv& table, const Column& column,
                                      const std::string& file);

/// Reads the column as arrival times, sorted and relative to the earliest. If `column` names a
/// column of counts, each row yields that many times, spread evenly over the row's interval. Throws
/// BadInput on invalid input, or if the counts add up to more than `most`.
std::vector<sim::Duration> instants_in(const Csv& table, const Column& column,
                                       const std::string& file, std::size_t most);

}  // namespace redeliver::scenarios::tables
