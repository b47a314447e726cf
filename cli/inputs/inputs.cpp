#include "cli/inputs/inputs.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <map>
#include <memory>
#include <set>
#include <system_error>

#include "cli/inputs/story_search.h"
#include "cli/inputs/suite_files.h"
#include "cli/io/errors.h"
#include "cli/io/files.h"
#include "cli/syntax/program.h"
#include "explore/shrink/shrink.h"
#include "explore/trial/judgement.h"
#include "reports/text/words.h"
#include "scenarios/catalog/catalog.h"
#include "scenarios/format/codec.h"
#include "scenarios/format/script_files.h"
#include "scenarios/format/setting_list.h"
#include "scenarios/json/nearest.h"
#include "scenarios/json/printable.h"

namespace redeliver::cli {

namespace {

using scenarios::Scenario;

Scenario named_story(const std::string& name) {
    if (auto story = scenarios::find_story(name)) return *std::move(story);
    if (name == "script")
        throw UsageError(
            fmt::format("'script' is a system; '{} init script' writes one", program_name()));
    if (scenarios::find_system(name) != nullptr)
        throw UsageError(
            fmt::format("'{0}' is a system; name one of its stories ({1} list {0} shows them)",
                        name, program_name()));
    std::error_code none;
    for (const std::string& file : {name + ".json", name + ".jsonc", name + ".js"})
        if (std::filesystem::exists(file, none))
            throw UsageError(
                fmt::format("there is no story '{}'; to use the file, write {}", name, file));
    const std::string_view near = scenarios::json::nearest(name, scenarios::story_names());
    // A word of a name is a subject. A name that lacks its last letters is a typing mistake.
    constexpr std::size_t mistyped_letters = 2;
    if (near.empty() || scenarios::json::edit_distance(name, near) > mistyped_letters)
        if (const auto found = stories_about(name, scenarios::all_stories()); !found.empty())
            throw UsageError(fmt::format(
                "there is no story '{}'; to see {} about it, such as '{}', use: {} list {}", name,
                reports::counted(found.size(), "story", "stories"), found.front().name,
                program_name(), reports::shell_word(name)));
    const std::string advice = near.empty() ? "" : fmt::format("; the nearest is '{}'", near);
    throw UsageError(fmt::format(
        "there is no story '{}'{} (see '{} list'; a file name must contain a / or end in .json)",
        name, advice, program_name()));
}

/// Bytes that the machine can still give; nothing where it does not say.
std::optional<std::uint64_t> free_memory() {
    std::ifstream info("/proc/meminfo");
    std::string name;
    std::uint64_t kilobytes = 0;
    std::string unit;
    while (info >> name >> kilobytes && std::getline(info, unit))
        if (name == "MemAvailable:") return kilobytes * 1024;
    return {};
}

/// Whoever asks for too many messages is told at once, and not by a kernel that is out of memory.
void refuse_what_does_not_fit(const std::string& argument, const Scenario& story) {
    constexpr std::uint64_t certainly_fit = 1'000'000;
    constexpr std::uint64_t bytes_each = 180;  // A little less than `long` keeps.
    constexpr double gigabyte = 1e9;
    const std::uint64_t messages = message_count(story.workload);
    if (messages <= certainly_fit) return;
    const auto free = free_memory();
    if (!free || messages * bytes_each <= *free) return;
    throw UsageError(fmt::format(
        "{}: {} messages need at least {:.0f} GB of memory, but only {:.0f} GB are free", argument,
        messages, static_cast<double>(messages * bytes_each) / gigabyte,
        static_cast<double>(*free) / gigabyte));
}

/// Says what it skips. Throws UsageError if the folder has no story.
SuiteFiles suite_of(const std::string& folder, Output& err) {
    SuiteFiles files = suite_files_in(folder);
    for (const std::string& file : files.skipped)
        err.print("redeliver: skipped " + scenarios::printable(file) + "\n");
    err.flush();
    if (files.direct.empty() && files.found.empty())
        throw UsageError(folder + ": this folder has no .json file, and no story in a subfolder");
    return files;
}

/// The same for all paths that lead to one file.
std::filesystem::path real_path(const std::string& file) {
    std::error_code ignored;
    return std::filesystem::weakly_canonical(file, ignored);
}

Selected selected(const std::string& argument, const std::vector<std::string>& settings) {
    Input input = read_input(argument);
    if (auto* const recorded = std::get_if<scenarios::Case>(&input)) {
        scenarios::apply_settings(*recorded, settings);
        return selected_case(argument, std::move(*recorded));
    }
    Selected story{argument, std::get<Scenario>(std::move(input))};
    scenarios::apply_settings(story.scenario, settings);
    refuse_what_does_not_fit(argument, story.scenario);
    return story;
}

/// A file's repair is a file beside it, or else another one that was named, as it is without any
/// settings: so are the repairs of the catalogue.
void find_repairs(std::vector<Selected>& stories) {
    const auto folder_of = [](const Selected& story) {
        return std::filesystem::path(story.argument).parent_path().lexically_normal();
    };
    for (Selected& mistake : stories) {
        if (!mistake.scenario.repaired_by) continue;
        const Selected* repaired = nullptr;
        for (const Selected& other : stories) {
            const bool is_it = is_file(other.argument) && !other.seed &&
                               other.scenario.name == mistake.scenario.repaired_by->scenario;
            if (is_it && (repaired == nullptr || folder_of(other) == folder_of(mistake)))
                repaired = &other;
        }
        if (repaired == nullptr) continue;
        mistake.scenario.repaired_by->found =
            std::make_shared<const Scenario>(std::get<Scenario>(read_input(repaired->argument)));
    }
}

/// The first system that takes these settings. If none does, the first of all, which then says why.
const scenarios::SystemKind& system_with(const std::vector<std::string>& settings) {
    for (const scenarios::SystemKind* const system : scenarios::listed_systems()) {
        Scenario story = system->story().value_or(Scenario());
        try {
            scenarios::apply_settings(story, settings);
            return *system;
        } catch (const scenarios::BadInput&) {
            continue;
        }
    }
    return *scenarios::listed_systems().front();
}

void name_folders(std::vector<Selected>& stories) {
    std::multiset<std::string> names;
    for (const Selected& story : stories) names.insert(story.scenario.name);
    std::set<std::string> taken(names.begin(), names.end());
    std::map<std::string, std::size_t> last;
    for (Selected& story : stories) {
        const std::string& name = story.scenario.name;
        story.folder = name;
        story.shares_name = names.count(name) > 1;
        if (++last[name] == 1) continue;
        while (!taken.insert(fmt::format("{}-{}", name, last[name])).second) ++last[name];
        story.folder = fmt::format("{}-{}", name, last[name]);
    }
}

/// Checks and completes the stories of one command.
std::vector<Selected> completed(std::vector<Selected> stories) {
    for (const Selected& each : stories)
        if (!is_plain_name(each.scenario.name))
            throw UsageError(fmt::format("{}: found the name '{}', allowed are a-z, 0-9 and -",
                                         each.argument, each.scenario.name));
    find_repairs(stories);
    name_folders(stories);
    return stories;
}

}  // namespace

bool is_file(std::string_view argument) {
    return argument.find('/') != std::string_view::npos || argument.ends_with(".json") ||
           argument.ends_with(".jsonc") || scenarios::json::is_script_file(argument);
}

bool is_folder(const std::string& argument) {
    std::error_code none;
    return std::ranges::count(scenarios::story_names(), argument) == 0 &&
           std::filesystem::is_directory(argument, none);
}

Input read_input(const std::string& argument) {
    if (!is_file(argument)) return named_story(argument);
    const std::filesystem::path folder = std::filesystem::path(argument).parent_path();
    const auto table = [&](const std::string& path) { return read_file((folder / path).string()); };
    return scenarios::read_story_or_case(read_file(argument), argument, table);
}

Selected selected_case(const std::string& argument, scenarios::Case recorded) {
    const std::uint64_t seed = recorded.seed;
    const bool breaks_in_all = explore::strikes_always(recorded.scenario);
    Scenario trial = explore::standing_alone(std::move(recorded)).scenario;
    // What breaks in some seeds need not break in this one.
    if (!breaks_in_all) trial.expect.breaks.clear();
    return {argument, std::move(trial), seed};
}

std::vector<Selected> select_stories(const std::vector<std::string>& arguments,
                                     const std::vector<std::string>& settings, Output& err,
                                     Takes takes) {
    std::vector<Selected> stories;
    std::vector<std::string> found;
    const auto select_all = [&](const std::vector<std::string_view>& names) {
        for (const std::string_view name : names)
            if (name != measuring_story) stories.push_back(selected(std::string(name), settings));
    };
    for (const std::string& argument : arguments) {
        const scenarios::SystemKind* const system = scenarios::find_system(argument);
        if (is_folder(argument)) {
            const SuiteFiles files = suite_of(argument, err);
            for (const std::string& file : files.direct)
                stories.push_back(selected(file, settings));
            found.insert(found.end(), files.found.begin(), files.found.end());
        } else if (system != nullptr && takes == Takes::systems) {
            select_all(scenarios::story_names(*system));
        } else {
            stories.push_back(selected(argument, settings));
        }
    }
    // These come last, so that a story in a subfolder never takes the name of one that was named.
    // `run stories stories/payments` must not run any of them twice.
    std::set<std::filesystem::path> files;
    for (const Selected& story : stories)
        if (is_file(story.argument)) files.insert(real_path(story.argument));
    for (const std::string& file : found)
        if (files.insert(real_path(file)).second) stories.push_back(selected(file, settings));
    if (arguments.empty())
        select_all(settings.empty() ? scenarios::story_names()
                                    : scenarios::story_names(system_with(settings)));
    return completed(std::move(stories));
}

void refuse_case(const Selected& story) {
    if (story.seed)
        throw UsageError(fmt::format("{0} is a case, not a story; use {1} replay {0}",
                                     story.argument, program_name()));
}

Selected select_story(const std::string& argument, const std::vector<std::string>& settings) {
    if (is_folder(argument))
        throw UsageError(fmt::format("{} is a folder; this command needs one story", argument));
    Selected story = std::move(completed({selected(argument, settings)}).front());
    refuse_case(story);
    return story;
}

std::vector<std::string> ignored_key_notes(const Selected& story,
                                           const std::vector<std::string>& settings) {
    // A case has every key of each message, although its user has written none of them.
    if (story.seed || (!is_file(story.argument) && settings.empty())) return {};
    std::vector<std::string> notes = system_of(story.scenario).ignored_keys(story.scenario);
    for (std::string& key : notes) key += " is ignored: it changes nothing in this story";
    return notes;
}

}  // namespace redeliver::cli
