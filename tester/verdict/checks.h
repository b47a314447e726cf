#pragma once

#include <string>
#include <vector>

#include "tester/evidence/promise.h"
#include "tester/evidence/record.h"

namespace redeliver::tester {

/// Null unless the violation is in a worker's writes besides its effects.
const WrongWrite* wrong_write_of(const Breach& breach, const Record& record);
/// The place that shows a lost or repeated effect, if several are checked. Otherwise empty.
std::string place_of(const Breach& breach, const Record& record);

/// The violations of all promises, or none if the trial is undecided.
std::vector<Breach> every_violation(const Record& record, const Effects& expected);
/// Those that count. A trial that only measures a limit must not make a worker stall, or lose work
/// without a record.
std::vector<Breach> judge(const Record& record, const Effects& expected);

}  // namespace redeliver::tester
