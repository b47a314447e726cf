#pragma once

#include <cstdint>
#include <string_view>

#include "explore/search/campaign.h"
#include "reports/trial/trial_report.h"
#include "sim/happenings.h"
#include "sim/time.h"

/// Words that documents have for values; their schemas list them.
namespace redeliver::reports {

std::string_view document_word(explore::Expected expected);
std::string_view document_word(sim::Ending ending);
std::string_view document_word(Judgement::Outcome outcome);

/// As documents write times.
constexpr std::int64_t microseconds(sim::Instant instant) {
    return instant.time_since_epoch().count();
}

}  // namespace redeliver::reports
