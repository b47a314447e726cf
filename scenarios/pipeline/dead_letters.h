#pragma once

#include <set>
#include <string>
#include <utility>
#include <vector>

#include "scenarios/own/backstage.h"
#include "scenarios/pipeline/design.h"

namespace redeliver::pipeline {

/// The consumer groups whose dead letters the broker moves to this queue.
std::vector<std::string> groups_that_feed(const Design& design, const Queue& dead);
/// Sets Queue::is_final. A dead-letter queue is not final if its handlers lead to all the effects
/// that the failed handlers would have had: they redrive the message, or try it again themselves.
void find_final_queues(Design& design);
/// Whether a message that the broker moves out of this queue is given up.
bool gives_up(const Design& design, const Queue& source);
/// RocketMQ names a dead-letter topic after its group. Any other queue has its own name.
std::string topic_of(const Design& design, const Queue& queue);

/// Each message with the handlers that have given up on it, by their group or else their name.
using DeadLetterOwners = std::set<std::pair<MessageId, std::string>>;
inline const std::string& owner_name(const Handler& handler) {
    return handler.group.empty() ? handler.name : handler.group;
}

/// Decides which effects a dead letter stands in for: only those that its own group leads to.
class DeadLetters final : private sim::StepSink {
public:
    /// Adds the dead letters of the broker to `owners`, before any promise sees them.
    DeadLetters(const Design& design, DeadLetterOwners& owners, own::Backstage& backstage);

    bool is_given_up(MessageId message) const;
    /// `effect` is a table or a service.
    bool excuse(MessageId message, const std::string& effect) const;

private:
    void observe(const sim::Step& step) override;
    void observe_in(const Queue& dead, const sim::Step& step);

    const Design& design_;
    DeadLetterOwners& owners_;
    own::Backstage& backstage_;
};

}  // namespace redeliver::pipeline
