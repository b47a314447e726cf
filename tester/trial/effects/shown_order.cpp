#include "tester/trial/effects/shown_order.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "tester/evidence/excuses/questions.h"

namespace redeliver::tester {

std::optional<std::pair<std::uint32_t, std::uint32_t>> first_overtaking(const EffectOrder& order) {
    const auto late = std::ranges::is_sorted_until(order);
    if (late == order.end()) return {};
    return std::pair(*late, late[-1]);
}

void set_order_aside(const Effects& expected, const UserAnswers& answers, Record& record) {
    EffectOrder& shown = record.shown_order = {};
    for (const std::uint32_t message : std::exchange(record.order, {}))
        if (expected.contains(message) && std::ranges::count(shown, message) == 0)
            shown.push_back(message);
    if (!record.has_one_group || !first_overtaking(shown)) return;
    if (is_denied(answers, Claim::may_overtake))
        record.order = shown;
    else
        record.assumptions.insert(
            {.table = std::string(all_messages) + " of one group",
             .claim = claim_text(Claim::may_overtake, all_messages),
             .seen = "a message takes effect after a later one of its group"});
}

}  // namespace redeliver::tester
