#include "tester/trial/watches/heartbeats.h"

#include <utility>

namespace redeliver::tester {

void Heartbeats::pass_time(Elapsed time) {
    for (model::Server* const server : trial_.servers.all())
        for (const std::uint16_t port :
             server->pass_client_time(std::chrono::duration_cast<sim::Duration>(time)))
            for (const Worker& worker : trial_.pool.workers())
                if (worker.child && trial_.gate.port_of(worker.client, *server) == port)
                    silent_.push_back(worker.client);
}

void Heartbeats::note_missed() {
    // A second attempt may be quicker than the first, because it finds the work done.
    constexpr std::uint32_t most_attempts = 3;
    for (const ClientId client : std::exchange(silent_, {}))
        for (Worker& worker : trial_.pool.workers()) {
            if (!worker.child || worker.client != client || trial_.is_over) continue;
            // After a fault in an application, a probe shows whether the service has recovered.
            trial_.has_marked_workers |= !trial_.record.application || !trial_.record.was_struck;
            timeline_.log(Event::Kind::cut, worker.name, 0,
                          "is disconnected, because it has missed its heartbeats");
            trial_.disturb(worker);
            for (const auto& [message, hold] : worker.in_hand)
                if (!trial_.is_over && ++lost_attempts_[message] == most_attempts) {
                    trial_.record.outlasts_heartbeats = true;
                    ledger_.end_in_loop(message);
                }
        }
}

}  // namespace redeliver::tester
