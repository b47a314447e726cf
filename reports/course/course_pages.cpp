#include "reports/course/course_pages.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "reports/course/recorded_kills.h"
#include "reports/course/trial_picture.h"
#include "reports/exports/exports.h"
#include "reports/page/page_files.h"
#include "reports/text/json_text.h"
#include "reports/text/markup.h"
#include "reports/text/words.h"

namespace redeliver::reports {
namespace {

using explore::LessonTrials;

/// The size budget of a lesson's page, so that it opens quickly. The trials in which a student
/// kills a process are added only if they fit.
constexpr std::size_t most_page_bytes = 4'900'000;

std::string course_files(std::string_view ending) {
    std::string text;
    for (const scenarios::EmbeddedFile& file : scenarios::embedded_page())
        if (file.name.starts_with("picture") && file.name.ends_with(ending)) text += file.text;
    for (const scenarios::EmbeddedFile& file : scenarios::embedded_course_page())
        if (file.name.ends_with(ending)) text += file.text;
    return text;
}

Json link_json(const explore::Lesson& lesson) {
    const auto* const minutes = lesson.document.find("route_minutes");
    return {{"name", lesson.name},
            {"route_minutes", minutes ? Json::document(print(*minutes)) : Json()},
            {"title", lesson.title},
            {"chapter", lesson.chapter},
            {"question", lesson.predict.question},
            {"file", lesson.name + ".html"}};
}

Json course_json(const Course& course) {
    Json words = Json::object();
    for (const auto& [key, word] : course.words.words) words.add(key, word);
    return {{"title", course.words.title},
            {"intro", course.words.intro},
            {"language", course.words.language},
            {"words", words},
            {"has_playground", course.has_playground},
            {"lessons", json_list(course.lessons, link_json)},
            {"challenges", json_list(course.challenges, link_json)},
            {"exercises", json_list(course.exercises, [](const CourseExercise& exercise) {
                 return Json{{"name", "exercise." + exercise.name},
                             {"title", exercise.title},
                             {"route_minutes", exercise.minutes},
                             {"file", exercise.file()}};
             })}};
}

Json proof_json(const LessonTrials::CrashProof& proof) {
    return {{"tried", proof.tried}, {"failed", proof.failed}, {"trial", proof.counterexample}};
}

Json marked_json(const MarkedCode& code) {
    return {{"lines", code_json(code.lines)}, {"since", code.since}};
}

Json form_json(const LessonTrials::Form& form) {
    return {{"options", form.options},
            {"proof", form.proof ? proof_json(*form.proof) : Json()},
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

std::string proof_command(const explore::Lesson& lesson, const std::string& story) {
    std::string command = "redeliver explore " + shell_word(story);
    bool changes_faults = false;
    for (const auto* const settings : {&lesson.settings, &lesson.prove.settings})
        for (const std::string& setting : *settings) {
            const bool is_fault = setting.starts_with("faults.pinned");
            changes_faults |= is_fault;
            if (!is_fault) command += " --set " + shell_word(setting);
        }
    // `explore` replaces the story's pinned faults. Clear them anyway, because they may name a
    // message that the changed story no longer has.
    if (changes_faults) command += " --set 'faults.pinned=[]'";
    for (const scenarios::FaultVariant variant : lesson.prove.only)
        command += fmt::format(" --only {}", scenarios::info_of(variant).name);
    return command;
}

std::string course_index(const Course& course) {
    return course_page(course, course.words.title, {{"course", course_json(course)}});
}

std::string exercise_page(const Course& course, const CourseExercise& exercise) {
    return course_page(course, exercise.title,
                       {{"course", course_json(course)},
                        {"exercise", Json{{"name", exercise.name},
                                          {"task", exercise.task},
                                          {"script", exercise.script},
                                          {"commands", exercise.commands}}}});
}

LessonPage lesson_page(const Course& course, const explore::Lesson& lesson,
                       const LessonTrials& trials, const PredictedCode& code,
                       const std::string& command) {
    TrialPictures pictures(course.words, lesson, trials.trials[trials.forms.front().trial]);
    std::vector<Trace> traces;
    Json all = Json::list();
    for (std::size_t i = 0; i < trials.trials.size(); ++i) {
        const Trace& trace = traces.emplace_back(pictures.trace_of(trials.trials[i]));
        Json trial = outcome_json(trials.trials[i], trace);
        trial.add("code", pictures.code_of(trials.trials[i], trace));
        trial.add("trace", Json::document(json(trace)));
        all.add(trial);
    }
    Json slider = Json::list();
    for (std::size_t i = 0; lesson.slider && i < trials.slider.size(); ++i)
        slider.add(Json{{"value", lesson.slider->values[i]}, {"trial", trials.slider[i]}});
    const Json holds = json_list(trials.proof.promises, [](const auto& promise) {
        return Json{{"name", promise.first}, {"sentence", promise.second}};
    });
    Json data = {{"course", course_json(course)},
                 {"lesson", document_json(lesson.document)},
                 {"code", Json{{"course", marked_json(code.in_course)},
                               {"route", marked_json(code.on_route)}}},
                 {"trials", all},
                 {"forms", json_list(trials.forms, form_json)},
                 {"slider", slider},
                 {"proof", Json{{"trial", trials.proof.trial},
                                {"faults", trials.proof.faults},
                                {"command", command},
                                {"holds", holds}}}};
    const std::size_t used =
        std::min(course_page(course, lesson.title, data).size(), most_page_bytes);
    const RecordedKills kills =
        record_kills(lesson, trials, traces, pictures, most_page_bytes - used);
    data.add("kills", kills.json);
    return {course_page(course, lesson.title, data), traces.size() + kills.trials,
            !lesson.goal || !lesson.goal->breaks || kills.broken.contains(*lesson.goal->breaks)};
}

std::string course_script() { return course_files(".js"); }

std::string course_style() { return course_files(".css"); }

}  // namespace redeliver::reports
