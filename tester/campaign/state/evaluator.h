#pragma once

#include <memory>
#include <set>
#include <string>

#include "tester/campaign/coverage/coverage.h"
#include "tester/trial/flows/survey.h"
#include "tester/trial/state/trial_context.h"

namespace redeliver::tester {

class Evidence;
class FlowOperations;

/// The processes that the next trial needs.
struct Preparation {
    Processes processes = Processes::kept;
    /// For fresh ones: a `start_reason`, and how far their clock is ahead of the machine's.
    std::string_view reason = start_reason::fresh_trial;
    Milliseconds ahead{0};
};

/// What an evaluator can ask of the runner of the processes.
class TrialHost {
public:
    virtual ~TrialHost() = default;

    /// Returns when no broker holds a message and every worker waits for one.
    virtual void prepare(const Preparation& wanted) = 0;
    /// Runs a trial with the processes as they are. Without messages, it waits until they are idle.
    virtual Record run_trial(const TrialPlan& plan, std::uint32_t messages) = 0;
    virtual void start_missing(std::string_view reason) = 0;
    /// Tells the user at once why something takes longer.
    virtual void announce(const std::string& text) = 0;
    /// The next trial gets fresh processes.
    virtual void discard_processes() = 0;
    /// Whether redeliver's handling of time has spoilt a trial, so that all begins again.
    virtual bool must_repeat() const = 0;
    /// The hosts, sockets and files that the sandbox has refused since the last call.
    virtual std::set<std::string> take_refused() = 0;
    /// Changes `Setup::operation`.
    virtual void aim_at(const FlowOperation& operation) = 0;
};

/// Whether an operation, with its position among all, is tested in this run.
using ChooseOperation =
    std::function<FoundOperation::State(const std::string& label, std::size_t index)>;

/// How trials are judged: by the keys of messages, or by the endings of an application. The members
/// are in the order of their first call, and each may throw NotTestable.
class Evaluator {
public:
    /// Runs the loop of a trial. The other arguments go into its `TrialContext`.
    using Loop = std::function<Record(const TrialPlan&, WriteRecorder*,
                                      const std::function<JumpPolicy(const Record&)>&)>;

    virtual ~Evaluator() = default;

    /// Another job, with the same kind of evaluator, has run the trials without faults.
    virtual void copy_baseline(const Evaluator& other) = 0;
    virtual void set_up() {}
    /// No process runs, and the servers are empty.
    virtual void before_start() {}
    virtual void after_start(const Record& start) = 0;
    /// Runs the first trials without faults, and returns one of them.
    virtual Record learn(const TrialPlan& plan, std::uint32_t messages) = 0;
    /// The trials that must follow `first` before any has a verdict. The effects are chosen by now.
    virtual std::vector<TrialPlan> further_baselines(const Record& /*first*/) { return {}; }
    /// Null unless it tests workers.
    virtual WorkerWrites* worker_writes() { return nullptr; }
    /// With flows, these run the first trials in place of `learn`. Only an application has them.
    virtual FlowOperations& operations();
    virtual const std::map<Call, HttpCall>* prepared_calls() const { return nullptr; }
    /// Another of those trials, so that it need not run again. Each is returned only once.
    virtual std::optional<Record> take_baseline(Processes /*which*/) { return {}; }
    /// Runs the trials without faults that this one will be compared with, unless they have run.
    virtual void before_trial(const TrialPlan& /*plan*/) {}
    /// Runs a trial, and adds what else can be seen at its end.
    virtual Record observe(const TrialPlan& plan, std::uint32_t messages, const Loop& loop) = 0;
    /// What `judge` needs to say whether that trial alone shows trouble.
    virtual Record assessed(const TrialPlan& plan, const Record& record) const = 0;
    /// The same after the further trials that its verdict needs.
    virtual Record conclude(const TrialPlan& plan, Record record) = 0;
    /// Runs the trials that the verdict on an earlier trial has come to need.
    virtual void complete(std::size_t /*trial*/) {}
    /// Takes back what the last trial has left in these places, and anywhere else. False if the
    /// processes must start again.
    virtual bool clean_up(std::map<std::size_t, std::vector<model::Place>> used) = 0;
    /// Lets the horizon pass that trials have left to these processes. Call it before they end.
    virtual void pass_shared_wait() {}
    /// An exception has ended a trial. The next one gets fresh processes.
    virtual void abandon_trial() {}
    /// What this way of judging has not tested.
    virtual std::vector<Gap> gaps(const Baseline& baseline, const Usage& usage) const = 0;
    virtual std::shared_ptr<const Evidence> evidence() const = 0;
    virtual std::shared_ptr<const Evidence> copy_of_evidence() const = 0;
};

std::unique_ptr<Evaluator> message_evaluator(TrialHost& host, const TrialContext& context);
/// The gaps of that evaluator.
std::vector<Gap> message_gaps(const Setup& setup, const Baseline& baseline, const Usage& usage);
/// `servers` are those of the context. The sandbox is null with --no-isolation.
std::unique_ptr<Evaluator> application_evaluator(TrialHost& host, const TrialContext& context,
                                                 ServerSet& servers, const Sandbox* sandbox);

/// Throws unless a trial without faults has run to its end.
void refuse_broken_baseline(const Record& record);
/// Throws if the sandbox has refused anything since the last `take_refused`, unless --ignore names
/// it. The record is that of a baseline, which may then show only how an error is handled.
void check_refusals(TrialHost& host, const Setup& setup, const Record& record);
/// The log that is most likely to explain a failed trial.
std::shared_ptr<const WorkerLog> telling_log(const Record& record);

}  // namespace redeliver::tester
