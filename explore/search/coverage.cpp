#include "explore/search/coverage.h"

#include <fmt/format.h>

#include <algorithm>

#include "explore/search/journal.h"
#include "explore/search/other_settings.h"
#include "scenarios/json/nearest.h"
#include "scenarios/json/printable.h"
#include "sim/words.h"

namespace redeliver::explore {

Coverage Coverage::of(const Scenario& story) {
    return {.trials = std::vector<std::uint64_t>(outline_of(story).coverage_points.size())};
}

void Coverage::count(const Judged& trial) {
    for (std::size_t point = 0; point < trials.size(); ++point)
        trials[point] += trial.covered.at(point);
    if (trial.has_endless_retry) ++endless_retries;
}

void Coverage::add(const Coverage& more) {
    for (std::size_t point = 0; point < trials.size(); ++point) trials[point] += more.trials[point];
    endless_retries += more.endless_retries;
}

void Coverage::pass(JournalEntry& entry) {
    for (std::uint64_t& count : trials) entry.sum(count);
    entry.sum(endless_retries);
}

std::vector<CoveragePoint> unreached_points(const Scenario& story, const Coverage& coverage) {
    const std::span<const CoveragePoint> points = outline_of(story).coverage_points;
    std::vector<CoveragePoint> unreached;
    for (std::size_t index = 0; index < coverage.trials.size(); ++index) {
        const CoveragePoint& point = points[index];
        if (coverage.trials[index] > 0) continue;
        if (point.follows && coverage.trials[*point.follows] == 0) continue;
        if (std::ranges::count(story.expect.unreached, point.path) == 0) unreached.push_back(point);
    }
    return without_points_of_other_settings(story, std::move(unreached));
}

std::string sentence_of(const CoveragePoint& unreached) {
    return unreached.missed + (unreached.mistake.empty() ? "" : ": " + unreached.mistake);
}

std::vector<std::string> design_warnings(const Scenario& story, const Coverage& coverage) {
    // Systems without coverage points have promises about endless retries instead.
    if (coverage.trials.empty()) return {};
    std::vector<std::string> warnings = outline_of(story).warnings;
    if (coverage.endless_retries > 0)
        warnings.push_back(fmt::format(
            "a message was still being retried at the end of {}; nothing limits its attempts",
            sim::counted(coverage.endless_retries, "trial")));
    std::vector<std::string_view> paths;
    for (const CoveragePoint& point : outline_of(story).coverage_points)
        paths.emplace_back(point.path);
    for (const std::string& path : story.expect.unreached) {
        if (std::ranges::count(paths, path) > 0) continue;
        const std::string_view nearest = json::nearest(path, paths);
        warnings.push_back(fmt::format(
            "expect.unreached names '{}', which is no {}{}", printable(path, 100),
            outline_of(story).script == nullptr ? "handler, step or branch" : "line with a call",
            nearest.empty() ? "" : fmt::format("; nearest is '{}'", nearest)));
    }
    return warnings;
}

std::vector<std::string> design_notes(const Scenario& story, const Coverage& coverage) {
    std::vector<std::string> notes = design_warnings(story, coverage);
    for (const CoveragePoint& point : unreached_points(story, coverage))
        notes.push_back(sentence_of(point));
    return notes;
}

}  // namespace redeliver::explore
