#pragma once

#include "tester/campaign/confirming/campaign.h"

/// What becomes of a message whose work fails at every attempt.
namespace redeliver::tester {

/// `always fails` at each call and mail of a job, or else at its first write. Empty if no step of a
/// job can fail.
std::vector<PlannedFault> plan_failing_messages(const Record& baseline, const Effects& expected);

/// Fills in `Tried::failing_message`, and adds a question if the message is gone without a record.
void note_failing_message(const Record& record, const UserAnswers& answers, Tried& tried);

}  // namespace redeliver::tester
