#pragma once

#include <map>
#include <set>
#include <vector>

#include "model/recording.h"
#include "properties/checking/verdict.h"

/// Which messages an explanation is about, besides the one that breaks the promise.
namespace redeliver::reports {

/// For each crash, the messages that its process was working on or had not yet acknowledged.
using HeldMessages = std::map<sim::StepNumber, std::set<sim::Subject>>;
HeldMessages held_at_crashes(const model::Recording& recording);

struct InvolvedMessages {
    /// The message that the verdict is about, and those that its evidence names.
    std::set<sim::Subject> main;
    /// The `main` messages, plus the few on which their steps depend.
    std::set<sim::Subject> all;

    /// Adds a message to `all`, unless that has as many as a reader can follow.
    void add(const model::Recording& recording, sim::Subject message);
};

/// Finds the messages that are involved in a violation. Only steps up to `horizon` count. `needed`
/// are the messages that shrinking could not remove.
InvolvedMessages involved_messages(const model::Recording& recording,
                                   const properties::Verdict& verdict, sim::StepNumber horizon,
                                   const std::set<sim::Subject>& needed);

/// The polls (periodic queries) of a table that found nothing although `message` had written a row
/// there. They are left out if a later poll found that row.
/// These polls should have led to the message's effect.
std::vector<sim::StepNumber> polls_that_miss(const model::Recording& recording,
                                             sim::Subject message);

}  // namespace redeliver::reports
