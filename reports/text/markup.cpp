#include "reports/text/markup.h"

#include "scenarios/json/printable.h"

namespace redeliver::reports {

std::string markup_text(std::string_view stranger) {
    std::string safe;
    for (const char each : scenarios::printable(stranger)) {
        switch (each) {
        case '&': safe += "&amp;"; break;
        case '<': safe += "&lt;"; break;
        case '>': safe += "&gt;"; break;
        case '"': safe += "&quot;"; break;
        default: safe += each;
        }
    }
    return safe;
}

std::string script_text(std::string_view json) {
    std::string safe;
    safe.reserve(json.size());
    for (const char each : json) each == '<' ? safe += "\\u003c" : safe += each;
    return safe;
}

}  // namespace redeliver::reports
