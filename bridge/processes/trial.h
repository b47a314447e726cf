#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "bridge/processes/page_recorder.h"
#include "bridge/processes/trial_context.h"
#include "explore/processes/message_tracker.h"
#include "explore/processes/record.h"

namespace redeliver::bridge {

/// One trial of real workers, for any broker: it publishes the messages, lets one step through at a
/// time, injects the planned faults, and waits until nothing more will happen.
///
/// If redeliver publishes, the broker tracks each delivery, and its clock stands still while
/// anybody works. With --publish a library keeps the queue: the clock runs, and a message is
/// finished when it is only where the first trial left its messages. In both cases time is skipped
/// when the workers are idle and a message is unfinished: on all clocks, or in real time only on
/// the broker's.
class Trial : private TrialContext {
public:
    /// With no messages, the trial only waits until the workers have started.
    Trial(const TrialContext& context, processes::TrialPlan plan, std::uint32_t messages);
    ~Trial();

    /// Lets a fault also fire at a request that covers its message in a batch.
    void match_batches() { matches_batches_ = true; }
    processes::Record run();
    /// Whether redeliver's own handling of time has spoilt the trial. Another one will go better.
    bool must_be_repeated() const { return must_be_repeated_; }
    /// Whether the workers are in a state that could affect the next trial.
    bool has_marked_workers() const;
    /// The places that still hold this trial's messages.
    std::vector<model::Place> used_places();

private:
    using Messages = processes::Messages;
    using Milliseconds = std::chrono::milliseconds;

    /// After so many `rounds_`, workers are taken to retry without end.
    static constexpr std::uint32_t max_rounds = 20;

    /// For brokers whose clients need heartbeats, so that time passes only in short steps. It
    /// outlasts Kafka's usual poll interval of 5 minutes, and a retry after 10.
    static constexpr std::chrono::seconds short_horizon = std::chrono::minutes{15};

    /// What the trial knows about the current request of a connection.
    struct Exchange {
        /// The gate's number of the request that the next members describe.
        std::uint64_t number = 0;
        std::string shape = {};
        std::vector<std::string> item_ids = {};
        Messages messages = {};
        bool is_inferred = false;
        bool has_checkpoint = false;
        /// Set once the request has become a step.
        std::optional<processes::Step> step = {};
        /// A fault that fires when the reply is there.
        std::optional<processes::Fault> fault_after = {};
        /// The reply has been looked at, and is only held back.
        bool is_finished = false;
    };
    /// The messages of a connection's open transaction.
    struct Transaction {
        Messages messages = {};
        bool is_inferred = false;
    };
    struct Turn {
        ConnectionId connection{};
        Worker* worker = nullptr;
        std::string name;
    };
    struct Publisher {
        ClientId client{};
        std::shared_ptr<processes::WorkerLog> log;
        Messages messages = {};
        Moment started = {};
        std::unique_ptr<NetworkFence> fence = {};
        std::unique_ptr<WorkerClock> clock = {};
        std::unique_ptr<Child> child = {};
        std::vector<model::Place> before = {};
        std::optional<Moment> first_write = {};
        /// Workers wait from its first write until the ids of the messages are learnt.
        bool holds_workers = true;
    };

    struct Outage {
        model::Protocol* server = nullptr;
        Milliseconds length{0};
        Moment began = {};
        /// The record's `skipped` and the number of its steps at that moment.
        Milliseconds skipped{0};
        std::size_t steps = 0;
        bool loses_data = false;
        /// Workers that have ended, and start again afterwards.
        std::vector<Worker*> absent = {};
    };
    /// A step that is not executed while time passes.
    struct HeldRequest {
        processes::Fault fault{};
        ConnectionId connection{};
        Worker* worker = nullptr;
        ClientId client{};
        std::uint32_t message = 0;
        Milliseconds since{0};
    };
    /// A message that a worker has produced to another topic.
    struct Forwarding {
        std::string topic;
        std::chrono::microseconds at{0};
        bool is_fetched = false;
    };
    enum class Awaited : std::uint8_t { recovery, effect, readers, probe };
    /// A stretch of skipped time in which the trial waits for one thing.
    struct Stretch {
        Awaited awaited = Awaited::recovery;
        std::string situation = {};
        /// What earlier trials knew about the situation, once this one has asked.
        std::optional<RecoveryHistory::Result> earlier = {};
        /// The record's `skipped` when it began.
        Milliseconds began{0};
        /// How far the broker's clock has gone beyond the workers', once that has been decided.
        std::optional<Milliseconds> broker_lead = {};
        std::uint32_t nudges = 0;
    };

