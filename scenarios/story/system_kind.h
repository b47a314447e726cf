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

/// The interface through which searches, explanations and reports use a simulated system. The chat
/// system implements it, and so does every system that a user writes in C++.
namespace redeliver::scenarios {

namespace json {
class Fields;
}

using model::Recording;
using model::Thresholds;

/// What the servers hold at one step.
struct StateSnapshot {
    sim::StepNumber after = sim::no_step;  ///< The last step whose effects are included.
    sim::Instant at{};
    std::vector<model::Table> tables = {};
    /// What the clock of each table's node shows, as the time since the trial began.
    std::map<std::string, Duration> clocks = {};
};

/// A hash of a trial's current state. Trials in equal states continue in the same way, and get the
/// same verdicts.
class StateKey : public sim::StepSink {
public:
    virtual ~StateKey() = default;
    virtual std::uint64_t now() = 0;
};

/// The running instance of a system for one trial. Its world has the plan's faults scheduled, and
/// is ready to run.
class Deployment {
public:
    virtual ~Deployment() = default;

    virtual sim::World& world() = 0;
    virtual std::span<const model::Part* const> parts() const = 0;
    /// A counter that changes whenever the tables of a part may have changed.
    virtual std::uint64_t changes() const;
    /// Null if the system cannot tell when two states are the same.
    virtual std::unique_ptr<StateKey> make_state_key() { return nullptr; }
    /// Lets the system add its own notes to the recording. Call it before the trial runs.
    virtual void annotate(Recording& /*recording*/) {}
};

struct PromiseVerdict {
    std::string_view name;  ///< From SystemKind::promises, so it never dangles.
    properties::Verdict verdict;
};

struct ReachedPath {
    std::string_view name;  ///< From SystemKind::rare_paths.
    std::uint64_t count = 0;
};

/// The final value of one of a trial's counters, such as `replies`.
struct Total {
    std::string_view name;
    std::uint64_t value = 0;
};

/// The values that a trial produced for one of the story's `expect.checks`. `Judged::checks` has
/// them in the story's order.
struct Checked {
    /// Totals over the check's range of messages. Only per-message totals are counted.
    std::vector<Total> totals;
    std::string shared;  ///< How many of those messages each worker received first: `2 + 1`.
};

/// The evaluation of one trial: verdicts, rare paths and totals.
struct Judged {
    std::vector<PromiseVerdict> verdicts;  ///< In the order of SystemKind::promises.
    std::vector<ReachedPath> reached;      ///< In the order of SystemKind::rare_paths.
    std::vector<Total> totals;
    std::vector<Checked> checks = {};
    properties::Outcomes outcomes;
    /// Rebalances of all consumer groups, except the one that first forms each group.
    std::uint64_t rebalances = 0;
    /// For each of SystemKind::coverage_points, whether it ran.
    std::vector<std::uint8_t> covered = {};
    /// The trial ended while a message was in an endless retry loop.
    bool has_endless_retry = false;
    /// The endlessly retried message is not poison, so it could have succeeded.
    bool has_endless_healthy_retry = false;
};

/// Observes a trial, decides when it is over, and evaluates it. One referee is reused for many
/// trials, because its state is costly to build.
class Referee : public sim::Supervisor {
public:
    /// How much the caller needs: nothing, the outcomes of the messages, or the verdicts as well.
    /// Verdicts require observing every step.
    enum class Judges : std::uint8_t { no, outcomes, yes };
    /// Starts to observe a trial that has not begun. The deployment and the scenario must stay
    /// alive until the trial has been evaluated.
    virtual void watch(Deployment& deployment, const Scenario& scenario, const Plan& plan,
                       Judges judges) = 0;
    /// How many of the plan's messages have been submitted so far.
    virtual std::uint64_t submitted() const = 0;
    virtual Judged judge(const Scenario& scenario, sim::Ending ending) = 0;
    /// Like `judge`, but an override may save time by returning only the verdicts and the rare
    /// paths. If a promise is violated by something missing at the end, it must return the outcomes
    /// too, because a search then needs to know whether a user has lost a message.
    virtual Judged judge_promises(const Scenario& scenario, sim::Ending ending) {
        return judge(scenario, ending);
    }
};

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

/// One value that `--set` can change.
struct Setting {
    std::string path;     ///< The path that `--set` takes, such as `worker.claim`.
    std::string usual;    ///< The default value, such as `abandoned_first`.
    std::string allowed;  ///< The allowed values: `1 to 10000`, `a duration`, or a list of words.
    std::string meaning;
    /// Values that are never suggested as a fix. Most of them model bugs of real systems.
    std::vector<std::string> mistakes;
    /// The value that turns the feature off, such as no unique key or no republisher.
    std::optional<std::string> without;
    /// All allowed values, if the setting is an enumeration. Empty in the chat system.
    std::vector<std::string> words = {};
    /// Only a `choice` is ever suggested as a fix. Changing the load or a promise's limit would
    /// change what is tested.
    enum class Role : std::uint8_t { choice, load, limit_of_promise } role = Role::choice;
};

/// A design change that can be suggested as a fix, such as adding an outbox.
struct Redesign {
    std::vector<std::string> settings;  ///< Arguments for `--set`, to be applied in this order.
    std::string says;                   ///< A description, such as `acknowledge last in billing`.
    /// The change only waits longer for an outage to end, so it is never called a fix.
    bool only_retries_longer = false;
    /// Changes with the same `family` differ only in strength.
    std::string family = {};
    /// The tables in which the change skips some writes on purpose, such as stale updates.
    std::vector<std::string> guards = {};
    /// The change adds a branch that finishes a message without running its later steps.
    bool drops_messages = false;
};

/// A step of a pipeline's handler or a line of a script, to which a story can pin a fault.
struct HandlerStep {
    std::string handler;
    std::string step;  ///< For example `call card`.
    bool sends_request = false;
    bool can_fail = false;
};
std::string operation_of(const HandlerStep& step);
/// The inverse of `operation_of`. For any other operation, `handler` and `step` are empty.
HandlerStep handler_step_in(std::string_view operation);

/// A pipeline's users have one step, at which they try a failed request again. If a fault fails
/// that step, the user gives up.
inline constexpr std::string_view retry_of_users = "step:retry:users";
sim::Fault giving_up_on(std::string message);
bool is_giving_up(const sim::Fault& fault);

/// A handler, a step, a branch or a condition that some trial must reach.
struct CoveragePoint {
    std::string path;  ///< Its place in the story: `handlers.pay.steps.0.on_error`.
    /// The message if no trial reaches it: `on_error of 'work' in pay never ran`.
    std::string missed;
    /// The index of the coverage point that must be reached before this one.
    std::optional<std::size_t> follows = {};
    /// Why this point is unreachable, if the design alone shows that.
    std::string mistake = {};
    /// Reaching this point takes at least two failures.
    bool needs_two_faults = false;
};

/// The most work that the workers of a system can do.
struct Capacity {
    std::uint64_t at_a_time = 1;
    Duration mean_work_time{};
    std::string setting;  ///< The setting that raises the capacity, such as `workers`.
};

/// A node of a system.
struct Member {
    std::string name;
    Role role = Role::nobody;
    const model::PartInfo* part = nullptr;
    const model::OrderInfo* orders = nullptr;  ///< Its admin commands. Null if it accepts none.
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

/// A setting whose value is one of a fixed list of words.
struct WordSetting {
    std::string path;
    std::vector<std::string_view> words;
};

/// A summary of what happened to one message, shown on a trial's HTML page.
struct MessageLife {
    std::string name;
    /// The message's original id. Differs from `name` if a retry got a new id. Only the chat system
    /// sets it.
    std::string first_name;
    std::uint32_t key = 0;
    std::string content = {};
    std::string status = "none";
    std::string reason = {};
    bool accepted = false;
    bool told = false;
    bool forgotten = false;
    std::map<std::string, std::uint32_t> counts = {};  ///< `deliveries`, `executions`, …
};

/// Describes one kind of system, such as chat or jobs, and creates its trials. Each such object
/// lives as long as the program. Every distinct pipeline or script has its own.
class SystemKind {
public:
    virtual ~SystemKind() = default;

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

