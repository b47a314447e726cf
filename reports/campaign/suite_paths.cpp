#include "reports/campaign/suite_paths.h"

#include <fmt/format.h>

#include <algorithm>

#include "reports/text/markup.h"
#include "reports/text/words.h"

namespace redeliver::reports {

namespace {

/// How the whole suite did at one rare path.
struct PathTotals {
    properties::RarePathInfo path;
    std::uint64_t seeds = 0;
    std::vector<std::string> stories = {};    ///< That came through it.
    std::vector<std::string> insisting = {};  ///< That must.
};

PathTotals totals_of(const properties::RarePathInfo& path, const Suite& suite) {
    PathTotals totals{.path = path};
    for (const StoryReport& story : suite.stories) {
        const auto& reached = story.result.reached;
        const auto found = std::ranges::find(reached, path.name, &scenarios::ReachedPath::name);
        if (found != reached.end() && found->count > 0) {
            totals.seeds += found->count;
            totals.stories.push_back(story.result.name);
        }
        if (std::ranges::count(story.story.expect.reaches, path.name) > 0)
            totals.insisting.push_back(story.result.name);
    }
    return totals;
}

/// Links to the first few.
std::string links(const std::vector<std::string>& stories) {
    constexpr std::size_t most = 3;
    std::string html;
    for (std::size_t i = 0; i < std::min(most, stories.size()); ++i)
        html += fmt::format("{0}<a href=\"#story-{1}\">{1}</a>", i > 0 ? ", " : "",
                            markup_text(stories[i]));
    if (stories.size() > most) html += fmt::format(" and {} more", stories.size() - most);
    return html;
}

std::string row(const PathTotals& totals) {
    return fmt::format(
        "<tr><td><code>{}</code></td><td>{}</td><td class=\"right\">{}</td>"
        "<td class=\"right\">{}</td><td>{}</td></tr>\n",
        totals.path.name, markup_text(totals.path.meaning), grouped(totals.stories.size()),
        grouped(totals.seeds), links(totals.insisting));
}

std::string paths_table(const std::vector<PathTotals>& paths) {
    std::string html =
        "<div class=\"wide_table\"><table class=\"plain\"><tr><th>path</th><th>meaning</th><th "
        "class=\"right\">stories</th><th class=\"right\">seeds</th><th>stories that must reach "
        "it</th></tr>\n";
    for (const PathTotals& each : paths) html += row(each);
    return html + "</table></div>\n";
}

}  // namespace

std::vector<properties::RarePathInfo> paths_of(const Suite& suite) {
    std::vector<properties::RarePathInfo> all;
    for (const StoryReport& story : suite.stories)
        for (const properties::RarePathInfo& path : system_of(story.story).rare_paths())
            if (std::ranges::count(all, path.name, &properties::RarePathInfo::name) == 0)
                all.push_back(path);
    return all;
}

std::size_t reached_paths(const Suite& suite) {
    return static_cast<std::size_t>(std::ranges::count_if(
        paths_of(suite),
        [&](const properties::RarePathInfo& path) { return totals_of(path, suite).seeds > 0; }));
}

std::string paths_section(const Suite& suite) {
    std::vector<PathTotals> reached;
    std::vector<PathTotals> never;
    for (const properties::RarePathInfo& path : paths_of(suite)) {
        PathTotals totals = totals_of(path, suite);
        (totals.seeds > 0 ? reached : never).push_back(std::move(totals));
    }
    std::ranges::stable_sort(reached, {}, [](const PathTotals& each) {
        return std::pair(each.stories.size(), each.seeds);
    });
    std::string html = fmt::format(
        "<section id=\"paths\">\n<h2>Rare paths</h2>\n<p>{} of {} were reached by some story. A "
        "path that no trial reaches is untested.</p>\n",
        reached.size(), reached.size() + never.size());
    if (!never.empty())
        html += fmt::format("<details{}>\n<summary>never reached: {}</summary>\n{}</details>\n",
                            never.size() <= 10 ? " open" : "", never.size(), paths_table(never));
    if (!reached.empty())
        html += fmt::format(
            "<details>\n<summary>reached: {}, the rarest first</summary>\n{}"
            "</details>\n",
            reached.size(), paths_table(reached));
    return html + "</section>\n";
}

}  // namespace redeliver::reports
