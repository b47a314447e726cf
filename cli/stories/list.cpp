#include "cli/stories/list.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <set>
#include <string>
#include <vector>

#include <fmt/ranges.h>
#include "cli/inputs/story_search.h"
#include "cli/io/errors.h"
#include "cli/syntax/program.h"
#include "explore/search/variants.h"
#include "properties/checking/property.h"
#include "reports/text/paragraph.h"
#include "reports/text/text_width.h"
#include "reports/text/words.h"
#include "reports/trial/documents.h"
#include "scenarios/catalog/catalog.h"
#include "scenarios/catalog/settings.h"
#include "scenarios/json/nearest.h"
#include "scenarios/json/printable.h"
#include "scenarios/story/fault_kinds.h"
#include "scenarios/story/system_kind.h"

namespace redeliver::cli {

namespace {

using reports::Entry;

using Systems = std::vector<const scenarios::SystemKind*>;

/// The one that is named, or all.
Systems systems_of(const ListOptions& options) {
    const Systems& all = scenarios::listed_systems();
    if (options.system.empty()) return all;
    std::vector<std::string_view> names;
    for (const auto* const system : all) {
        if (system->name() == options.system) return {system};
        names.push_back(system->name());
    }
    throw UsageError(fmt::format("there is no system '{}'{}",
                                 scenarios::printable(options.system, 60),
                                 scenarios::json::advice(options.system, names)));
}

scenarios::Scenario default_story(const scenarios::SystemKind& system) {
    return system.story().value_or(scenarios::Scenario());
}

std::vector<properties::PromiseInfo> listed_promises(const Systems& systems) {
    std::vector<properties::PromiseInfo> all;
    for (const auto* const system : systems)
        std::ranges::copy(system->promises(), std::back_inserter(all));
    return all;
}

std::vector<Entry> path_entries(const Systems& systems) {
    std::vector<Entry> entries;
    for (const auto* const system : systems)
        for (const properties::RarePathInfo& info : system->rare_paths())
            entries.push_back({info.name, info.meaning});
    return entries;
}

std::vector<scenarios::Setting> listed_settings(const Systems& systems) {
    std::vector<scenarios::Setting> all;
    for (const auto* const system : systems)
        std::ranges::copy(system->settings(default_story(*system)), std::back_inserter(all));
    return all;
}

/// Those that have a target in one of the systems.
std::vector<scenarios::FaultInfo> listed_faults(const Systems& systems) {
    std::vector<scenarios::Member> members;
    for (const auto* const system : systems)
        std::ranges::copy(system->members(default_story(*system)), std::back_inserter(members));
    std::vector<scenarios::FaultInfo> faults;
    std::ranges::copy_if(
        scenarios::fault_kinds(), std::back_inserter(faults),
        [&](const auto& info) { return scenarios::can_strike(info.kind, members); });
    return faults;
}

/// With what is drawn, and the story that shows it where there is one.
std::string sentence_of(const scenarios::FaultInfo& info) {
    std::string sentence(info.sentence);
    if (info.parameters != "none") sentence += fmt::format(" ({})", info.parameters);
    if (scenarios::user_systems().empty() && !info.story.empty())
        sentence += fmt::format("; see {}", info.story);
    return sentence;
}

std::string entries_text(const std::vector<Entry>& entries, const reports::Look& look) {
    std::size_t width = 0;
    for (const Entry& entry : entries) width = std::max(width, reports::display_width(entry.name));
    std::string text;
    for (const Entry& entry : entries)
        text += reports::paragraph(painted(reports::Tone::strong, entry.name, look), entry.name,
                                   width + 2, entry.sentence, look);
    return text;
}

/// The story, and where its mistake is repaired.
std::string sentence_of(const scenarios::Scenario& story) {
    std::string text = story.story;
    if (story.repaired_by) text += " Repaired: " + story.repaired_by->scenario + ".";
    return text;
}

/// Too many stories for one screen: a few names of each system, and how to see the rest.
std::string overview_text(const Systems& systems, const reports::Look& look) {
    constexpr std::size_t examples = 3;
    std::vector<std::string> sentences;
    std::vector<std::string_view> labels;
    for (const auto* const system : systems) {
        std::vector<std::string_view> names = scenarios::story_names(*system);
        const std::size_t count = names.size();
        names.resize(std::min(count, examples));
        labels.insert(labels.end(), {system->name(), ""});
        sentences.push_back(system->summary());
        sentences.push_back(
            count == 0
                ? fmt::format("To start one, run: {} init {}", system->program(), system->name())
                : fmt::format("{}: {}{}", reports::counted(count, "story", "stories"),
                              fmt::join(names, ", "), count > examples ? ", ..." : ""));
    }
    std::vector<Entry> entries;
    for (std::size_t i = 0; i < labels.size(); ++i) entries.push_back({labels[i], sentences[i]});
    return entries_text(entries, look) +
           fmt::format(
               "\n'{0} list {1}' shows all stories of a system, and '{0} run {1}' runs them.\n",
               program_name(), systems.front()->name());
}

[[noreturn]] void refuse_subject(const ListOptions& options) {
    const std::string subject = scenarios::printable(options.subject, 60);
    if (!options.system.empty())
        throw UsageError(fmt::format("no story of {} mentions '{}'; try fewer or other words",
                                     options.system, subject));
    std::vector<std::string_view> names;
    for (const auto* const system : scenarios::listed_systems()) names.push_back(system->name());
    throw UsageError(fmt::format("no story mentions '{}', and there is no such system{}", subject,
                                 scenarios::json::advice(options.subject, names)));
}

void list_stories(const ListOptions& options, const reports::Look& look, Output& out) {
    constexpr std::size_t fit_a_screen = 12;
    const Systems systems = systems_of(options);
    std::vector<scenarios::Scenario> stories;
    for (const auto* const system : systems)
        for (const std::string_view name : scenarios::story_names(*system))
            stories.push_back(scenarios::find_story(name).value());
    if (!options.subject.empty()) {
        stories = stories_about(options.subject, std::move(stories));
        if (stories.empty()) refuse_subject(options);
    }
    if (options.format == Format::json) return out.print(reports::stories_document(stories));
    if (options.system.empty() && options.subject.empty() && stories.size() > fit_a_screen)
        return out.print(overview_text(systems, look));
    std::vector<std::string> sentences;
    for (const scenarios::Scenario& story : stories) sentences.push_back(sentence_of(story));
    std::vector<Entry> entries;
    for (std::size_t i = 0; i < stories.size(); ++i)
        entries.push_back({stories[i].name, sentences[i]});
    out.print(entries_text(entries, look));
}

std::string single_faults_text(const Systems& systems, const reports::Look& look) {
    std::set<scenarios::FaultVariant> kinds;
    for (const auto* const system : systems)
        std::ranges::copy(explore::variants_of(*system), std::inserter(kinds, kinds.end()));
    std::vector<std::string> sentences;
    sentences.reserve(kinds.size());  // The entries refer to them.
    std::vector<Entry> entries;
    for (const scenarios::FaultVariant kind : kinds) {
        const scenarios::VariantInfo& info = scenarios::info_of(kind);
        sentences.push_back(fmt::format("{}: {}", scenarios::text(info.victim), info.says));
        entries.push_back({info.name, sentences.back()});
    }
    return entries_text(entries, look);
}

void list_faults(const ListOptions& options, const reports::Look& look, Output& out) {
    const std::vector<scenarios::FaultInfo> faults = listed_faults(systems_of(options));
    if (options.format == Format::json) return out.print(reports::faults_document(faults));
    std::vector<std::string> sentences;
    for (const scenarios::FaultInfo& info : faults) sentences.push_back(sentence_of(info));
    std::vector<Entry> entries;
    for (std::size_t i = 0; i < sentences.size(); ++i)
        entries.push_back({faults[i].name, sentences[i]});
    out.print("Random faults, for \"faults\": {\"random\": ...} in a story:\n\n" +
              entries_text(entries, look));
    out.print("\nSingle faults, which explore tries at every step; choose them with --only:\n\n" +
              single_faults_text(systems_of(options), look));
}

/// What `text_of` gives for each system, under the system's name if there are several.
std::string by_system(const Systems& systems, const reports::Look& look,
                      std::string (*text_of)(const Systems&, const reports::Look&)) {
    if (systems.size() == 1) return text_of(systems, look);
    std::string text;
    for (const auto* const system : systems) {
        const std::string own = text_of({system}, look);
        if (own.empty()) continue;
        text += fmt::format(
            "{}{}\n\n{}", text.empty() ? "" : "\n",
            painted(reports::Tone::strong, fmt::format("System {}:", system->name()), look), own);
    }
    return text;
}

std::string settings_text(const Systems& systems, const reports::Look& look) {
    const std::vector<scenarios::Setting> settings = listed_settings(systems);
    std::vector<std::string> sentences;
    for (const scenarios::Setting& setting : settings) {
        const std::string meaning = scenarios::meaning_of(setting);
        sentences.push_back(fmt::format("{}{}Default: {}. Allowed: {}.", meaning,
                                        meaning.empty() ? "" : " ", setting.usual,
                                        setting.allowed));
    }
    std::vector<Entry> entries;
    for (std::size_t i = 0; i < sentences.size(); ++i)
        entries.push_back({settings[i].path, sentences[i]});
    return entries_text(entries, look);
}

std::string promises_text(const Systems& systems, const reports::Look& look) {
    std::vector<Entry> entries;
    for (const properties::PromiseInfo& info : listed_promises(systems))
        entries.push_back({info.name, info.promise});
    return entries_text(entries, look);
}

std::string paths_text(const Systems& systems, const reports::Look& look) {
    return entries_text(path_entries(systems), look);
}

void list_settings(const ListOptions& options, const reports::Look& look, Output& out) {
    const Systems systems = systems_of(options);
    out.print(options.format == Format::json ? reports::settings_document(listed_settings(systems))
                                             : by_system(systems, look, settings_text));
}

void list_promises(const ListOptions& options, const reports::Look& look, Output& out) {
    const Systems systems = systems_of(options);
    out.print(options.format == Format::json ? reports::promises_document(listed_promises(systems))
                                             : by_system(systems, look, promises_text));
}

void list_paths(const ListOptions& options, const reports::Look& look, Output& out) {
    const Systems systems = systems_of(options);
    out.print(options.format == Format::json
                  ? reports::entries_document("paths", path_entries(systems))
                  : by_system(systems, look, paths_text));
}

}  // namespace

ExitCode list(const ListOptions& options, const reports::Look& look, Output& out) {
    switch (options.what) {
    case ListOptions::What::stories: list_stories(options, look, out); break;
    case ListOptions::What::promises: list_promises(options, look, out); break;
    case ListOptions::What::paths: list_paths(options, look, out); break;
    case ListOptions::What::faults: list_faults(options, look, out); break;
    case ListOptions::What::settings: list_settings(options, look, out); break;
    }
    return ExitCode::as_expected;
}

}  // namespace redeliver::cli