    // trial.cpp: the loop and the record.
    void serve();
    void poll();
    bool take_turn();
    bool awaits_next_request(const Worker& worker) const;
    void tick();
    void set_broker_time(sim::WallTime time);
    void count_effects(const std::function<void()>& meanwhile);
    void give_up(std::string why);
    void repeat(std::string why);
    processes::Event& log_event(processes::Event::Kind kind, const std::string& who,
                                std::uint32_t number, std::string what);
    /// Attaches the broker's tables to the last event, if they may have changed.
    void log_tables();
    void log_request(processes::Event& event, ConnectionId id);
    std::chrono::microseconds trial_time() const;
    bool is_baseline() const { return !plan_.fault && plan_.clock == processes::Clock::stands; }
    /// Whether the broker knows the state of each message.
    bool is_tracked() const {
        return groups != nullptr || !setup.publish ||
               (broker.tracks_deliveries() && !setup.is_producer);
    }
    bool has_messages() const { return !published_.empty(); }
    static Moment now() { return std::chrono::steady_clock::now(); }
    Moment::duration quiet() const { return now() - moved_; }

    // trial_publishing.cpp
    void name_messages();
    std::uint32_t add_message(std::uint64_t number, bool is_poison, bool is_expected);
    /// Queues the messages for `publish_next`, or starts the --publish command.
    void publish(const Messages& messages);
    void publish_first_round();
    bool publishes_late_duplicate();
    bool take_fault(processes::Fault fault, std::string_view step, std::uint32_t number);
    void publish_next();
    void start_publisher(const Messages& messages);
    void serve_publisher();
    void learn_publication();

    // trial_requests.cpp: which requests are steps.
    void serve_connection(ConnectionId id, Worker& worker);
    bool begin_request(ConnectionId id, Worker& worker, const model::Request& request);
    void observe_request(Worker& worker, const model::Request& request);
    void attribute(ConnectionId id, const model::Request& request);
    bool wants_turn(const Exchange& exchange, const Worker& worker, const model::Request& request);
    std::uint32_t max_occurrences(const Exchange& exchange) const;
    void finish_request(ConnectionId id, Worker& worker);
    bool attribute_by_result(ConnectionId id, const Worker& worker, const Messages& moved);
    void count_skipped(const Gate::Connection& connection, const Exchange& exchange,
                       Worker& worker);
    std::string name_of(const Exchange& exchange, const model::Request& request) const;

    // trial_pushes.cpp: brokers that push messages, and do not answer acknowledgements.
    void note_push_step(Worker& worker, const processes::Step& step, const model::Request& request);
    void catch_writes();

    // trial_steps.cpp: what a step does to its messages.
    static processes::Fault fault_of(model::ServerFault fault);
    std::optional<processes::Fault> begin_step(ConnectionId id, Worker& worker,
                                               const model::Request& request, bool is_late);
    void finish_step(ConnectionId id, Worker& worker, const processes::Locations& before,
                     const Messages& moved);
    bool note_departure(std::uint32_t number, const processes::Locations& before,
                        const processes::Step& step, bool is_by_holder);
    void note_holder(Worker& worker, std::uint32_t number, bool is_fetch, bool settles);
    Messages relocate();
    bool is_with_live_worker(std::uint32_t number) const;

    // trial_faults.cpp: faults, and workers that start and end.
    void inject(processes::Fault fault, ConnectionId id, Worker& worker);
    void inject_after(processes::Fault fault, ConnectionId id, Worker& worker);
    void log_fault(processes::Fault fault, ConnectionId id, const Worker& worker);
    void disturb(Worker& worker);
    void resume();
    void continue_resumed();
    void restart(Worker& worker);
    void check_for_exits();
    bool awaits_lasting_fault();
    bool awaits_processes();
    bool has_started(Worker& worker);
    /// Why the workers cannot be tested, if that lies with another broker than `broker`.
    std::optional<std::string> trouble_with_other_broker() const;
    bool has_producer_started(const Worker& worker) const;

    // trial_outages.cpp
    void begin_idle_outage();
    void begin_outage(processes::Fault fault, model::Protocol& server);
    Milliseconds outage_left() const;
    bool awaits_outage();
    void end_outage();
    std::size_t connections_to(const Worker& worker, const model::Protocol& server) const;

    // trial_heartbeats.cpp
    void pass_worker_time(Moment::duration time);
    void note_missed_heartbeats();

    // trial_listening.cpp: whether workers still take messages.
    void note_read(Worker& worker, const model::Request& request, bool is_new);
    static bool is_listening(const Worker& worker);
    std::vector<Worker*> silent_workers(const Messages& left);
    bool awaits_listeners();
    bool checks_for_deafness(const Messages& left);
    bool awaits_probe();

