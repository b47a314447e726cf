#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "model/part.h"
#include "properties/checking/property.h"
#include "properties/checking/verdict.h"
#include "properties/delivery/strain.h"
#include "scenarios/story/embedded.h"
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

using model::Recording;
using model::Thresholds;

/// What the servers hold at one step.
struct StateSnapshot {
    sim::StepNumber after = sim::no_step;  ///< The step whose effects are in.
    sim::Instant at{};
    std::vector<model::Table> tables = {};
    /// What the clock of each table's node shows, as the time since the trial began.
    std::map<std::string, Duration> clocks = {};
};

/// A digest of the state that a trial is in. Equal states go on equally and are judged equally.
class StateKey : public sim::StepSink {
public:
    virtual ~StateKey() = default;
    virtual std::uint64_t now() = 0;
};

/// The system of one trial, in a world that is armed with the plan and ready to run.
class Deployment {
public:
    virtual ~Deployment() = default;

    virtual sim::World& world() = 0;
    virtual std::span<const model::Part* const> parts() const = 0;
    /// Counts whatever may have changed what a snapshot shows.
    virtual std::uint64_t changes() const;
    StateSnapshot snapshot(sim::StepNumber after, sim::Instant at);
    /// Null if the system cannot tell when two states are the same.
    virtual std::unique_ptr<StateKey> make_state_key() { return nullptr; }
    /// Call it before the trial runs. The system may then add its remarks to the recording.
    virtual void annotate(Recording& /*recording*/) {}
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
    /// Of all consumer groups, without the rebalance that first forms each group.
    std::uint64_t rebalances = 0;
    /// For each of SystemKind::coverage_points, whether it ran.
    std::vector<std::uint8_t> covered = {};
    /// The trial ended while a message was retried without end.
    bool has_endless_retry = false;
    /// That message is one that could succeed, and no poison.
    bool has_endless_healthy_retry = false;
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
    /// A cheaper form, with the verdicts and the rare paths. It has the outcomes only if a promise
    /// is still owed, because a search then asks whether a user has lost something.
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
    /// Only a choice is ever suggested as a fix. The others would change the question.
    enum class Role : std::uint8_t { choice, load, limit_of_promise } role = Role::choice;
};

/// A named repair, such as an outbox.
struct Redesign {
    std::vector<std::string> settings;  ///< As `--set` takes them, in this order.
    std::string says;                   ///< `acknowledge last in billing`
    /// It only waits longer for the end of an outage, so it is never called a fix.
    bool only_retries_longer = false;
    /// Repairs with the same text here differ only in strength, and only the first is shown.
    std::string family = {};
    /// The tables whose writes it skips on purpose, such as stale updates.
    std::vector<std::string> guards = {};
    /// It adds a branch that ends a message before its later steps.
    bool drops_messages = false;
};

/// A step to which a story can pin a fault.
struct HandlerStep {
    std::string handler;
    std::string step;  ///< `call card`
    bool sends_request = false;
    bool can_fail = false;
};
std::string operation_of(const HandlerStep& step);
/// The reverse. Both texts are empty for any other operation.
HandlerStep handler_step_in(std::string_view operation);

/// A handler, a step, a branch or a condition that some trial must reach.
struct CoveragePoint {
    std::string path;    ///< `handlers.pay.steps.0.on_error`
    std::string missed;  ///< `on_error of 'work' in pay never ran`
    /// The index of the point without which this one cannot be reached.
    std::optional<std::size_t> follows = {};
    /// Why nothing can reach it, if the design shows that.
    std::string mistake = {};
    /// It lies behind two failures.
    bool needs_two_faults = false;
};

/// The most work that the workers of a system can do.
struct Capacity {
    std::uint64_t at_a_time = 1;
    Duration mean_work_time{};
    std::string setting;  ///< What raises it: `workers`.
};

/// A node of a system.
struct Member {
    std::string name;
    Role role = Role::nobody;
    const model::PartInfo* part = nullptr;
    const model::OrderInfo* orders = nullptr;  ///< Null if it takes none.
};

