#pragma once

#include <tuple>

#include "model/chat/steps.h"
#include "sim/happenings.h"
#include "sim/recorder.h"
#include "sim/step.h"

namespace redeliver::properties {

/// An observer of the chat system defines an overload `on(step, payload)` for each kind of step
/// that it handles. This concept tests for that overload, so a caller that knows the payload type
/// can call the observer without a dispatch at run time.
template <class Observer, class P>
concept Handles = requires(Observer& observer, const sim::Step& step, const P& what) {
    observer.on(step, what);
};

/// Passes the step to the observer. Does nothing if the observer has no `on` for this kind.
template <class Observer, sim::Payload P>
void show(Observer& observer, const sim::Step& step, const P& what) {
    if constexpr (Handles<Observer, P>) observer.on(step, what);
}

/// A compile-time list of step kinds, given by their payload types.
template <sim::Payload... P>
struct Kinds {
    template <class Observer>
    static constexpr sim::KindMask heeded_by = ((Handles<Observer, P> ? sim::kinds_of<P> : 0) |
                                                ...);

    /// The type `std::tuple<Each<P1>, Each<P2>, ...>`, with one element for each kind.
    template <template <class> class Each>
    using Tuple = std::tuple<Each<P>...>;

    /// Finds the kind of the step at run time, and calls the observer's `on` for that kind, if any.
    template <class Observer>
    static void show(Observer& observer, const sim::Step& step) {
        (show_as<P>(observer, step) || ...);
    }

private:
    template <class One, class Observer>
    static bool show_as(Observer& observer, const sim::Step& step) {
        if (!Handles<Observer, One> || step.kind != One::kind) return false;
        properties::show(observer, step, *step.as<One>());
        return true;
    }
};

/// Every kind of step that an observer can handle. An `on` overload for a kind that is missing here
/// is never called.
using JudgedKinds =
    Kinds<sim::Sent, sim::Arrived, sim::Crashed, sim::Restarted, sim::Paused, sim::Resumed,
          sim::Cut, sim::Lost, sim::Refused, sim::Stalled, sim::Dropped, sim::ConnectionReset,
          sim::Partitioned, sim::Slowed, sim::ClockStepped, sim::FailedOver, sim::Disturbed,
          model::Submitted, model::Answered, model::GaveUp, model::Accepted,
          model::SubmissionAbsorbed, model::StatusChanged, model::ReplyStored, model::ReplyAbsorbed,
          model::RolledBack, model::DatabaseForgot, model::Added, model::Delivered, model::Reread,
          model::Claimed, model::Acknowledged, model::EntryRemoved, model::PendingDropped,
          model::DeadLettered, model::BrokerForgot, model::WorkStarted, model::WorkFinished,
          model::Judged, model::ShortCircuited, model::RunUnknown, model::KeptOut,
          model::LeaseTaken, model::StatementFailed>;

}  // namespace redeliver::properties
