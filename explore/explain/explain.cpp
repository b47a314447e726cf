#include "explore/explain/explain.h"

#include <algorithm>
#include <array>
#include <functional>
#include <map>
#include <ranges>
#include <tuple>
#include <utility>

#include "explore/explain/fix_order.h"
#include "explore/explain/redesign_search.h"
#include "explore/trial/knobs.h"
#include "scenarios/catalog/catalog.h"
#include "scenarios/catalog/settings.h"
#include "scenarios/format/codec.h"
#include "scenarios/json/bad_input.h"
#include "scenarios/json/units.h"
#include "sim/ensure.h"
#include "sim/fault_table.h"

namespace redeliver::explore {

namespace {

using properties::Holds;

constexpr int most_doublings = 6;

/// The maximum number of fixes to suggest. Nobody reads more.
constexpr std::size_t most_ways_out = 4;

/// Safety margins, in percent of the number or duration that barely fixes the case. The whole story
/// may need more, because restarts and queueing also take time.
constexpr std::array margins = {100, 125, 200, 400};

/// Rounds to two significant digits, so that a bisection ends early and gives a readable value.
std::int64_t rounded(std::int64_t amount) {
    std::int64_t power = 1;
    while (amount / power >= 100) power *= 10;
    return (amount + power / 2) / power * power;
}

/// What else happens in the case when a change keeps the promise.
struct Kept {
    Variation::Faults faults;
    std::vector<std::string> also_breaks;
    std::size_t violations_left = 0;
};

/// The sort key of candidate fixes. Among numeric settings, durations come before counts.
auto distance(const Variation& variation) {
    const bool is_count = variation.origin == Variation::Origin::amount &&
                          !json::parse_duration(variation.was).has_value();
    return std::tuple(variation.origin, is_count, variation.faults);
}

/// Whether changing this setting could only help by luck. The blocking time of a read decides which
/// worker sees an abandoned entry first, and an interval only decides when a check runs.
bool helps_only_by_luck(const Knob& knob) {
    return knob.path == "worker.block" || knob.path.ends_with(".interval");
}

std::string path_in(const Variation& variation) {
    return variation.setting.substr(0, variation.setting.find('='));
}

/// The key under which Rejections groups a change. All values of a numeric setting share one key.
/// Each value of any other setting has its own.
std::string family_of(const Variation& variation) {
    return variation.origin == Variation::Origin::amount ? path_in(variation) : variation.setting;
}

bool is_mistake(const Scenario& scenario, std::string_view path, std::string_view value) {
    const Setting* const setting = find_setting(scenario, path);
    return setting != nullptr && std::ranges::count(setting->mistakes, value) > 0;
}

bool is_choice(const Scenario& scenario, std::string_view path) {
    const Setting* const setting = find_setting(scenario, path);
    return setting == nullptr || setting->role == Setting::Role::choice;
}

/// Whether both scenarios word their promises identically. This detects a change that relaxes a
/// promise's limit, even if the system does not declare the setting as such a limit.
bool promises_the_same(const Scenario& one, const Scenario& other) {
    constexpr auto sentence = &properties::PromiseInfo::promise;
    return std::ranges::equal(system_of(one).promises_in(one), system_of(other).promises_in(other),
                              {}, sentence, sentence);
}

/// Holds the state of one call to `explain`.
class Explainer {
public:
    Explainer(TrialRunner& runner, const Case& broken, const Breakage& breakage,
              const ExplainOptions& options)
        : runner_(runner),
          broken_(broken),
          breakage_(breakage),
          budget_(options.patience),
          margin_budget_(options.patience),
          patience_(options.patience),
          hints_(options.hints),
          whole_story_(options.story == nullptr ? broken.scenario : *options.story),
          knobs_(knobs_of(broken.scenario)),
          defaults_(knobs_of(as_usual(broken.scenario))) {}

    Explanation run() {
        before_ = tried(broken_);
        if (!before_) return finished();
        sim::ensure(breakage_of(*before_, broken_.plan, breakage_.promise) == breakage_,
                    "what is explained breaks its promise");
        {
            const CappedTrials capped(runner_, most_events());
            try_without_faults();
            if (hints_ == Hints::given) look_for_ways_out();
        }
        {
            const CappedTrials capped(runner_, most_events());
            explanation_.last_chance =
                find_last_chance(runner_, broken_, *before_, breakage_.promise, budget_);
        }
        if (hints_ == Hints::given) keep_what_is_proven();
        return finished();
    }

private:
    Explanation finished() {
        explanation_.hints = hints_;
        explanation_.trials += budget_.taken() + margin_budget_.taken();
        if (budget_.has_ended()) explanation_.extent = Explanation::Extent::budget_ended;
        return std::move(explanation_);
    }

