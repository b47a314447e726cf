#pragma once

#include <array>

#include "model/worker_fault.h"

/// The faults that `redeliver test` can inject with Redis.
namespace redeliver::model::redis::wire::faults {

inline constexpr WorkerFault forgotten = {
    .name = "forgotten",
    .sentence = "the broker fails over after {} to a replica that has not received it",
    .after = [](FaultControls& controls) { controls.fail_over(); },
    .if_executed = WorkerFault::IfExecuted::needs_undo,
    .needs = WorkerFault::Needs::messages,
    .is_default = false};

inline constexpr WorkerFault memory_full = {.name = "memory full",
                                            .sentence = "the broker's memory is full at {}",
                                            .before =
                                                [](FaultControls& controls) {
                                                    // The fault lasts 250 ms, so that a retry fails
                                                    // too. It ends after 10 steps if a worker
                                                    // retries without a pause.
                                                    controls.inject_for(
                                                        std::chrono::milliseconds{250}, 10);
                                                    controls.disturb();
                                                    controls.execute();
                                                },
                                            .needs = WorkerFault::Needs::messages,
                                            .fires_anywhere = true,
                                            .is_default = false};

inline constexpr std::array table = {forgotten, memory_full, silent_connection(false),
                                     break_during_recovery};

}  // namespace redeliver::model::redis::wire::faults
