#pragma once

#include <string_view>

#include "tester/campaign/campaign.h"

namespace redeliver::reports {

/// The usual remedy for a violation of this kind under this fault, in whole sentences. redeliver
/// cannot change a real worker, so no trial has tested it, and reports must say so.
std::string_view advice_for(const tester::Finding& finding);

}  // namespace redeliver::reports