/// Actors that are alike, and of which a smaller trial can have fewer.
struct ActorGroup {
    std::string_view noun;  ///< `worker`
    std::string name;       ///< Its nodes are this, a dash and a number from 1.
    std::uint32_t count = 0;
    /// The highest number that the messages of the plan need.
    std::uint32_t needed = 1;
    void (*resize)(Scenario& scenario, std::uint32_t count) = nullptr;
};

/// A setting whose value is one of some words.
struct WordSetting {
    std::string path;
    std::vector<std::string_view> words;
};

/// What became of one message, for the page of a trial.
struct MessageLife {
    std::string name;
    std::string first_name;  ///< Differs if the same message got another id.
    std::uint32_t key = 0;
    std::string content = {};
    std::string status = "none";
    std::string reason = {};
    bool accepted = false;
    bool told = false;
    bool forgotten = false;
    std::map<std::string, std::uint32_t> counts = {};  ///< `deliveries`, `executions`, …
};

/// A kind of system: there is one such object for each, as long as the program runs.
class SystemKind {
public:
    virtual ~SystemKind() = default;

    /// What a file calls it under `/system/kind`; nobody calls chat anything.
    virtual std::string_view name() const = 0;
    /// What shows its trials again: `redeliver`, or the program that it is part of.
    virtual std::string program() const { return "redeliver"; }

    /// One sentence for `list`.
    virtual std::string summary() const = 0;
    /// The files of its stories, in the order in which they are shown.
    virtual std::span<const EmbeddedFile> stories() const = 0;
    /// The story that goes by its name, if there is one.
    virtual std::optional<Scenario> story() const { return {}; }

    /// The kinds of broker and store that it runs on.
    virtual std::span<const model::PartInfo* const> parts() const = 0;
    /// Its own steps, and those of its parts.
    virtual const model::StepTable& steps() const = 0;
    /// The steps of which the last ends the time in which random faults are placed.
    virtual sim::KindMask activity() const { return sim::kinds_of<sim::Sent, model::WorkStarted>; }
    /// Faults that neither the engine nor its parts have.
    virtual std::span<const FaultInfo> faults() const { return {}; }
    /// What admin commands work on.
    virtual model::AdminTargets admin_targets() const { return {}; }
    /// Whether a search tries admin commands when no fault is named.
    virtual bool survives_admin_commands() const { return false; }

    /// Its nodes in the order of their numbers.
    virtual std::vector<Member> members(const Scenario& scenario) const = 0;
    /// The selectors of all its parts.
    virtual std::vector<std::string> selectors(const Scenario&) const { return {}; }
    /// The operations that its actors can perform, by number.
    virtual std::vector<std::string> operations(const Scenario& scenario) const = 0;
    virtual Thresholds thresholds(const Scenario& scenario) const = 0;
    /// How long after its arrival a message may still have to wait before it is due.
    virtual Duration work_delay(const Scenario&) const { return {}; }

    /// How long a message must be held up for the design's own timers, such as an expiry, to fire.
    virtual Duration longest_timer() const { return {}; }

