#pragma once

#include "tester/evidence/record.h"
#include "tester/verdict/endings/reference.h"

namespace redeliver::tester {

/// For the trial of an application that `only_measures`, after its comparison. It describes what
/// has become of the work, and keeps the differences only if that work is gone without a record.
/// `reference` is null if the data is not compared.
void assess_limit(const Reference* reference, Record& record);

}  // namespace redeliver::tester
