#pragma once

#include <string>
#include <vector>

#include "reports/tester/summary.h"

/// What reports say about the operations of flows.
namespace redeliver::reports {

OperationLine operation_line(const tester::FoundOperation& found, const tester::Result& result);

/// The table of operations, as terminal text and as HTML for the index page.
std::string operations_text(const std::vector<OperationLine>& lines, const Look& look);
std::string operations_html(const std::vector<OperationLine>& lines);

}  // namespace redeliver::reports
