#pragma once

#include <tuple>

#include "model/chat/steps.h"
#include "sim/happenings.h"
#include "sim/recorder.h"
#include "sim/step.h"

namespace redeliver::properties {

/// Whoever follows the chat back end has a function `on(step, payload)` for each kind of step that
/// it heeds. So whoever knows the kind of a step hands it on without anybody's asking again.
template <class Observer, class P>
concept Heeds = requires(Observer& observer, const sim::Step& step, const P& what) {
    observer.on(step, what);
};

/// Nothing for an observer that does not heed this kind.
template <class Observer, sim::Payload P>
void show(Observer& observer, const sim::Step& step, const P& what) {
    if constexpr (Heeds<Observer, P>) observer.on(step, what);
}

template <sim::Payload... P>
struct Kinds {
    template <class Observer>
    static constexpr sim::KindMask heeded_by = ((Heeds<Observer, P> ? sim::kinds_of<P> : 0) | ...);

    /// One `Each` for each kind.
    template <template <class> class Each>
    using Tuple = std::tuple<Each<P>...>;

    /// Shows a step of any kind.
    template <class Observer>
    static void show(Observer& observer, const sim::Step& step) {
        (show_as<P>(observer, step) || ...);
    }

private:
    template <class One, class Observer>
    static bool show_as(Observer& observer, const sim::Step& step) {
        if (!Heeds<Observer, One> || step.kind != One::kind) return false;
        properties::show(observer, step, *step.as<One>());
        return true;
    }
};

/// All that can be heeded: an `on` for another kind would never be called.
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
