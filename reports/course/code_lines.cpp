#include "reports/course/code_lines.h"

#include <algorithm>
#include <array>
#include <tuple>

#include "reports/course/chat_code.h"
#include "scenarios/story/system_kind.h"

namespace redeliver::reports {
namespace {

using model::HandlerLine;
using Change = CodeLine::Change;

bool read_alike(const HandlerLine& a, const HandlerLine& b) {
    return std::tie(a.words, a.options, a.depth) == std::tie(b.words, b.options, b.depth);
}

/// The lines of `earlier` that can be compared with `later`: those of the same processes. A chat
/// worker's branch for poison is shown only if a message fails, so its absence is no change.
std::vector<HandlerLine> comparable_lines(const LessonCode& earlier, const LessonCode& later) {
    const bool shows_poison = std::ranges::any_of(later.lines, is_poison_branch);
    std::vector<HandlerLine> lines = earlier.lines;
    std::erase_if(lines, [&](const HandlerLine& line) {
        return earlier.system != later.system || (!shows_poison && is_poison_branch(line)) ||
               std::ranges::count(later.lines, line.handler, &HandlerLine::handler) == 0;
    });
    return lines;
}

MarkedCode marked_code(std::span<const explore::Lesson> lessons, std::span<const LessonCode> code,
                       std::size_t index, bool follows_route) {
    const LessonCode& own = code[index];
    for (std::size_t earlier = index; earlier-- > 0 && !own.lines.empty();) {
        if (follows_route && lessons[earlier].document.find("route_minutes") == nullptr) continue;
        // Two pipelines with different handlers are two designs, and not a change.
        const std::vector<HandlerLine> shared = comparable_lines(code[earlier], own);
        if (std::ranges::count(shared, own.lines.back().handler, &HandlerLine::handler) == 0 &&
            (shared.empty() || own.system != "chat"))
            continue;
        MarkedCode marked{compare_code(code[earlier], own)};
        if (std::ranges::count(marked.lines, Change::none, &CodeLine::change) <
            std::ssize(marked.lines))
            marked.since = earlier + 1;
        return marked;
    }
    return {compare_code(own, own)};
}

}  // namespace

LessonCode code_of(const explore::CourseWords& words, const explore::Lesson& lesson,
                   const scenarios::Scenario& scenario, const Trace& trace) {
    LessonCode code{std::string(system_of(scenario).name()), trace.handler_lines};
    if (code.system == "chat") code.lines = chat_code(words, lesson.shown_code, scenario, trace);
    std::erase_if(code.lines,
                  [&](const HandlerLine& line) { return lesson.hides(line.handler + "-1"); });
    return code;
}

std::vector<CodeLine> compare_code(const LessonCode& earlier, const LessonCode& later) {
    const std::vector<HandlerLine> old = comparable_lines(earlier, later);
    const std::vector<HandlerLine>& now = later.lines;
    // common[i][j] is the length of the longest common subsequence of old[i...] and now[j...].
    std::vector common(old.size() + 1, std::vector<std::size_t>(now.size() + 1));
    for (std::size_t i = old.size(); i-- > 0;)
        for (std::size_t j = now.size(); j-- > 0;)
            common[i][j] = read_alike(old[i], now[j])
                               ? common[i + 1][j + 1] + 1
                               : std::max(common[i + 1][j], common[i][j + 1]);
    std::vector<CodeLine> lines;
    for (std::size_t i = 0, j = 0; i < old.size() || j < now.size();) {
        if (i < old.size() && j < now.size() && read_alike(old[i], now[j])) {
            lines.push_back({now[j++]});
            ++i;
        } else if (j == now.size() || (i < old.size() && common[i + 1][j] >= common[i][j + 1])) {
            lines.push_back({old[i++], Change::removed});
        } else {
            lines.push_back({now[j++], Change::added});
        }
    }
    return lines;
}

PredictedCode predicted_code(std::span<const explore::Lesson> lessons,
                             std::span<const LessonCode> code, std::size_t index) {
    return {marked_code(lessons, code, index, false), marked_code(lessons, code, index, true)};
}

Json code_json(const std::vector<CodeLine>& lines) {
    constexpr std::array kinds = {"step", "handler", "branch"};
    constexpr std::array changes = {"", "added", "removed"};
    return json_list(lines, [&](const CodeLine& each) {
        const HandlerLine& line = each.line;
        // A removed line does not run, so no step of a trial may point to it.
        Json json = {{"handler", line.handler},
                     {"path", each.change == Change::removed ? "" : line.path},
                     {"words", line.words},
                     {"options", line.options},
                     {"depth", line.depth}};
        if (line.kind != HandlerLine::Kind::step)
            json.add("kind", kinds.at(static_cast<std::size_t>(line.kind)));
        if (each.change != Change::none)
            json.add("change", changes.at(static_cast<std::size_t>(each.change)));
        return json;
    });
}

}  // namespace redeliver::reports
