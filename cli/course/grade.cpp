#include "cli/course/grade.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "cli/io/errors.h"
#include "cli/io/files.h"
#include "cli/io/interruption.h"
#include "exercises/class_table.h"
#include "exercises/handout.h"
#include "exercises/worker_check.h"
#include "explore/trial/trial.h"
#include "reports/text/words.h"
#include "scenarios/json/nearest.h"
#include "scenarios/json/printable.h"
#include "scenarios/script/kind.h"
#include "tester/world/process/not_testable.h"
#include "tester/world/sandbox/view_plan.h"

namespace redeliver::cli {

namespace {

using exercises::Answer;
using exercises::Exercise;

const Exercise& exercise_named(const std::string& name) {
    if (const Exercise* const found = exercises::find_exercise(name)) return *found;
    std::vector<std::string_view> names;
    for (const Exercise& exercise : exercises::all_exercises()) names.emplace_back(exercise.name);
    throw UsageError(fmt::format("there is no exercise '{}'; the exercises are {}",
                                 scenarios::printable(name, 60),
                                 scenarios::json::joined(names, ", ")));
}

/// Whether anything exists at `path`, including a dangling symlink.
bool is_taken(const std::filesystem::path& path) {
    std::error_code ignored;
    return std::filesystem::exists(std::filesystem::symlink_status(path, ignored));
}

Answer starter_in(const Exercise& exercise, const std::optional<std::string>& language) {
    const std::vector<Answer> starters = starters_of(exercise);
    if (!language) return starters.front();
    if (exercise.story)
        throw UsageError(fmt::format(
            "the exercise {} is a story and has no code; remove --language", exercise.name));
    if (exercise.script)
        throw UsageError(
            fmt::format("the exercise {} is a script, so it is in JavaScript; remove --language",
                        exercise.name));
    for (const Answer& starter : starters)
        if (starter.language->name == *language) return starter;
    throw UsageError(fmt::format("--language: found '{}', allowed are python and node",
                                 scenarios::printable(*language, 60)));
}

bool has_exercise(const std::filesystem::path& folder, const Exercise& exercise) {
    const auto is_there = [&](const Answer& starter) { return is_taken(folder / starter.file); };
    return is_taken(folder / sheet_file(exercise)) ||
           std::ranges::any_of(starters_of(exercise), is_there);
}

std::vector<const Exercise*> exercises_to_grade(const GradeOptions& options) {
    for (const std::string& name : options.exercises) exercise_named(name);
    std::vector<const Exercise*> chosen;
    for (const Exercise& exercise : exercises::all_exercises()) {
        const auto has_it = [&](const std::string& each) { return has_exercise(each, exercise); };
        if (options.exercises.empty() ? std::ranges::any_of(options.folders, has_it)
                                      : std::ranges::count(options.exercises, exercise.name) > 0)
            chosen.push_back(&exercise);
    }
    if (chosen.empty())
        throw UsageError(
            "found no exercise in these folders; name one folder for each student, with the files "
            "of 'redeliver lesson NAME --exercise DIR' directly in it");
    return chosen;
}

/// Adds a sandbox for each language in which the exercise was answered. Throws UsageError if one
/// cannot run on this machine. That is not the student's mistake, and must not cost points.
void add_sandboxes(const Exercise& exercise, const std::vector<std::string>& folders,
                   exercises::Conditions& conditions) {
    for (const Answer& starter : starters_of(exercise)) {
        const auto has_it = [&](const std::string& folder) {
            return is_taken(std::filesystem::path(folder) / starter.file);
        };
        if (starter.language == nullptr || conditions.sandboxes.contains(starter.language) ||
            std::ranges::none_of(folders, has_it))
            continue;
        const auto sandbox = plan_sandbox(*starter.language);
        if (!sandbox)
            throw UsageError(fmt::format("cannot grade {}: {} is not installed", starter.file,
                                         starter.language->interpreter));
        for (const std::string& folder : folders)
            if (const auto shown = folder_that_shows(*sandbox, folder))
                throw UsageError(fmt::format(
                    "'{}' is in {}, which every answer can read; move the students' folders",
                    folder, *shown));
        conditions.sandboxes.emplace(starter.language, *sandbox);
        require_working_sandbox(exercise, starter, conditions);
    }
}

exercises::Marks grade_folder(const std::filesystem::path& folder, const Exercise& exercise,
                              const exercises::Conditions& conditions) {
    std::vector<Answer> answers = starters_of(exercise);
    std::string wanted;
    for (const Answer& each : answers) wanted += (wanted.empty() ? "" : " or ") + each.file;
    std::erase_if(answers, [&](const Answer& each) {
        std::error_code ignored;
        return !std::filesystem::is_regular_file(folder / each.file, ignored);
    });
    if (answers.empty()) return no_points(exercise, wanted + " is missing");
    // If the folder has answers in two languages, grade the first that differs from its starter.
    for (Answer& answer : answers) {
        // A link could hand in the teacher's solution, or that of another student.
        if (!tester::is_within(tester::canonical_path(folder / answer.file),
                               tester::canonical_path(folder)))
            return no_points(exercise, answer.file + " is a link to a file outside this folder");
        const std::string starter = answer.text;
        try {
            answer.text = read_file((folder / answer.file).string());
        } catch (const UsageError& error) {
            return no_points(exercise, error.what());
        }
        if (answer.text != starter) return grade_answer(exercise, answer, conditions);
    }
    return grade_answer(exercise, answers.front(), conditions);
}

}  // namespace

ExitCode write_exercise(const std::string& name, const std::string& folder,
                        const std::optional<std::string>& language, Streams& streams) {
    const Exercise& exercise = exercise_named(name);
    const Answer starter = starter_in(exercise, language);
    const std::filesystem::path place(folder);
    std::error_code ignored;
    if (folder.empty() || (is_taken(place) && !std::filesystem::is_directory(place, ignored)))
        throw UsageError(fmt::format("--exercise: '{}' is not a folder", folder));
    for (const Answer& each : starters_of(exercise))
        if (is_taken(place / each.file))
            throw UsageError(fmt::format("{} already exists; move it away or name another folder",
                                         (place / each.file).string()));

    const auto write = [&](const std::string& file, std::string_view text) {
        const bool is_kept = is_taken(place / file);
        if (!is_kept) write_file(std::filesystem::absolute(place / file), text);
        streams.out.print(fmt::format("{:<12}{}\n", is_kept ? "kept" : "written",
                                      scenarios::printable((place / file).string())));
    };
    write(sheet_file(exercise), task_sheet(exercise, starter));
    write(starter.file, starter.text);
    if (starter.language != nullptr) {
        const std::string client = client_file(*starter.language);
        write(client, exercises::code_file(client));
    }
    if (exercise.script) write("redeliver.d.ts", script::type_declarations());
    streams.out.print(
        fmt::format("Read {}, and then edit {}.\n", sheet_file(exercise), starter.file));
    return ExitCode::as_expected;
}

ExitCode grade(const GradeOptions& options, Streams& streams) try {
    for (const std::string& folder : options.folders)
        if (std::error_code ignored; !std::filesystem::is_directory(folder, ignored))
            throw UsageError(
                fmt::format("'{}' is not a folder; name one folder for each student", folder));
    const std::vector<const Exercise*> chosen = exercises_to_grade(options);
    if (options.csv) {
        std::error_code ignored;
        if (options.csv->empty() || std::filesystem::is_directory(*options.csv, ignored))
            throw UsageError(fmt::format("--csv: '{}' is not a file name", *options.csv));
        try_folder(std::filesystem::absolute(*options.csv).parent_path());
    }

    const Interruption interruption;
    exercises::Conditions conditions{.seed = options.seed,
                                     .time_limit = std::chrono::seconds(options.seconds),
                                     .attend = Interruption::check};
    std::vector<exercises::Student> students;
    bool has_reasons = false;
    try {
        for (const Exercise* const exercise : chosen)
            add_sandboxes(*exercise, options.folders, conditions);
        for (const std::string& folder : options.folders) {
            exercises::Student student{.folder = folder};
            for (const Exercise* const exercise : chosen)
                student.marks.push_back(grade_folder(folder, *exercise, conditions));
            Interruption::check();
            const std::string reasons = reason_lines(student, streams.look);
            has_reasons = has_reasons || !reasons.empty();
            streams.out.print(reasons);
            streams.out.flush();
            students.push_back(std::move(student));
        }
    } catch (const explore::Interrupted&) {
        streams.err.print(fmt::format("redeliver: interrupted after {} of {}\n", students.size(),
                                      reports::counted(options.folders.size(), "folder")));
        streams.err.flush();
    }
    if (!students.empty()) {
        streams.out.print((has_reasons ? "\n" : "") + class_table(students, streams.look));
        streams.out.flush();
        if (options.csv) write_file(std::filesystem::absolute(*options.csv), class_csv(students));
    }
    return Interruption::has_come() ? Interruption::exit_code() : ExitCode::as_expected;
} catch (const tester::NotTestable& error) {
    throw UsageError(error.what());
}

}  // namespace redeliver::cli
