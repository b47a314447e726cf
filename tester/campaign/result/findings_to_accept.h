#pragma once

#include <string>
#include <vector>

#include "tester/campaign/confirming/campaign.h"

namespace redeliver::tester {

/// For each finding, the lines that accept all of its trials that `known` does not. A worker's
/// damage without a shape is left out, because it needs a line for each fault.
std::vector<Acceptance> findings_to_accept(const CampaignResult& result, const KnownBreaches& known,
                                           bool is_application = true);

/// What a new accept file holds: every violation, and a yes for every question.
KnownBreaches accepting_everything(const CampaignResult& result, bool is_application);

/// The windows of the violations that the run has accepted, by whichever lines.
Acceptance windows_of_accepted(const CampaignResult& result);

}  // namespace redeliver::tester
