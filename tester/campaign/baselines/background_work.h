#pragma once

#include "tester/campaign/trials/script_runner.h"
#include "tester/verdict/schedules/scheduled_runs.h"

namespace redeliver::tester {

/// Throws NotTestable if the request of a trial without faults has failed.
void refuse_failed_request(const ApplicationJob& job, const Record& record);

/// Runs the trials without a request. They show what the services do by themselves: while they are
/// idle, when they start again, and on a schedule. No fault is blamed for such work.
class BackgroundWork {
public:
    struct Parts {
        ServiceRoles& roles;
        KeptProcesses& processes;
        Horizon& horizon;
        SharedWait& shared_wait;
        ScriptRunner& scripts;
    };

    BackgroundWork(ApplicationJob& job, Parts parts) : job_(job), parts_(parts) {}

    void watch_idle();
    /// Uses up the processes. Nothing if the idle watch has shown no sign of recurring work.
    std::optional<Record> watch_schedule();
    void start_second_time();
    void before_start();
    void after_start(const Record& start);
    /// Runs the loop of a trial whose staging has a `watch_for`, and decides when it ends.
    Record run(const TrialPlan& plan, const Evaluator::Loop& loop);

    /// With --scheduled, in place of the idle watch. Throws NotTestable if no run has an effect.
    void find_scheduled_runs();
    void copy_scheduled_runs(const BackgroundWork& other) { scheduled_ = other.scheduled_; }
    /// Null until they are found.
    const ScheduledRuns* runs() const { return scheduled_.runs.get(); }

private:
    struct Scheduled {
        std::shared_ptr<const ScheduledRuns> runs = {};
        /// The time at which every start begins, and whether a start's writes are taken back.
        std::optional<TimeOfDay> start_time = {};
        bool undoes_start = false;
    };

    bool watch_unless_slow();
    void try_request();
    bool needs_longer_watch(const Record& so_far, Milliseconds watched) const;
    void stop_further_replicas();
    void set_clock_for_start();
    void undo_run_at_start();
    Record without_runs(Record idle) const;

    ApplicationJob& job_;
    Parts parts_;
    Scheduled scheduled_;
    Elapsed start_time_{};
    bool has_tried_request_ = false;
    bool has_start_written_ = false;
    /// The files from before the second start.
    FileState files_before_start_;
};

}  // namespace redeliver::tester
