#pragma once

#include <string>
#include <vector>

#include "reports/tester/summary.h"

/// What reports say about operations. An operation is an HTTP request that writes, sent by one of
/// the user's --flow scripts.
namespace redeliver::reports {

OperationLine operation_line(const tester::FoundOperation& found, const tester::Result& result);

/// The table of operations, as terminal text and as HTML for the index page.
std::string operations_text(const std::vector<OperationLine>& lines, const Look& look);
std::string operations_html(const std::vector<OperationLine>& lines);

}  // namespace redeliver::reports
