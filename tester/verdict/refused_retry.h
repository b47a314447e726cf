#pragma once

#include "tester/evidence/record.h"

namespace redeliver::tester {

/// A flow's request that is sent again may get 401 or 403 for two reasons. The service has seen
/// that the work is done, which is like a 409. Or the recorded token is no longer valid, and then
/// the trial says nothing about a real caller's retry. In that case, this asks the user.
void assess_refused_retry(const UserAnswers& answers, Record& record);

}  // namespace redeliver::tester
