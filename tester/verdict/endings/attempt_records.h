#pragma once

#include <cstddef>
#include <set>
#include <string>

#include "tester/verdict/endings/reference.h"

/// Rows that a program leaves beside its work when an attempt fails. Their names and values only
/// decide whether we ask.
namespace redeliver::tester {

/// Whether a new row has a mark of failure, such as `status=FAILED`, that no baseline's row has.
bool records_failure(const Reference& reference, const Change& change);
/// Whether a new row is a job that has gone through the same states as one of the baseline.
bool is_finished_job(const Reference& reference, const Change& change);
bool is_session(const std::string& table);
/// Whether a new row refers to a row of one of these tables.
bool refers_to(const std::set<std::string>& tables, const Change& change, const Write& write);

}  // namespace redeliver::tester
