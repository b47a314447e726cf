#pragma once

#include <algorithm>
#include <array>

#include "model/server.h"
#include "model/worker_fault.h"

/// The faults that `redeliver test` can inject with Kafka, besides those for every broker.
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
            controls.server().move_partitions_of(controls.port());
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
            // Hold 10 s past the timeout, so that the other members have time to rebalance.
            controls.hold_request(std::max(groups.poll_interval, groups.session_timeout) +
                                  std::chrono::seconds{10});
        },
    .site = WorkerFault::Site::consumer_work,
    .needs = WorkerFault::Needs::consumers,
    .needs_clock = true};

inline constexpr WorkerFault leader_moves = {
    .name = "leader moves",
    .sentence = "another node becomes the leader and the coordinator just before {}",
    .before =
        [](FaultControls& controls) {
            controls.replace_workers_afterwards();
            inject_and_disturb(controls);
        },
    .needs = WorkerFault::Needs::messages};

inline void inject_and_kill(FaultControls& controls) {
    controls.inject();
    controls.kill();
}

// The next two faults can lose messages if `auto.offset.reset=latest`, the default of most clients.

inline constexpr WorkerFault no_committed_offset = {
    .name = "no committed offset",
    .sentence = "its partition has no committed offset yet, and its worker is killed before {}",
    .before = inject_and_kill,
    .needs = WorkerFault::Needs::consumers,
    .is_default = false};

inline constexpr WorkerFault offset_out_of_range = {
    .name = "offset out of range",
    .sentence = "retention has removed the committed offset, and its worker is killed before {}",
    .before = inject_and_kill,
    .needs = WorkerFault::Needs::consumers,
    .is_default = false};

inline constexpr std::array table = {failed,
                                     killed_late,
                                     expelled,
                                     joined,
                                     slow,
                                     leader_moves,
                                     no_committed_offset,
                                     offset_out_of_range,
                                     silent_connection(true),
                                     break_during_recovery};

}  // namespace redeliver::model::kafka::wire::faults
