#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/choices.h"
#include "sim/ensure.h"
#include "sim/event_loop.h"
#include "sim/fast_path.h"
#include "sim/fault_injector.h"
#include "sim/names.h"
#include "sim/network.h"
#include "sim/node.h"
#include "sim/process.h"
#include "sim/process_pool.h"
#include "sim/recorder.h"
#include "sim/subject_table.h"

namespace redeliver::sim {

/// What a simulated system lives in for one trial: its nodes, their clocks, the network, and the
/// record of its steps. sim/README.md shows how the parts behind this interface work together.
///
/// A trial has one thread. It depends only on the configuration, on what is added to the world
/// before it runs, and on the fault plan. Worlds share nothing but the stacks that they borrow.
class World {
public:
    using Budget = sim::Budget;
    struct Configuration {
        std::uint64_t seed = 1;
        /// The names of the operations, such as `XACK`, by their numbers. At most 256.
        std::vector<std::string> operations;
        /// A subject is what a step is about, usually a message. A series is a set of subjects with
        /// numbered names, such as `run-1`, `run-2`. One series may have arbitrary texts as names.
        std::vector<Series> series;
        Network::Configuration network;
        Budget budget;
        /// Names of nodes that this system lacks. A fault may name one, and then does nothing.
        std::vector<std::string> absent = {};
    };

    World(Configuration configuration, StackPool& stacks);
    World(const World&) = delete;
    World& operator=(const World&) = delete;
    ~World() { stop(); }

    // ------------------------------------------------------------------ Building a system

    /// Adds a node, which boots when the trial starts. No two nodes may have the same name.
    NodeId add_node(NodeSpec spec);
    /// Lets faults name a target that is chosen when they fire, such as `leader`. If `select`
    /// returns no node, the fault does nothing. Call this before the plan is armed.
    void add_selector(std::string name, std::function<NodeId()> select);
    /// Adds the subjects that are named by this prefix and a number. Returns their series.
    std::uint32_t add_series(std::string prefix);
    /// Returns the id of a kind of request or work, such as `XACK`, and adds it if it is new. Call
    /// this before the trial.
    OperationKind operation(std::string_view name);
    /// Kills all processes without recording it. Call this before you destroy what they use.
    void stop();

    // ------------------------------------------------------------------ Nodes and processes

    std::optional<NodeId> find_node(std::string_view name) const;
    const Node& node(NodeId id) const { return *nodes_[static_cast<std::size_t>(id)]; }
    /// Starts a process on the node. It first runs after the current event.
    Process& spawn(NodeId id, Body body) { return processes_.spawn(at(id), std::move(body)); }
    /// Wakes a process that waits for a signal, after the current event.
    void signal(Process& process) { processes_.signal(process); }
    Network& network() { return network_; }
    const Network& network() const { return network_; }

    // ------------------------------------------------------------------ Time

    /// The true time since the start of the trial. No fault changes it.
    Instant now() const { return loop_.now(); }
    /// What the node's own clock shows. Faults can make it jump or drift.
    WallTime wall_now(NodeId id) const {
        const NodeSpec& spec = node(id).spec;
        const WallTime exact = wall_start + spec.clock_offset + now().time_since_epoch();
        return spec.clock_drift_ppm == 0 ? exact : exact + drift_so_far(spec);
    }
    /// The first instant at which the node's clock shows `wall` or later, unless that clock jumps.
    Instant instant_of(NodeId id, WallTime wall) const {
        const NodeSpec& spec = node(id).spec;
        const Duration shown = wall - wall_start - spec.clock_offset;
        return spec.clock_drift_ppm == 0 ? Instant{shown} : instant_with_drift(spec, shown);
    }
    /// Sets or cancels the node's one timer, which calls `Service::on_timer`.
    void set_timer(NodeId id, std::optional<Instant> instant) {
        const Instant wanted = std::max(instant.value_or(Instant::max()), now());
        if (wanted != node(id).timer_at) loop_.move_timer(at(id), wanted);
    }

    // ------------------------------------------------------------------ Subjects and randomness

