#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "explore/explain/variation.h"

/// The order of proven fixes. Most reports print only the first.
namespace redeliver::explore {

/// Whether a good fix for the `explained` promise must also repair `other`, when one trial breaks
/// both. If `explained` is under `holds`, the promises under `breaks` are accepted and need no fix.
bool needs_repair_too(const Scenario& story, std::string_view explained, std::string_view other);

/// Sorts fixes: those that combine fewer changes first, then the story's own repair
/// (`repaired_by`), then fewer executions of a poison message. A fix that leaves another promise
/// broken (see needs_repair_too) comes last, because it only hides the bug. The story's own repair
/// is exempt from that rule. Removes a fix of two settings if one of them is a better fix alone.
void put_smallest_first(std::vector<Variation>& fixes);

/// Among fixes of equal rank, prefers one that changes a setting which the user has just passed in
/// `settings`.
void prefer_undoing(std::vector<Variation>& fixes, const std::vector<std::string>& settings);

}  // namespace redeliver::explore
