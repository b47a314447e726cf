#include "reports/trial/outcomes.h"

#include <fmt/format.h>

#include "reports/text/words.h"

namespace redeliver::reports {

namespace {

Json or_null(const std::optional<sim::Duration>& waited) {
    return waited ? Json(waited->count()) : Json();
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

std::string price_text(const scenarios::Price& price) {
    // Without a promise that needs an effect for each message, nothing counts as lost or late.
    if (price.before.unawaited > 0 && price.before.unawaited == price.before.messages)
        return fmt::format("answered twice {} -> {}", grouped(price.before.answered_twice),
                           grouped(price.after.answered_twice));
    const std::string poison =
        price.after.poison_executions == price.before.poison_executions
            ? ""
            : fmt::format(", most executions of a poison message {} -> {}",
                          price.before.poison_executions, price.after.poison_executions);
    return fmt::format("lost {} -> {}, answered twice {} -> {}, longest wait {} -> {}{}",
                       grouped(price.before.lost), grouped(price.after.lost),
                       grouped(price.before.answered_twice), grouped(price.after.answered_twice),
                       wait_text(price.before.waits.percentile(100)),
                       wait_text(price.after.waits.percentile(100)), poison);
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
