#pragma once

#include <atomic>
#include <condition_variable>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "tester/campaign/running/job_pool.h"
#include "tester/campaign/running/process_runner.h"
#include "tester/setup/accept/known.h"

namespace redeliver::tester {

/// Runs the trials that are queued side by side, each job with its own servers and workers, and
/// returns their records in order. Any other trial runs with nothing else running.
///
/// Jobs may disturb each other through a port or a file. So no job begins a trial until the workers
/// of all jobs have once run at the same time. The first trial with each kind of bad result is also
/// repeated alone. If either check fails, all further trials run one at a time. A violation is
/// returned even then, because a rare race looks just the same.
///
/// An application whose jobs share nothing needs none of that, and gets a `JobPool`.
class ParallelRunner {
public:
    ParallelRunner(ProcessRunner::Options options, std::uint32_t jobs);
    ~ParallelRunner();
    ParallelRunner(const ParallelRunner&) = delete;
    ParallelRunner& operator=(const ParallelRunner&) = delete;

    /// If the workers turn out to need much processor time, there is at most one job for each core.
    void adapt_to_load() { adapts_to_load_ = true; }
    /// Announces the next calls of `run`, and forgets those that were announced before.
    void queue(std::vector<TrialPlan> plans);
    Record run(const TrialPlan& plan);
    /// Waits for the jobs, and lets the horizons pass that their trials share. The jobs then keep
    /// their processes through `alone` and `turn_to`.
    void finish_shared_waits();
    void turn_to(const FlowOperation& operation);
    /// Kills all workers, and throws if one survives.
    void stop();

    /// Stops the jobs, and returns the runner of trials that run alone. It knows what all jobs have
    /// observed.
    ProcessRunner& alone();
    /// Calls `read` with that runner while the jobs go on. It may lack their latest observations.
    void read_alone(const std::function<void(const ProcessRunner&)>& read);
    std::uint32_t jobs() const { return jobs_; }
    /// Why trials stopped running side by side. Empty if they did not.
    const std::string& why_serial() const { return why_serial_; }

private:
    /// Nothing if a job has failed.
    std::optional<Record> await_next();
    Record verified(const TrialPlan& plan, Record record);
    /// What is wrong with a trial, such as `TWICE` or why it is undecided.
    std::set<std::string> troubles_of(const TrialPlan& plan, const Record& record) const;
    bool is_violation(const TrialPlan& plan, const Record& record) const;
    bool shares_nothing() const;
    bool needs_processors() const;
    /// Unless `meeting` is 0, waits until that many jobs have started their workers.
    void run_job(std::uint32_t meeting);
    void stop_jobs();
    void fall_back(std::string why);

    ProcessRunner::Options options_;
    std::uint32_t jobs_;
    bool adapts_to_load_ = false;
    bool are_jobs_idle_ = false;
    ProcessRunner alone_;
    std::optional<JobPool> pool_;
    std::vector<TrialPlan> plans_;
    std::set<std::string> seen_alone_;
    std::uint32_t disturbed_trials_ = 0;
    std::string why_serial_;

    std::vector<std::thread> threads_;
    std::atomic<bool> is_stopping_ = false;
    /// Guards the members below, and `alone_` while there are threads.
    std::mutex mutex_;
    std::condition_variable changed_;
    std::vector<std::optional<Record>> records_;
    /// The plan that `run` gets next, and the one that a job starts next.
    std::size_t next_ = 0;
    std::size_t next_to_start_ = 0;
    /// How many jobs have yet to start their workers, and the most whose workers ran together.
    std::uint32_t jobs_to_meet_ = 0;
    std::uint32_t most_jobs_met_ = 1;
    std::optional<std::string> failure_;
    /// An InternalError of a job, which ends the run.
    std::exception_ptr internal_error_;
    std::string waiting_for_;
};

}  // namespace redeliver::tester
