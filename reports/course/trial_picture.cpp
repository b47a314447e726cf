#include "reports/course/trial_picture.h"

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>

#include "reports/trace/effects.h"
#include "reports/trace/traced_case.h"

namespace redeliver::reports {

using explore::LessonTrial;

Trace pictured_trace(scenarios::TrialRunner& runner, const LessonTrial& trial) {
    scenarios::Case of;
    of.scenario = trial.scenario;
    of.plan = trial.plan;
    of.seed = explore::lesson_seed;
    Trace trace = traced_case(runner, of, {}, "", scenarios::Hints::hidden);
    derive_drops(trace);
    derive_effects(trace);
    use_story_words(trace);
    Trace kept;
    kept.handler_lines = std::move(trace.handler_lines);
    kept.faults = std::move(trace.faults);
    kept.nodes = std::move(trace.nodes);
    kept.tables = std::move(trace.tables);
    kept.broker_clock = std::move(trace.broker_clock);
    kept.idle_us = trace.idle_us;
    kept.end_us = trace.end_us;
    kept.runs = std::move(trace.runs);
    kept.totals = std::move(trace.totals);
    kept.steps = std::move(trace.steps);
    std::erase_if(kept.steps, [](const TraceStep& step) {
        return !step.is_shown && step.meaning.empty() && step.mark.empty() && step.tables.empty() &&
               step.line.empty();
    });
    return kept;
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
