#pragma once

#include "tester/evidence/ending.h"
#include "tester/verdict/endings/reference.h"

/// A key that expires is a cache or a lock, so its value is not compared. But a request may delete
/// or replace such a key, because its value is no longer true. A trial that does the work and
/// leaves the old value makes readers get that value until it expires.
namespace redeliver::tester {

/// The places in which every baseline deletes or replaces an older key.
std::set<std::string> invalidated_places(const Reference& reference);

/// Adds a question for each such place whose old value outlives the horizon, or after a no, a
/// difference. It does nothing unless `result` has the baseline's changes and no difference.
void check_stale_keys(const Reference& reference, const TrialWrites& trial,
                      std::chrono::milliseconds horizon, const UserAnswers& answers,
                      Comparison& result);

}  // namespace redeliver::tester
