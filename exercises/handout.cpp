#include "exercises/handout.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "exercises/story_check.h"
#include "reports/text/words.h"
#include "scenarios/catalog/settings.h"
#include "scenarios/format/codec.h"
#include "sim/ensure.h"

namespace redeliver::exercises {

namespace {

std::string script_instructions(const Exercise& exercise, const Answer& starter) {
    return fmt::format(
        "Edit `{0}`, and run:\n\n"
        "    {1}\n\n"
        "The grader takes only the handlers and their helpers from your file. It supplies its own "
        "messages, tables, services, faults and promises, and counts no `note`.\n",
        starter.file, proof_command(exercise, starter));
}

std::string proof_instructions(const Exercise& exercise, const Answer& starter) {
    return fmt::format(
        "Open this exercise in the course's playground. Move, add and change steps until Prove "
        "passes, and save the story as `{0}`. Or edit that file, and run:\n\n"
        "    {1}\n\n"
        "The grader takes only `{2}` from your file, and runs the proof with its own tables, "
        "messages and promises.\n",
        starter.file, proof_command(exercise, starter), fmt::join(exercise.may_change, "` and `"));
}

std::string story_instructions(const Exercise& exercise, const Answer& starter) {
    if (exercise.grading.find("prove") != nullptr) return proof_instructions(exercise, starter);
    std::string text = fmt::format(
        "Edit `{0}`. To see what happens, run:\n\n"
        "    redeliver run {0} --no-hints\n"
        "    redeliver replay {0} --seed 1\n\n"
        "The grader takes only these settings from your file, and needs all of them. It uses its "
        "own messages, faults and promises, so a story that passes here may still lose points. "
        "Add faults to test your design.\n\n"
        "| setting | allowed |\n| --- | --- |\n",
        starter.file);
    const scenarios::Scenario story = scenarios::read_scenario(starter.text, starter.file);
    for (const std::string& path : exercise.may_change) {
        const scenarios::Setting* const setting = scenarios::find_setting(story, path);
        sim::ensure(setting != nullptr, "an exercise lets students change settings that exist");
        text += fmt::format("| `{}` | {} |\n", path, setting->allowed);
    }
    const auto* const kind = setting_in(*exercise.story, "kind");
    return text + fmt::format("\n`redeliver list {} --settings` explains them.\n",
                              kind == nullptr ? "chat" : kind->text);
}

std::string worker_instructions(const Exercise& exercise, const Answer& starter) {
    const auto option = [&](std::string_view key) {
        return reports::shell_word(exercise.grading.find(key)->text);
    };
    return fmt::format(
        "Edit `{0}`. The grader takes only this file, and uses its own `{1}`. You need no Redis "
        "and no packages. To test your worker, run:\n\n"
        "    redeliver test --first --restart --message {2} --effects-in {3} -- {4} {0} "
        "'{{name}}'\n\n"
        "If its connection to Redis breaks, your worker may exit. It is then restarted.\n",
        starter.file, client_file(*starter.language), option("message"), option("effects_in"),
        starter.language->interpreter);
}

}  // namespace

std::vector<Answer> starters_of(const Exercise& exercise) {
    if (exercise.story)
        return {{.file = exercise.name + ".json", .text = scenarios::json::print(*exercise.story)}};
    if (exercise.script)
        return {{.file = exercise.name + ".js", .text = std::string(exercise.script->starter)}};
    std::vector<Answer> starters;
    for (const Language& language : languages()) {
        const std::string file = exercise.name + std::string(language.ending);
        starters.push_back(
            {.file = file, .text = std::string(code_file(file)), .language = &language});
    }
    return starters;
}

std::vector<std::string> task_of(const Exercise& exercise) {
    std::vector<std::string> task = exercise.task;
    if (const auto* const needed = exercise.grading.find("needs_steps"))
        for (const auto& step : needed->children)
            task.push_back(fmt::format(
                "You may move the step '{}', but an answer without it gets no points.", step.text));
    return task;
}

std::string proof_command(const Exercise& exercise, const Answer& starter) {
    std::string command = fmt::format("redeliver explore {} --no-hints", starter.file);
    for (const scenarios::FaultVariant kind : faults_to_prove(exercise.grading))
        command += fmt::format(" --only {}", scenarios::info_of(kind).name);
    return command;
}

std::string sheet_file(const Exercise& exercise) { return exercise.name + ".md"; }

std::string task_sheet(const Exercise& exercise, const Answer& starter) {
    std::string text = fmt::format("# {}\n\n", exercise.title);
    for (const std::string& paragraph : task_of(exercise)) text += paragraph + "\n\n";
    text += "## Points\n\n| part | points | what must be true |\n| --- | --- | --- |\n";
    for (const Part& part : exercise.parts)
        text += fmt::format("| {} | {} | {} |\n", part.name, part.points, part.text);
    if (exercise.keeps)
        text += fmt::format("\nThis is true now. If you break it, you get no points: *{}*\n",
                            exercise.keeps->text);
    return text + "\n## What to do\n\n" +
           (exercise.script  ? script_instructions(exercise, starter)
            : exercise.story ? story_instructions(exercise, starter)
                             : worker_instructions(exercise, starter));
}

std::string client_file(const Language& language) {
    return "client" + std::string(language.ending);
}

}  // namespace redeliver::exercises
