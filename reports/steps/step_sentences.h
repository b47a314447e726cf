#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "model/recording.h"

/// Steps as sentences, in the words of the story.
namespace redeliver::reports {

/// A step as a sentence without a full stop:
/// `billing-1 runs 'call card': card carries out the call for message-2`
std::string step_sentence(const model::Recording& recording, const sim::Step& step);

/// The step that finishes the work which this step starts. Null for any other step, and for work
/// that a crash has cut off.
const sim::Step* end_of_work(const model::Recording& recording, const sim::Step& start);

/// Sentences for the message's publishes, up to step `horizon`, that only put it in the client's
/// buffer. Such a publish has no step, so each sentence is keyed by the step that follows it.
std::map<sim::StepNumber, std::string> buffered_publishes(const model::Recording& recording,
                                                          sim::Subject message,
                                                          sim::StepNumber horizon);

/// Says which step a message never reached: `billing never gets to 'call card' for message-1`, or,
/// in a system without handlers, `no consumer ever gets run-1`. Returns nothing if the message did
/// reach a step that produces an effect for this promise.
std::optional<std::string> unreached_steps_sentence(const model::Recording& recording,
                                                    std::string_view promise, sim::Subject message);

}  // namespace redeliver::reports
