#pragma once

#include <optional>
#include <string>

#include "explore/explain/whole_story.h"
#include "properties/delivery/outcomes.h"
#include "reports/text/json_text.h"

/// Formats the outcomes of messages, such as losses, duplicates and waits, as text and JSON.
namespace redeliver::reports {

/// A waiting time such as `31s`, or `never` for a message that got no answer.
std::string wait_text(const std::optional<sim::Duration>& waited);

/// A one-line summary, such as
/// `300 messages, 2 lost, 0 answered twice, 3 worked twice; p50 130ms, p99 31s`.
std::string outcomes_text(const properties::Outcomes& outcomes);

/// Says how many seeds of the whole story were run, and how many broke the promise without the
/// change. Then lists the numbers that the change affects: `lost 3 -> 0, longest wait never ->
/// 31s`.
std::string price_text(const explore::Price& price);

Json outcomes_json(const properties::Outcomes& outcomes);

}  // namespace redeliver::reports
