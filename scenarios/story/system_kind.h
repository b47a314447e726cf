#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "scenarios/story/deployment.h"
#include "scenarios/story/design_outline.h"
#include "scenarios/story/embedded.h"
#include "scenarios/story/plan.h"
#include "scenarios/story/referee.h"
#include "scenarios/story/scenario.h"
#include "scenarios/story/search_support.h"
#include "scenarios/story/system_nodes.h"
#include "scenarios/story/system_promises.h"
#include "scenarios/story/system_settings.h"
#include "scenarios/story/system_workload.h"
#include "sim/fiber.h"
#include "sim/names.h"
#include "sim/world.h"

/// The interface through which searches, explanations and reports use a simulated system. The chat
/// system implements it, and so does every system that a user writes in C++.
namespace redeliver::scenarios {

/// Describes one kind of system, such as chat or jobs, and creates its trials. Each such object
/// lives as long as the program. Every distinct pipeline or script has its own.
class SystemKind : public SystemNodes,
                   public SystemSettings,
                   public SystemWorkload,
                   public SystemPromises {
public:
    /// The value of `/system/kind` in a story. Chat stories can omit that key.
    virtual std::string_view name() const = 0;
    /// The program that replays this system's trials: `redeliver`, or the user's own program.
    virtual std::string program() const { return "redeliver"; }

    /// A one-sentence description for the `list` command.
    virtual std::string summary() const = 0;
    /// The system's built-in story files, in display order.
    virtual std::span<const EmbeddedFile> stories() const = 0;
    /// The default story, which has the system's name, if there is one.
    virtual std::optional<Scenario> story() const { return {}; }

    /// Builds the system for one trial. The scenario and the plan must outlive the result. Throws
    /// sim::PlanError.
    virtual std::unique_ptr<Deployment> deploy(const Scenario& scenario, const Plan& plan,
                                               std::uint64_t seed, sim::StackPool& stacks,
                                               sim::World::Budget budget) const = 0;
    virtual std::unique_ptr<Referee> make_referee() const = 0;
    /// Whether several trials may run in parallel threads. A user's code may not be thread-safe,
    /// for example if it has static variables.
    virtual bool runs_in_threads() const { return true; }

    /// Empty unless the system is a pipeline or a script.
    virtual const DesignOutline& outline() const;
    /// Null if the system offers none.
    virtual const SearchSupport* search_support() const { return nullptr; }

    // By default, these two go by the meanings in `steps`.
    std::vector<MessageLife> lives(const Recording& recording) const override;
    std::unique_ptr<properties::StrainMeter> make_meter() const override;
};

/// The chat back end.
const SystemKind& chat_system();

/// Defined in scenarios/built_in. The first one is the default, for stories without a `kind`.
std::span<const SystemKind* const> built_in_systems();

/// Returns the system that the scenario runs on.
inline const SystemKind& system_of(const Scenario& scenario) {
    return scenario.kind == nullptr ? *built_in_systems().front() : *scenario.kind;
}

inline const DesignOutline& outline_of(const Scenario& scenario) {
    return system_of(scenario).outline();
}

/// Empty if the system cannot run with fewer actors.
std::vector<ActorGroup> actor_groups(const Scenario& scenario, const Plan& plan);

/// Returns the one-sentence description of a promise. Empty if the story's system lacks it.
std::string_view sentence_of(const Scenario& scenario, std::string_view promise);

/// Returns the PromiseInfo::challenge of one of the system's promises.
std::string_view challenge_of(const Scenario& scenario, std::string_view promise);
/// Says that no trial has tested the promise, and what to change.
std::string never_tested(const Scenario& scenario, std::string_view promise);

/// Who defined a system. A program that has user-defined systems lists only those.
enum class Origin : std::uint8_t { built_in, user };

/// Registers a system and its faults. Call it before any trial runs.
void add_system(const SystemKind& kind, Origin origin = Origin::user);
/// Returns the system with this name, or null if this program has none.
const SystemKind* find_system(std::string_view name);
/// The systems that the user's program has registered.
const std::vector<const SystemKind*>& user_systems();
/// The user's systems if there are any, or else the built-in ones.
const std::vector<const SystemKind*>& listed_systems();

/// Schedules the plan's faults in the world. Each lasts its full duration, unless the story sets
/// `faults.until`, at which time everything is repaired.
inline void arm(sim::World& world, const Scenario& scenario, const Plan& plan) {
    using enum sim::FaultInjector::Repair;
    world.injector().arm(plan.faults, sim::at(faults_until(scenario)),
                         scenario.faults.until ? on_time : after_last_fault);
}

model::FaultLimits fault_limits(const Scenario& scenario);

}  // namespace redeliver::scenarios
