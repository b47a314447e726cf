#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "explore/explain/variation.h"

/// The order of proven fixes. Most reports print only the first.
namespace redeliver::scenarios {

/// Whether a good fix for the `explained` promise also keeps the `other`, if the same trial breaks
/// it. A story that fails a promise under `holds` has accepted those under `breaks`.
bool needs_repair_too(const Scenario& story, std::string_view explained, std::string_view other);

/// Fewer parts come first, then the story's own repair, then less work on a poison message. A value
/// that leaves such another promise broken comes last, because it hides the mistake.
/// Removes a fix of two settings if one of them is a better fix alone.
void put_smallest_first(std::vector<Variation>& fixes);

/// Among fixes that this order leaves equal, prefers one that changes a value which the user has
/// just set.
void prefer_undoing(std::vector<Variation>& fixes, const std::vector<std::string>& settings);

}  // namespace redeliver::scenarios
