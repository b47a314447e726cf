#pragma once

#include <string>
#include <vector>

#include "reports/tester/summary.h"

/// What reports say about the operations of flows.
namespace redeliver::reports {

OperationLine operation_line(const tester::FoundOperation& found, const tester::Result& result);

/// For a terminal, and for the index page.
std::string operations_text(const std::vector<OperationLine>& lines, const Look& look);
std::string operations_html(const std::vector<OperationLine>& lines);

}  // namespace redeliver::reports
