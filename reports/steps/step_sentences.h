#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "model/recording.h"

/// Steps as sentences, in the words of the story.
namespace redeliver::reports {

/// `billing-1 runs 'call card': card carries out the call for message-2`, without a full stop.
std::string step_sentence(const model::Recording& recording, const sim::Step& step);

/// The step that finishes the work which this step starts. Null for any other step, and for work
/// that a crash has cut off.
const sim::Step* end_of_work(const model::Recording& recording, const sim::Step& start);

/// A publish that only puts its message into the client's buffer has no step. These are the
/// sentences of those up to `horizon`, by the step that follows each.
std::map<sim::StepNumber, std::string> buffered_publishes(const model::Recording& recording,
                                                          sim::Subject message,
                                                          sim::StepNumber horizon);

/// `billing never gets to 'call card' for message-1`. Nothing if the message has reached a step
/// that makes an effect for this promise. Without handlers: `no consumer ever gets run-1`.
std::optional<std::string> unreached_steps_sentence(const model::Recording& recording,
                                                    std::string_view promise, sim::Subject message);

}  // namespace redeliver::reports