    /// Returns the subject, which is usually a message, with this name. It is added if it is new.
    /// Configuration::series must include a series whose names are arbitrary texts.
    Subject subject(std::string_view text);
    /// The name of a subject or a node.
    std::string text(Subject subject) const;
    /// Returns a number for the text, which a step can hold. The fingerprint includes the text.
    Name intern(std::string_view text);
    /// Counts one more start of the operation (such as `XACK`) for this subject, and returns the
    /// new count.
    std::uint32_t count(Subject subject, OperationKind operation) {
        return subjects_.count(subject, operation);
    }
    /// How often the operation has begun for this subject.
    std::uint32_t performed(Subject subject, OperationKind operation) {
        return subjects_.performed(subject, operation);
    }
    /// The source of all random values.
    const Choices& choices() const { return choices_; }
    /// The key for the subject's random values. It stays the same if other subjects are removed
    /// from the trial, so shrinking does not change this subject's timing.
    SubjectKey key_of(Subject subject) const {
        const std::uint32_t series = series_of(subject);
        if (series == node_series) return nodes_[number_of(subject)]->key;
        return series == text_series_ ? key_of_text(subject)
                                      : SubjectKey{static_cast<std::uint64_t>(subject)};
    }

    // ------------------------------------------------------------------ Recording steps

    /// Records a step that `cause()` has caused. The new step becomes the cause of the next.
    template <Payload P>
    [[gnu::always_inline]] StepNumber record(Actor actor, Subject subject, const P& what) {
        return cause_ = record_because(cause_, actor, subject, what);
    }
    template <Payload P>
    StepNumber record(NodeId actor, Subject subject, const P& what) {
        return record(actor_of(actor), subject, what);
    }
    /// Records a step with the given cause, and leaves `cause()` as it is.
    template <Payload P>
    [[gnu::always_inline]] StepNumber record_because(StepNumber cause, Actor actor, Subject subject,
                                                     const P& what) {
        return recorder_.record<P>(now(), cause, subject, actor, what);
    }
    template <Payload P>
    StepNumber record_because(StepNumber cause, NodeId actor, Subject subject, const P& what) {
        return record_because(cause, actor_of(actor), subject, what);
    }
    /// The step that has led to the code that runs now. Explanations follow these links.
    StepNumber cause() const { return cause_; }
    void set_cause(StepNumber cause) { cause_ = cause; }

    // ------------------------------------------------------------------ Engine internals

    // Actors and servers rarely need these.

    EventLoop& loop() { return loop_; }
    const EventLoop& loop() const { return loop_; }
    ProcessPool& processes() { return processes_; }
    const ProcessPool& processes() const { return processes_; }
    FastPath& fast_path() { return fast_path_; }
    FaultInjector& injector() { return injector_; }
    const FaultInjector& injector() const { return injector_; }
    Recorder& recorder() { return recorder_; }
    const Recorder& recorder() const { return recorder_; }

    const Names& names() const { return names_; }
    const std::vector<Series>& series() const { return series_; }
    const std::vector<std::string>& operations() const { return operations_; }

    /// Allocates now what a trial would allocate at first use. Call this on a complete world that
    /// is saved as a checkpoint, so that each trial that starts from it allocates less.
    void preallocate();
    /// Takes all further random values from this seed.
    void reseed(std::uint64_t seed);
    /// Makes the rest of the trial differ: the faults that have not fired expire, the schedule
    /// ends, and random values come from this seed. Faults that have fired end when they are due.
    void branch(std::uint64_t seed);

private:
    // These friends change the state of nodes, or go through all of them.
    friend class EventLoop;
    friend class FaultEffects;
    friend class FaultResolver;
    friend class Network;
    friend class ProcessPool;
    friend std::uint64_t outline_of(const World& world);

    Node& at(NodeId id) { return *nodes_[static_cast<std::size_t>(id)]; }
    /// Starts the node's processes, at the beginning of the trial and after each crash.
    void boot(NodeId id);
    Actor actor_of(NodeId id) const { return id == NodeId::none ? Actor{} : Actor(node(id)); }
    [[gnu::noinline]] SubjectKey key_of_text(Subject subject) const;
    Duration drift_so_far(const NodeSpec& spec) const;
    static Instant instant_with_drift(const NodeSpec& spec, Duration shown);

    std::vector<std::string> operations_;
    std::vector<Series> series_;
    /// The series whose subjects have texts as names, or 0 if there is none.
    std::uint32_t text_series_ = 0;
    std::map<std::string, Subject, std::less<>> subjects_by_text_;
    Names names_;
    Choices choices_;
    SubjectTable subjects_;
    Recorder recorder_;
    StepNumber cause_ = no_step;
    Network network_;
    std::vector<std::unique_ptr<Node>> nodes_;
    EventLoop loop_;
    FastPath fast_path_;
    FaultInjector injector_;
    ProcessPool processes_;
};

// This member of Process needs the whole World, and is inline for speed.

template <Payload P>
[[gnu::always_inline]] inline StepNumber Process::record(Subject subject, const P& what) {
    return dying_ ? no_step : world_.record(*actor_, subject, what);
}

}  // namespace redeliver::sim
