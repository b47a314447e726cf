#pragma once

#include <array>
#include <chrono>

#include "model/worker_fault.h"

/// The faults that `redeliver test` can inject with SQS.
namespace redeliver::model::sqs::wire::faults {

inline constexpr WorkerFault failed = {.name = "failed",
                                       .sentence = "the broker refuses {} with an error",
                                       .before = inject_and_disturb};

inline constexpr WorkerFault failed_in_part = {
    .name = "failed in part",
    .sentence = "{} succeeds, but one of its entries fails",
    .before = inject_and_disturb,
    .needs = WorkerFault::Needs::messages};

inline constexpr WorkerFault ignored = {.name = "ignored",
                                        .sentence = "{} succeeds, but deletes nothing",
                                        .before = inject_and_disturb,
                                        .needs = WorkerFault::Needs::messages};

inline constexpr WorkerFault delivered_twice = {
    .name = "delivered twice",
    .sentence = "the broker delivers it once more after {}, without any cause",
    .before = inject_and_disturb,
    .needs = WorkerFault::Needs::messages};

inline constexpr WorkerFault blocked = {
    .name = "blocked",
    .sentence = "SQS throttles all requests for 3 s, starting with {}",
    .before =
        [](FaultControls& controls) {
            // The fault lasts 3 s. It ends after 20 steps if a worker retries without a pause.
            controls.inject_for(std::chrono::seconds{3}, 20);
            controls.disturb_all();
            controls.allow_exits();
            controls.execute();
        },
    .needs = WorkerFault::Needs::messages};

inline constexpr std::array table = {failed,          failed_in_part, ignored,
                                     delivered_twice, blocked,        silent_connection(false)};

}  // namespace redeliver::model::sqs::wire::faults
