#pragma once

#include <filesystem>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "tester/campaign/coverage/coverage.h"
#include "tester/campaign/state/evaluator.h"
#include "tester/evidence/record.h"
#include "tester/trial/state/shared_publisher.h"
#include "tester/trial/state/trial_context.h"
#include "tester/world/sandbox/sandbox.h"

namespace redeliver::tester {

/// Runs trials of real worker processes, one after the other. It keeps the processes between trials
/// unless a plan asks for fresh ones. Every member may throw NotTestable.
class ProcessRunner final : TrialHost {
public:
    struct Options {
        Topology topology;
        Setup setup = {};
        /// Where the next message number is kept between runs.
        std::filesystem::path folder = {};
        /// Called all the time, with what the runner is waiting for. It may throw.
        std::function<void(std::string_view waiting_for)> attend = [](std::string_view) {};
        /// Null with --no-isolation.
        std::shared_ptr<const ViewPlan> view = {};
        /// Hears at once, in the runner's thread, what the sandbox refuses or why a start is
        /// repeated.
        std::function<void(std::string_view label, const std::string& text)> on_notice =
            [](std::string_view, const std::string&) {};
        KnownBreaches known = {};
        bool is_exhaustive = false;
        bool may_add_replicas = true;
        bool tests_schedule = true;
        /// See `TrialContext`.
        bool may_share_wait = true;
        /// The first processes get the hooks that find source lines.
        bool logs_first_stacks = false;
        std::shared_ptr<StartLog> start_log = std::make_shared<StartLog>();
    };
    /// What a runner has observed, for the runners of other jobs.
    struct Lessons {
        Observations seen;
        Calibration calibration;
        Shortcuts shortcuts;
        std::vector<std::string> refusals;
        std::string why_real_time;
    };

    explicit ProcessRunner(Options options);
    ProcessRunner(const ProcessRunner&) = delete;
    ProcessRunner& operator=(const ProcessRunner&) = delete;

    /// Takes the place of the trials without faults, which another runner has run.
    void copy_baseline(const ProcessRunner& other);
    /// Call it before `learn_from` brings what trials with faults have shown.
    void end_baseline();
    /// Adds what another runner of the same workers has observed since.
    void learn_from(const Lessons& other);
    Lessons lessons() const {
        return {seen_, calibration_, shortcuts_, refusals(), pool_.why_real_time()};
    }

    /// With flows, these come before the trials of an operation. See `FlowOperations`.
    FlowSurvey survey(const ChooseOperation& choose);
    const Record& first_baseline(const std::string& operation) const;
    void add_baselines(FlowSurvey& survey, std::size_t operation);
    /// Chooses what the next trials test.
    void turn_to(const FlowOperation& operation);

    /// The first trial must have no fault. It throws unless that trial shows the workers at work.
    /// Any later one is repeated after an internal error, and throws InternalError after a second.
    Record run(const TrialPlan& plan);
    /// Starts the workers for the next trial, and returns when they wait for a message.
    void start() { prepare({}); }
    /// Kills the workers, and throws if one survives.
    void stop();
    /// See `Evaluator::complete`.
    void complete(std::size_t trial);
    /// See `Evaluator::pass_shared_wait`. Until then, the verdicts of `run` are provisional.
    void pass_shared_wait();

    /// How often each message of a full trial must take effect.
    Effects expected() const;

