#pragma once

#include <string>
#include <vector>

#include "reports/tester/summary.h"
#include "tester/campaign/campaign.h"

namespace redeliver::reports {

/// What `redeliver test --json` prints: docs/schemas/worker-report.schema.json describes it.
std::string worker_document(const tester::CampaignResult& result, const CampaignWords& words,
                            const std::vector<std::string>& command,
                            const std::vector<ToldFinding>& findings);

}  // namespace redeliver::reports
