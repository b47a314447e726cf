#include "reports/trial/edit_lines.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "scenarios/json/parse.h"

namespace redeliver::reports {

namespace {

using scenarios::json::Value;
using StepLines = std::vector<std::string>;

bool is_list(const Value& value) { return value.kind == Value::Kind::list; }

/// Appends a line for a step, or for each step of a list. An object is a step or a handler: its
/// plain members share a line, and each of its lists follows.
void flatten(const Value& value, const std::string& margin, StepLines& lines) {
    if (is_list(value)) {
        for (const Value& step : value.children) flatten(step, margin, lines);
        return;
    }
    std::string head = value.text;
    for (const Value& member : value.children) {
        if (is_list(member)) continue;
        if (!head.empty())
            head += fmt::format(", {}: {}", member.key, setting_text(member));
        else if (member.kind == Value::Kind::boolean && member.text == "true")
            head = member.key;
        else
            head = fmt::format("{} {}", member.key, setting_text(member));
    }
    if (!head.empty()) lines.push_back(margin + head);
    for (const Value& member : value.children) {
        if (!is_list(member)) continue;
        lines.push_back(fmt::format("{}  {}:{}", margin, member.key,
                                    member.children.empty() ? " nothing more" : ""));
        flatten(member, margin + "    ", lines);
    }
}

/// Parses a setting's JSON value into one line per step. Returns nothing if it holds no steps.
std::optional<StepLines> step_lines(const std::string& setting) {
    if (!setting.starts_with('[') && !setting.starts_with('{')) return {};
    const Value value = scenarios::json::parse(setting, "a repair");
    if (!is_list(value) && std::ranges::none_of(value.children, is_list)) return {};
    StepLines lines;
    flatten(value, "", lines);
    return lines;
}

/// A line diff: keeps the longest common subsequence, and marks the rest as removed or added.
std::vector<EditLine> difference(const StepLines& before, const StepLines& after) {
    // common[i][j] is the length of the longest common subsequence of before[i..] and after[j..].
    std::vector common(before.size() + 1, std::vector<std::size_t>(after.size() + 1));
    for (std::size_t i = before.size(); i-- > 0;)
        for (std::size_t j = after.size(); j-- > 0;)
            common[i][j] = before[i] == after[j] ? common[i + 1][j + 1] + 1
                                                 : std::max(common[i + 1][j], common[i][j + 1]);
    std::vector<EditLine> lines;
    for (std::size_t i = 0, j = 0; i < before.size() || j < after.size();) {
        if (i < before.size() && j < after.size() && before[i] == after[j]) {
            lines.push_back({EditLine::Change::none, "    " + before[i++]});
            ++j;
        } else if (j == after.size() ||
                   (i < before.size() && common[i + 1][j] >= common[i][j + 1])) {
            lines.push_back({EditLine::Change::removed, "  - " + before[i++]});
        } else {
            lines.push_back({EditLine::Change::added, "  + " + after[j++]});
        }
    }
    return lines;
}

}  // namespace

std::vector<EditLine> edit_lines(const explore::Variation::Edit& edit) {
    std::vector<EditLine> lines;
    if (const std::optional<StepLines> after = step_lines(edit.after)) {
        lines = difference(step_lines(edit.before.value_or("")).value_or(StepLines{}), *after);
        lines.insert(lines.begin(), {EditLine::Change::none, edit.path + ":"});
        return lines;
    }
    if (edit.before)
        lines.push_back(
            {EditLine::Change::removed, fmt::format("- {}: {}", edit.path, *edit.before)});
    lines.push_back({EditLine::Change::added, fmt::format("+ {}: {}", edit.path, edit.after)});
    return lines;
}

}  // namespace redeliver::reports
