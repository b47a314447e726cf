#include "reports/course/trial_picture.h"

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>

#include "reports/trace/effects.h"
#include "reports/trace/trace_of.h"

namespace redeliver::reports {

using explore::LessonTrial;

Trace pictured_trace(explore::TrialRunner& runner, const LessonTrial& trial) {
    return pictured_trace(
        runner, trial,
        runner.run(trial.scenario, trial.plan, explore::lesson_seed, explore::Level::everything));
}

Trace pictured_trace(explore::TrialRunner& runner, const LessonTrial& trial,
                     const explore::TrialResult& result) {
    Trace trace =
        trace_of_steps({trial.scenario, trial.plan, explore::lesson_seed, result},
                       runner.states_of(trial.scenario, trial.plan, explore::lesson_seed));
    derive_drops(trace);
    derive_effects(trace);
    use_story_words(trace);
    trace.promises.clear();
    trace.step_count = 0;
    std::erase_if(trace.steps, [](const TraceStep& step) {
        return !step.is_shown && step.meaning.empty() && step.mark.empty() && step.tables.empty() &&
               step.line.empty();
    });
    return trace;
}

std::size_t most_copies(const Trace& trace) {
    // The child messages of a fan-out have their parent's name, so their effects would look like
    // copies.
    if (std::ranges::any_of(trace.handler_lines, [](const model::HandlerLine& line) {
            return line.options.contains("children: ");
        }))
        return 0;
    std::map<std::tuple<std::string, std::string, std::string>, std::size_t> counts;
    std::size_t most = 0;
    for (const TraceStep& step : trace.steps)
        if (step.meaning == "effect" || step.meaning == "dead_lettered")
            most = std::max(most, ++counts[{step.about, step.what, step.line}]);
    return most;
}

Json outcome_json(const LessonTrial& trial, const Trace& trace) {
    const properties::Outcomes& outcomes = trial.outcomes;
    const auto wait = outcomes.waits.percentile(100);
    return {{"outcome", text(trial.fate)},
            {"copies", most_copies(trace)},
            {"broken", json_list(trial.violations,
                                 [](const LessonTrial::Violation& each) {
                                     return Json{{"name", each.promise},
                                                 {"sentence", each.sentence},
                                                 {"subject", each.subject},
                                                 {"evidence", each.evidence},
                                                 {"step", each.step}};
                                 })},
            {"messages", outcomes.messages},
            {"lost", outcomes.lost},
            {"twice", outcomes.answered_twice},
            {"redone", outcomes.worked_twice},
            {"longest_wait_us", wait ? Json(wait->count()) : Json()},
            {"faults_fired", trial.faults_fired}};
}

Json document_json(const scenarios::json::Value& value) {
    using Kind = scenarios::json::Value::Kind;
    if (value.kind == Kind::text) return value.text;
    if (value.kind == Kind::list) return json_list(value.children, document_json);
    if (value.kind != Kind::object) return Json::document(print(value));
    Json object = Json::object();
    for (const auto& member : value.children) object.add(member.key, document_json(member));
    return object;
}

TrialPictures::TrialPictures(const explore::CourseWords& words, const explore::Lesson& lesson,
                             const LessonTrial& watched)
    : words_(words),
      lesson_(lesson),
      watched_(reports::code_of(words, lesson, watched.scenario, trace_of(watched))) {}

Json TrialPictures::code_of(const LessonTrial& trial, const Trace& trace) const {
    if (!trace.handler_lines.empty()) return Json::list();
    std::vector<CodeLine> lines =
        compare_code(watched_, reports::code_of(words_, lesson_, trial.scenario, trace));
    std::erase_if(lines,
                  [](const CodeLine& line) { return line.change == CodeLine::Change::removed; });
    return code_json(lines);
}

}  // namespace redeliver::reports
