#include "cli/lesson.h"

#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <thread>
#include <utility>

#include <fmt/format.h>

#include "cli/course_playground.h"
#include "cli/errors.h"
#include "cli/exercises/exercise.h"
#include "cli/files.h"
#include "cli/grade.h"
#include "cli/inputs.h"
#include "cli/lesson_files.h"
#include "reports/course/lesson_text.h"
#include "reports/text/columns.h"
#include "reports/text/words.h"
#include "reports/trace/traced_case.h"
#include "scenarios/json/nearest.h"
#include "scenarios/json/printable.h"

namespace redeliver::cli {
namespace {

/// Nothing if the trials contradict the lesson, which is then reported.
std::optional<explore::LessonTrials> checked_trials(const explore::Lesson& lesson,
                                                    Streams& streams) {
    const auto find_story = [&](const std::string& story) {
        try {
            return select_story(story_argument(lesson, story), {}).scenario;
        } catch (const UsageError& error) {
            throw UsageError(fmt::format("{}: {}", lesson.file, error.what()));
        }
    };
    explore::LessonTrials trials =
        run_lesson(lesson, find_story, std::max(std::thread::hardware_concurrency(), 1U));
    if (trials.contradictions.empty()) return trials;
    for (const std::string& what : trials.contradictions)
        streams.err.print(
            scenarios::printable(fmt::format("redeliver: {}: {}", lesson.file, what)) + "\n");
    streams.err.flush();
    return {};
}

reports::Trace picture_of(scenarios::TrialRunner& runner, const explore::LessonTrial& trial) {
    scenarios::Case of;
    of.scenario = trial.scenario;
    of.plan = trial.plan;
    of.seed = explore::lesson_seed;
    return reports::pictured(reports::traced_case(runner, of, {}, "", scenarios::Hints::hidden));
}

std::string command_of_proof(const explore::Lesson& lesson) {
    return reports::proof_command(lesson, story_argument(lesson, lesson.prove.story));
}

void list_lessons(const reports::Course& course, Streams& streams) {
    reports::Columns table({{}, {}, {}});
    std::string chapter;
    for (const explore::Lesson& each : course.lessons) {
        if (std::exchange(chapter, each.chapter) != each.chapter)
            table.add_line(chapter, reports::Tone::strong);
        const bool has_exercise = exercises::find_exercise(each.name) != nullptr;
        table.add({{"  " + each.name}, {has_exercise ? "*" : ""}, {each.title}});
    }
    table.add_line("Labs", reports::Tone::strong);
    for (const std::string name : {"step-order", "outbox-steps", "lab"})
        table.add({{"  " + name}, {"*"}, {exercises::find_exercise(name)->title}});
    streams.out.print(table.render(streams.look) +
                      "\n'redeliver lesson NAME' runs one here, and 'redeliver course --out DIR' "
                      "writes all as a site.\n"
                      "* has an exercise: redeliver lesson NAME --exercise DIR\n");
}

const explore::Lesson& lesson_named(const reports::Course& course, const std::string& name) {
    std::vector<std::string_view> names;
    for (const explore::Lesson& each : course.lessons) {
        if (each.name == name) return each;
        names.emplace_back(each.name);
    }
    if (exercises::find_exercise(name) != nullptr)
        throw UsageError(
            fmt::format("{0} is only an exercise; run: redeliver lesson {0} --exercise DIR", name));
    throw UsageError(
        fmt::format("there is no lesson '{}'{}", name, scenarios::json::advice(name, names)));
}

/// The next part would give the answer away, or push this one off the screen.
void await_enter(const explore::CourseWords& words, Streams& streams) {
    if (::isatty(STDIN_FILENO) == 0 || ::isatty(STDOUT_FILENO) == 0) return streams.out.print("\n");
    streams.out.print(painted(reports::Tone::faint,
                              scenarios::printable(words.word("terminal.enter")), streams.look) +
                      " ");
    streams.out.flush();
    for (int each = 0; each != '\n' && each != EOF;) each = std::getchar();
    streams.out.print("\n");
}

}  // namespace

ExitCode lesson(const LessonOptions& options, Streams& streams) {
    if (options.exercise)
        return write_exercise(*options.lesson, *options.exercise, options.language, streams);
    const bool has_file = options.lesson && is_file(*options.lesson);
    const reports::Course all =
        has_file ? read_single_lesson(*options.lesson) : read_course(options.lessons);
    if (!options.lesson) {
        list_lessons(all, streams);
        return ExitCode::as_expected;
    }
    const explore::Lesson& chosen =
        has_file ? all.lessons.front() : lesson_named(all, *options.lesson);
    const auto trials = checked_trials(chosen, streams);
    if (!trials) return ExitCode::not_as_expected;
    scenarios::TrialRunner runner;
    const reports::Trace watched = picture_of(runner, trials->trials[trials->forms.front().trial]);
    const auto parts =
        lesson_parts(all.words, chosen, *trials, watched, command_of_proof(chosen), streams.look);
    for (const std::string& part : parts) {
        if (&part != &parts.front()) await_enter(all.words, streams);
        streams.out.print(part);
    }
    return ExitCode::as_expected;
}

ExitCode course(const CourseOptions& options, Streams& streams) {
    if (options.copy) {
        const std::vector<std::string> files = copy_built_in_lessons(*options.copy);
        streams.out.print(scenarios::printable(fmt::format(
                              "wrote {} files; edit them, and run: redeliver course --lessons {} "
                              "--out DIR",
                              files.size(), reports::shell_word(*options.copy))) +
                          "\n");
        return ExitCode::as_expected;
    }
    reports::Course all = read_course(options.lessons);
    const std::filesystem::path folder(options.folder.value());
    try_folder(folder);
    // Nothing is written before every lesson has passed, so an earlier site stays whole.
    std::vector<std::pair<std::string, std::string>> files;
    const std::optional<std::string> playground = playground_page(options.playground, all);
    all.has_playground = playground.has_value();
    scenarios::TrialRunner runner;
    std::uint64_t trial_count = 0;
    for (const explore::Lesson& each : all.lessons) {
        streams.err.print(fmt::format("lesson {} of {}: {}\n", &each - all.lessons.data() + 1,
                                      all.lessons.size(), each.name));
        streams.err.flush();
        const auto trials = checked_trials(each, streams);
        if (!trials) continue;
        std::vector<reports::Trace> traces;
        for (const explore::LessonTrial& trial : trials->trials)
            traces.push_back(picture_of(runner, trial));
        trial_count += traces.size() + trials->proof.faults;
        files.emplace_back(each.name + ".html",
                           lesson_page(all, each, *trials, traces, command_of_proof(each)));
    }
    if (files.size() < all.lessons.size()) return ExitCode::not_as_expected;
    if (playground) files.emplace_back("playground.html", *playground);
    files.emplace_back("course.js", reports::course_script());
    files.emplace_back("course.css", reports::course_style());
    files.emplace_back("index.html", course_index(all));
    for (const auto& [name, text] : files) write_file(folder / name, text);
    streams.out.print(fmt::format("{} from {}\nopen {}\n",
                                  reports::counted(all.lessons.size(), "lesson"),
                                  reports::counted(trial_count, "trial"),
                                  scenarios::printable((folder / "index.html").string())));
    if (!playground)
        streams.out.print(
            "This build has no playground. Use a package, or run ./dev playground and add\n"
            "--playground build/playground/playground.html\n");
    return ExitCode::as_expected;
}

}  // namespace redeliver::cli
