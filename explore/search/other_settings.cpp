#include "explore/search/other_settings.h"

#include <algorithm>
#include <map>
#include <mutex>
#include <set>
#include <string>
#include <utility>

#include "explore/search/enumeration.h"
#include "explore/search/variants.h"
#include "explore/trial/site.h"
#include "explore/trial/trial.h"
#include "scenarios/format/codec.h"

namespace redeliver::explore {

namespace {

/// Removes the paths of the points that the trial has reached.
void erase_reached(std::set<std::string>& paths, const Scenario& story, const Judged& trial) {
    const std::span<const CoveragePoint> points = outline_of(story).coverage_points;
    for (std::size_t index = 0; index < points.size(); ++index)
        if (trial.covered.at(index) != 0) paths.erase(points[index].path);
}

std::set<std::string> still_unreached(const Scenario& story, std::set<std::string> paths) {
    std::vector<Scenario> alternatives;
    for (const std::string& setting : outline_of(story).alternative_settings) {
        Scenario other = story;
        try {
            apply_setting(other, setting);
        } catch (const BadInput&) {
            continue;
        }
        erase_reached(paths, other, BaseTrial(other, 1).result());
        alternatives.push_back(std::move(other));
    }
    TrialRunner runner;
    for (const Scenario& other : alternatives) {
        if (paths.empty()) break;
        const BaseTrial base(other, 1);
        const std::vector<Site> sites = sites_of(base.recording());
        for (const Single& single : singles_at(sites, variants_of(other))) {
            if (paths.empty()) break;
            const Plan plan{.messages = base.messages(),
                            .faults = {base.fault(sites[single.site], single)}};
            erase_reached(paths, other,
                          runner.run(base.scenario(), plan, base.seed(), Level::verdicts));
        }
    }
    return paths;
}

}  // namespace

std::vector<CoveragePoint> without_points_of_other_settings(const Scenario& story,
                                                            std::vector<CoveragePoint> unreached) {
    if (unreached.empty() || outline_of(story).alternative_settings.empty()) return unreached;
    static std::mutex mutex;
    static std::map<std::pair<std::string, std::set<std::string>>, std::set<std::string>> known;
    std::set<std::string> paths;
    for (const CoveragePoint& point : unreached) paths.insert(point.path);
    const std::lock_guard lock(mutex);
    const auto key = std::pair(write_scenario(story), paths);
    if (!known.contains(key)) known.emplace(key, still_unreached(story, paths));
    std::erase_if(unreached,
                  [&](const CoveragePoint& point) { return !known.at(key).contains(point.path); });
    return unreached;
}

}  // namespace redeliver::explore
