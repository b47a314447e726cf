#include "explore/explain/redesign_search.h"

#include <algorithm>
#include <set>
#include <utility>

#include "scenarios/format/codec.h"
#include "scenarios/json/bad_input.h"
#include "scenarios/json/parse.h"
#include "scenarios/json/pointer.h"

namespace redeliver::explore {

namespace {

constexpr int most_combined = 3;

/// Repairs that are not enough, and the trial that shows it.
struct Unfinished {
    Redesign so_far;
    Counterexample violation;
};

std::string path_of_setting(const std::string& setting) {
    return setting.substr(0, setting.find('='));
}

const std::string& family_of(const Redesign& repair) {
    return repair.family.empty() ? repair.says : repair.family;
}

Redesign combined(Redesign first, const Redesign& second) {
    for (const std::string& setting : second.settings) {
        std::erase_if(first.settings, [&](const std::string& earlier) {
            return path_of_setting(earlier) == path_of_setting(setting);
        });
        first.settings.push_back(setting);
    }
    first.says += (first.says.empty() ? "" : "; and ") + second.says;
    first.family += '[' + family_of(second) + ']';
    first.guards.insert(first.guards.end(), second.guards.begin(), second.guards.end());
    first.drops_messages |= second.drops_messages;
    first.only_retries_longer |= second.only_retries_longer;
    return first;
}

json::Value written_system(const Scenario& story) {
    return *json::parse(write_scenario(story), story.name).find("system");
}

/// Converts a redesign into a Variation. Returns nothing if the story rejects its settings.
std::optional<Variation> variation_of(const Redesign& redesign, Scenario story) try {
    const json::Value before = written_system(story);
    Variation change{.setting = redesign.settings.front(),
                     .was = {},
                     .says = redesign.says,
                     .only_retries_longer = redesign.only_retries_longer,
                     .guards = redesign.guards,
                     .drops_messages = redesign.drops_messages};
    for (const std::string& setting : redesign.settings) {
        apply_setting(story, setting);
        const std::string path = path_of_setting(setting);
        std::string pointer = "/" + path;
        std::ranges::replace(pointer, '.', '/');
        const json::Value* const old =
            before.find(path) != nullptr ? before.find(path) : json::resolve(before, pointer);
        change.edits.push_back({path,
                                old == nullptr ? std::nullopt : std::optional(setting_text(*old)),
                                setting.substr(path.size() + 1)});
    }
    if (redesign.settings.size() > 1) {
        change.setting = "system=" + setting_text(written_system(story));
        change.was = setting_text(before);
    }
    return change;
} catch (const BadInput&) {
    return {};
}

/// Whether `repair` only postpones this violation: its family is marked `only_retries_longer` for
/// the promise. For example, a pause between retries fixes undeserved dead letters. In a
/// combination it must not seem to fix a promise that a longer outage still breaks.
bool only_helps(const Scenario& story, const Counterexample& violation, const Redesign& repair) {
    if (repair.family.empty()) return false;
    const std::vector<Redesign> all = outline_of(story).redesigns(violation.promise);
    return std::ranges::any_of(all, [&](const Redesign& each) {
        return each.family == repair.family && each.only_retries_longer;
    });
}

}  // namespace

Redesigned search_redesigns(Prover& prover, const Scenario& story, const Counterexample& violation,
                            Rejections& rejections) {
    Redesigned found;
    if (!outline_of(story).redesigns) return found;
    std::set<std::set<std::string>> seen;
    std::set<std::string> accepted;  // Accepted families. Their stronger forms are skipped.
    std::ptrdiff_t preferred = 0;
    const auto has_fix = [&] { return std::ranges::any_of(found.changes, &Variation::is_fix); };
    std::vector<Unfinished> open = {{{}, violation}};
    for (int size = 1; size <= most_combined && !has_fix(); ++size)
        for (const auto& [so_far, rest] : std::exchange(open, {}))
            for (const Redesign& next : outline_of(rest.trial.scenario).redesigns(rest.promise)) {
                if (prover.has_ended() || (has_fix() && prover.has_spent_much())) return found;
                // Do not add a repair that only retries longer, or a second strength of one repair.
                if (size > 1 && (next.only_retries_longer ||
                                 so_far.family.contains('[' + family_of(next) + ']')))
                    continue;
                if (size > 1 && only_helps(story, violation, next)) continue;
                const Redesign both = combined(so_far, next);
                if (accepted.contains(both.family)) continue;
                auto change = variation_of(both, story);
                if (!change) continue;
                change->parts = static_cast<std::size_t>(size);
                ++found.tried;
                if (!prover.removes(rest, next.settings)) {
                    if (size == 1 && prover.rejection())
                        rejections.add(both.family, both.says, *prover.rejection());
                    continue;
                }
                if (!seen.emplace(both.settings.begin(), both.settings.end()).second) continue;
                const bool helps = prover.prove(*change);
                if (prover.rejection()) rejections.add(both.family, both.says, *prover.rejection());
                const bool does_harm = !change->harm.empty();
                if (helps) accepted.insert(both.family);
                if (helps && (size == 1 || ((change->is_fix() || found.changes.empty()) &&
                                            prover.removes(violation, both.settings)))) {
                    rejections.accept(both.family);
                    // A change that survives only short outages goes last, unless it comes in
                    // several strengths (a family), so that a larger value raises that limit.
                    const bool comes_last = change->proof.longest_outage && next.family.empty();
                    found.changes.insert(
                        comes_last ? found.changes.end() : found.changes.begin() + preferred++,
                        *std::move(change));
                }
                if (prover.counterexample() && !both.only_retries_longer && !does_harm)
                    open.push_back({both, *prover.counterexample()});
            }
    return found;
}

std::optional<Variation> complete_fix(Prover& prover, const Scenario& story, const Variation& value,
                                      const Counterexample& rest,
                                      const std::vector<std::string>& others) {
    std::optional<Variation> best;
    std::string completed_by;
    for (const std::string& other : others) {
        // After the first fix, try only other values of its second setting. They may execute a
        // poison message less often.
        const bool may_improve = !best || (path_of_setting(other) == completed_by &&
                                           best->price.after.poison_executions > 0);
        if (prover.has_ended() || !may_improve) break;
        if (path_of_setting(other) == path_of_setting(value.setting) ||
            !prover.removes(rest, {other}))
            continue;
        auto both = variation_of(
            {{value.setting, other},
             "set " + value.setting + " and " + other + "; the first alone is not enough"},
            story);
        if (!both || !prover.prove(*both) || !both->is_fix()) continue;
        if (best && both->price.after.poison_executions >= best->price.after.poison_executions)
            continue;
        both->origin = value.origin;
        both->parts = 2;
        best = std::move(both);
        completed_by = path_of_setting(other);
    }
    return best;
}

}  // namespace redeliver::explore
