#include "cli/inputs.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <map>
#include <memory>
#include <set>
#include <system_error>

#include "cli/errors.h"
#include "cli/files.h"
#include "cli/program.h"
#include "cli/story_search.h"
#include "explore/shrink/shrink.h"
#include "explore/trial/judgement.h"
#include "reports/text/words.h"
#include "scenarios/catalog/catalog.h"
#include "scenarios/format/codec.h"
#include "scenarios/format/setting_list.h"
#include "scenarios/json/nearest.h"

namespace redeliver::cli {

namespace {

using scenarios::Scenario;

Scenario named_story(const std::string& name) {
    if (auto story = scenarios::find_story(name)) return *std::move(story);
    if (scenarios::find_system(name) != nullptr)
        throw UsageError(
            fmt::format("'{0}' is a system; name one of its stories ({1} list {0} shows them)",
                        name, program_name()));
    std::error_code none;
    if (std::filesystem::exists(name + ".json", none))
        throw UsageError(
            fmt::format("there is no story '{}'; to use the file, write {}.json", name, name));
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

/// The files that a folder stands for, in the order of their names; any other argument as it is.
std::vector<std::string> files_of(const std::string& argument) {
    if (!is_folder(argument)) return {argument};
    std::vector<std::string> files;
    std::error_code failure;
    for (std::filesystem::directory_iterator each(argument, failure), end; !failure && each != end;
         each.increment(failure)) {
        const std::string name = each->path().filename().string();
        std::error_code none;
        if (name.ends_with(".json") && !name.starts_with('.') && !each->is_directory(none))
            files.push_back((std::filesystem::path(argument) / name).string());
    }
    if (failure) throw UsageError(fmt::format("cannot read {}: {}", argument, failure.message()));
    if (files.empty()) throw UsageError(fmt::format("{}: this folder has no .json file", argument));
    std::ranges::sort(files);
    return files;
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
    std::set<std::string> taken;
    for (const Selected& story : stories) taken.insert(story.scenario.name);
    std::map<std::string, std::size_t> last;
    for (Selected& story : stories) {
        const std::string& name = story.scenario.name;
        story.folder = name;
        if (++last[name] == 1) continue;
        while (!taken.insert(fmt::format("{}-{}", name, last[name])).second) ++last[name];
        story.folder = fmt::format("{}-{}", name, last[name]);
    }
}

}  // namespace

bool is_file(std::string_view argument) {
    return argument.find('/') != std::string_view::npos || argument.ends_with(".json");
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
    const bool breaks_in_all = strikes_always(recorded.scenario);
    Scenario trial = standing_alone(std::move(recorded)).scenario;
    // What breaks in some seeds need not break in this one.
    if (!breaks_in_all) trial.expect.breaks.clear();
    return {argument, std::move(trial), seed};
}

std::vector<Selected> select_stories(const std::vector<std::string>& arguments,
                                     const std::vector<std::string>& settings, Takes takes) {
    std::vector<Selected> stories;
    const auto select_all = [&](const std::vector<std::string_view>& names) {
        for (const std::string_view name : names)
            if (name != measuring_story) stories.push_back(selected(std::string(name), settings));
    };
    for (const std::string& argument : arguments) {
        const scenarios::SystemKind* const system = scenarios::find_system(argument);
        if (system != nullptr && !is_folder(argument) && takes == Takes::systems) {
            select_all(scenarios::story_names(*system));
            continue;
        }
        for (const std::string& file : files_of(argument))
            stories.push_back(selected(file, settings));
    }
    if (arguments.empty())
        select_all(settings.empty() ? scenarios::story_names()
                                    : scenarios::story_names(system_with(settings)));
    for (const Selected& each : stories)
        if (!is_plain_name(each.scenario.name))
            throw UsageError(fmt::format("{}: found the name '{}', allowed are a-z, 0-9 and -",
                                         each.argument, each.scenario.name));
    find_repairs(stories);
    name_folders(stories);
    return stories;
}

void refuse_case(const Selected& story) {
    if (story.seed)
        throw UsageError(fmt::format("{0} is a case, not a story; use {1} replay {0}",
                                     story.argument, program_name()));
}

Selected select_story(const std::string& argument, const std::vector<std::string>& settings) {
    if (is_folder(argument))
        throw UsageError(fmt::format("{} is a folder; this command needs one story", argument));
    Selected story = std::move(select_stories({argument}, settings, Takes::stories).front());
    refuse_case(story);
    return story;
}

}  // namespace redeliver::cli
