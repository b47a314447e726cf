#include "cli/course/lesson.h"

#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <thread>
#include <utility>

#include <fmt/format.h>

#include "cli/course/course_playground.h"
#include "cli/course/grade.h"
#include "cli/course/lesson_files.h"
#include "cli/inputs/inputs.h"
#include "cli/io/errors.h"
#include "cli/io/files.h"
#include "cli/io/own_files.h"
#include "exercises/exercise.h"
#include "exercises/handout.h"
#include "reports/course/lesson_text.h"
#include "reports/course/trial_picture.h"
#include "reports/text/columns.h"
#include "reports/text/words.h"
#include "scenarios/json/bad_input.h"
#include "scenarios/json/nearest.h"
#include "scenarios/json/printable.h"

namespace redeliver::cli {
namespace {

explore::FindStory story_finder(const explore::Lesson& lesson) {
    return [&lesson](const std::string& story) {
        try {
            return select_story(story_argument(lesson, story), {}).scenario;
        } catch (const UsageError& error) {
            throw UsageError(fmt::format("{}: {}", lesson.file, error.what()));
        }
    };
}

void report_contradiction(const explore::Lesson& lesson, const std::string& what,
                          Streams& streams) {
    streams.err.print(scenarios::printable(fmt::format("redeliver: {}: {}", lesson.file, what)) +
                      "\n");
    streams.err.flush();
}

/// Runs the lesson's trials. If they contradict the lesson, prints why and returns nullopt.
std::optional<explore::LessonTrials> checked_trials(const explore::Lesson& lesson,
                                                    Streams& streams) {
    explore::LessonTrials trials =
        run_lesson(lesson, story_finder(lesson), std::max(std::thread::hardware_concurrency(), 1U));
    if (trials.contradictions.empty()) return trials;
    for (const std::string& what : trials.contradictions)
        report_contradiction(lesson, what, streams);
    return {};
}

/// Returns the code that each lesson shows in its "watch" part. An invalid lesson gets an empty
/// entry: its error is reported when that lesson runs, and must not stop the others.
std::vector<reports::LessonCode> code_of_lessons(const reports::Course& course) {
    std::vector<reports::LessonCode> all;
    explore::TrialRunner runner;
    for (const explore::Lesson& lesson : course.lessons) {
        try {
            const explore::LessonTrial trial = watched_trial(lesson, story_finder(lesson));
            all.push_back(code_of(course.words, lesson, trial.scenario,
                                  reports::pictured_trace(runner, trial)));
        } catch (const UsageError&) {
            all.emplace_back();
        } catch (const scenarios::BadInput&) {
            all.emplace_back();
        }
    }
    return all;
}

std::string command_of_proof(const explore::Lesson& lesson) {
    return reports::proof_command(lesson, story_argument(lesson, lesson.prove.story));
}

/// Builds the page of a lesson or challenge. If the trials contradict it, prints why and returns
/// nullopt.
std::optional<reports::LessonPage> checked_page(const reports::Course& course,
                                                const explore::Lesson& lesson,
                                                const reports::PredictedCode& code,
                                                Streams& streams) {
    const auto trials = checked_trials(lesson, streams);
    if (!trials) return {};
    reports::LessonPage page =
        lesson_page(course, lesson, *trials, code, lesson.goal ? "" : command_of_proof(lesson));
    page.trials += trials->proof.faults;
    if (page.can_be_won) return page;
    report_contradiction(lesson, "no kill breaks the promise of its goal", streams);
    return {};
}

/// A course without a route has no exercises, because only the route leads to them.
std::vector<reports::CourseExercise> exercises_of(const reports::Course& course) {
    const auto is_on_route = [](const explore::Lesson& each) {
        return each.document.find("route_minutes") != nullptr;
    };
    std::vector<reports::CourseExercise> all;
    if (std::ranges::none_of(course.lessons, is_on_route)) return all;
    for (const auto& [name, minutes] : course.words.exercises) {
        const exercises::Exercise* const exercise = exercises::find_exercise(name);
        if (exercise == nullptr || !exercise->script)
            throw UsageError(
                fmt::format("course.json: /exercises: found '{}', allowed are the scripts that "
                            "'redeliver lesson' lists",
                            name));
        const exercises::Answer starter = starters_of(*exercise).front();
        all.push_back({.name = name,
                       .title = exercise->title,
                       .minutes = minutes,
                       .task = task_of(*exercise),
                       .script = starter.text,
                       .commands = {fmt::format("redeliver lesson {} --exercise .", name),
                                    proof_command(*exercise, starter), "redeliver grade ."}});
    }
    return all;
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
    table.add_line("Scripts to repair", reports::Tone::strong);
    for (const exercises::Exercise& each : exercises::all_exercises())
        if (each.script) table.add({{"  " + each.name}, {"*"}, {each.title}});
    streams.out.print(table.render(streams.look) +
                      "\n'redeliver lesson NAME' runs one here, and 'redeliver course --out DIR' "
                      "writes all as a site.\n"
                      "* has an exercise: redeliver lesson NAME --exercise DIR\n");
}

[[noreturn]] void refuse_challenge(const std::string& name) {
    throw UsageError(fmt::format(
        "{} is a challenge, which needs a browser; run: redeliver course --out DIR", name));
}

const explore::Lesson& lesson_named(const reports::Course& course, const std::string& name) {
    std::vector<std::string_view> names;
    for (const explore::Lesson& each : course.lessons) {
        if (each.name == name) return each;
        names.emplace_back(each.name);
    }
    if (std::ranges::count(course.challenges, name, &explore::Lesson::name) > 0)
        refuse_challenge(name);
    if (exercises::find_exercise(name) != nullptr)
        throw UsageError(
            fmt::format("{0} is only an exercise; run: redeliver lesson {0} --exercise DIR", name));
    throw UsageError(
        fmt::format("there is no lesson '{}'{}", name, scenarios::json::advice(name, names)));
}

/// On a terminal, waits for Enter between two parts of a lesson. Otherwise the next part would give
/// the answer away, or scroll this one off the screen.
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
    if (has_file && all.lessons.empty()) refuse_challenge(*options.lesson);
    const explore::Lesson& chosen =
        has_file ? all.lessons.front() : lesson_named(all, *options.lesson);
    const auto trials = checked_trials(chosen, streams);
    if (!trials) return ExitCode::not_as_expected;
    const auto index = static_cast<std::size_t>(&chosen - all.lessons.data());
    const reports::MarkedCode code =
        predicted_code(all.lessons, code_of_lessons(all), index).in_course;
    const auto parts =
        lesson_parts(all.words, chosen, *trials, code, command_of_proof(chosen), streams.look);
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
    // Write no file until every lesson has passed, so that an earlier website stays intact.
    std::vector<std::pair<std::string, std::string>> files;
    const std::optional<std::string> playground = playground_page(options.playground, all);
    all.has_playground = playground.has_value();
    all.exercises = exercises_of(all);
    const std::vector<reports::LessonCode> code = code_of_lessons(all);
    std::uint64_t trial_count = 0;
    for (const auto* const group : {&all.lessons, &all.challenges})
        for (std::size_t i = 0; i < group->size(); ++i) {
            const explore::Lesson& each = (*group)[i];
            streams.err.print(fmt::format("{} {} of {}: {}\n", each.goal ? "challenge" : "lesson",
                                          i + 1, group->size(), each.name));
            streams.err.flush();
            auto page = checked_page(
                all, each,
                each.goal ? reports::PredictedCode{} : predicted_code(all.lessons, code, i),
                streams);
            if (!page) continue;
            trial_count += page->trials;
            files.emplace_back(each.name + ".html", std::move(page->html));
        }
    if (files.size() < all.lessons.size() + all.challenges.size()) return ExitCode::not_as_expected;
    for (const reports::CourseExercise& each : all.exercises)
        files.emplace_back(each.file(), exercise_page(all, each));
    if (playground) files.emplace_back("playground.html", *playground);
    files.emplace_back("course.js", reports::course_script());
    files.emplace_back("course.css", reports::course_style());
    files.emplace_back("index.html", course_index(all));
    for (const auto& [name, text] : files) refuse_foreign_file(folder / name);
    for (const auto& [name, text] : files) write_output(folder / name, text);
    std::string pages = reports::counted(all.lessons.size(), "lesson");
    if (!all.challenges.empty())
        pages += " and " + reports::counted(all.challenges.size(), "challenge");
    streams.out.print(fmt::format("{} from {}\nopen {}\n", pages,
                                  reports::counted(trial_count, "trial"),
                                  scenarios::printable((folder / "index.html").string())));
    if (!playground)
        streams.out.print(
            "This build has no playground. Use a package, or run ./dev playground and add\n"
            "--playground build/playground/playground.html\n");
    return ExitCode::as_expected;
}

}  // namespace redeliver::cli
