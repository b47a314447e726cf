#pragma once

#include <algorithm>
#include <array>

#include "model/server.h"
#include "model/worker_fault.h"

/// The faults that `redeliver test` can inject with Kafka.
namespace redeliver::model::kafka::wire::faults {

inline constexpr WorkerFault failed = {.name = "failed",
                                       .sentence = "Kafka refuses {} with a retriable error",
                                       .before = inject_and_disturb};

inline constexpr WorkerFault killed_late = {
    .name = "killed late",
    .sentence = "{} does not get through for a while, and then its worker is killed",
    .before = [](FaultControls& controls) { controls.hold_request_and_kill(); },
    .site = WorkerFault::Site::consumer_work,
    .needs = WorkerFault::Needs::consumers};

inline constexpr WorkerFault expelled = {
    .name = "expelled",
    .sentence = "its worker is removed from the consumer group at {}",
    .before =
        [](FaultControls& controls) {
            controls.server().time_out_client(controls.port());
            controls.disturb();
            controls.execute();
        },
    .site = WorkerFault::Site::consumer_step,
    .needs = WorkerFault::Needs::consumers};

inline constexpr WorkerFault joined = {
    .name = "joined",
    .sentence = "another worker joins the consumer group during {}",
    .before =
        [](FaultControls& controls) {
            // Members learn of a rebalance from a heartbeat, which comes every 3 s by default.
            controls.hold_request(std::chrono::seconds{4});
            controls.add_replica();
        },
    .site = WorkerFault::Site::consumer_step,
    .needs = WorkerFault::Needs::consumers};

inline constexpr WorkerFault slow = {
    .name = "slow",
    .sentence = "{} takes longer than the poll interval",
    .before =
        [](FaultControls& controls) {
            const ConsumerGroups groups = *controls.server().backlog().groups;
            // The other members need time to rebalance.
            controls.hold_request(std::max(groups.poll_interval, groups.session_timeout) +
                                  std::chrono::seconds{10});
        },
    .site = WorkerFault::Site::consumer_work,
    .needs = WorkerFault::Needs::consumers,
    .needs_clock = true};

inline constexpr std::array table = {failed, killed_late, expelled, joined, slow};

}  // namespace redeliver::model::kafka::wire::faults
