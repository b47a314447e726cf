#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "scenarios/story/plan.h"
#include "scenarios/story/referee.h"
#include "scenarios/story/scenario.h"
#include "sim/fiber.h"
#include "sim/world.h"

namespace redeliver::scenarios {

/// A world and its referee, with only the setup that all trials of a story share. `load` adds what
/// is specific to one trial.
class PreparedTrial {
public:
    virtual ~PreparedTrial() = default;

    /// Call it once, before the trial runs. The plan must outlive this object. Throws
    /// sim::PlanError.
    virtual void load(const Plan& plan, std::uint64_t seed) = 0;
    virtual sim::World& world() = 0;
    virtual Referee& referee() = 0;
};

/// A group of identical actors, whose number can be reduced when a failing trial is shrunk.
struct ActorGroup {
    std::string_view noun;  ///< The kind of actor, such as `worker`.
    std::string name;       ///< Prefix of the node names: `worker` for `worker-1`, `worker-2`.
    std::uint32_t count = 0;
    /// The highest actor number that the plan's messages refer to.
    std::uint32_t needed = 1;
    void (*resize)(Scenario& scenario, std::uint32_t count) = nullptr;
};

/// What a system may offer to make searches faster and deeper. Its trials must be able to run in a
/// sim::Arena: a trial changes nothing outside itself, and the destructors on its stacks do nothing
/// but free memory.
class SearchSupport {
public:
    virtual ~SearchSupport() = default;

    virtual std::unique_ptr<PreparedTrial> prepare(const Scenario& scenario,
                                                   sim::StackPool& stacks) const = 0;
    /// Whether the faults of both plans need the same setup of the servers.
    virtual bool prepares_alike(const Plan& one, const Plan& other) const = 0;
    virtual std::vector<ActorGroup> actor_groups(const Scenario& scenario,
                                                 const Plan& plan) const = 0;
    /// Says why an exhaustive search of all step orders is not possible. Returns nothing if it is.
    virtual std::optional<std::string> why_not_exhaustive(const Scenario& scenario,
                                                          std::uint64_t seed) const = 0;
};

}  // namespace redeliver::scenarios
