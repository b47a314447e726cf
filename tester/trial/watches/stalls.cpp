#include "tester/trial/watches/stalls.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

namespace redeliver::tester {
namespace {

/// Whether a fault of ours keeps the worker from going on.
bool is_kept_waiting(const TrialState& trial, const Worker& worker) {
    return !worker.is_served() || trial.faults.held || trial.faults.outage;
}

}  // namespace

void note_takebacks(TrialState& trial, Timeline& timeline, Ledger& ledger) {
    for (model::Server* const broker : trial.servers.brokers())
        for (const auto [port, held_for] : broker->new_takebacks())
            for (const Worker& worker : trial.pool.workers()) {
                if (!worker.child || trial.gate.port_of(worker.client, *broker) != port ||
                    held_for <= timing::longest_stall || is_kept_waiting(trial, worker))
                    continue;
                const std::uint32_t message =
                    worker.in_hand.empty() ? 1 : worker.in_hand.begin()->first;
                timeline.log(Event::Kind::cut, worker.name, message,
                             fmt::format("loses its channel, after it has held a message for {}",
                                         time_text(held_for)));
                // Whatever kept the message may keep those of the next trial too.
                trial.has_marked_workers = true;
                if (!trial.record.held_for.emplace(message, held_for).second)
                    ledger.end_in_loop(message);
            }
}

void note_rescue(const TrialState& trial, Worker& worker, std::chrono::microseconds since) {
    const auto idle =
        std::chrono::floor<Milliseconds>(trial.time() - std::max(since, worker.last_work));
    if (idle > timing::longest_stall && !is_kept_waiting(trial, worker)) worker.deaf_for = idle;
}

void note_work(TrialState& trial, Timeline& timeline, Worker& worker) {
    worker.last_work = trial.time();
    const std::optional<Milliseconds> idle = std::exchange(worker.deaf_for, {});
    if (!idle) return;
    trial.record.deaf.push_back(
        {.name = worker.name, .log = worker.log, .service = worker.service, .lasted = *idle});
    timeline.log(Event::Kind::deaf, worker.name, 0,
                 fmt::format("has taken no work for {}", time_text(*idle)));
}

}  // namespace redeliver::tester
