#pragma once

#include <set>
#include <string>
#include <utility>
#include <vector>

#include "scenarios/own/system_context.h"
#include "scenarios/pipeline/design.h"

namespace redeliver::pipeline {

/// The consumer groups whose dead letters the broker moves to this queue.
std::vector<std::string> groups_that_feed(const Design& design, const Queue& dead);
/// Sets Queue::is_final for each dead-letter queue. A queue is not final if its handlers lead to
/// all the effects that the failed handlers would have had. That is the case when they redrive the
/// message or retry the work themselves.
void find_final_queues(Design& design);
/// Whether a message that is dead-lettered from `source` is abandoned, and not retried later.
bool gives_up(const Design& design, const Queue& source);
/// The queue's name on the broker. RocketMQ names a dead-letter topic after its consumer group
/// (`%DLQ%group`). Any other queue keeps its name.
std::string topic_of(const Design& design, const Queue& queue);

/// Pairs of a dead-lettered message and the consumer group that gave up on it. A handler without a
/// group appears under its own name.
using DeadLetterOwners = std::set<std::pair<MessageId, std::string>>;
inline const std::string& owner_name(const Handler& handler) {
    return handler.group.empty() ? handler.name : handler.group;
}

/// Decides which missing effects (rows or calls) a dead letter excuses. It excuses only effects
/// that are downstream of the consumer group that gave up on the message.
class DeadLetters final : private sim::StepSink {
public:
    /// Watches the broker, and adds each dead letter to `owners` before any promise sees it.
    DeadLetters(const Design& design, DeadLetterOwners& owners, own::SystemContext& system_context);

    bool is_given_up(MessageId message) const;
    /// Whether the message may lack `effect` because it was dead-lettered. `effect` names a table
    /// or a service.
    bool excuse(MessageId message, const std::string& effect) const;

private:
    void observe(const sim::Step& step) override;
    void observe_in(const Queue& dead, const sim::Step& step);

    const Design& design_;
    DeadLetterOwners& owners_;
    own::SystemContext& system_context_;
};

}  // namespace redeliver::pipeline
