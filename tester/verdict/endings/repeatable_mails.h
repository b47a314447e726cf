#pragma once

#include <map>

#include "tester/evidence/excuses/rules.h"
#include "tester/evidence/record.h"

namespace redeliver::tester {

/// The positions of the mails that no sender could keep from coming again after these faults.
std::multimap<std::size_t, Rule> repeatable_mails(const TrialPlan& plan, const Record& record,
                                                  const TrialWrites& writes);

}  // namespace redeliver::tester
