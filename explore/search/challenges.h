#pragma once

#include <optional>
#include <string>
#include <vector>

#include "explore/search/enumeration.h"

namespace redeliver::explore {

/// A load that tests a promise which the story's own load leaves unchallenged.
struct Challenge {
    std::vector<Message> messages;
    /// The change and its reason: `one more message, to test seats_never_negative`.
    std::string says;
};

/// Looks for a small change of the baseline's messages that challenges more of the story's promises
/// (see PromiseInfo::challenge). It moves two messages of a session together, or adds a message to
/// a pipeline. Returns nothing if neither helps, or if the baseline tests every promise.
std::optional<Challenge> find_challenge(const Scenario& story, const BaseTrial& base);

}  // namespace redeliver::explore
