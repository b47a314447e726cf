#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "model/chat/steps.h"
#include "model/redis/part/service.h"
#include "properties/checking/property.h"
#include "scenarios/chat/broker_client.h"
#include "sim/fault.h"
#include "sim/fiber.h"
#include "sim/world.h"

namespace redeliver::scenarios {

using model::RedisService;

/// One trial of a user's own code. It has a Redis on a node called `redis`, the actors and faults
/// that you add, and one promise that checks the result.
///
/// Use it to test your own workers without the rest of the chat system. It is only a convenience:
/// everything it offers is also available through `world()`.
class OwnWorld {
public:
    /// The seed determines every random choice of the trial.
    explicit OwnWorld(std::uint64_t seed);
    OwnWorld(const OwnWorld&) = delete;
    OwnWorld& operator=(const OwnWorld&) = delete;

    sim::World& world() { return world_; }
    model::RedisService& redis() { return redis_; }

    /// Adds a node that runs `body` at the start, and again after every crash. Everything that
    /// `body` refers to must outlive the trial. Names must be unique.
    void add_actor(std::string name, sim::Body body);
    /// A node called `publisher` that adds `run-1` to `run-<runs>` to the stream, one every
    /// `interval`.
    void add_publisher(std::uint32_t runs, sim::Duration interval);
    /// Returns a random time before `end`. Each `occurrence` gives an independent sample.
    sim::Instant draw_instant(sim::Duration end, std::uint32_t occurrence = 0) const;
    void add_fault(sim::Fault fault) { faults_.push_back(std::move(fault)); }

    /// Runs the trial for `lasts` and returns the promise's verdict. Faults fire only in the first
    /// half, and everything is repaired when that half ends. Call it once. Throws sim::PlanError if
    /// a fault names an unknown node.
    properties::Verdict judge(std::unique_ptr<properties::Property> promise, sim::Duration lasts);

private:
    sim::StackPool stacks_;
    sim::World world_;
    model::RedisService redis_;
    sim::FaultPlan faults_;
};

/// Returns the message, such as `run-3`, that the field `runId` of a stream entry names. Returns
/// `Subject::none` if it names none.
sim::Subject run_in(const BrokerClient::Entry& entry);

/// A user-defined kind of step, without a payload. Number your kinds from 0. A number that is too
/// high does not compile.
template <sim::StepKind number>
struct OwnStep {
    static constexpr sim::StepKind kind = model::last_kind + 1 + number;
    static_assert(kind < model::Noted::kind);
};

/// A seed whose trial broke the promise.
struct Violation {
    std::uint64_t seed = 0;
    properties::Verdict verdict;
};

/// Formats a violation: `seed 5, step 53: run-3 was never answered`.
std::string text(const Violation& violation);

/// Calls `trial(seed, rest...)`, which returns a verdict, for the seeds from 1 to `seeds`. Returns
/// the first violation, or nothing if there is none.
template <class Trial, class... Rest>
std::optional<Violation> first_violation(std::uint64_t seeds, Trial trial, const Rest&... rest) {
    for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
        const properties::Verdict verdict = trial(seed, rest...);
        if (verdict.holds == properties::Holds::violated) return Violation{seed, verdict};
    }
    return {};
}

}  // namespace redeliver::scenarios
