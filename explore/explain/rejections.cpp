#include "explore/explain/rejections.h"

#include <algorithm>
#include <functional>
#include <set>

#include "explore/shrink/breakage.h"

namespace redeliver::explore {

namespace {

constexpr std::size_t most_listed = 3;

bool drops_work(const Rejection& rejection) {
    return rejection.stage == Rejection::Stage::healthy_work ||
           rejection.stage == Rejection::Stage::half_done;
}

}  // namespace

Rejection still_breaks(const std::string& promise) {
    return {Rejection::Stage::no_effect, promise + " still breaks in the same trial"};
}

std::optional<Rejection> failure_in(const TrialResult& after, const TrialResult& before,
                                    const Scenario& story, const std::string& promise) {
    using enum Rejection::Stage;
    using properties::Holds;
    const Holds holds = verdict_of(after, promise).holds;
    if (holds == Holds::violated) return still_breaks(promise);
    if (holds == Holds::inconclusive) return Rejection{no_effect, "the same trial then never ends"};
    // An untested promise is acceptable for a named repair, which may prevent the very effect that
    // the promise is about.
    if (holds == Holds::vacuous && !outline_of(story).redesigns)
        return Rejection{no_effect, "the same trial then does not test " + promise};
    for (const auto& [name, verdict] : after.verdicts)
        if (verdict.holds == Holds::violated && verdict_of(before, name).holds != Holds::violated &&
            std::ranges::count(to_hold(story), name) > 0)
            return Rejection{failing_trial, std::string(name) + " then breaks in the same trial"};
    return {};
}

void Rejections::add(const std::string& family, std::string change, Rejection rejection) {
    rejection.change = std::move(change);
    const auto known =
        std::ranges::find(by_family_, family, &decltype(by_family_)::value_type::first);
    if (known == by_family_.end())
        by_family_.emplace_back(family, std::move(rejection));
    else if (rejection.stage >= known->second.stage)  // On a tie, keep the later, stronger change.
        known->second = std::move(rejection);
}

void Rejections::accept(const std::string& family) { accepted_.push_back(family); }

std::vector<Rejection> Rejections::closest() const {
    std::vector<Rejection> all;
    for (const auto& [family, rejection] : by_family_)
        if (std::ranges::count(accepted_, family) == 0) all.push_back(rejection);
    // Do not name a change that drops work, because a reader might copy it.
    std::set<std::string> harms;
    for (Rejection& each : all)
        if (drops_work(each)) each.change = "a change that keeps the promise by skipping a step";
    std::erase_if(all, [&](const Rejection& each) {
        return drops_work(each) && !harms.insert(each.reason).second;
    });
    std::ranges::stable_sort(all, std::greater{}, &Rejection::stage);
    const auto does_nothing = [](const Rejection& each) {
        return each.stage == Rejection::Stage::no_effect;
    };
    if (!accepted_.empty() || !std::ranges::all_of(all, does_nothing))
        std::erase_if(all, does_nothing);
    all.resize(std::min(all.size(), most_listed));
    return all;
}

}  // namespace redeliver::explore
