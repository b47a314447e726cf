#pragma once

#include <span>
#include <string>
#include <string_view>

#include "model/part.h"

namespace redeliver::model {

inline constexpr std::string_view postgres_node_name = "postgres";

const PartInfo& postgres_part();

std::span<const StepInfo> postgres_steps();
/// The StepInfo::node of steps that happen in the database.
sim::NodeId in_postgres(const StepContext& context);
/// As tables show it: the time since the trial began.
std::string postgres_instant_text(sim::WallTime time);

}  // namespace redeliver::model
