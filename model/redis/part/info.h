#pragma once

#include <span>
#include <string_view>

#include "model/part.h"

namespace redeliver::model {

inline constexpr std::string_view redis_node_name = "redis";

const PartInfo& redis_part();
/// The same with the steps of scripts: what a Redis with Commands::all declares.
const PartInfo& scripted_redis_part();

std::span<const StepInfo> redis_steps();
std::span<const ReplyInfo> redis_replies();

}  // namespace redeliver::model
