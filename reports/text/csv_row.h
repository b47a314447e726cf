#pragma once

#include <string>
#include <vector>

namespace redeliver::reports {

/// Formats a CSV row with its line ending. Every cell is quoted, and is escaped so that a
/// spreadsheet cannot run untrusted text as a formula. Source: RFC 4180; OWASP "CSV Injection".
std::string csv_row(const std::vector<std::string>& texts);

}  // namespace redeliver::reports
