#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "model/database/server/snapshot.h"
#include "model/redis/server/snapshot.h"
#include "properties/chat/outcomes.h"
#include "properties/chat/rare_paths.h"
#include "properties/checking/property.h"
#include "properties/checking/verdict.h"
#include "scenarios/story/fault_kinds.h"
#include "scenarios/story/node_names.h"
#include "scenarios/story/plan.h"
#include "scenarios/story/scenario.h"
#include "sim/fiber.h"
#include "sim/happenings.h"
#include "sim/names.h"
#include "sim/world.h"

/// What search, explanation and reports know of a system, and nothing else. The chat back end is
/// one, whatever somebody writes in C++ another.
namespace redeliver::scenarios {

namespace json {
class Fields;
}

/// What the servers hold at one step.
struct StateSnapshot {
    sim::StepNumber after = sim::no_step;  ///< The step whose effects are in.
    sim::Instant at{};
    model::redis::Snapshot broker;
    model::database::Snapshot database;
};

/// The system of one trial, in a world that is armed with the plan and ready to run.
class Deployment {
public:
    virtual ~Deployment() = default;

    virtual sim::World& world() = 0;
    virtual StateSnapshot snapshot(sim::StepNumber after, sim::Instant at) const = 0;
    /// Counts whatever may have changed what a snapshot shows.
    virtual std::uint64_t changes() const = 0;
    /// Clients that a broker owes an answer, those that asked first first.
    virtual std::vector<sim::NodeId> waiting() const = 0;
};

struct PromiseVerdict {
    std::string_view name;  ///< Of SystemKind::promises: outlives everything.
    properties::Verdict verdict;
};

struct ReachedPath {
    std::string_view name;  ///< Of SystemKind::rare_paths.
    std::uint64_t count = 0;
};

/// A total, such as `replies`.
struct Total {
    std::string_view name;
    std::uint64_t value = 0;
};

/// What a check of the story looks at, in its order.
struct Checked {
    std::vector<Total> totals;  ///< Of its messages, as far as messages have them.
    std::string shared;         ///< `2 + 1`
};

/// How a system judges a trial.
struct Judged {
    std::vector<PromiseVerdict> verdicts;  ///< In the order of SystemKind::promises.
    std::vector<ReachedPath> reached;      ///< All rare paths, in their order.
    std::vector<Total> totals;
    std::vector<Checked> checks = {};
    properties::Outcomes outcomes;
};

/// Watches a trial, says when it is over, and judges it. Made once, for one trial after the other,
/// so that it keeps what is costly to make.
class Referee : public sim::Supervisor {
public:
    /// What somebody will ask for: nothing, what became of the messages, or the verdicts as well,
    /// for which every step is looked at.
    enum class Judges : std::uint8_t { no, outcomes, yes };
    /// The next trial, which has not begun. Its deployment and its story stay until it is judged.
    virtual void watch(Deployment& deployment, const Scenario& scenario, const Plan& plan,
                       Judges judges) = 0;
    /// Of the messages of the plan, so far.
    virtual std::uint64_t submitted() const = 0;
    virtual Judged judge(const Scenario& scenario, sim::Ending ending) = 0;
    /// Instead, for who reads only the verdicts and the rare paths.
    virtual Judged judge_promises(const Scenario& scenario, sim::Ending ending) {
        return judge(scenario, ending);
    }
};

/// A world and its referee as far as they are the same in all trials of a story.
class PreparedTrial {
public:
    virtual ~PreparedTrial() = default;

