#include "reports/text/csv_row.h"

#include <string_view>

#include "scenarios/json/printable.h"

namespace redeliver::reports {

namespace {

std::string csv_cell(std::string_view stranger) {
    constexpr std::string_view begins_a_formula = "=+-@\t\r";
    const bool is_formula = !stranger.empty() && begins_a_formula.contains(stranger[0]);
    // An apostrophe makes a spreadsheet take the cell as text.
    std::string quoted = is_formula ? "\"'" : "\"";
    for (const char each : scenarios::printable(stranger)) {
        quoted += each;
        if (each == '"') quoted += '"';
    }
    return quoted + "\"";
}

}  // namespace

std::string csv_row(const std::vector<std::string>& texts) {
    std::string line;
    for (const std::string& text : texts) line += (line.empty() ? "" : ",") + csv_cell(text);
    return line + "\r\n";
}

}  // namespace redeliver::reports
