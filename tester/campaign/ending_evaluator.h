#pragma once

#include <mutex>

#include "tester/campaign/application_data.h"
#include "tester/campaign/evaluator.h"
#include "tester/endings/random_cells.h"
#include "tester/endings/reference.h"
#include "tester/endings/serial_orders.h"
#include "tester/trial/write_recorder.h"

namespace redeliver::tester {

/// Judges an application by what its request has changed.
class EndingEvaluator final : public Evaluator {
public:
    EndingEvaluator(TrialHost& host, const TrialContext& context, ServerSet& servers,
                    const Sandbox* sandbox)
        : host_(host), context_(context), servers_(servers), sandbox_(sandbox) {}

    // ending_evaluator.cpp: one trial.
    void copy_baseline(const Evaluator& other) override;
    void set_up() override;
    void before_start() override;
    void after_start(const Record& start) override;
    Record observe(const TrialPlan& wanted, std::uint32_t messages, const Loop& loop) override;
    bool clean_up(std::map<std::size_t, std::vector<model::Place>> used) override;
    // ending_baselines.cpp: the trials without faults.
    Record learn(const TrialPlan& plan, std::uint32_t messages) override;
    std::optional<Record> take_baseline(Processes which) override;
    // ending_follow_ups.cpp: probes, controls and longer waits.
    void follow_up(const TrialPlan& plan, Record& record) override;
    // ending_orders.cpp: trials with several calls.
    void before_trial(const TrialPlan& plan) override;

    // ending_gaps.cpp
    std::vector<Gap> gaps(const Baseline& baseline, const Usage& usage) const override;

private:
    using ReferencePointer = std::shared_ptr<const Reference>;

    /// What the baselines have shown.
    struct Facts {
        std::shared_ptr<const ApplicationData::Seed> seed;
        std::vector<Step> steps;
        /// It has rows if the baseline itself repeats a write.
        Ending ending;
        bool needs_fresh_processes = false;
        /// A request goes differently right after another one, as behind a cache or a rate limit.
        bool needs_rest = false;
        /// The steps and the kinds of change of a request that is finished.
        std::multiset<std::string> goal_steps;
        std::set<std::string> goal_shapes;
        /// A new process leaves files of its own, such as a token, which a restore would take away.
        bool has_files_per_process = false;
        /// What the request writes, and nothing compares.
        std::set<std::string> other_files;
        std::set<std::string> temporary_data;
        /// The services that sleep on a long timer.
        std::set<std::string> scheduled;
        /// See `ApplicationResult::scalable`.
        std::set<std::string> scalable;
    };
    /// What all jobs go on learning.
    struct Shared {
        std::mutex mutex;
        /// Null if the user names the effects. The second is for trials that await later timers.
        ReferencePointer reference;
        ReferencePointer late_reference;
        /// Endings that a control did not have.
        std::set<Ending> blamed;
        /// Those that later timers did not repair, and the timers that were still pending.
        std::map<Ending, std::map<std::string, Milliseconds>> lasting;
        /// Columns that many controls have shown to be stable.
        std::set<std::string> sampled;
        RandomCells random_cells;
        bool has_skipped_probe = false;
        /// The `situations_of` trials that have reached the goal, and whether one went on from
        /// there.
        std::set<std::string> watched;
        bool has_late_steps = false;
        /// All but the baseline's own order, and why a trial of the others was undecided.
        std::map<Calls, SerialOrder> orders;
        std::map<Calls, std::string> undecided_orders;
        /// What they add to `Facts::goal_shapes`.
        std::set<std::string> order_shapes;
        /// Services in which a rival takes no step unless it gets a replica of its own.
        std::set<std::pair<std::string, Rival>> one_at_a_time;
        /// For each service in which a request was held, whether a rival has ever got there.
        std::map<std::string, bool> overlapped;
    };

