// Connections that the broker closes because their worker has missed its heartbeats.

#include <algorithm>
#include <utility>

#include "bridge/processes/trial.h"

namespace redeliver::bridge {

/// Heartbeats follow the workers' clock, because the broker's stands still while they work.
void Trial::pass_worker_time(Moment::duration time) {
    for (const std::uint16_t port :
         broker.pass_client_time(std::chrono::duration_cast<sim::Duration>(time)))
        silent_ports_.push_back(port);
}

void Trial::note_missed_heartbeats() {
    // A second attempt may be quicker than the first, because it finds the work done.
    constexpr std::uint32_t most_attempts = 3;
    for (const std::uint16_t port : std::exchange(silent_ports_, {}))
        for (Worker& worker : pool.workers()) {
            if (!worker.child || port_of(worker) != port || is_over_) continue;
            has_missed_heartbeats_ = true;
            log_event(processes::Event::Kind::cut, worker.name, 0,
                      "is disconnected, because it has missed its heartbeats");
            disturb(worker);
            for (const auto& [number, hold] : std::map(worker.in_hand))
                if (!is_over_ && ++lost_attempts_[number] == most_attempts) {
                    record_.outlasts_heartbeats = true;
                    leave_looping(number);
                }
        }
}

}  // namespace redeliver::bridge
