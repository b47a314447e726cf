// Reloaders are edited in the text of the shell command, so that one rule covers both
// `uvicorn app --reload` and `sh -c 'migrate && uvicorn app --reload'`.

#include "tester/setup/compose/reloaders.h"

#include <algorithm>
#include <array>
#include <set>
#include <span>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/ascii.h"

namespace redeliver::tester::compose {
namespace {

/// Views into the command's text, without their quotes.
using ShellWords = std::span<const std::string_view>;

/// Replaces a part of the command's text.
struct Replacement {
    std::string_view old;
    std::string text = {};
};

struct Reloader {
    std::string_view program;
    /// A word that must come after the program.
    std::string_view subcommand = {};
    /// The flags that turn the reloader on, with blanks between them.
    std::string_view on = {};
    /// The flag that turns it off, if the subcommand may reload without being asked.
    std::string_view off = {};
    /// The flags after the name of a script belong to that script.
    bool runs_script = false;
};

constexpr std::array known_reloaders = {
    Reloader{.program = "manage.py", .subcommand = "runserver", .off = "--noreload"},
    Reloader{.program = "manage.py", .subcommand = "runserver_plus", .off = "--noreload"},
    Reloader{.program = "django-admin", .subcommand = "runserver", .off = "--noreload"},
    Reloader{.program = "django", .subcommand = "runserver", .off = "--noreload"},
    Reloader{.program = "flask", .subcommand = "run", .on = "--reload", .off = "--no-reload"},
    Reloader{.program = "fastapi", .subcommand = "dev", .on = "--reload", .off = "--no-reload"},
    Reloader{.program = "fastapi", .subcommand = "run", .on = "--reload"},
    Reloader{.program = "uvicorn", .on = "--reload"},
    Reloader{.program = "gunicorn", .on = "--reload"},
    Reloader{.program = "hypercorn", .on = "--reload"},
    Reloader{.program = "granian", .on = "--reload"},
    Reloader{.program = "sanic", .on = "--reload --auto-reload -r"},
    Reloader{.program = "nest", .subcommand = "start", .on = "--watch -w"},
    Reloader{.program = "node",
             .on = "--watch --watch-path --watch-preserve-output",
             .runs_script = true},
    Reloader{.program = "tsx", .on = "--watch", .runs_script = true},
    Reloader{.program = "bun", .on = "--watch --hot", .runs_script = true}};

/// The words of each simple command, also of those in a quoted script.
std::vector<std::vector<std::string_view>> simple_commands_in(std::string_view text) {
    std::vector<std::vector<std::string_view>> commands(1);
    for (std::size_t start = 0; start < text.size();) {
        const std::size_t end = std::min(text.find_first_of(" \t\n'\"\\;&|()", start), text.size());
        if (end > start) commands.back().push_back(text.substr(start, end - start));
        const std::string_view rest = text.substr(end);
        if (rest.substr(0, 1).find_first_of("\n;&|") == 0) commands.emplace_back();
        start = end + (rest.starts_with("\\\n") ? 2 : 1);
    }
    return commands;
}

std::string_view program_in(std::string_view word) { return word.substr(word.rfind('/') + 1); }

/// The text from the start of one word up to the start of a later one.
std::string_view text_between(std::string_view first, std::string_view next) {
    return {first.begin(), next.begin()};
}

bool has_no_quote(std::string_view text) {
    return text.find_first_of("'\"") == std::string_view::npos;
}

/// `words` start with the reloader's program.
std::vector<Replacement> flag_changes(const Reloader& reloader, ShellWords words) {
    const auto subcommand = std::ranges::find(words, reloader.subcommand);
    if (!reloader.subcommand.empty() && subcommand == words.end()) return {};
    std::vector<Replacement> changes;
    if (!reloader.off.empty() && std::ranges::count(words, reloader.off) == 0)
        changes.push_back({*subcommand, fmt::format("{} {}", *subcommand, reloader.off)});
    const std::vector<std::string> flags = fields_of(reloader.on, " ");
    for (std::size_t i = 1; i < words.size(); ++i) {
        const std::string_view word = words[i];
        if (reloader.runs_script && !word.starts_with('-') && word != "run") break;
        // A flag with a separate value cannot go alone.
        if (word == "--watch-path" || word == "--watch-path=") return {};
        const char* const blank = word.data() - 1;
        if (std::ranges::count(flags, word.substr(0, word.find('='))) > 0 && *blank == ' ')
            changes.push_back({{blank, word.size() + 1}});
    }
    return changes;
}

/// For the programs that run another one, such as `nodemon app.js`. The program is `words[at]`.
std::vector<Replacement> wrapper_changes(ShellWords words, std::size_t at) {
    const std::string_view program = program_in(words[at]);
    const std::string_view before = at == 0 ? "" : words[at - 1];
    const ShellWords rest = words.subspan(at + 1);
    const auto is_flag = [](std::string_view word) { return word.starts_with('-'); };
    if (program == "tsx" && rest.size() > 1 && rest[0] == "watch" && !is_flag(rest[1]) &&
        has_no_quote(text_between(rest[0], rest[1])))
        return {{text_between(rest[0], rest[1])}};
    const bool is_program = before.empty() || before == "-c" || before == "exec";
    if (program == "watchmedo" && is_program && !rest.empty() && rest[0] == "auto-restart")
        if (const auto dashes = std::ranges::find(rest, "--");
            rest.end() - dashes > 1 && has_no_quote(text_between(dashes[0], dashes[1])))
            return {{text_between(words[at], dashes[1])}};
    // nodemon takes its own flags anywhere, and runs other types of file with other programs.
    if (program != "nodemon" || rest.empty() || std::ranges::any_of(rest, is_flag) ||
        !(rest[0].ends_with(".js") || rest[0].ends_with(".mjs") || rest[0].ends_with(".cjs")))
        return {};
    if (before == "npx") return {{text_between(before, words[at])}, {words[at], "node"}};
    if (is_program) return {{words[at], "node"}};
    return {};
}

/// Empty if the program at `words[at]` has no reloader that can be turned off.
std::vector<Replacement> changes_at(ShellWords words, std::size_t at) {
    for (const Reloader& reloader : known_reloaders)
        if (reloader.program == program_in(words[at]))
            if (auto changes = flag_changes(reloader, words.subspan(at)); !changes.empty())
                return changes;
    return wrapper_changes(words, at);
}

/// `watchfiles --filter python 'celery worker' src` gives `celery worker`.
std::optional<std::vector<Text>> watched_process(const std::vector<Text>& process) {
    const std::size_t target = process.size() > 1 && process[1].value() == "--filter" ? 3 : 1;
    // A target without a blank may be a Python function.
    if (process.size() <= target || program_in(process[0].value()) != "watchfiles" ||
        !process[target].has_any_of(" "))
        return {};
    return process[target].split(Text::Escapes::shell);
}

bool is_reload_variable(std::string_view assignment) {
    const std::size_t equals = assignment.find('=');
    return equals != std::string_view::npos &&
           turns_on_reloader(assignment.substr(0, equals), assignment.substr(equals + 1));
}

bool still_reloads(const std::string& command) {
    constexpr std::array signs = {"--reload",   "--watch",   "--watch-path", "nodemon",
                                  "watchfiles", "watchmedo", "ts-node-dev"};
    std::string_view before;
    for (const auto& words : simple_commands_in(command))
        for (const std::string_view word : words) {
            if (std::ranges::count(signs, program_in(word.substr(0, word.find('=')))) > 0 ||
                (word == "watch" && (before == "tsx" || before == "dotnet" || before == "cargo")) ||
                (word == "--dev" && command.contains("sanic")) || is_reload_variable(word) ||
                (program_in(word) == "air" && word.data() == words.front().data()))
                return true;
            before = program_in(word);
        }
    return false;
}

}  // namespace

bool turns_on_reloader(std::string_view variable, std::string_view value) {
    constexpr std::array names = {"UVICORN_RELOAD", "GRANIAN_RELOAD", "SANIC_AUTO_RELOAD"};
    constexpr std::array yes = {"1", "true", "yes", "on"};
    return std::ranges::contains(names, variable) &&
           std::ranges::contains(yes, sim::lower_case(value));
}

Command without_reloaders(const std::vector<Text>& process) {
    constexpr std::size_t most_words = 200;
    std::set<std::string_view> programs;
    const std::optional<std::vector<Text>> watched = watched_process(process);
    if (watched) programs.insert("watchfiles");
    std::vector<std::string> quoted;
    for (const Text& word : watched.value_or(process)) quoted.push_back(word.word());
    const std::string original = fmt::to_string(fmt::join(quoted, " "));

    std::vector<Replacement> all;
    for (const auto& words : simple_commands_in(original))
        for (std::size_t at = 0; at < std::min(words.size(), most_words); ++at)
            for (Replacement& change : changes_at(words, at)) {
                programs.insert(program_in(words[at]));
                all.push_back(std::move(change));
            }
    std::ranges::stable_sort(all, {}, [](const Replacement& each) { return each.old.data(); });
    Command command;
    std::size_t done = 0;
    for (const Replacement& change : all)
        if (const auto at = static_cast<std::size_t>(change.old.data() - original.data());
            at >= done) {
            command.text += original.substr(done, at - done) + change.text;
            done = at + change.old.size();
        }
    command.text += original.substr(done);

    if (!programs.empty())
        command.checks.push_back(fmt::format(
            "The reloader of {} is turned off here, because it slows the test and hides crashes.",
            fmt::join(programs, " and ")));
    if (still_reloads(command.text))
        command.checks.emplace_back(
            "Turn off its reloader, which slows the test and hides crashes.");
    return command;
}

}  // namespace redeliver::tester::compose