    // trial_settling.cpp: when the trial is over.
    void settle();
    void finish(const Messages& left);
    void find_stranded_records();
    void settle_start_up();
    bool awaits_servers();
    bool awaits_readers();
    bool may_be_working(bool counts_all);
    bool offers_recovery(const Messages& left);
    bool awaits_effects();
    bool awaits_missing_effects(const Messages& missing, Moment::duration waited);
    void learn_resting_places();
    Messages unfinished() const;
    bool is_unfinished(const processes::Location& location) const;
    void leave_unfinished(const Messages& left);
    static bool is_idle(const Worker& worker);
    /// True while the trial has been quiet for less than `limit`.
    bool waits(Moment::duration limit, std::string_view what);
    /// The same, but only `short_limit` once a wait with this name has come to nothing.
    bool waits_once(const std::string& name, Moment::duration limit, Moment::duration short_limit,
                    std::string_view what);
    Milliseconds work_time() const;

    // trial_groups.cpp: the same with consumer groups, and requests that are held.
    std::uint16_t port_of(const Worker& worker) const;
    void settle_groups();
    void settle_group_start_up();
    bool passes_time(Milliseconds limit, const std::string& what);
    /// The time that counts for waits: what was skipped, or in real time all of it.
    Milliseconds clock_time() const;
    Milliseconds group_horizon() const;
    Milliseconds commit_time() const;
    /// Workers that run and are in no group.
    std::vector<Worker*> strangers();
    bool awaits_members();
    std::optional<std::string> unfetched_partition();
    void note_new_group(const Messages& missing, Messages& left);
    bool recount_effects();
    Messages missing_effects() const;
    bool may_work_unseen(const Messages& missing);
    bool awaits_progress(const Messages& missing);
    bool awaits_group_probe(const Messages& missing);
    void finish_group_trial();
    void note_group_step(const Exchange& exchange, const model::Request& request);
    void hold_request(processes::Fault fault, ConnectionId id, Worker& worker);
    void settle_held_request();
    void release_request();

    // trial_forwarding.cpp: retry topics, dead-letter topics and the poison message.
    void note_forwarding(const Exchange& exchange, const model::Request& request);
    bool measures_retry_delay() const;
    bool is_named_for_failures(const processes::Location& location) const;
    bool is_set_aside(std::uint32_t number);
    void follow_missing(const Messages& missing);
    void check_poison();
    void leave_looping(std::uint32_t number);

    // trial_clock.cpp: skipping time on all clocks.
    bool has_clock() const { return pool.has_clock(); }
    /// Whether time has been skipped since the last progress.
    bool is_skipping() const { return skipping_since_ == moved_; }
    bool awaits_horizon(Awaited awaited, std::string_view what, const std::string& situation = {});
    void end_stretch(RecoveryHistory::Result result);
    Milliseconds latest_expiry();
    bool nudges_blocked_workers(Milliseconds elapsed, Milliseconds end);
    void advance(Milliseconds least, Milliseconds most);
    bool prepare_for_step(Worker& worker, Milliseconds step, bool overshoots);
    std::optional<Milliseconds> timeout_of(ConnectionId id);
    static void await_hand_over(const Worker& worker);
    bool are_all_asleep();
    Milliseconds next_deadline();
    void log_skipped_time(Milliseconds time, bool is_on_broker_alone);
    bool blames_clock(const Worker& worker);

    // trial_real_time.cpp: skipping time on the broker's clock alone.
    bool offers_recovery_in_real_time(const Messages& left);
    bool offers_claims(const Messages& left);
    bool offers_library_recovery(const Messages& left);
    bool wakes_batching_reader();
    void skip_time(Milliseconds time);
    void skip_past_threshold();
    void wake_readers(Worker& worker, bool wakes_all);
    bool blocks_for_ever(const Worker& worker);
    bool is_anybody_awake();

    processes::TrialPlan plan_;
    std::uint32_t message_count_;
    bool matches_batches_ = false;
    processes::Record record_;
    bool is_over_ = false;
    bool must_be_repeated_ = false;
    std::string waiting_for_;
    /// How long the next poll may wait.
    std::chrono::microseconds poll_timeout_{0};

    processes::MessageTracker tracker_;
    processes::Locations locations_;
    /// Whether the broker holds too much to look at after every write.
    bool has_much_data_ = false;
    std::size_t item_count_ = 0;
    bool are_tables_stale_ = false;
    PageRecorder page_;
    /// The number of each message in its template, and whether it is the poison.
    std::vector<std::pair<std::uint64_t, bool>> numbers_;
    Messages to_publish_;
    /// They are published when an outage is over.
    Messages postponed_;
    /// They are published when the first message is finished.
    Messages second_round_;
    Messages published_;
    Messages expected_;
    std::optional<Publisher> publisher_;
    /// Whether every request that is not background belongs to the trial's only message.
    bool is_single_ = false;