    /// Once, before it runs. The plan must outlive it. Throws sim::PlanError.
    virtual void load(const Plan& plan, std::uint64_t seed) = 0;
    virtual sim::World& world() = 0;
    virtual Referee& referee() = 0;
};

/// One value that `--set` can change.
struct Setting {
    std::string path;     ///< `worker.claim`
    std::string usual;    ///< What it is in a story that does not write it: `abandoned_first`.
    std::string allowed;  ///< `1 to 10000`, `a duration`, or all words.
    std::string meaning;
    /// Words for what real systems do by mistake. Nobody is advised to take one.
    std::vector<std::string> mistakes;
    /// How a system behaves that has no such thing: one without a unique key, or a republisher.
    std::optional<std::string> without;
    /// All that it can be, where it is a word and its system is not chat.
    std::vector<std::string> words = {};
};

/// Somebody in a system.
struct Member {
    std::string name;
    Role role = Role::nobody;
};

/// How long a system waits for what, so that pauses can be tried just under and just over it.
struct Thresholds {
    Duration worker_request{};  ///< Of whoever works on messages.
    Duration shortest_request{};
    Duration longest_request{};
    Duration idle{};
    std::optional<Duration> lease = {};
};

/// A kind of system: there is one such object for each, as long as the program runs.
class SystemKind {
public:
    virtual ~SystemKind() = default;

    /// What a file calls it under `/system/kind`; nobody calls chat anything.
    virtual std::string_view name() const = 0;
    /// What shows its trials again: `redeliver`, or the program that it is part of.
    virtual std::string program() const { return "redeliver"; }

    /// Its nodes in the order of their numbers.
    virtual std::vector<Member> members(const Scenario& scenario) const = 0;
    /// The operations that its actors can perform, by number.
    virtual std::vector<std::string> operations(const Scenario& scenario) const = 0;
    virtual Thresholds thresholds(const Scenario& scenario) const = 0;
    /// Reads or writes what is set of it: see Scenario::settings.
    virtual void fields(json::Fields& in, std::map<std::string, std::string>& settings) const = 0;
    /// What can be set of it, and stays as long as the program.
    virtual const std::vector<Setting>& settings(const Scenario& scenario) const = 0;
    /// Of one message, before it counts as poison; 0 where nothing does.
    virtual std::uint32_t most_deliveries(const Scenario& scenario) const = 0;
    /// What operators and migrations find in its servers.
    virtual Operated operated() const = 0;
    /// Whether they are among the faults that are tried where none are named.
    virtual bool is_meddled_with() const { return true; }

    /// The workload of a seed. Any of these can be left out of a plan.
    virtual std::vector<Message> messages(const Scenario& scenario, std::uint64_t seed) const = 0;
    /// The message that is meant by `run-6`, or by whatever else its steps are about.
    virtual std::optional<std::uint32_t> message_about(const Scenario& scenario,
                                                       std::string_view subject) const = 0;

    virtual const std::vector<properties::PromiseInfo>& promises() const = 0;
    virtual std::span<const properties::RarePathInfo> rare_paths() const = 0;

    /// The scenario and the plan must outlive what it gives. Throws sim::PlanError.
    virtual std::unique_ptr<Deployment> deploy(const Scenario& scenario, const Plan& plan,
                                               std::uint64_t seed, sim::StackPool& stacks,
                                               sim::World::Budget budget) const = 0;
    virtual std::unique_ptr<Referee> make_referee() const = 0;
    /// Null unless its trials can run in a sim::Arena: they change nothing outside themselves, and
    /// what lies on their stacks needs no destructor but to free memory.
    virtual std::unique_ptr<PreparedTrial> prepare(const Scenario&, sim::StackPool&) const {
        return nullptr;
    }
    /// Whether its servers are set up alike for the faults of two plans.
    virtual bool prepares_alike(const Plan&, const Plan&) const { return false; }
    /// Whether several of its trials may run side by side. Code that is not ours may have statics.
    virtual bool runs_in_threads() const { return true; }
    /// The story that goes by its name, if there is one.
    virtual std::optional<Scenario> story() const { return {}; }
};

/// The chat back end.
const SystemKind& chat_system();

/// That of the scenario.
inline const SystemKind& system_of(const Scenario& scenario) {
    return scenario.kind == nullptr ? chat_system() : *scenario.kind;
}

/// The sentence of a promise, of whichever system; empty when there is none of this name.
std::string_view sentence_of(std::string_view promise);

/// Makes a kind known to whoever reads files: call before anything else runs.
void add_system(const SystemKind& kind);
/// Nullptr when this program has none of this name.
const SystemKind* find_system(std::string_view name);
/// All that were added.
const std::vector<const SystemKind*>& added_systems();

}  // namespace redeliver::scenarios
