#include "reports/trial/outcomes.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <vector>

#include "reports/text/words.h"

namespace redeliver::reports {

namespace {

Json or_null(const std::optional<sim::Duration>& waited) {
    return waited ? Json(waited->count()) : Json();
}

/// Whether one wait is over 25 % longer than the other, or exactly one of them never ends. Smaller
/// differences are noise, because almost any suggested fix shifts the timing a little.
bool differ(const std::optional<sim::Duration>& one, const std::optional<sim::Duration>& other) {
    if (!one || !other) return one.has_value() != other.has_value();
    return 4 * std::max(*one, *other) > 5 * std::min(*one, *other);
}

}  // namespace

std::string wait_text(const std::optional<sim::Duration>& waited) {
    return waited ? length(*waited) : "never";
}

std::string outcomes_text(const properties::Outcomes& outcomes) {
    if (outcomes.unawaited > 0)
        return fmt::format("{}, {} answered twice, {} worked twice; no promise is about losing one",
                           counted(outcomes.messages, "message"), grouped(outcomes.answered_twice),
                           grouped(outcomes.worked_twice));
    return fmt::format("{}, {} lost, {} answered twice, {} worked twice; p50 {}, p99 {}",
                       counted(outcomes.messages, "message"), grouped(outcomes.lost),
                       grouped(outcomes.answered_twice), grouped(outcomes.worked_twice),
                       wait_text(outcomes.waits.percentile(50)),
                       wait_text(outcomes.waits.percentile(99)));
}

std::string price_text(const explore::Price& price) {
    const properties::Outcomes& before = price.before;
    const properties::Outcomes& after = price.after;
    std::vector<std::string> changes;
    const auto compare = [&](std::string_view what, std::uint64_t from, std::uint64_t to) {
        if (from != to)
            changes.push_back(fmt::format("{} {} -> {}", what, grouped(from), grouped(to)));
    };
    compare("lost", before.lost, after.lost);
    compare("answered twice", before.answered_twice, after.answered_twice);
    if (differ(before.waits.percentile(100), after.waits.percentile(100)))
        changes.push_back(fmt::format("longest wait {} -> {}",
                                      wait_text(before.waits.percentile(100)),
                                      wait_text(after.waits.percentile(100))));
    compare("most executions of a poison message", before.poison_executions,
            after.poison_executions);

    std::string text = counted(price.seeds, "new seed") + " of the whole story";
    if (price.broken_before > 0)
        text += fmt::format(", of which {} broke the promise without the change",
                            grouped(price.broken_before));
    return changes.empty() ? text : fmt::format("{}: {}", text, fmt::join(changes, ", "));
}

Json outcomes_json(const properties::Outcomes& outcomes) {
    return {{"messages", outcomes.messages},
            {"lost", outcomes.lost},
            {"answered_twice", outcomes.answered_twice},
            {"worked_twice", outcomes.worked_twice},
            {"p50_us", or_null(outcomes.waits.percentile(50))},
            {"p99_us", or_null(outcomes.waits.percentile(99))},
            {"longest_us", or_null(outcomes.waits.percentile(100))}};
}

}  // namespace redeliver::reports
