#include "explore/explain/effects.h"

#include <algorithm>
#include <map>
#include <optional>
#include <string_view>

#include "explore/search/campaign.h"
#include "explore/sweep/measurement.h"
#include "scenarios/catalog/settings.h"
#include "scenarios/format/codec.h"
#include "scenarios/format/scenario_fields.h"
#include "scenarios/format/writer.h"
#include "scenarios/json/bad_input.h"
#include "scenarios/json/pointer.h"
#include "sim/fault_table.h"

namespace redeliver::explore {

namespace {

/// The budget for comparing a whole story, in messages over all seeds. Takes a second or two.
constexpr std::uint64_t messages_to_spare = 2'500;
constexpr std::uint64_t most_compared = 200;

json::Value spelled_out(const Scenario& story) {
    Scenario copy = story;
    json::Writer writer;
    json::scenario_fields(writer, copy);
    return writer.take();
}

const json::Value* value_at(const json::Value& story, std::string path) {
    if (const json::Value* const flat = story.find("system")->find(path)) return flat;
    std::ranges::replace(path, '.', '/');
    const json::Value* const found = json::resolve(story, "/system/" + path);
    return found != nullptr ? found : json::resolve(story, "/" + path);
}

/// Whether a setting is worth comparing. Names, and settings that only say how the story is tested
/// and checked, are not.
bool is_worth_comparing(std::string_view path) {
    return !path.ends_with(".name") &&
           std::ranges::none_of(
               std::vector<std::string_view>{"expect.", "schedule.", "seeds", "faults.absent",
                                             "faults.until", "faults.start_until", "quiet",
                                             "stream_bound", "workload.messages",
                                             "workload.arrivals."},
               [&](std::string_view other) { return path.starts_with(other); });
}

/// A story that lists all its messages turns the generated ones off with `"runs": 0`.
bool is_about_unused_generator(const Scenario& story, std::string_view path) {
    if (story.workload.runs > 0 || story.workload.arrivals.are_given()) return false;
    return path == "workload.runs" || path == "workload.span" || path == "workload.sessions";
}

/// Compares the trials of a story with those of a copy in which one setting has its default.
class Comparison {
public:
    Comparison(const Scenario& story, std::uint64_t first_seed, std::uint64_t seeds)
        : story_(story), first_seed_(first_seed), seeds_(std::min(seeds, most_compared)) {}

    std::uint64_t seeds() const { return seeds_; }
    /// Whether applying `usual_setting` changes the trial of any seed.
    bool differs(const std::string& usual_setting) {
        Scenario usual = story_;
        apply_setting(usual, usual_setting);
        for (std::uint64_t seed = first_seed_; seed < first_seed_ + seeds_; ++seed) {
            const Gone own = own_trial(seed);
            // A trial with more events than the original already differs, so stop it there.
            const CappedTrials capped(runner_, own.events + 1);
            if (run(usual, seed).fingerprint != own.fingerprint) return true;
        }
        return false;
    }

private:
    struct Gone {
        std::uint64_t fingerprint = 0;
        std::uint64_t events = 0;
    };

    Gone own_trial(std::uint64_t seed) {
        const auto known = known_.find(seed);
        if (known != known_.end()) return known->second;
        return known_[seed] = run(story_, seed);
    }
    Gone run(const Scenario& story, std::uint64_t seed) {
        const TrialResult result =
            runner_.run(story, plan_of(runner_, story, seed), seed, Level::fingerprint);
        return {result.fingerprint, result.events};
    }

    const Scenario& story_;
    std::uint64_t first_seed_;
    std::uint64_t seeds_;
    TrialRunner runner_;
    std::map<std::uint64_t, Gone> known_;
};

}  // namespace

std::vector<std::string> settings_without_effect(const Scenario& story, const Scenario& beginning,
                                                 std::uint64_t first_seed, std::uint64_t seeds) {
    const Scenario plain = system_of(story).story().value_or(Scenario());
    const json::Value has = spelled_out(story);
    const json::Value usual = spelled_out(plain);
    const std::uint64_t affordable = messages_to_spare / message_count(story);
    Comparison at_first(beginning, first_seed, 1);
    Comparison in_all(story, first_seed, std::min(seeds, affordable));
    std::vector<std::string> without;
    for (const Setting& setting : system_of(story).settings(story)) {
        const json::Value* const now = value_at(has, setting.path);
        const json::Value* const before = value_at(usual, setting.path);
        if (now == nullptr || before == nullptr || !is_worth_comparing(setting.path)) continue;
        if (setting.role == Setting::Role::limit_of_promise) continue;
        if (json::print(*now) == json::print(*before)) continue;
        if (is_about_unused_generator(story, setting.path)) continue;
        const auto setting_to = [&](const json::Value& value) {
            std::string text =
                value.kind == json::Value::Kind::text ? value.text : json::print(value);
            std::erase(text, '\n');
            return setting.path + "=" + text;
        };
        try {
            if (at_first.differs(setting_to(*before))) continue;
            if (in_all.seeds() > 0 && !in_all.differs(setting_to(*before)))
                without.push_back(setting_to(*now));
        } catch (const BadInput&) {
            continue;  // The default value conflicts with the story's other settings.
        } catch (const sim::PlanError&) {
            continue;
        }
    }
    return without;
}

}  // namespace redeliver::explore
