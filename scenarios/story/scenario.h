#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "model/actor_steps.h"
#include "model/fault_info.h"
#include "properties/checking/property.h"
#include "scenarios/story/arrivals.h"
#include "scenarios/story/policies.h"
#include "sim/distribution.h"
#include "sim/fault.h"
#include "sim/schedule.h"
#include "sim/time.h"

namespace redeliver::scenarios {

using model::FaultKind;
using sim::Distribution;
using sim::Duration;
using namespace std::chrono_literals;

// ------------------------------------------------------------------ the system

struct Users {
    std::uint32_t count = 4;
    /// A node is called so and by a number, as are those of other actors.
    std::string name = "user";
    /// Attempts per message, the first one included.
    std::uint32_t attempts = 4;
    /// How long a user waits for a gateway's answer.
    Duration timeout = 3s;
    /// Between a failed attempt and the next.
    Duration retry_after = 1s;
    /// Each wait is so many times as long as the one before it.
    std::uint32_t retry_growth = 1;
    RetryKey retry_key = RetryKey::same;
};

struct Gateway {
    std::uint32_t count = 2;
    std::string name = "gateway";
    /// Requests that one gateway handles at a time.
    std::uint32_t handlers = 4;
    PublishOrder publish = PublishOrder::after_insert;
    TrimPolicy trim = TrimPolicy::never;
    /// Of `trim`: entries to keep.
    std::uint32_t max_length = 10'000;
    /// Of one request to the broker or the database.
    Duration timeout = 1s;
    /// Most connections of one gateway to the database, which its handlers share; 0 gives each
    /// handler one of its own.
    std::uint32_t pool = 0;
    /// How long a request waits for a connection of the pool before it is rejected.
    Duration pool_timeout = 1s;
    GiveBack give_back = GiveBack::always;
};

struct Worker {
    std::uint32_t count = 3;
    std::string name = "worker";
    /// Entries that one worker deals with at a time, in threads or tasks of an event loop.
    std::uint32_t concurrency = 1;
    AcknowledgePolicy acknowledge = AcknowledgePolicy::after_work;
    ClaimPolicy claim = ClaimPolicy::abandoned_first;
    /// Entries idle for this long are claimed.
    Duration idle_threshold = 30s;
    ThresholdUnit threshold_unit = ThresholdUnit::milliseconds;
    /// COUNT of reads and claims.
    std::uint32_t batch = 10;
    /// BLOCK of reads.
    Duration block = 5s;
    Distribution work_time = sim::uniform(20ms, 200ms);
    Deduplicate deduplicate = Deduplicate::unique_reply;
    /// Of `setnx_before_work`: how long the mark lives.
    Duration mark_expiry = 60s;
    /// Of `lease`: how long a lease lives. It should be longer than the work and shorter than
    /// `idle_threshold`, so that whoever is given an abandoned entry can take its lease over.
    Duration lease_time = 20s;
    MarkDone mark_done = MarkDone::with_reply;
    CommitUnit commit = CommitUnit::each;
    LockOrder lock_order = LockOrder::as_read;
    ShortCircuit short_circuit = ShortCircuit::skip_done;
    OnFailure on_failure = OnFailure::leave_pending;
    JudgePoison judge_poison = JudgePoison::before_and_after;
    std::uint32_t poison_threshold = 3;
    /// Before the work: more deliveries than this mean that it kills whoever does it.
    std::uint32_t killer_threshold = 10;
    PoisonActions poison_actions = PoisonActions::atomic;
    StatusChanges status_changes = StatusChanges::conditional;
    ConsumerNames consumer_names = ConsumerNames::stable;
    OnStart on_start = OnStart::nothing;
    Duration timeout = 1s;
    /// Most connections of one worker to the database, which its handlers share; 0 gives each
    /// handler one of its own.
    std::uint32_t pool = 0;
    /// How long a transaction waits for a connection of the pool before it fails.
    Duration pool_timeout = 1s;
};

/// Publishes what gateways leave in the outbox. Where they leave nothing there, there is no relay.
struct Relay {
    std::uint32_t count = 1;
    std::string name = "relay";
    /// Rows that it reads at a time.
    std::uint32_t batch = 10;
    /// Between two polls, unless there is more to read.
    Duration interval = 100ms;
    OutboxRemoval remove = OutboxRemoval::after_publish;
    OutboxLock lock = OutboxLock::skip_locked;
};

struct Republisher {
    Republish republish = Republish::by_age;
    /// Rows pending for longer are published again.
    Duration age = 30s;
    Duration interval = 5s;
};

struct Pruner {
    Prune prune = Prune::never;
    Duration idle = 120s;
    Duration interval = 30s;
};

struct Broker {
    Appendfsync appendfsync = Appendfsync::everysec;
};

struct Database {
    UniqueKey unique_idempotency_key = UniqueKey::present;
    UniqueKey unique_reply = UniqueKey::present;
    SynchronousCommit synchronous_commit = SynchronousCommit::on;
    Replication replication = Replication::asynchronous;
    /// Sessions at once. A real server has 97 unless told otherwise; here so many that it matters
    /// only to stories which say so.
    std::uint32_t connection_limit = 100'000;
    /// How long one lock may be waited for, and how long one statement may take; zero is for ever.
    Duration lock_timeout{0};
    Duration statement_timeout{0};
    /// How long a session waits before it looks whether it waits for itself.
    Duration deadlock_timeout = 1s;
};

struct NetworkLinks {
    /// One way.
    Distribution latency = sim::uniform(200us, 2ms);
};

struct System {
    Users users;
    Gateway gateway;
    Worker worker;
    Relay relay;
    Republisher republisher;
    Pruner pruner;
    Broker broker;
    Database database;
    NetworkLinks network;
};

// ------------------------------------------------------------------ the workload

/// One message that a user wants answered.
struct Message {
    std::uint32_t number = 1;  ///< Becomes `run-number`.
    std::uint32_t user = 1;
    std::uint32_t session = 1;
    model::Content content = model::Content::healthy;
    /// Of flaky content: how often the work fails before it succeeds.
    std::uint8_t failures = 0;
    /// How often the user submits it although the first answer came; 1 is once.
    std::uint8_t submissions = 1;
    sim::Instant at{};
    /// Of the work; none draws it from the worker's distribution.
    std::optional<Duration> work_time = {};
    bool operator==(const Message&) const = default;
};

/// How messages come about. Explicit messages come first; `runs` counts those that are generated.
/// Where arrivals are given there are no others.
struct Workload {
    std::uint32_t runs = 12;
    std::uint32_t sessions = 4;
    /// So many percent of the messages get session 1. The others are spread over all sessions.
    std::uint32_t hot_session_percent = 0;
    /// Messages are submitted at instants drawn from the first `span`.
    Duration span = 2s;
    std::uint32_t poison = 0;
    std::uint32_t killers = 0;
    std::uint32_t flaky = 0;
    /// Of flaky messages, at most.
    std::uint32_t failures = 2;
    /// Messages that are submitted twice.
    std::uint32_t duplicates = 0;
    std::vector<Message> messages = {};
    Arrivals arrivals = {};
};

/// The session of a generated message. `drawn` is the one that it gets if it is not hot.
std::uint32_t session_of(const Workload& workload, const sim::Choices& choices,
                         std::uint32_t number, std::uint32_t drawn);

/// How many messages a trial has at most: an explicit one may take the place of a generated one.
std::uint64_t message_count(const Workload& workload);

// ------------------------------------------------------------------ the faults

/// How many faults of a kind a trial has: a number drawn from `least` to `most`.
struct Intensity {
    std::uint32_t least = 0;
    std::uint32_t most = 0;
    bool operator==(const Intensity&) const = default;
};

struct Faults {
    /// Until then faults strike; afterwards everything is repaired. See faults_until.
    std::optional<Duration> until = {};
    /// The same, but the repair waits until every fault has lasted as long as it says.
    std::optional<Duration> start_until = {};
    /// Ranges by kind; absent kinds do not occur.
    std::map<FaultKind, Intensity> random = {};
    /// In every plan, before the drawn ones.
    sim::FaultPlan pinned = {};
    /// Longest pause and partition, and downtime of a crash.
    Duration longest = 5s;
    /// Of a failover: how far the replica lags behind, at most.
    Duration replica_lag = 500ms;
    /// Nodes that faults name and the system does without, since a setting was changed: these
    /// faults are inert.
    std::vector<std::string> absent = {};
};

// ------------------------------------------------------------------ what must come of it

/// Numbers about some of the messages, as a course has them checked by hand.
struct Check {
    std::uint32_t first = 1;
    std::uint32_t last = 1;
    /// How many of them each worker was the first to be given, the most first: `2 + 1`.
    std::string shared = {};
    std::map<std::string, std::uint64_t> totals = {};
};

struct Expectations {
    /// Violated in no seed, and judged (not vacuous) in at least one.
    std::vector<std::string> holds;
    /// Violated in at least one seed; in every seed when the faults are all pinned and none is
    /// drawn.
    std::vector<std::string> breaks;
    /// Rare paths that must be reached in at least one seed.
    std::vector<std::string> reaches;
    /// Totals of the ledger that every seed must show exactly, by name, such as `replies`.
    std::map<std::string, std::uint64_t> totals;
    std::vector<Check> checks = {};
    properties::Terms::Excuse excuse = properties::Terms::Excuse::nothing;
    /// The paths of the handlers, steps and branches that need not run.
    std::vector<std::string> unreached = {};
};

struct Scenario;

/// The repaired system of a story about a mistake: equal but for one policy value.
struct Twin {
    std::string scenario;
    /// JSON pointer of the value that differs.
    std::string differs;
    /// That scenario, where it is no story of the catalogue. No file says so.
    std::shared_ptr<const Scenario> found = {};
};

class SystemKind;

struct Scenario {
    std::string name;
    /// One sentence, or two.
    std::string story;
    /// What runs, if it is not the chat back end that `system` describes: then `settings` do, as
    /// far as they are not as usual, written as `--set` takes them.
    const SystemKind* kind = nullptr;
    std::map<std::string, std::string> settings = {};
    System system;
    Workload workload;
    Faults faults;
    /// Of every plan; usually none, so that all comes in the order of its instants.
    sim::Schedule schedule = {};
    Expectations expect;
    /// Seeds that `run` tries unless told otherwise.
    std::uint32_t seeds = 200;
    std::optional<Twin> repaired_by = {};
    /// Without progress for so long, what is still owed is lost. See quiet_of.
    Duration quiet = 120s;
    std::uint64_t stream_bound = 10'000;

