#pragma once

#include <cstdint>

#include "tester/campaign/result/stored_run.h"
#include "tester/evidence/record.h"

/// Brings what was read from evidence of this version to the newest one. Most versions only added
/// members, which are empty if a file lacks them.
namespace redeliver::tester {

void migrate(StoredRun& run, std::uint32_t version);
void migrate(Record& record, std::uint32_t version);

}  // namespace redeliver::tester
