#pragma once

#include <string>
#include <vector>

#include "explore/processes/campaign.h"
#include "reports/processes/summary.h"

namespace redeliver::reports {

/// What `redeliver test --json` prints: docs/schemas/worker-report.schema.json describes it.
std::string worker_document(const processes::CampaignResult& result, const CampaignWords& words,
                            const std::vector<std::string>& command,
                            const std::vector<ToldFinding>& findings);

}  // namespace redeliver::reports
