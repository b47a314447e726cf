#include "reports/course/course_pages.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "reports/exports/exports.h"
#include "reports/page/page_files.h"
#include "reports/text/json_text.h"
#include "reports/text/markup.h"
#include "reports/text/words.h"
#include "reports/trace/effects.h"

namespace redeliver::reports {
namespace {

using explore::LessonTrial;
using explore::LessonTrials;

std::string course_files(std::string_view ending) {
    std::string text;
    for (const scenarios::EmbeddedFile& file : scenarios::embedded_page())
        if (file.name.starts_with("picture") && file.name.ends_with(ending)) text += file.text;
    for (const scenarios::EmbeddedFile& file : scenarios::embedded_course_page())
        if (file.name.ends_with(ending)) text += file.text;
    return text;
}

Json course_json(const Course& course) {
    Json words = Json::object();
    for (const auto& [key, word] : course.words.words) words.add(key, word);
    return {{"title", course.words.title},
            {"intro", course.words.intro},
            {"language", course.words.language},
            {"words", words},
            {"has_playground", course.has_playground},
            {"lessons", json_list(course.lessons, [](const explore::Lesson& lesson) {
                 const auto* const minutes = lesson.document.find("route_minutes");
                 return Json{{"name", lesson.name},
                             {"route_minutes", minutes ? Json::document(print(*minutes)) : Json()},
                             {"title", lesson.title},
                             {"chapter", lesson.chapter},
                             {"question", lesson.predict.question},
                             {"file", lesson.name + ".html"}};
             })}};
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

Json trial_json(const LessonTrial& trial, const Trace& trace) {
    const properties::Outcomes& outcomes = trial.outcomes;
    const auto wait = outcomes.waits.percentile(100);
    return {{"trace", Json::document(json(trace))},
            {"system", document_json(explore::system_settings(trial.scenario))},
            {"outcome", text(trial.fate)},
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

Json form_json(const LessonTrials::Form& form) {
    return {{"options", form.options},
            {"trial", form.trial},
            {"calm", form.baseline},
            {"crashes", json_list(form.crashes, [](const LessonTrials::Crash& crash) {
                 return Json{{"actor", crash.point.actor},
                             {"operation", crash.point.operation},
                             {"point", crash.point.is_work ? "during" : "after"},
                             {"trial", crash.trial}};
             })}};
}

std::string course_page(const Course& course, const std::string& title, const Json& data) {
    std::string page(page_file(scenarios::embedded_course_page(), "course.html"));
    fill(page, "lang=\"en\"", fmt::format("lang=\"{}\"", markup_text(course.words.language)));
    fill(page, "<!-- title -->", fmt::format("<title>{}</title>", markup_text(title)));
    fill(page, "<!-- data -->",
         R"(<script type="application/json" id="course-data">)" + script_text(data.text()) +
             "</script>");
    return page;
}

}  // namespace

Trace pictured(Trace trace) {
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

std::string proof_command(const explore::Lesson& lesson, const std::string& story) {
    std::string command = "redeliver explore " + shell_word(story);
    bool changes_faults = false;
    for (const auto* const settings : {&lesson.settings, &lesson.prove.settings})
        for (const std::string& setting : *settings) {
            const bool is_fault = setting.starts_with("faults.pinned");
            changes_faults |= is_fault;
            if (!is_fault) command += " --set " + shell_word(setting);
        }
    // The search replaces the story's own faults, but they may name a message that is gone.
    if (changes_faults) command += " --set 'faults.pinned=[]'";
    for (const scenarios::FaultVariant variant : lesson.prove.only)
        command += fmt::format(" --only {}", scenarios::info_of(variant).name);
    return command;
}

std::string course_index(const Course& course) {
    return course_page(course, course.words.title, {{"course", course_json(course)}});
}

std::string lesson_page(const Course& course, const explore::Lesson& lesson,
                        const LessonTrials& trials, const std::vector<Trace>& traces,
                        const std::string& command) {
    Json all = Json::list();
    for (std::size_t i = 0; i < traces.size(); ++i)
        all.add(trial_json(trials.trials[i], traces[i]));
    Json slider = Json::list();
    for (std::size_t i = 0; lesson.slider && i < trials.slider.size(); ++i)
        slider.add(Json{{"value", lesson.slider->values[i]}, {"trial", trials.slider[i]}});
    const Json holds = json_list(trials.proof.promises, [](const auto& promise) {
        return Json{{"name", promise.first}, {"sentence", promise.second}};
    });
    return course_page(course, lesson.title,
                       {{"course", course_json(course)},
                        {"lesson", document_json(lesson.document)},
                        {"trials", all},
                        {"forms", json_list(trials.forms, form_json)},
                        {"slider", slider},
                        {"proof", Json{{"trial", trials.proof.trial},
                                       {"faults", trials.proof.faults},
                                       {"command", command},
                                       {"holds", holds}}}});
}

std::string course_script() { return course_files(".js"); }

std::string course_style() { return course_files(".css"); }

}  // namespace redeliver::reports
