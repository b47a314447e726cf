#pragma once

#include <map>
#include <memory>
#include <vector>

#include "tester/evidence/calls.h"
#include "tester/evidence/ending.h"
#include "tester/verdict/endings/comparison.h"

/// Compares the ending of several calls with those of their serial orders.
namespace redeliver::tester {

/// What calls do if they are sent one after the other, without any fault.
struct SerialOrder {
    Calls calls = {};
    /// Null if the user names the effects.
    std::shared_ptr<const Reference> reference = {};
    /// As `succeeded_calls` gives them.
    Calls succeeded = {};
    /// How often the trial's own key takes effect, if the user names the effects.
    std::uint32_t effects = 0;
};

/// The same order with the two keys exchanged, which needs no trials of its own.
SerialOrder mirrored(const SerialOrder& order);

/// Fills in the comparison with the order that is nearest to the trial, and the serial endings if
/// none is equal. A call that has succeeded must also succeed in that order, if
/// `compares_outcomes`.
void compare_with_orders(const std::vector<SerialOrder>& orders, const TrialWrites& trial,
                         Circumstances circumstances, bool compares_outcomes,
                         ApplicationResult& result);

}  // namespace redeliver::tester
