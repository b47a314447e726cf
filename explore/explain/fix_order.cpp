#include "explore/explain/fix_order.h"

#include <algorithm>
#include <set>
#include <tuple>
#include <utility>

#include "explore/trial/judgement.h"

namespace redeliver::explore {

namespace {

auto rank_of(const Variation& fix) {
    const bool is_named = fix.origin == Variation::Origin::repair;
    // On a tie, prefer the fix that executes a poison message less often.
    return std::tuple(is_named ? 0 : fix.violations_left, fix.parts, !is_named,
                      fix.price.after.poison_executions);
}

}  // namespace

bool needs_repair_too(const Scenario& story, std::string_view explained, std::string_view other) {
    const Expected expected = expected_of(story, other);
    // An unlisted promise counts too, unless it is a normal cost. For example, a republisher makes
    // up for an early acknowledgement, but only hides that bug.
    if (expected == Expected::nothing) return !is_a_cost(story, other);
    return expected == Expected::holds ||
           (expected == Expected::breaks && expected_of(story, explained) == Expected::breaks);
}

void put_smallest_first(std::vector<Variation>& fixes) {
    std::ranges::stable_sort(fixes, {}, rank_of);
    std::set<std::string> earlier;
    std::vector<Variation> kept;
    for (Variation& fix : fixes) {
        const auto is_enough_alone = [&](const std::string& part) {
            return earlier.contains(part);
        };
        if (fix.parts > 1 && std::ranges::any_of(fix.settings(), is_enough_alone)) continue;
        earlier.insert(fix.setting);
        kept.push_back(std::move(fix));
    }
    fixes = std::move(kept);
}

void prefer_undoing(std::vector<Variation>& fixes, const std::vector<std::string>& settings) {
    std::ranges::stable_sort(fixes, {}, [&](const Variation& each) {
        const std::string path = each.setting.substr(0, each.setting.find('=') + 1);
        // Named repairs (those with `says`) are ordered by how sound they are, so none moves up.
        const bool undoes =
            each.says.empty() &&
            std::ranges::any_of(settings, [&](const auto& set) { return set.starts_with(path); });
        return std::pair(rank_of(each), !undoes);
    });
}

}  // namespace redeliver::explore
