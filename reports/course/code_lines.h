#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "explore/course/lesson.h"
#include "model/handler_line.h"
#include "reports/text/json_text.h"
#include "reports/trace/trace.h"
#include "scenarios/story/scenario.h"

/// The few lines of code that a lesson shows, and how they differ from those of an earlier lesson.
namespace redeliver::reports {

struct LessonCode {
    /// The kind of system. Code of different systems is not compared.
    std::string system;
    /// Empty for a design that such a short listing would misstate.
    std::vector<model::HandlerLine> lines;
};

struct CodeLine {
    enum class Change : std::uint8_t { none, added, removed };

    model::HandlerLine line;
    Change change = Change::none;
};

struct MarkedCode {
    std::vector<CodeLine> lines;
    /// The number of the earlier lesson, if a line differs from that lesson's code.
    std::optional<std::size_t> since = {};
};

/// A lesson's code, with its changes since an earlier lesson: once for the whole course, and once
/// for the route (the one-hour selection of lessons).
struct PredictedCode {
    MarkedCode in_course;
    MarkedCode on_route;
};

/// Returns the code that the lesson shows. A pipeline's lines come from `trace`. For the chat
/// system, the settings of `scenario` decide them.
LessonCode code_of(const explore::CourseWords& words, const explore::Lesson& lesson,
                   const scenarios::Scenario& scenario, const Trace& trace);

/// The lines of both listings, as in a diff.
std::vector<CodeLine> compare_code(const LessonCode& earlier, const LessonCode& later);

/// Compares the lesson at `index` with the latest earlier one that shows the same process. `code`
/// has an entry for each lesson.
PredictedCode predicted_code(std::span<const explore::Lesson> lessons,
                             std::span<const LessonCode> code, std::size_t index);

Json code_json(const std::vector<CodeLine>& lines);

}  // namespace redeliver::reports
