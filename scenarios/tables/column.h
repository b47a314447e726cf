#pragma once

#include <string>
#include <vector>

#include "scenarios/tables/csv.h"
#include "sim/time.h"

namespace redeliver::scenarios::tables {

/// Which numbers of a table are meant.
struct Column {
    std::string name = {};  ///< As its heading says, or its number from 1; empty for the only one.
    std::string unit = {};  ///< Of plain numbers; empty where the heading says it.
};

/// How long each row says that something took. Throws BadInput, naming the line.
std::vector<sim::Duration> lengths_in(const Csv& table, const Column& column,
                                      const std::string& file);

/// When each row happened, since the first, in ascending order. If `column` names a column of
/// counts, each row stands for that many instants, spread evenly over its interval. Throws
/// BadInput, also where the counts add up to more than `most`.
std::vector<sim::Duration> instants_in(const Csv& table, const Column& column,
                                       const std::string& file, std::size_t most);

}  // namespace redeliver::scenarios::tables
