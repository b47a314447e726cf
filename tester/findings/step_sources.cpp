#include "tester/findings/step_sources.h"

#include <algorithm>
#include <map>
#include <ranges>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace redeliver::tester {
namespace {

/// By service and message.
std::map<std::pair<std::string, std::uint32_t>, std::vector<Step>> sequences_in(
    const Record& record) {
    std::map<std::pair<std::string, std::uint32_t>, std::vector<Step>> sequences;
    for (const Step& step : record.steps) sequences[{step.service, step.message}].push_back(step);
    return sequences;
}

}  // namespace

std::uint32_t statement_of(const Effect& effect, const Course& course) {
    const std::uint32_t last = effect.steps.back();
    return course.steps[last].target.empty() ? effect.steps.front() : last;
}

void drop_doubtful_lines(Sources& sources, const Record& logged, const Record& baseline) {
    auto usual = sequences_in(baseline);
    std::set<Step> doubtful;
    for (const auto& [key, steps] : sequences_in(logged)) {
        std::map<std::string, std::set<std::pair<std::string, std::uint32_t>>> lines;
        for (const Step& step : steps)
            if (const auto own = sources.lines.find(step); own != sources.lines.end())
                lines[step.command].emplace(own->second.file, own->second.line);
        // A step that only one of them has, as when it fills a cache, shifts no other name.
        const auto shared_with = [](const std::vector<Step>& own, const std::vector<Step>& other) {
            const std::set<Step> known(other.begin(), other.end());
            return own |
                   std::views::filter([&](const Step& each) { return known.contains(each); }) |
                   std::ranges::to<std::vector>();
        };
        const std::vector<Step>& others = usual[key];
        const std::vector<Step> shared = shared_with(steps, others);
        const auto in_step = std::ranges::mismatch(shared, shared_with(others, steps)).in1;
        for (auto step = shared.begin(); step != shared.end(); ++step) {
            const auto count_in = [&](const std::vector<Step>& all) {
                return std::ranges::count(all, step->command, &Step::command);
            };
            if (lines[step->command].size() > 1 &&
                (step >= in_step || count_in(steps) != count_in(others)))
                doubtful.insert(*step);
        }
    }
    for (const Step& step : doubtful) sources.lines.erase(step);
}

}  // namespace redeliver::tester
