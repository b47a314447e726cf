#pragma once

#include <span>
#include <string_view>

#include "model/part.h"

namespace redeliver::model {

inline constexpr std::string_view redis_node_name = "redis";

const PartInfo& redis_part();
/// Like `redis_part`, plus the steps that scripts record. ScriptedRedis uses this.
const PartInfo& scripted_redis_part();

std::span<const StepInfo> redis_steps();
std::span<const ReplyInfo> redis_replies();

}  // namespace redeliver::model
