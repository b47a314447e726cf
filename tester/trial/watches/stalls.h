#pragma once

#include "tester/trial/state/ledger.h"
#include "tester/trial/state/timeline.h"
#include "tester/trial/state/trial_state.h"

/// Notices a process that gets on with its work only because a distant timeout outside it has
/// fired. The trial then has the right data, and nothing else would show the wait.
namespace redeliver::tester {

/// Records the messages that brokers have taken back from live workers since the last call. A
/// message that is held again ends the trial, because each further round would take as long.
void note_takebacks(TrialState& trial, Timeline& timeline, Ledger& ledger);

/// Call it when something outside the worker ends a connection that was silent from `since`.
void note_rescue(const TrialState& trial, Worker& worker, std::chrono::microseconds since);
/// Call it after each step that fetches or does work. One that follows a rescue had to wait for it.
void note_work(TrialState& trial, Timeline& timeline, Worker& worker);

}  // namespace redeliver::tester
