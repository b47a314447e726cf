#pragma once

#include <array>
#include <chrono>

#include "model/worker_fault.h"

/// The faults that `redeliver test` can inject with RabbitMQ.
namespace redeliver::model::rabbitmq::wire::faults {

inline constexpr WorkerFault failed = {.name = "failed",
                                       .sentence = "the broker refuses {} with an error",
                                       .before = inject_and_disturb};

inline constexpr WorkerFault timed_out = {
    .name = "timed out",
    .sentence = "the broker closes its worker's channel at {}",
    .before = inject_and_disturb,
    .needs = WorkerFault::Needs::consumers};

inline constexpr WorkerFault cancelled = {
    .name = "cancelled",
    .sentence = "the broker cancels its worker's consumer at {}",
    .before = inject_and_disturb,
    .needs = WorkerFault::Needs::consumers};

inline constexpr WorkerFault restarts = {.name = "broker restarts",
                                         .sentence = "the broker restarts at {}",
                                         .before =
                                             [](FaultControls& controls) {
                                                 controls.inject();
                                                 controls.disturb_all();
                                                 controls.execute();
                                             },
                                         .needs = WorkerFault::Needs::consumers};

inline constexpr WorkerFault blocked = {
    .name = "blocked",
    .sentence = "the broker blocks its worker's connection for 30 s at {}",
    .before =
        [](FaultControls& controls) {
            controls.inject();
            controls.hold_request(std::chrono::seconds{30});
        },
    .needs = WorkerFault::Needs::messages,
    .needs_clock = true};

inline constexpr std::array table = {failed,
                                     timed_out,
                                     cancelled,
                                     restarts,
                                     blocked,
                                     silent_connection(true),
                                     break_during_recovery};

}  // namespace redeliver::model::rabbitmq::wire::faults
