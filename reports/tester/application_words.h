#pragma once

#include <string>
#include <vector>

#include "model/table.h"
#include "tester/campaign/campaign.h"

/// What reports say about an application and its data.
namespace redeliver::reports {

/// `18 steps in api and billing; adds 1 row to orders and 1 mail`
std::string application_baseline(const tester::Record& first);

/// `the request fails, orders has its row, payments has none`. Empty unless the finding is about
/// the data.
std::string data_consequence(const tester::Finding& finding);

/// One line for each row that is missing, extra or different, up to a limit.
std::vector<std::string> row_lines(const tester::Finding& finding);
/// The same for a page.
std::vector<model::Table> row_tables(const tester::ApplicationResult& result);

/// The arguments of --ignore with which a finding of the kind DIFFERENT would go away.
std::vector<std::string> suggested_ignores(const tester::Finding& finding);

}  // namespace redeliver::reports
