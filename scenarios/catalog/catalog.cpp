#include "scenarios/catalog/catalog.h"

#include <algorithm>
#include <iterator>

#include "scenarios/format/codec.h"
#include "scenarios/story/embedded.h"
#include "scenarios/story/system_kind.h"
#include "sim/ensure.h"

namespace redeliver::scenarios {

namespace {

Scenario read(const EmbeddedFile& file) {
    const std::string file_name = std::string(file.name) + ".json";
    Scenario scenario = read_scenario(file.text, file_name);
    sim::ensure(scenario.name == file.name, "a story is named as its file");
    return scenario;
}

}  // namespace

std::vector<std::string_view> story_names(const SystemKind& system) {
    std::vector<std::string_view> all;
    if (system.story()) all.push_back(system.name());
    for (const EmbeddedFile& file : system.stories()) all.push_back(file.name);
    return all;
}

std::vector<std::string_view> story_names() {
    std::vector<std::string_view> all;
    for (const SystemKind* const system : listed_systems())
        std::ranges::copy(story_names(*system), std::back_inserter(all));
    return all;
}

std::optional<Scenario> find_story(std::string_view name) {
    if (const SystemKind* const kind = find_system(name)) return kind->story();
    std::vector<const SystemKind*> systems = listed_systems();
    systems.insert(systems.end(), built_in_systems().begin(), built_in_systems().end());
    for (const SystemKind* const system : systems)
        for (const EmbeddedFile& file : system->stories())
            if (file.name == name) return read(file);
    return {};
}

std::optional<std::string> find_story_text(std::string_view name) {
    for (const SystemKind* const system : built_in_systems())
        for (const EmbeddedFile& file : system->stories())
            if (file.name == name) return std::string(file.text);
    const std::optional<Scenario> story = find_story(name);
    if (!story) return {};
    return write_scenario(*story);
}

std::optional<Scenario> find_repair(const Twin& twin) {
    if (twin.found) return *twin.found;
    return find_story(twin.scenario);
}

std::vector<Scenario> all_stories(const SystemKind& system) {
    std::vector<Scenario> stories;
    for (const std::string_view name : story_names(system))
        stories.push_back(find_story(name).value());
    return stories;
}

std::vector<Scenario> all_stories() {
    std::vector<Scenario> stories;
    for (const std::string_view name : story_names()) stories.push_back(find_story(name).value());
    return stories;
}

}  // namespace redeliver::scenarios
