#include "scenarios/own/retry_loops.h"

#include <fmt/format.h>

#include <algorithm>
#include <limits>

#include "sim/world.h"

namespace redeliver::own {

bool RetryLoops::is_progress_after_faults(const sim::Step& step, model::Meaning meaning) {
    using model::Content;
    using model::Meaning;
    constexpr std::uint32_t default_attempts = 1000;
    constexpr std::uint32_t default_crashes = 100;

    const bool starts_work = step.kind == model::WorkStarted::kind;
    if (starts_work) count(attempts_[step.subject].executions);
    if (meaning == Meaning::delivered) attempts_[step.subject].count_delivery();
    const Attempts attempts = attempts_.get(step.subject);
    const std::uint32_t most = std::max(attempts.deliveries, attempts.executions);
    if (most <= limit_.value_or(default_crashes)) return true;

    const ArrivalFeed::Special* const special = arrivals_.special(step.subject);
    const Content content = special == nullptr ? Content::healthy : special->content;
    std::uint32_t limit =
        limit_.value_or(content == Content::killer ? default_crashes : default_attempts);
    if (content == Content::flaky) limit += std::numeric_limits<std::uint8_t>::max();
    if (most <= limit) return true;

    // An acknowledgement or a dead letter is progress only for a message that can succeed. A poison
    // message that cycles through retry topics is acknowledged in every round.
    const bool can_succeed = content == Content::healthy || content == Content::flaky;
    if (can_succeed && (meaning == Meaning::settled || meaning == Meaning::dead_lettered)) {
        attempts_[step.subject].is_settled = true;
        return true;
    }
    // A message that is stuck behind a failing one is redelivered just as often, but has not used
    // up its own attempts. So starting work on it is progress.
    if (starts_work && attempts.executions <= limit) return true;
    // An outage can leave many copies of a message. Steps after the last copy was settled are not
    // progress, but they are not a retry loop either.
    if (attempts.is_settled) return false;
    if (attempts.executions > limit || looping_ == sim::Subject::none) looping_ = step.subject;
    last_retry_ = step.at;
    if (can_succeed) last_healthy_retry_ = step.at;
    return false;
}

std::string RetryLoops::evidence(const sim::World& world, sim::Subject owed) const {
    const ArrivalFeed::Special* const special = arrivals_.special(looping_);
    const bool kills = special != nullptr && special->content == model::Content::killer;
    const Attempts attempts = attempts_.get(looping_);
    return fmt::format("; {} {} after more than {} attempts",
                       looping_ == owed ? "it" : world.text(looping_),
                       kills ? "is still in a crash loop" : "is still retried",
                       (attempts.executions > 0 ? attempts.executions : attempts.deliveries) - 1);
}

}  // namespace redeliver::own