    /// The kinds of broker and database that the system uses.
    virtual std::span<const model::PartInfo* const> parts() const = 0;
    /// The kinds of step of the system and of its brokers and databases.
    virtual const model::StepTable& steps() const = 0;
    /// The kinds of step that count as activity. Unless the workload has `arrivals`, the time of a
    /// random fault is chosen up to the last such step of the baseline trial.
    virtual sim::KindMask activity() const { return sim::kinds_of<sim::Sent, model::WorkStarted>; }
    /// The system's own faults, beyond those of the engine and of its brokers and databases.
    virtual std::span<const FaultInfo> faults() const { return {}; }
    /// The stream, group and table that injected admin commands act on.
    virtual model::AdminTargets admin_targets() const { return {}; }
    /// Whether a search also tries admin commands when the user has not selected any faults.
    virtual bool survives_admin_commands() const { return false; }

    /// The system's nodes, in the order of their ids.
    virtual std::vector<Member> members(const Scenario& scenario) const = 0;
    /// The selectors of the system's brokers and databases. A selector, such as `leader`, is a
    /// fault target that is resolved to a node when the fault fires.
    virtual std::vector<std::string> selectors(const Scenario&) const { return {}; }
    /// The names of the operations that actors can perform, indexed by operation number.
    virtual std::vector<std::string> operations(const Scenario& scenario) const = 0;
    virtual Thresholds thresholds(const Scenario& scenario) const = 0;
    /// How long after its arrival a message may still have to wait before it is due.
    virtual Duration work_delay(const Scenario&) const { return {}; }

