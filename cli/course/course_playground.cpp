#include "cli/course/course_playground.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "cli/course/lesson_files.h"
#include "cli/inputs/inputs.h"
#include "cli/io/errors.h"
#include "cli/io/files.h"
#include "exercises/exercise.h"
#include "exercises/handout.h"
#include "exercises/story_check.h"
#include "reports/text/markup.h"
#include "scenarios/catalog/catalog.h"
#include "scenarios/format/codec.h"
#include "scenarios/format/story_text.h"

// A weak symbol that only packaged builds define: see cmake/packages.cmake.
extern "C" [[gnu::weak]] const char redeliver_playground_page[];

namespace redeliver::cli {

namespace {

using reports::Json;

Json kinds_json(const std::vector<scenarios::FaultVariant>& kinds) {
    return reports::json_list(
        kinds, [](scenarios::FaultVariant kind) { return Json(scenarios::info_of(kind).name); });
}

/// Returns the text of the story that the lesson shows in its "watch" part.
std::string lesson_story(const explore::Lesson& lesson) {
    const std::string argument = story_argument(lesson, lesson.story);
    const scenarios::Scenario story = select_story(argument, {}).scenario;
    // A teacher's file may refer to other files, which the page cannot read.
    const std::string written =
        is_file(argument) ? write_scenario(story) : scenarios::find_story_text(argument).value();
    std::string text =
        scenarios::text_to_edit(scenarios::text_with_settings(written, lesson.settings));
    if (!outline_of(story).handler_steps.empty()) return text;
    return scenarios::text_with_settings(text, {"expect.holds=" + Json(lesson.promises).text()});
}

Json stories_json(const reports::Course& course) {
    Json lessons = Json::list();
    std::size_t number = 0;
    for (const explore::Lesson& lesson : course.lessons)
        lessons.add(Json{{"name", lesson.name},
                         {"title", fmt::format("{} {}", ++number, lesson.title)},
                         {"text", lesson_story(lesson)},
                         {"only", kinds_json(lesson.prove.only)}});
    Json tasks = Json::list();
    for (const exercises::Exercise& exercise : exercises::all_exercises()) {
        if (!exercise.is_simulated()) continue;
        std::vector<std::string> task = task_of(exercise);
        const exercises::Answer starter = starters_of(exercise).front();
        task.push_back(fmt::format("Save the {}, and hand in {}. The grader takes only {} from it.",
                                   exercise.script ? "script" : "story", starter.file,
                                   exercise.script
                                       ? "the handlers"
                                       : fmt::to_string(fmt::join(exercise.may_change, ", "))));
        Json entry{{"name", exercise.name},
                   {"title", exercise.title},
                   {"text", starter.text},
                   {"only", kinds_json(exercises::faults_to_prove(exercise.grading))},
                   {"task", task}};
        if (exercise.script) {
            entry.add("file", starter.file);
            entry.add("settings", Json::list());
        }
        tasks.add(entry);
    }
    return {{"lessons", lessons}, {"exercises", tasks}};
}

}  // namespace

std::optional<std::string> playground_page(const std::optional<std::string>& file,
                                           const reports::Course& course) {
    const char* const packaged = redeliver_playground_page;
    if (!file && packaged == nullptr) return {};
    std::string page = file ? read_file(*file) : packaged;
    // Replace the content of this element. If an earlier `course` command wrote the page, the
    // element still holds that course's stories.
    constexpr std::string_view opening = R"(<script type="application/json" id="course">)";
    const std::size_t start = page.find(opening);
    const std::size_t end = page.find("</script>", start);
    if (end == std::string::npos)
        throw UsageError(fmt::format(
            "--playground: {} is no playground; name the playground.html of ./dev playground",
            file.value_or("the packaged page")));
    const std::size_t first = start + opening.size();
    return page.replace(first, end - first, reports::script_text(stories_json(course).text()));
}

}  // namespace redeliver::cli
