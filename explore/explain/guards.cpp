#include "explore/explain/guards.h"

#include <algorithm>
#include <bit>

#include "explore/search/campaign.h"
#include "explore/shrink/breakage.h"
#include "explore/trial/knobs.h"
#include "scenarios/catalog/settings.h"
#include "scenarios/format/codec.h"
#include "scenarios/json/bad_input.h"
#include "sim/fault_table.h"

namespace redeliver::explore {

namespace {

/// At most `most_seeds` seeds are screened for violations with guards (default safeguards, such as
/// a unique key) turned off. The search over all subsets of guards then uses at most
/// `most_breaking_seeds` of those that broke.
constexpr std::uint64_t most_seeds = 40;
constexpr std::size_t most_breaking_seeds = 6;

/// All subsets of this many guards can be tried in about a second.
constexpr std::size_t most_guards = 8;

class GuardSearch {
public:
    GuardSearch(const Scenario& scenario, std::vector<std::string> guards)
        : scenario_(scenario), guards_(std::move(guards)) {
        guards_.resize(std::min(guards_.size(), most_guards));
    }

    std::optional<Guards> run(std::uint64_t first_seed, std::uint64_t seeds) {
        const std::uint32_t all = (1u << guards_.size()) - 1;
        // One guard can cause the problem that another prevents, so turning all off may show
        // nothing. Also try turning off all but one, and only one.
        std::vector<std::uint32_t> nearly = {all};
        for (std::size_t guard = 0; guard < guards_.size(); ++guard) {
            nearly.push_back(all & ~(1u << guard));
            nearly.push_back(1u << guard);
        }
        std::vector<std::uint64_t> breaking;
        bool is_disturbed = false;
        for (std::uint64_t seed = first_seed; seed < first_seed + std::min(seeds, most_seeds) &&
                                              breaking.size() < most_breaking_seeds;
             ++seed) {
            is_disturbed = is_disturbed || may_need_a_guard(seed);
            const auto breaks = [&](std::uint32_t subset) {
                return broken_without(subset, seed).has_value();
            };
            if (is_disturbed && std::ranges::any_of(nearly, breaks)) breaking.push_back(seed);
        }
        if (breaking.empty()) return {};
        std::vector<std::uint32_t> subsets;
        for (std::uint32_t subset = 1; subset <= all; ++subset) subsets.push_back(subset);
        std::ranges::stable_sort(subsets, {},
                                 [](std::uint32_t each) { return std::popcount(each); });
        for (const std::uint32_t subset : subsets)
            for (const std::uint64_t seed : breaking)
                if (auto promise = broken_without(subset, seed))
                    return Guards{taken_away(subset), *std::move(promise), seed};
        return {};
    }

private:
    std::vector<std::string> taken_away(std::uint32_t subset) const {
        std::vector<std::string> settings;
        for (std::size_t guard = 0; guard < guards_.size(); ++guard)
            if ((subset >> guard & 1) != 0) settings.push_back(guards_[guard]);
        return settings;
    }

    /// Whether a fault fired, or a message was submitted, delivered or worked on more than once.
    bool may_need_a_guard(std::uint64_t seed) {
        const Plan plan = plan_of(runner_, scenario_, seed);
        const TrialResult result = runner_.run(scenario_, plan, seed, Level::ledger);
        events_ = std::max(events_, result.events);
        return result.inert_faults.size() < plan.faults.size() || result.outcomes.redelivered > 0 ||
               result.outcomes.worked_twice > 0 ||
               std::ranges::any_of(plan.messages,
                                   [](const Message& each) { return each.submissions > 1; });
    }

    /// Runs the seed with the guards in the bit mask `subset` turned off. Returns the first promise
    /// that should hold but breaks.
    std::optional<std::string> broken_without(std::uint32_t subset, std::uint64_t seed) {
        Scenario without = scenario_;
        try {
            for (const std::string& setting : taken_away(subset)) apply_setting(without, setting);
            // Some systems never settle without their guards.
            const CappedTrials capped(runner_, 100'000 + 20 * events_);
            const TrialResult result =
                runner_.run(without, plan_of(runner_, without, seed), seed, Level::ledger);
            for (const std::string& promise : to_hold(scenario_))
                if (verdict_of(result, promise).holds == properties::Holds::violated)
                    return promise;
            return {};
        } catch (const BadInput&) {  // The system is invalid without these guards.
            return {};
        } catch (const sim::PlanError&) {
            return {};
        }
    }

    const Scenario& scenario_;
    std::vector<std::string> guards_;
    TrialRunner runner_;
    std::uint64_t events_ = 0;
};

}  // namespace

std::optional<Guards> find_guards(const Scenario& scenario, std::uint64_t first_seed,
                                  std::uint64_t seeds,
                                  const std::function<bool(std::string_view path)>& is_written) {
    std::vector<std::string> guards;
    for (const Setting& setting : system_of(scenario).settings(scenario))
        if (setting.without && !is_written(setting.path) &&
            value_in(scenario, setting.path) != setting.without)
            guards.push_back(setting.path + "=" + *setting.without);
    if (guards.empty()) return {};
    return GuardSearch(scenario, std::move(guards)).run(first_seed, seeds);
}

}  // namespace redeliver::explore
