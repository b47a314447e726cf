#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "model/table.h"
#include "scenarios/own/system.h"

namespace redeliver::delays {

/// delays.cpp says what each setting means.
struct Settings {
    std::string mechanism;
    Duration cancel_after{};
    Duration remind_after{};
    Duration max_lateness{};
    int workers = 0;
    Distribution work_time;
    bool deduplicates = false;

    // RocketMQ and RabbitMQ
    bool checks_due_time = false;
    bool flushes_each_send = false;
    bool has_queue_for_each_delay = false;

    // Redis and the table
    Duration poll_period{};
    bool claims_with_lease = false;
    Duration lease{};
    std::string lock;
    bool reconciles = false;

    // The wheel
    Duration tick{};
    int slots = 0;
    bool rounds_up = false;
    bool rebuilds = false;
};

struct Task {
    MessageId id = MessageId::none;
    Duration delay{};
    sim::WallTime due{};
};

/// What a mechanism needs from the system.
struct Application {
    System& system;
    const Settings& settings;
    /// Does the work of a task, and blocks until it is over. Returns false if it has failed.
    std::function<bool(MessageId)> run;
};

/// Keeps tasks until they are due, and then runs them.
class Mechanism {
public:
    /// Schedules a task. Returns false if the caller must try again.
    using Schedule = std::function<bool(const Task&)>;

    virtual ~Mechanism() = default;
    /// The shop calls this each time it starts.
    virtual Schedule scheduler() = 0;
    /// The body of a worker.
    virtual void work() {}
    /// The body of the reconciler, for a mechanism with two stores.
    virtual void reconcile() {}

    /// Adds tables that show the mechanism's in-memory state, such as the timing wheel. See
    /// model::Part.
    virtual void tables(std::vector<model::Table>& /*all*/) const {}
    virtual std::uint64_t changes() const { return 0; }
};

/// Creates the mechanism that the setting `mechanism` selects. Only its servers are added to the
/// simulation.
std::unique_ptr<Mechanism> make_mechanism(const Application& application);

}  // namespace redeliver::delays