    /// How long a message must be held up for a pipeline's own timers, such as the expiry of a
    /// session lock, to fire. Clean-up jobs and redrives are ignored. Zero for other systems.
    virtual Duration longest_timer() const { return {}; }

    /// Reads or writes the system's settings as JSON.
    virtual void fields(json::Fields& in, Scenario& scenario) const = 0;
    /// The settings that `--set` can change. The list lives as long as the program.
    virtual const std::vector<Setting>& settings(const Scenario& scenario) const = 0;
    virtual std::vector<WordSetting> word_settings(const Scenario& scenario) const;
    /// Whether a dot in a setting's path separates nested JSON objects, or is part of the name.
    virtual bool nests_settings() const { return true; }
    /// The fixes that `explain` tries for a violated promise, best first. If this returns nothing,
    /// `explain` tries other values of each setting.
    virtual std::optional<std::vector<Redesign>> redesigns(std::string_view /*promise*/) const {
        return {};
    }
    virtual std::vector<HandlerStep> handler_steps() const { return {}; }
    virtual std::span<const CoveragePoint> coverage_points() const { return {}; }
    /// The `--set` arguments that make the system run other code. A coverage point need not be
    /// reached if one of them reaches it.
    virtual std::vector<std::string> alternative_settings() const { return {}; }
    /// The script that describes the system, or null if it has none.
    virtual const model::SourceFile* script() const { return nullptr; }
    /// Warnings about what the design allows but its author probably did not intend. Each is one
    /// sentence.
    virtual std::vector<std::string> warnings() const { return {}; }
    /// The promises that the story itself declares, as a pipeline does. Each must hold, unless
    /// `expect.breaks` lists it.
    virtual std::span<const std::string> declared_promises() const { return {}; }
    /// Whether the system checks this promise although the pipeline's design does not declare it.
    bool is_implied(std::string_view promise) const;
    /// The settings that give the numbers of workers, such as `worker.count`.
    virtual std::vector<std::string> worker_settings(const Scenario&) const { return {}; }
    /// The operations, such as `UPDATE orders`, in which two messages of one session can race
    /// because they use the same row or lock.
    virtual std::vector<std::string> shared_operations() const { return {}; }
    /// The keys that a story sets and that mean nothing to this system, such as `workload.flaky`.
    virtual std::vector<std::string> ignored_keys(const Scenario&) const { return {}; }
    /// The capacity of the workers, or nothing if the system has not declared it.
    virtual std::optional<Capacity> capacity(const Scenario&) const { return {}; }
    /// The JSON members of the story that `init` writes. If empty, they are generated from the
    /// settings.
    virtual std::string_view starter() const { return {}; }
    /// `--set` arguments, in order, that make a story small enough to try every fault. Empty if the
    /// system defines its own messages.
    virtual std::vector<std::string> smaller(const Scenario& scenario) const = 0;
    virtual std::vector<ActorGroup> actor_groups(const Scenario&, const Plan&) const { return {}; }
    /// Says why an exhaustive search of all step orders is not possible. Returns nothing if it is.
    virtual std::optional<std::string> why_not_exhaustive(const Scenario& scenario,
                                                          std::uint64_t seed) const;