    std::map<ConnectionId, Exchange> exchanges_;
    std::map<ConnectionId, Transaction> transactions_;
    std::vector<Turn> turns_;
    std::uint64_t turn_count_ = 0;
    std::uint64_t producers_turn_ = 0;
    std::map<std::tuple<std::string, std::uint32_t, bool>, std::uint32_t> occurrences_;
    std::map<std::pair<std::string, std::uint32_t>, std::uint32_t> former_occurrences_;
    /// Which process had the first step of each name for a message.
    std::map<std::pair<std::string, std::uint32_t>, ClientId> first_senders_;
    std::set<std::pair<ClientId, std::uint32_t>> touched_;
    /// Requests about messages that changed nothing: how often, and their last reply.
    std::map<std::tuple<ClientId, std::string, Messages>, std::pair<std::uint32_t, std::string>>
        fruitless_;
    /// The worker behind each consumer name.
    std::map<std::string, std::string> consumers_;

    std::vector<processes::PlannedFault> ahead_;
    std::optional<std::pair<Worker*, Worker::State>> paused_;
    /// It gets SIGCONT when the reply to its held request is there.
    std::optional<std::pair<Worker*, Moment>> resumed_;
    std::optional<Outage> outage_;
    /// How many connections each worker had to a server before its outage.
    std::map<std::pair<ClientId, const model::Protocol*>, std::size_t> cut_off_;
    bool has_lost_data_ = false;
    /// Messages that show whether a worker is deaf. Only the last one may be untaken.
    Messages probes_;
    bool is_probing_ = false;
    bool has_stopped_listeners_ = false;
    std::optional<std::pair<ConnectionId, Moment>> slow_;
    /// When the memory became full, and after how many steps.
    std::optional<std::pair<Moment, std::size_t>> memory_full_;
    Moment terminated_at_{};
    std::uint32_t restarts_ = 0;
    std::set<ClientId> disturbed_;
    /// Of workers that have just missed their heartbeats, and how often that has cost each message.
    std::vector<std::uint16_t> silent_ports_;
    std::map<std::uint32_t, std::uint32_t> lost_attempts_;
    bool has_missed_heartbeats_ = false;

    Moment began_{};
    /// When a worker last made progress.
    Moment moved_{};
    Moment last_step_{};
    /// The value of `moved_` when the messages had been waited for long enough.
    Moment waited_until_{};
    Moment next_count_{};
    bool has_counted_ = false;
    Moment next_lock_check_{};
    /// When no server was last seen to work for a connection that has closed.
    Moment without_orphans_ = now();
    Moment next_wake_{};

    sim::WallTime broker_began_{};
    sim::WallTime broker_time_{};
    Moment ticked_{};
    bool clock_runs_ = false;
    std::uint32_t skips_ = 0;
    std::optional<Stretch> stretch_;
    /// How often time has been skipped again after progress.
    std::uint32_t rounds_ = 0;
    /// The value of `moved_` at the last step of the clock, and when that step was.
    Moment skipping_since_{};
    Moment last_skip_{};
    /// Whether all workers have been seen to sleep since the last poll.
    bool are_asleep_ = false;
    std::map<ClientId, std::uint32_t> repeats_at_skip_;
    /// How many events there were after the last one about skipped time, and what time it tells.
    std::size_t skip_event_ = 0;
    Milliseconds logged_time_{0};
    /// A message was published to wake blocked workers. Its steps are no progress.
    std::uint32_t nudge_ = 0;
    /// Since a step last changed anything.
    std::uint32_t idle_skips_ = 0;
    std::uint32_t skips_in_pause_ = 0;
    /// Whether a worker has looked for abandoned messages since time was skipped.
    bool has_looked_ = false;
    /// Whether a worker has seen an unfinished message since then, and has left it.
    bool has_onlooker_ = false;
    /// Whether workers have sent anything but plain polls since the last progress.
    bool has_background_ = false;
    std::set<ClientId> woken_batchers_;
    Messages sought_;

    // With consumer groups.
    std::optional<HeldRequest> held_;
    std::map<std::string, bool> first_groups_;
    /// Records whose commit a worker has sent since it last fetched them.
    std::set<std::string> offered_;
    std::map<std::uint32_t, Forwarding> forwarded_;
    /// When the first message other than the poison took effect, on the scale of `clock_time`.
    std::optional<Milliseconds> first_effect_;
    std::uint32_t group_probe_ = 0;
    bool has_given_up_on_members_ = false;
    std::chrono::microseconds last_work_{0};
    /// The values of `moved_` and `skips_` when the effects were last counted.
    std::pair<Moment, std::uint32_t> counted_for_;
};

}  // namespace redeliver::bridge
