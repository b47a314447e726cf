#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <vector>

#include "scenarios/chat/entry_taker.h"
#include "sim/process.h"
#include "sim/step.h"
#include "sim/world.h"

namespace redeliver::scenarios {

/// The handler pool of a worker that processes several entries concurrently. The handlers stand for
/// threads, or for tasks of an event loop. Each processes one entry at a time, and the reader
/// process never fetches more entries than there are free handlers.
///
/// A crash destroys the pool with the processes that use it. A restarted worker gets a new one.
class Handlers final : public EntryTaker {
public:
    Handlers(sim::World& world, std::uint32_t count) : world_(world), free_(count) {}

    // Called by the process that reads from the broker.

    bool wait_for_room(sim::Process& reader) override;
    std::uint32_t room() const override { return free_; }
    void take(const std::vector<Entry>& entries, Delivery delivery) override;

    // Used by the handlers.

    struct Task {
        Entry entry;
        Delivery delivery = Delivery::first;
        sim::StepNumber given = sim::no_step;  ///< The step that delivered the entry to the worker.
    };
    /// Blocks until an entry is available. Returns nothing when the trial is over, and the handler
    /// should then return.
    std::optional<Task> receive(sim::Process& handler);
    /// A handler calls this when it has finished its task.
    void finished();

private:
    sim::World& world_;
    std::uint32_t free_;  // Number of handlers that have no task, running or queued.
    std::deque<Task> tasks_;
    std::deque<sim::Process*> idle_;
    sim::Process* reader_ = nullptr;  // Set while the reader waits for a free handler.
};

}  // namespace redeliver::scenarios
