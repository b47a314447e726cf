#pragma once

#include <string>
#include <vector>

#include "model/table.h"
#include "tester/history/record.h"

/// What reports say about two overlapping requests. All is empty for any other trial.
namespace redeliver::reports {

/// `another request with the same key`
std::string rival_text(const tester::PlannedFault& overlap, const tester::Record& record);
/// The steps of both requests side by side, under a heading.
std::vector<std::string> race_step_lines(const tester::Record& record);
/// The right endings and the one that happened, in the tables in which they differ.
std::vector<std::string> race_ending_lines(const tester::Record& record);
/// Both of those for a page.
std::vector<model::Table> race_tables(const tester::Record& record);

}  // namespace redeliver::reports
