#pragma once

#include <optional>
#include <string>

#include "explore/explain/whole_story.h"
#include "properties/delivery/outcomes.h"
#include "reports/text/json_text.h"

/// What became of messages, in words and numbers.
namespace redeliver::reports {

/// `31s`; `never` for one that nobody waited to the end of.
std::string wait_text(const std::optional<sim::Duration>& waited);

/// `of 300 messages 287 were lost, none was answered twice, and 3 were worked on twice; half had
/// their answer within 130ms, 99 % within 31s`
std::string outcomes_text(const properties::Outcomes& outcomes);

/// The seeds of the whole story, how many broke the promise without the change, and only those
/// numbers that the change moves, such as `lost 3 -> 0, longest wait never -> 31s`.
std::string price_text(const scenarios::Price& price);

Json outcomes_json(const properties::Outcomes& outcomes);

}  // namespace redeliver::reports
