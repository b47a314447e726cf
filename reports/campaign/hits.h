#pragma once

#include <optional>
#include <string>
#include <vector>

#include "explore/search/exploration.h"
#include "reports/text/json_text.h"
#include "reports/text/titled_table.h"

/// What the faults that a story draws came to, by kind and by phase.
namespace redeliver::reports {

/// Effective hits; none when nothing is drawn.
std::optional<TitledTable> hits_table(const explore::Exploration& result);

Json hits_json(const explore::Exploration& result);

}  // namespace redeliver::reports
