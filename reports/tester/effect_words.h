#pragma once

#include <functional>
#include <string>
#include <vector>

#include "reports/tester/finding_words.h"
#include "reports/text/json_text.h"
#include "reports/text/look.h"

/// The table of an operation's effects, with what a kill after each leaves.
namespace redeliver::reports {

/// Unless `is_verbose`, a long table loses rows without damage.
std::string effects_text(const tester::CampaignResult& result, const std::vector<Bug>& bugs,
                         bool is_verbose, const Look& look);

/// A row opens to show its trial. `link_to` gives the markup of a link to that trial's own page, or
/// nothing. Empty if no effect is known.
std::string effects_html(const tester::CampaignResult& result, const std::vector<Bug>& bugs,
                         const std::function<std::string(const tester::TrialPlan&)>& link_to);

Json effects_json(const tester::CampaignResult& result, const std::vector<Bug>& bugs);

}  // namespace redeliver::reports