    /// Reads or writes its settings.
    virtual void fields(json::Fields& in, Scenario& scenario) const = 0;
    /// What can be set of it, and stays as long as the program.
    virtual const std::vector<Setting>& settings(const Scenario& scenario) const = 0;
    virtual std::vector<WordSetting> word_settings(const Scenario& scenario) const;
    /// Whether a dot in the path of a setting leads into an object. Otherwise it is part of a name.
    virtual bool nests_settings() const { return true; }
    /// What `explain` tries for a broken promise, the best first. If there is no such list, it
    /// tries other values of each setting.
    virtual std::optional<std::vector<Redesign>> redesigns(std::string_view /*promise*/) const {
        return {};
    }
    virtual std::vector<HandlerStep> handler_steps() const { return {}; }
    virtual std::span<const CoveragePoint> coverage_points() const { return {}; }
    /// What the design allows, but its author has probably not meant. One sentence each.
    virtual std::vector<std::string> warnings() const { return {}; }
    /// Whether the system adds this promise to those that the story's author has written.
    virtual bool is_implied(std::string_view /*promise*/) const { return false; }
    /// The operations on rows that the messages of one session share, where they can race.
    virtual std::vector<std::string> shared_operations() const { return {}; }
    /// The keys that a story sets and that mean nothing to this system, such as `workload.flaky`.
    virtual std::vector<std::string> ignored_keys(const Scenario&) const { return {}; }
    /// Nothing if the system has not declared it.
    virtual std::optional<Capacity> capacity(const Scenario&) const { return {}; }
    /// The members of the file that `init` writes. Empty if they are made from the settings.
    virtual std::string_view starter() const { return {}; }
    /// Settings that make a story small enough to try every fault, in the order to apply them in.
    virtual std::vector<std::string> smaller(const Scenario& scenario) const = 0;
    virtual std::vector<ActorGroup> actor_groups(const Scenario&, const Plan&) const { return {}; }
    /// Why not every order of its steps can be tried. Nothing if they can.
    virtual std::optional<std::string> why_not_exhaustive(const Scenario& scenario,
                                                          std::uint64_t seed) const;

    /// The workload of a seed. Any of these can be left out of a plan.
    virtual std::vector<Message> messages(const Scenario& scenario, std::uint64_t seed) const = 0;
    /// How many there are at most.
    virtual std::uint64_t message_count(const Scenario& scenario) const = 0;
    /// The message that is meant by `run-6`, or by whatever else its steps are about.
    virtual std::optional<std::uint32_t> message_about(const Scenario& scenario,
                                                       std::string_view subject) const = 0;
    /// By default, from the meanings of the steps.
    virtual std::vector<MessageLife> lives(const Recording& recording) const;
    virtual std::unique_ptr<properties::StrainMeter> make_meter() const;

    virtual const std::vector<properties::PromiseInfo>& promises() const = 0;
    /// The same with the limits that this story sets in their sentences.
    virtual const std::vector<properties::PromiseInfo>& promises_in(const Scenario&) const {
        return promises();
    }
    /// Those that must hold in a story that names none.
    virtual const std::vector<std::string>& default_promises() const = 0;
    virtual std::span<const properties::RarePathInfo> rare_paths() const = 0;
    /// The names that `expect.totals` may have.
    virtual std::vector<std::string> totals() const = 0;
    /// The names that `expect.checks` may have. Empty if it evaluates no checks.
    virtual std::vector<std::string> check_totals() const { return {}; }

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
};

/// The chat back end.
const SystemKind& chat_system();

/// Defined in scenarios/built_in. The first is the system of stories that name none.
std::span<const SystemKind* const> built_in_systems();

/// That of the scenario.
inline const SystemKind& system_of(const Scenario& scenario) {
    return scenario.kind == nullptr ? *built_in_systems().front() : *scenario.kind;
}

/// Empty if the story's system has no promise of this name.
std::string_view sentence_of(const Scenario& scenario, std::string_view promise);

/// Whose system it is. A program with systems of its user shows only those.
enum class Origin : std::uint8_t { built_in, user };

/// Makes a system and its faults known. Call it before any trial runs.
void add_system(const SystemKind& kind, Origin origin = Origin::user);
/// Null if this program has none of this name.
const SystemKind* find_system(std::string_view name);
/// The systems of the program's user.
const std::vector<const SystemKind*>& user_systems();
/// Those if there are any, and otherwise the built-in ones.
const std::vector<const SystemKind*>& listed_systems();

/// Only an explicit `faults.until` cuts a fault short.
inline void arm(sim::World& world, const Scenario& scenario, const Plan& plan) {
    using enum sim::FaultInjector::Repair;
    world.injector().arm(plan.faults, sim::at(faults_until(scenario)),
                         scenario.faults.until ? on_time : after_last_fault);
}

model::FaultLimits fault_limits(const Scenario& scenario);

}  // namespace redeliver::scenarios