    void begin_data();
    bool restore_data();
    /// Returns its trial if it has failed.
    std::optional<Record> run_prepare_command(std::uint64_t number);
    std::optional<Record> run_prepare_commands(const TrialPlan& plan);
    void conclude(const TrialPlan& plan, Record& record);
    /// Marks the steps that write what is compared, and finds the services that may run twice.
    void describe_baseline(Record& record);
    void excuse_failed_job(const TrialPlan& plan, const TrialWrites& writes, Record& record) const;
    ReferencePointer reference(bool is_late = false) const;
    void compare_writes(const TrialWrites& writes, Record& record, bool is_late = false) const;
    Record run_again(const TrialPlan& plan, Milliseconds ahead = {});

    // ending_orders.cpp
    /// Whether the baseline's reference alone says which ending is right.
    bool has_baseline_order(const ApplicationResult& result) const;
    std::vector<SerialOrder> known_orders(const ApplicationResult& result) const;
    bool compares_outcomes(const ApplicationResult& result) const;
    /// Returns false if there was nothing to learn.
    bool learn_order(const Calls& calls);
    void conclude_calls(const TrialPlan& plan, Record& record);
    /// Each returns whether it has replaced the record, and has followed up the new one.
    bool retries_with_more_orders(const TrialPlan& plan, const TrialWrites& writes, Record& record);
    bool retries_on_two_replicas(const TrialPlan& plan, Record& record);
    /// The service that needs a second replica from the start of this trial.
    std::optional<std::string> replica_for(const TrialPlan& plan) const;
    bool may_run_twice(const std::string& service) const;

    // ending_horizon.cpp
    void learn_goal(const Record& baseline);
    Haste haste_for(const TrialPlan& plan);
    static std::set<std::string> situations_of(const TrialPlan& plan);
    /// With the tables that are ignored, because a job may wait in one.
    static std::set<std::string> shapes_written(const TrialWrites& trial);
    /// Whether the trial has the baseline's whole state, with nothing pending in any server.
    bool is_at_goal(const TrialPlan& plan, const Record& record) const;
    Record run_with_haste(const TrialPlan& plan, const Loop& loop);

    void try_request();
    void refuse_failed_request(const Record& record) const;
    std::vector<TrialWrites> watch_background();
    Record run_baseline(const TrialPlan& plan = {});
    Record learn_by_key();
    void try_kept_processes();
    ReferencePointer learn_late_reference();

    /// Returns whether the services have served one more request as they should.
    bool probe(Record& record);
    void blame_deaf_service(const Record& probe, Record& record);
    /// Takes a trial without faults as more evidence of what varies, unless it has lost or repeated
    /// a write.
    bool widen_reference(const Record& control, const TrialWrites& writes);
    void run_controls(const TrialPlan& plan, const TrialWrites& writes, Record& record);
    void find_random_cells(const TrialPlan& plan, const TrialWrites& writes, Record& record);
    void rule_out_chance(const TrialPlan& plan, const TrialWrites& writes, Record& record);
    void await_later_timers(TrialPlan plan, Record& record);

    TrialHost& host_;
    TrialContext context_;
    ServerSet& servers_;
    const Sandbox* sandbox_;
    const Setup& setup_ = context_.setup;
    WorkerPool& pool_ = context_.pool;
    ApplicationData data_{servers_, sandbox_};
    WriteRecorder recorder_{servers_, context_.shared_time};

    Facts facts_;
    std::shared_ptr<Shared> shared_ = std::make_shared<Shared>();
    bool has_loaded_seed_ = false;
    bool has_tried_request_ = false;
    bool are_processes_new_ = true;
    bool is_watching_background_ = false;
    std::uint64_t starts_at_begin_ = 0;
    std::set<std::string> refused_while_idle_;
    std::multimap<Processes, Record> spare_baselines_;
    /// What the last trial has written.
    TrialWrites writes_;
};

}  // namespace redeliver::tester
