#pragma once

#include <string>
#include <vector>

#include "model/table.h"
#include "tester/campaign/campaign.h"

/// What reports say about an application and its data.
namespace redeliver::reports {

/// The telling cells of a row are its key, and those that differ or have a fixed value.
enum class Cells : std::uint8_t { all, telling };

/// `18 steps in api and billing; adds 1 row to orders and 1 mail`
std::string application_baseline(const tester::Record& first);

/// `new in orders: cents=999 id=1`, for the first few rows of each table that the trial has
/// changed.
std::vector<std::string> change_lines(const tester::Record& record);
std::vector<std::string> change_lines(const std::vector<tester::ChangedRow>& changes);
/// `different in orders: status=new (baseline: paid)`
std::string row_line(const tester::RowDifference& row, std::string_view mark = "baseline:");
/// `3 trials: extra in payments`
std::string ending_text(const tester::EndingGroup& group);

/// `the request fails, orders has its row, payments has none`. Empty unless the finding is about
/// the data.
std::string data_consequence(const tester::Finding& finding);

/// One line for each row that is missing, extra or different, up to a limit.
std::vector<std::string> row_lines(const tester::Finding& finding, Cells cells);
/// The same for a page.
std::vector<model::Table> row_tables(const tester::ApplicationResult& result);

/// The start of a finding that more time might have taken away, or nothing.
std::string horizon_warning(const tester::Finding& finding);
/// Questions that only the user can answer, and whose answer could clear the application.
std::vector<std::string> doubts_about(const tester::Finding& finding);

/// For each rule that has excused something: its name, what and how often, and its sentence.
std::vector<std::string> excuse_lines(const tester::CampaignResult& result);

}  // namespace redeliver::reports
