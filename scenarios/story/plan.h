#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "scenarios/story/fault_kinds.h"
#include "scenarios/story/scenario.h"
#include "sim/fault.h"
#include "sim/schedule.h"

namespace redeliver::scenarios {

/// What one trial will do to the system, spelled out: the workload, the faults, and which of
/// several things comes first. A value that can
/// be written to a case file, edited, shrunk and replayed; nothing in it refers to another element,
/// so removing one renumbers none.
struct Plan {
    std::vector<Message> messages;
    sim::FaultPlan faults;
    sim::Schedule schedule = {};
    bool operator==(const Plan&) const = default;
};

/// An operation that a fault-free trial performed: where faults can be placed.
struct AddressEntry {
    sim::Address address;
    sim::NodeId node;
    sim::NodeId server;  ///< None for work.
    sim::Instant at{};
};

/// The operations of one fault-free trial of a scenario, in order, and how long it took.
struct AddressBook {
    std::vector<AddressEntry> entries;
    sim::Instant end{};
    std::vector<std::string> operations = {};  ///< The texts of its numbers.
    std::vector<sim::Series> series = {};
};

/// A plan, and which kind each of its faults was drawn as: nothing for the pinned ones.
struct DrawnPlan {
    Plan plan;
    std::vector<std::optional<FaultKind>> kinds;
};

class FaultDraws;

/// Expands seeds: draws the workload, then the faults, each from its own draws. Keeps from seed to
/// seed where each kind of fault can strike.
class Planner {
public:
    /// Both must outlive it.
    Planner(const Scenario& scenario, const AddressBook& book);
    ~Planner();

    DrawnPlan draw(std::uint64_t seed);

private:
    const Scenario& scenario_;
    std::unique_ptr<FaultDraws> faults_;
};

/// The same for a single seed.
DrawnPlan draw_plan(const Scenario& scenario, const AddressBook& book, std::uint64_t seed);
Plan expand(const Scenario& scenario, const AddressBook& book, std::uint64_t seed);

/// Where faults of each kind that the scenario draws can strike at all.
std::set<std::pair<FaultKind, Phase>> drawable_phases(const Scenario& scenario,
                                                      const AddressBook& book);

/// Whether a plan can be drawn only by somebody who knows the operations of a trial.
bool needs_address_book(const Scenario& scenario);

/// Of the replicas that take over from this server.
sim::Duration longest_lag(const Plan& plan, std::string_view server);

/// The workload alone, as `expand` draws it.
std::vector<Message> draw_messages(const Scenario& scenario, std::uint64_t seed);
/// The messages that the story's `workload` describes.
std::vector<Message> draw_workload(const Scenario& scenario, std::uint64_t seed);
/// The setting that cuts the story's workload down to so many messages.
std::string small_workload(const Workload& load, std::uint32_t messages);

}  // namespace redeliver::scenarios
