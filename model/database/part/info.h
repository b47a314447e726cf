#pragma once

#include <span>
#include <string>
#include <string_view>

#include "model/part.h"

namespace redeliver::model {

inline constexpr std::string_view postgres_node_name = "postgres";

const PartInfo& postgres_part();

std::span<const StepInfo> postgres_steps();
/// Returns the database's node. Use it as StepInfo::node for steps that happen in the database.
sim::NodeId in_postgres(const StepContext& context);
/// Formats a time for the state tables of a report, as the time since the trial began.
std::string postgres_instant_text(sim::WallTime time);

}  // namespace redeliver::model