    std::uint64_t most_events() const { return 100'000 + 20 * before_->events; }

    const std::string& default_of(const Knob& knob) const {
        const auto found = std::ranges::find(defaults_, knob.path, &Knob::path);
        return found == defaults_.end() ? knob.value : found->value;
    }

    /// The budget may not last for all settings, so the likely causes come first: the policies and
    /// durations in which the story differs from the defaults.
    void look_for_ways_out() {
        try_repair();
        if (outline_of(whole_story_).redesigns) return;
        std::vector<Knob> knobs = knobs_;
        std::erase_if(knobs, [&](const Knob& knob) {
            return helps_only_by_luck(knob) || !is_choice(broken_.scenario, knob.path);
        });
        for (const Knob& knob : knobs)
            if (knob.kind == Knob::Kind::word)
                try_setting(knob, default_of(knob), Variation::Origin::usual);
        std::ranges::stable_sort(knobs, {}, [&](const Knob& knob) {
            if (knob.kind == Knob::Kind::duration) return knob.value == default_of(knob) ? 2 : 0;
            return knob.kind == Knob::Kind::word ? 1 : 3;
        });
        for (const Knob& knob : knobs) try_knob(knob);
    }

    void keep_what_is_proven() {
        Prover prover(runner_, whole_story_, broken_, breakage_, patience_);
        paying_ = &margin_budget_;  // The case's own budget may be used up by now.
        std::vector<Variation> found = std::exchange(explanation_.passing, {});
        std::ranges::stable_sort(found, {}, [&](const Variation& each) {
            return std::pair(distance(each), std::ranges::find(knobs_, path_in(each), &Knob::path));
        });
        std::vector<std::optional<bool>> helps(found.size());
        const auto check = [&](std::size_t each) {
            const bool has_enough =
                prover.has_ended() || (std::ranges::count(helps, true) > 0 &&
                                       prover.has_spent_much() && !may_spare_poison(found[each]));
            if (!helps[each]) helps[each] = !has_enough && helps_the_story(prover, found[each]);
            return *helps[each];
        };
        check_likely_values(prover, found, check);
        for (std::size_t each = 0; each < found.size(); ++each)
            if (explanation_.passing.size() < most_ways_out && check(each))
                suggest(std::move(found[each]));
        add_redesigns(prover);
        put_smallest_first(explanation_.passing);
        if (explanation_.passing.empty()) explanation_.rejected = rejections_.closest();
        // If there is a proven fix, list only the partial ones that a reader would try first.
        std::erase_if(explanation_.partial, [&](const Variation& each) {
            return !explanation_.passing.empty() && each.origin == Variation::Origin::other &&
                   !each.only_retries_longer;
        });
        explanation_.trials += prover.trials();
        // Running out of budget does not matter if at least one suggestion has a finished proof.
        if (prover.has_ended() &&
            std::ranges::none_of(explanation_.suggestions(),
                                 [](const Variation& each) { return each.proof.is_finished; }))
            explanation_.extent = Explanation::Extent::budget_ended;
    }

    /// Checks the story's own repair (`repaired_by`) and the default values first, because checking
    /// a number or duration takes several times as many trials. A value that only partly helps is
    /// combined with a second setting, unless another value is a fix alone and leaves no more
    /// promises broken.
    void check_likely_values(Prover& prover, std::vector<Variation>& found,
                             const std::function<bool(std::size_t)>& check) {
        const auto is_likely = [](const Variation& each) {
            return each.origin == Variation::Origin::repair ||
                   each.origin == Variation::Origin::usual;
        };
        const Variation* fix = nullptr;
        std::vector<std::pair<const Variation*, Counterexample>> incomplete;
        for (std::size_t each = 0; each < found.size() && fix == nullptr; ++each) {
            const Variation& value = found[each];
            if (!is_likely(value) || !check(each)) continue;
            if (value.is_fix()) fix = &value;
            if (!prover.counterexample()) continue;
            incomplete.emplace_back(&value, *prover.counterexample());
            const bool has_rival = std::ranges::any_of(
                found | std::views::drop(each + 1), [&](const Variation& other) {
                    return is_likely(other) && other.violations_left <= value.violations_left;
                });
            if (!has_rival) break;
        }
        for (const auto& [value, rest] : incomplete)
            if (explanation_.passing.empty() &&
                (fix == nullptr || value->violations_left < fix->violations_left))
                complete(prover, *value, rest);
    }

    /// Whether `other` might avoid the extra executions of a poison message that the latest fix
    /// causes. That is possible if it is another value of the same setting.
    bool may_spare_poison(const Variation& other) const {
        if (explanation_.passing.empty()) return false;
        const Variation& last = explanation_.passing.back();
        return path_in(last) == path_in(other) &&
               last.price.after.poison_executions > last.price.before.poison_executions;
    }

    void add_redesigns(Prover& prover) {
        Redesigned redesigned = search_redesigns(
            prover, whole_story_, {broken_, breakage_.promise, breakage_.breach}, rejections_);
        explanation_.variations += redesigned.tried;
        for (Variation& each : redesigned.changes) {
            const std::uint64_t counted = explanation_.variations;
            const auto how = helps_the_case(each.setting);
            explanation_.variations = counted;
            if (!how) {
                note_failure(each.setting, each.setting, each.says);
                continue;
            }
            each.faults = how->faults;
            each.also_breaks = how->also_breaks;
            // Drop an earlier suggestion that is the same repair under another name.
            const auto is_same = [&](const Variation& other) {
                Scenario one = whole_story_;
                Scenario two = whole_story_;
                apply_setting(one, each.setting);
                apply_setting(two, other.setting);
                if (one.kind == two.kind) each.origin = other.origin;
                return one.kind == two.kind;
            };
            std::erase_if(each.is_fix() ? explanation_.passing : explanation_.partial, is_same);
            suggest(std::move(each));
        }
    }

    void complete(Prover& prover, const Variation& value, const Counterexample& rest) {
        if (outline_of(whole_story_).redesigns) return;
        std::vector<std::string> others;
        for (const Knob& knob : knobs_of(whole_story_))
            for (const std::string_view word : knob.words)
                if (word != knob.value && is_choice(whole_story_, knob.path) &&
                    !is_mistake(whole_story_, knob.path, word))
                    others.push_back(knob.set_to(word));
        auto fix = complete_fix(prover, whole_story_, value, rest, others);
        const auto how = fix ? helps_the_case(fix->setting) : std::nullopt;
        if (!how) return;
        fix->violations_left = how->violations_left;
        suggest(*std::move(fix));
    }

    void suggest(Variation variation) {
        // Report the story's old value, because shrinking may have changed the value in the case.
        variation.was = value_in(whole_story_, path_in(variation)).value_or(variation.was);
        std::vector<Variation>& list =
            variation.is_fix() ? explanation_.passing : explanation_.partial;
        if (list.size() == most_ways_out) return;
        const bool is_named = variation.origin == Variation::Origin::repair;
        list.insert(is_named ? list.begin() : list.end(), std::move(variation));
    }

    /// Whether the change passes the Prover. A number or duration is tried with growing safety
    /// margins, because the whole story may need more than the case does.
    bool helps_the_story(Prover& prover, Variation& variation) {
        if (variation.origin != Variation::Origin::amount) return is_accepted(prover, variation);
        const std::size_t equals = variation.setting.find('=');
        Knob knob = *std::ranges::find(knobs_, path_in(variation), &Knob::path);
        const std::int64_t was = knob.amount();
        knob.value = variation.setting.substr(equals + 1);
        const std::int64_t helps = knob.amount();
        for (const int margin : margins) {
            const std::int64_t further =
                rounded(helps > was ? helps * margin / 100 : helps * 100 / margin);
            variation.setting = knob.set_to(knob.text_of(further));
            const auto how = further > 0 ? helps_the_case(variation.setting) : std::nullopt;
            if (!how) continue;
            variation.faults = how->faults;
            variation.also_breaks = how->also_breaks;
            if (is_accepted(prover, variation)) return true;
        }
        return false;
    }

    bool is_accepted(Prover& prover, Variation& value) {
        const bool helps = prover.prove(value);
        if (helps) rejections_.accept(family_of(value));
        if (prover.rejection())
            rejections_.add(family_of(value), value.setting, *prover.rejection());
        return helps;
    }

    /// Records in `rejections_` why the case failed with this setting, if it was run and failed.
    void note_failure(const std::string& setting, const std::string& family, std::string change) {
        if (const auto found = failures_.find(setting); found != failures_.end())
            rejections_.add(family, std::move(change), found->second);
    }

    std::optional<Kept> helps_the_case(const std::string& setting) {
        const CappedTrials capped(runner_, most_events());
        return passes(setting);
    }

    /// Runs the case and charges it to the budget. Returns nothing if the budget is used up.
    std::optional<TrialResult> tried(const Case& changed) {
        if (!paying_->take()) return {};
        TrialResult result =
            runner_.run(changed.scenario, changed.plan, changed.seed, Level::ledger);
        paying_->spend(result.events);
        return result;
    }

    void try_without_faults() {
        for (std::size_t fault = 0; fault < broken_.plan.faults.size(); ++fault) {
            Case less = broken_;
            less.plan.faults = without_faults(broken_.plan.faults, {fault});
            const auto need = need_without(less);
            if (!need) return;
            explanation_.faults.push_back(*need);
        }
        if (broken_.plan.schedule.is_none()) return;
        Case less = broken_;
        less.plan.schedule = {};
        explanation_.schedule = need_without(less);
    }

    /// Runs `less`, which lacks one fault or the schedule, to see whether the violation needs that.
    /// Returns nothing if the budget is used up.
    std::optional<FaultNeed> need_without(const Case& less) {
        const auto result = tried(less);
        if (!result) return {};
        const bool breaks_alike = breakage_of(*result, less.plan, breakage_.promise) == breakage_;
        return FaultNeed{breaks_alike ? FaultNeed::Need::not_needed : FaultNeed::Need::needed,
                         verdict_of(*result, breakage_.promise).holds};
    }

    /// Runs the case with this setting, or uses the cached result. Returns nothing if the setting
    /// is invalid or does not fix the case, or if the budget is used up.
    std::optional<Kept> passes(const std::string& setting) {
        const auto known = settings_.find(setting);
        if (known != settings_.end()) return known->second;
        const auto how = tried(setting);
        if (!paying_->has_ended()) settings_.emplace(setting, how);
        return how;
    }

    std::optional<Kept> tried(const std::string& setting) {
        Case changed = broken_;
        try {
            apply_setting(changed, setting);
            if (!promises_the_same(broken_.scenario, changed.scenario)) return {};
            const auto result = tried(changed);
            if (!result) return {};
            ++explanation_.variations;
            if (verdict_of(*result, breakage_.promise).holds == Holds::violated)
                violating_.insert(setting);
            auto failure = failure_in(*result, *before_, broken_.scenario, breakage_.promise);
            if (!failure) return kept(*result);
            failures_.emplace(setting, *std::move(failure));
            return {};
        } catch (const BadInput&) {
            return {};  // The changed system is invalid, e.g. it lacks an actor of the plan.
        } catch (const sim::PlanError&) {
            return {};
        }
    }

    Kept kept(const TrialResult& result) const {
        Kept how{are_struck_as_before(result) ? Variation::Faults::strike : Variation::Faults::miss,
                 {}};
        for (const PromiseVerdict& each : result.verdicts) {
            if (each.verdict.holds != Holds::violated) continue;
            if (verdict_of(*before_, each.name).holds != Holds::violated)
                how.also_breaks.emplace_back(each.name);
            else if (needs_repair_too(whole_story_, breakage_.promise, each.name))
                ++how.violations_left;
        }
        return how;
    }

    bool are_struck_as_before(const TrialResult& result) const {
        return std::ranges::all_of(result.inert_faults, [&](std::uint32_t fault) {
            return std::ranges::count(before_->inert_faults, fault) > 0;
        });
    }

    void keep(Variation variation, const Kept& how) {
        variation.faults = how.faults;
        variation.also_breaks = how.also_breaks;
        variation.violations_left = how.violations_left;
        // Skip duplicates: the value from `repaired_by` may be found again by the search.
        if (std::ranges::count(explanation_.passing, variation.setting, &Variation::setting) == 0)
            explanation_.passing.push_back(std::move(variation));
    }

    void try_setting(const Knob& knob, std::string_view value, Variation::Origin origin) {
        if (value == knob.value) return;
        if (origin != Variation::Origin::repair && is_mistake(broken_.scenario, knob.path, value))
            return;
        const std::string setting = knob.set_to(value);
        if (const auto how = passes(setting))
            keep({.setting = setting, .was = knob.value, .origin = origin}, *how);
        else
            note_failure(setting, setting, setting);
    }

    void try_repair() {
        const auto setting = repairing_setting(broken_.scenario);
        if (!setting) return;
        const std::size_t equals = setting->find('=');
        const std::string path = setting->substr(0, equals);
        if (const auto was = value_in(broken_.scenario, path))
            try_setting({Knob::Kind::word, path, *was}, setting->substr(equals + 1),
                        Variation::Origin::repair);
    }

    void try_knob(const Knob& knob) {
        if (knob.kind == Knob::Kind::word) {
            const std::string& usual = default_of(knob);
            for (const std::string_view word : knob.words)
                try_setting(knob, word,
                            word == usual ? Variation::Origin::usual : Variation::Origin::other);
            return;
        }
        const std::int64_t amount = knob.amount();
        try_amounts(knob, [](std::int64_t each) { return each * 2; });
        if (amount > 0) try_amounts(knob, [](std::int64_t each) { return each / 2; });
    }

    /// Applies `next` to the value until the promise holds, then bisects to find the threshold.
    void try_amounts(const Knob& knob, const std::function<std::int64_t(std::int64_t)>& next) {
        const std::int64_t unit = knob.kind == Knob::Kind::duration ? 1'000'000 : 1;
        std::int64_t breaks = knob.amount();
        std::int64_t amount = breaks == 0 ? unit : next(breaks);
        for (int each = 0; each < most_doublings && amount > 0 && !budget_.has_ended(); ++each) {
            // Hundreds of partitions or workers are not useful advice, and their trials are slow.
            if (knob.kind == Knob::Kind::number &&
                amount > std::max<std::int64_t>(64, 4 * knob.amount()))
                return;
            const std::string setting = knob.set_to(knob.text_of(amount));
            if (const auto how = passes(setting)) return keep_nearest(knob, breaks, amount, *how);
            note_failure(setting, knob.path, setting);
            breaks = amount;
            amount = next(amount);
        }
    }

    void keep_nearest(const Knob& knob, std::int64_t breaks, std::int64_t holds, Kept how) {
        while (!budget_.has_ended()) {
            const std::int64_t between = rounded(breaks + (holds - breaks) / 2);
            const auto [low, high] = std::minmax(breaks, holds);
            if (between <= low || between >= high) break;
            const auto there = passes(knob.set_to(knob.text_of(between)));
            if (there) how = *there;
            (there ? holds : breaks) = between;
        }
        keep({.setting = knob.set_to(knob.text_of(holds)),
              .was = knob.value,
              .origin = Variation::Origin::amount,
              .still_breaks =
                  breaks == knob.amount() || violating_.contains(knob.set_to(knob.text_of(breaks)))
                      ? std::optional(knob.text_of(breaks))
                      : std::nullopt},
             how);
    }

    TrialRunner& runner_;
    const Case& broken_;
    const Breakage& breakage_;
    TrialBudget budget_;
    TrialBudget margin_budget_;
    Patience patience_;
    TrialBudget* paying_ = &budget_;  ///< The budget that trials of the case are taken from.
    std::optional<TrialResult> before_;
    Hints hints_;
    const Scenario& whole_story_;
    const std::vector<Knob> knobs_;
    const std::vector<Knob> defaults_;
    /// The settings with which the case was run, and broke its promise.
    std::set<std::string> violating_;
    std::map<std::string, std::optional<Kept>> settings_;
    std::map<std::string, Rejection> failures_;  ///< Why the case failed with each setting.
    Rejections rejections_;
    Explanation explanation_;
};

}  // namespace

Explanation explain(TrialRunner& runner, const Case& broken, const Breakage& breakage,
                    const ExplainOptions& options) {
    return Explainer(runner, broken, breakage, options).run();
}

sim::FaultPlan without_faults(const sim::FaultPlan& all, const std::set<std::size_t>& positions) {
    sim::FaultPlan others;
    for (std::size_t position = 0; position < all.size(); ++position)
        if (!positions.contains(position)) others.push_back(all[position]);
    return others;
}

}  // namespace redeliver::explore