    // In one place, for many files copy scenarios, and each would compile two hundred members.
    Scenario();
    Scenario(const Scenario& other);
    Scenario(Scenario&& other) noexcept;
    Scenario& operator=(const Scenario& other);
    Scenario& operator=(Scenario&& other) noexcept;
    ~Scenario();
};

using sim::length_of;

/// Starts the operation of a fault that is pinned to a step of a handler: `step:ack:billing`.
inline constexpr std::string_view handler_step_prefix = "step:";

/// Until when faults fire. Where the story does not say so, that is when its last message has
/// been submitted and every fault that it pins to an instant has lasted as long as it says, and not
/// before 10 s.
Duration faults_until(const Scenario& scenario);
/// Writes that time into the story, so that it no longer depends on the workload.
void freeze_fault_window(Scenario& scenario);
void extend_fault_window(Scenario& scenario, Duration by);

/// How long nothing may come about before what is owed is lost: what the story says, or twice the
/// longest time that its system waits or works, so that nobody takes for lost what is merely late.
Duration quiet_of(const Scenario& scenario);

/// What a user waits once so many attempts in a row have failed.
Duration wait_after(const Users& users, std::uint32_t attempts);

/// The promises that are to hold: those that the story lists, or the default promises of its system
/// if it expects nothing of any promise. A promise that a pipeline declares is always among them,
/// unless `expect.breaks` lists it.
std::vector<std::string> to_hold(const Scenario& scenario);
/// Whether `to_hold` has this promise.
bool must_hold(const Scenario& scenario, std::string_view promise);

}  // namespace redeliver::scenarios
