#include "cli/inputs/story_search.h"

#include <algorithm>
#include <cctype>
#include <sstream>
#include <string>

namespace redeliver::cli {

namespace {

/// Normalizes text for searching: `Dead-lettered` becomes ` dead lettered `, so that each word
/// follows a space.
std::string searchable(std::string_view text) {
    std::string words = " ";
    for (const char each : text) {
        const auto byte = static_cast<unsigned char>(each);
        words += std::ispunct(byte) != 0 ? ' ' : static_cast<char>(std::tolower(byte));
    }
    return words + " ";
}

/// Returns the stem or the synonyms to search for in place of `word`. Each is matched as the start
/// of a word or phrase.
std::vector<std::string> spellings_of(const std::string& word) {
    static const std::vector<std::string> pending_list = {
        "pending list", "pending entr", "stays pending", "drops pending", "spares pending",
        "xpending",     "xautoclaim",   "xclaim",        "xack",          "idle threshold"};
    // Each key matches the search words that start with it. `ordering` is listed because its stem,
    // `order`, would find every story about a shop.
    static const std::vector<std::pair<std::string_view, std::vector<std::string>>> synonyms = {
        {"ordering",
         {"ordering", "in order ", "out of order", "reorder", "overtak", "keep order ",
          "keeps order ", "key order ", "session order ", "their order ", "order breaks"}},
        {"dlq", {"dlq", "dead letter"}},
        {"xpending", pending_list},
        {"pel", pending_list},
        {"retry", {"retry", "retrie"}},
        {"retries", {"retry", "retrie"}},
        {"loss", {"loss", "lost", "lose"}},
        {"duplicat", {"duplicat", "twice"}},
        {"idempoten", {"idempoten", "dedup", "unique key"}}};
    for (const auto& [start, spellings] : synonyms)
        if (word.starts_with(start)) return spellings;
    constexpr std::size_t shortest_stem = 4;
    for (const std::string_view ending : {"ing", "ed", "es", "s"})
        if (word.ends_with(ending) && word.size() >= shortest_stem + ending.size())
            return {word.substr(0, word.size() - ending.size())};
    return {word};
}

bool mentions(std::string_view text, std::string_view subject) {
    const std::string searched = searchable(text);
    const auto is_there = [&](const std::string& spelling) {
        return searched.contains(" " + spelling);
    };
    std::istringstream words(searchable(subject));
    std::string word;
    while (words >> word)
        if (std::ranges::none_of(spellings_of(word), is_there)) return false;
    return !word.empty();
}

/// Returns the searchable text of a story. The promises that should hold are left out, because most
/// stories list the same ones.
std::string description_of(const scenarios::Scenario& story) {
    std::string text = story.name + " " + story.story;
    for (const std::string& promise : story.expect.breaks) text += " " + promise;
    if (const auto broker = story.settings.find("broker"); broker != story.settings.end())
        text += " " + broker->second;
    return text;
}

}  // namespace

std::vector<scenarios::Scenario> stories_about(std::string_view subject,
                                               std::vector<scenarios::Scenario> stories) {
    std::erase_if(stories,
                  [&](const auto& story) { return !mentions(description_of(story), subject); });
    std::ranges::stable_partition(stories,
                                  [&](const auto& story) { return mentions(story.name, subject); });
    return stories;
}

}  // namespace redeliver::cli