    /// Generates the workload for a seed. A plan may leave out any of these messages.
    virtual std::vector<Message> messages(const Scenario& scenario, std::uint64_t seed) const = 0;
    /// An upper bound on the number of messages in a trial.
    virtual std::uint64_t message_count(const Scenario& scenario) const = 0;
    /// Returns the number of the message with this name, such as 6 for `run-6`. Returns nothing if
    /// `subject` names no message.
    virtual std::optional<std::uint32_t> message_about(const Scenario& scenario,
                                                       std::string_view subject) const = 0;
    /// Summarizes each message of a recorded trial. By default, it counts the steps by their
    /// `model::Meaning`.
    virtual std::vector<MessageLife> lives(const Recording& recording) const;
    virtual std::unique_ptr<properties::StrainMeter> make_meter() const;

    virtual const std::vector<properties::PromiseInfo>& promises() const = 0;
    /// Like `promises`, but the descriptions contain the limits that this story sets.
    virtual const std::vector<properties::PromiseInfo>& promises_in(const Scenario&) const {
        return promises();
    }
    /// The promises that must hold if a story lists none.
    virtual const std::vector<std::string>& default_promises() const = 0;
    virtual std::span<const properties::RarePathInfo> rare_paths() const = 0;
    /// The names that are valid in `expect.totals`.
    virtual std::vector<std::string> totals() const = 0;
    /// The names of totals that are valid in `expect.checks`. Empty if the system supports no
    /// checks.
    virtual std::vector<std::string> check_totals() const { return {}; }

    /// Builds the system for one trial. The scenario and the plan must outlive the result. Throws
    /// sim::PlanError.
    virtual std::unique_ptr<Deployment> deploy(const Scenario& scenario, const Plan& plan,
                                               std::uint64_t seed, sim::StackPool& stacks,
                                               sim::World::Budget budget) const = 0;
    virtual std::unique_ptr<Referee> make_referee() const = 0;
    /// Returns null unless the system's trials can run in a sim::Arena. For that, a trial must
    /// change nothing outside itself, and the destructors on its stacks must do nothing but free
    /// memory.
    virtual std::unique_ptr<PreparedTrial> prepare(const Scenario&, sim::StackPool&) const {
        return nullptr;
    }
    /// Whether the faults of both plans need the same setup of the servers. Only a system that
    /// overrides `prepare` needs to answer.
    virtual bool prepares_alike(const Plan&, const Plan&) const { return false; }
    /// Whether several trials may run in parallel threads. A user's code may not be thread-safe,
    /// for example if it has static variables.
    virtual bool runs_in_threads() const { return true; }
};

/// The chat back end.
const SystemKind& chat_system();

/// Defined in scenarios/built_in. The first one is the default, for stories without a `kind`.
std::span<const SystemKind* const> built_in_systems();

/// Returns the system that the scenario runs on.
inline const SystemKind& system_of(const Scenario& scenario) {
    return scenario.kind == nullptr ? *built_in_systems().front() : *scenario.kind;
}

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
