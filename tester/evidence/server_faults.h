#pragma once

#include <span>

#include "model/worker_fault.h"

/// The faults of the servers that have no model.
namespace redeliver::tester {

inline constexpr model::WorkerFault failed_call = {
    .name = "failed",
    .sentence = "the HTTP stub answers {} with 503 and does nothing",
    .before = model::inject_and_disturb};
inline constexpr auto execute_call = [](model::FaultControls& controls) {
    controls.inject();
    controls.execute();
};
inline constexpr auto hold_its_reply = [](model::FaultControls& controls) {
    controls.hold_reply();
};
inline constexpr model::WorkerFault slow_call = {
    .name = "slow",
    .sentence = "the HTTP stub answers {} only after a long time",
    .before = execute_call,
    .after = hold_its_reply,
    .is_default = false};
/// The same fault, but repeated work is a limit and no finding.
inline constexpr model::WorkerFault slow_reply = {
    .name = "slow reply",
    .sentence = "the HTTP stub answers {} only after a long time",
    .before = execute_call,
    .after = hold_its_reply,
    .needs_clock = true};

std::span<const model::WorkerFault> http_stub_faults();
/// `deadlock`, which unlike a broken connection is an error that few libraries retry, and then
/// `silent connection`.
std::span<const model::WorkerFault> postgres_faults();
/// Only `silent connection`.
std::span<const model::WorkerFault> other_database_faults();

/// These stand in for a `silent connection` that gets no steps. The first affects all connections
/// to a broker, and the second those that poll or listen.
extern const model::WorkerFault silence_of_idle_broker;
extern const model::WorkerFault silence_of_listeners;

}  // namespace redeliver::tester
