#pragma once

#include <string>
#include <vector>

#include "model/table.h"
#include "tester/evidence/record.h"
#include "tester/findings/step_labels.h"

/// The texts that reports print about two overlapping requests: redeliver holds (pauses) one of
/// them while the other runs. The lines and tables are empty for any other trial.
namespace redeliver::reports {

/// Describes the request that overlaps the held one, such as `one with another key runs`.
std::string rival_text(const tester::PlannedFault& overlap, const tester::Record& record);
/// The steps of both requests side by side, under a heading.
std::vector<std::string> race_step_lines(const tester::Record& record,
                                         const tester::StepLabels& labels);
/// Compares the result of the overlap with the result of each serial order of the requests. Shows
/// only the tables that differ.
std::vector<std::string> race_ending_lines(const tester::Record& record);
/// The steps of the race and the data changes of each order, as tables for an HTML page.
std::vector<model::Table> race_tables(const tester::Record& record,
                                      const tester::StepLabels& labels);

}  // namespace redeliver::reports