    /// `the built-in Redis`
    std::string entry_description() const { return servers_.entry().inbox()->description(); }
    const EffectCounter& effects() const { return effects_; }
    const Calibration& calibration() const { return calibration_; }
    bool has_worker_clock() const { return pool_.has_clock(); }
    /// Whether work takes longer than the idle threshold of the workers' claims.
    bool claims_too_early() const;
    Usage usage(const Baseline& baseline) const;
    std::shared_ptr<const Evidence> evidence() const { return evaluator_->evidence(); }
    /// Other jobs do not add to this one.
    std::shared_ptr<const Evidence> copy_of_evidence() const {
        return evaluator_->copy_of_evidence();
    }
    /// The trial of the first processes, if they have logged their stacks.
    const std::optional<Record>& first_stacks() const { return first_stacks_; }
    /// The real time that the last start of all workers has taken.
    Elapsed start_time() const { return start_time_; }
    const ServiceTimes& service_times() const { return seen_.service_times; }
    std::vector<std::string> notes() const;
    /// Requests that a server refused. They often explain why a worker fails.
    std::vector<std::string> refusals() const;
    /// A sentence about bytes that a server could not parse, or nothing.
    std::string unparsed() const;

private:
    void prepare(const Preparation& wanted) override;
    Record run_trial(const TrialPlan& plan, std::uint32_t messages) override {
        return run_trial(plan, messages, false);
    }
    void start_missing(std::string_view reason) override;
    void announce(const std::string& text) override { options_.on_notice("start", text); }
    void discard_processes() override { can_keep_ = false; }
    bool must_repeat() const override { return must_repeat_; }
    std::set<std::string> take_refused() override;
    void aim_at(const FlowOperation& operation) override { options_.setup.operation = operation; }

    TrialContext context();
    void repeat_after_internal_error(const std::string& trial, const std::function<void()>& work);
    Record confirm(const TrialPlan& plan);
    Record run_until_unspoilt(const TrialPlan& plan);
    Record run_once(const TrialPlan& plan);
    Record run_until_fired(const TrialPlan& plan, std::uint32_t messages);
    void check_with_new_processes(const TrialPlan& plan, std::uint32_t messages, Record& record);
    bool has_stale_connections();
    bool flush_stale_connections();
    void start_first_time();
    void start_and_check_clock();
    Record run_trial(const TrialPlan& plan, std::uint32_t messages, bool matches_batches);
    Record run_first(const TrialPlan& plan, std::uint32_t messages);
    Record run_with_faults_at_start(const TrialPlan& plan, std::uint32_t messages);
    void describe_servers(Record& record);
    bool has_outrun_a_timer(const TrialPlan& plan, const Record& record, std::uint32_t messages);
    Record await_start();
    bool is_missing(const Worker& worker) const;
    bool frees_port_for(const EndedWorker& ended);
    std::string starting_text();
    /// Throws WrongGuess if workers that have not started talk only to another broker.
    void check_guess() const;
    void start_all(const Preparation& wanted);
    void report_refusals();

    Options options_;
    MessageTemplate message_;
    std::optional<MessageTemplate> poison_;
    std::unique_ptr<Sandbox> sandbox_;
    ServerSet servers_;
    SharedTime time_;
    Gate gate_{time_};
    PrivateNetwork network_{gate_, options_.topology, servers_, options_.setup, sandbox_.get()};
    EffectCounter effects_;
    WorkerPool pool_;
    MessageNumbers numbers_;
    SharedPublisher shared_publisher_;
    Calibration calibration_;
    Shortcuts shortcuts_;
    std::shared_ptr<RecoveryHistory> recoveries_ = std::make_shared<RecoveryHistory>();
    Observations seen_;
    /// What was known before the first trial with a fault. Confirmations begin with it.
    struct Knowledge {
        Calibration calibration;
        Shortcuts shortcuts;
        RequestHistory requests;
    };
    std::optional<Knowledge> before_faults_;

    std::unique_ptr<Evaluator> evaluator_;
    std::set<std::string> refused_;

    std::set<std::string> other_refusals_;
    /// For notes, as in `'paused' at XACK`.
    std::string last_fault_ = "the baseline";
    bool has_checked_clock_ = false;
    bool must_repeat_ = false;
    /// How many workers of each service take part, or 0 for all.
    std::uint32_t crew_ = 0;
    /// Whether the next trial can use the processes that are running.
    bool can_keep_ = false;
    /// They have been through a trial with a fault.
    bool have_had_fault_ = false;
    /// They have had stale connections, and a pool may hold more of those.
    bool are_worn_ = false;
    /// The services that fail unless others have started, in the order in which they can start.
    std::vector<std::set<std::string>> late_services_;
    std::optional<Record> first_stacks_;
    Elapsed start_time_{};
    /// The requests of the last start-up.
    std::vector<Step> start_;
    /// Where the last trial has left something, in each server.
    std::map<std::size_t, std::vector<model::Place>> used_places_;
};

}  // namespace redeliver::tester
