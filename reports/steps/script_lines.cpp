#include "reports/steps/script_lines.h"

#include <algorithm>

#include "scenarios/json/printable.h"

namespace redeliver::reports {

std::uint32_t script_line_of(const model::Recording& recording, sim::StepNumber step) {
    const auto found = recording.script_lines.find(step);
    return found == recording.script_lines.end() ? 0 : found->second;
}

std::string code_at(const model::SourceFile& script, std::uint32_t line) {
    constexpr std::size_t longest = 200;
    std::string code;
    for (std::size_t next = line - 1; next < script.lines.size() && code.size() < longest; ++next) {
        const std::string& text = script.lines[next];
        const std::size_t start = text.find_first_not_of(" \t");
        if (start != std::string::npos)
            code.append(code.empty() || code.ends_with('(') ? "" : " ").append(text, start);
        // A function's body is no part of the call that takes it.
        if (code.ends_with('{') || std::ranges::count(code, '(') <= std::ranges::count(code, ')'))
            break;
    }
    return scenarios::printable(code, longest);
}

}  // namespace redeliver::reports
