#pragma once

#include <exception>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "tester/evidence/messages/message_template.h"
#include "tester/evidence/messages/request_history.h"
#include "tester/evidence/promise.h"
#include "tester/evidence/record.h"
#include "tester/evidence/service_time.h"
#include "tester/setup/topology.h"
#include "tester/trial/decide/calibration.h"
#include "tester/trial/effects/effect_counter.h"
#include "tester/trial/state/gate.h"
#include "tester/trial/state/recovery_history.h"
#include "tester/trial/state/server_set.h"
#include "tester/trial/state/worker_pool.h"
#include "tester/world/process/message_numbers.h"
#include "tester/world/process/not_testable.h"

namespace redeliver::tester {

/// What all trials have shown about the workers, mostly for the summary.
struct Observations {
    RequestHistory requests;
    /// The servers that any worker has connected to.
    std::set<std::string> servers;
    /// The addresses of those that redeliver does not stand in front of.
    std::set<std::string> other_servers;
    /// The streams, topics and queues that workers read, and whether each is in the entry.
    std::map<std::string, bool> inputs;
    /// Those that have held a message.
    std::set<std::string> reached;
    /// Places where only the name said that a message may stay.
    std::set<std::string> taken_for_dead_letters;
    /// How long messages wait in each topic that a worker has forwarded them to.
    std::map<std::string, Milliseconds> retry_delays;
    ServiceTimes service_times;
    /// A producer has sent a message more than once.
    bool has_resent = false;
    bool was_restarted = false;
    /// Processes that had been through earlier faults showed a violation that new ones did not.
    bool has_failed_when_worn = false;
    /// The violations that have shown in processes without such a past.
    std::set<Breach> violations;
    /// Workers ask a database the same again and again. They may wait for its clock, which is the
    /// machine's.
    bool polls_database = false;
    /// The background requests that use a table or function of a database.
    std::set<std::string> background_statements;
    /// Requests that have changed data, and were neither a step nor background.
    std::set<std::string> writes_without_step;
    /// See `Gate::unparsed`.
    std::set<std::string> unparsed;
    /// Each `Gate::violation`, and when it first came, as in `after 'paused' at XACK`.
    std::map<std::string, std::string> bad_input;
    /// The services that were still computing when --patience had passed.
    std::set<std::string> slow_services;
    /// One note for each trial that an internal error has cost.
    std::set<std::string> internal_errors;
    /// The servers whose outage has made a worker exit.
    std::set<std::string> fatal_outages;
};

/// The entry was only a guess, and a worker waits for messages on another server.
struct WrongGuess : RunControl {
    explicit WrongGuess(std::string_view name) : server(name) {}
    std::string server;
};

/// The --publish command has not used the broker, and a worker has a port that it may have called.
struct PublishesThroughService : RunControl {};

/// No service reads a queue or has a port, so only a schedule can give the application work.
struct HasOnlySchedule : RunControl {};

class SharedPublisher;
class WorkerWrites;
class WriteRecorder;

/// Everything that outlives a trial.
struct TrialContext {
    const Setup& setup;
    const Topology& topology;
    MessageTemplate& message;
    std::optional<MessageTemplate>& poison;
    const ServerSet& servers;
    SharedTime& shared_time;
    Gate& gate;
    WorkerPool& pool;
    EffectCounter& effects;
    MessageNumbers& numbers;
    Calibration& calibration;
    Shortcuts& shortcuts;
    RecoveryHistory& recoveries;
    Observations& seen;
    /// Called all the time, with what the trial is waiting for. It may throw.
    const std::function<void(std::string_view waiting_for)>& attend;
    SharedPublisher& shared_publisher;
    /// No work is shared between trials.
    bool is_exhaustive = false;
    /// An overlap may give a service a second replica.
    bool may_add_replicas = true;
    /// Some kind of fault that is chosen can be injected at the schedule.
    bool tests_schedule = true;
    /// The processes are kept until the horizon that trials share has passed.
    bool may_share_wait = true;
    /// With flows: the requests that their last runs have left to send.
    const std::map<Call, HttpCall>* prepared_calls = nullptr;
    /// Null unless the writes of this trial are compared.
    WriteRecorder* writes = nullptr;
    /// Null in an application.
    WorkerWrites* worker_writes = nullptr;
    /// Asked during the horizon of an application, with the trial so far. It may be empty.
    std::function<JumpPolicy(const Record&)> jump_policy = {};
};

}  // namespace redeliver::tester
