#pragma once

#include <filesystem>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "bridge/processes/trial_context.h"
#include "explore/processes/coverage.h"
#include "explore/processes/record.h"

namespace redeliver::bridge {

/// Runs trials of real worker processes, one after the other. It keeps the processes between trials
/// unless a plan asks for fresh ones. Every member may throw NotTestable.
class ProcessRunner {
public:
    struct Options {
        /// `{name}` and the placeholders of the protocols are replaced in every word.
        std::vector<std::string> command;
        processes::Setup setup = {};
        /// Where the next message number is kept between runs.
        std::filesystem::path folder = {};
        /// Workers inherit no variable whose name starts with this, unless it is empty.
        std::string hidden_variables = {};
        /// Makes further brokers that the workers may use, such as Redis beside Kafka.
        std::function<std::vector<std::unique_ptr<model::Broker>>(std::function<void()> attend)>
            other_brokers = {};
        /// Called all the time, with what the runner is waiting for. It may throw.
        std::function<void(std::string_view waiting_for)> attend = [](std::string_view) {};
    };

    ProcessRunner(Options options, std::unique_ptr<model::Broker> broker);
    ProcessRunner(const ProcessRunner&) = delete;
    ProcessRunner& operator=(const ProcessRunner&) = delete;

    /// Takes the place of the trials without faults, which another runner has run.
    void copy_baseline(const ProcessRunner& other);
    /// Adds what another runner of the same workers has observed since.
    void learn_from(const ProcessRunner& other);

    /// The first trial must have no fault. It throws unless that trial shows the workers at work.
    processes::Record run(const processes::TrialPlan& plan);
    /// Starts the workers for the next trial, and returns when they wait for a message.
    void start() { prepare(processes::Processes::kept); }
    /// Kills the workers, and throws if one survives.
    void stop();

    /// How often each message of a full trial must take effect.
    processes::Effects expected() const;
    /// The key that a message is shown with. Real numbers go on from trial to trial.
    std::string shown_key(std::uint32_t message) const;

    const model::Broker& broker() const { return *broker_; }
    const EffectCounter& effects() const { return effects_; }
    const Observations& seen() const { return seen_; }
    bool has_worker_clock() const { return pool_.has_clock(); }
    /// Whether work takes longer than the idle threshold of the workers' claims.
    bool is_hasty() const;
    processes::Usage usage() const;
    std::vector<std::string> notes() const;
    /// Requests that a server refused. They often explain why a worker fails.
    std::vector<std::string> refusals() const;

private:
    processes::Record run_once(const processes::TrialPlan& plan);
    void start_and_check_clock();
    processes::Record run_trial(const processes::TrialPlan& plan, std::uint32_t messages,
                                bool matches_batches = false);
    processes::Record run_first(const processes::TrialPlan& plan, std::uint32_t messages);
    processes::Record run_with_faults_at_start(const processes::TrialPlan& plan,
                                               std::uint32_t messages);
    bool has_outrun_a_timer(const processes::Record& record, std::uint32_t messages);
    void prepare(processes::Processes which);
    void start_all();
    void start_missing();

    Options options_;
    processes::MessageTemplate message_;
    std::optional<processes::MessageTemplate> poison_;
    std::unique_ptr<model::Broker> broker_;
    model::GroupBroker* groups_;
    std::vector<std::unique_ptr<model::Protocol>> other_servers_;
    std::vector<model::Protocol*> protocols_;
    Gate gate_;
    EffectCounter effects_;
    WorkerPool pool_;
    MessageNumbers numbers_;
    Observations seen_;

    std::set<std::string> other_refusals_;
    bool has_checked_clock_ = false;
    bool must_repeat_ = false;
    /// How many workers take part, or 0 for all.
    std::uint32_t crew_ = 0;
    /// Whether the next trial can use the processes that are running.
    bool can_keep_ = false;
    /// The requests of the last start-up, and the places that it made.
    std::vector<processes::Step> start_;
    std::set<std::string> start_places_;
    /// Where the last trial has left something.
    std::vector<model::Place> used_places_;
};

}  // namespace redeliver::bridge
