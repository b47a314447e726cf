#pragma once

#include <set>
#include <string>

#include "tester/verdict/endings/reference.h"

namespace redeliver::tester {

/// Tables and columns in which the loss or the repeat of a write would not be noticed.
struct BlindSpots {
    /// Inserts and increments in a store. They prevent a pass.
    std::set<std::string> serious = {};
    std::set<std::string> others = {};
};

/// Tests the comparison itself: drops each write of the baselines in turn, and repeats each that
/// inserts or increments. A write that a later one undoes or overwrites needs no notice.
BlindSpots blind_spots_of(const Reference& reference);

}  // namespace redeliver::tester
