#pragma once

#include <atomic>
#include <memory>

#include "tester/trial/state/publish_pattern.h"
#include "tester/trial/state/trial_context.h"

namespace redeliver::tester {

/// A process of the --publish command.
class PublishProcess {
public:
    PublishProcess(const TrialContext& context, const std::vector<std::string>& keys);
    ~PublishProcess();
    PublishProcess(const PublishProcess&) = delete;
    PublishProcess& operator=(const PublishProcess&) = delete;

    /// Whether redeliver is sure that it has changed no file, and has used no other server.
    bool has_only_used_broker() const;

    Gate& gate;
    std::shared_ptr<WorkerLog> log = std::make_shared<WorkerLog>("the --publish command");
    /// It has the workers' time, because libraries stamp a job with the publisher's.
    Program program;
    ClientId client = gate.add_client(log);
};

/// Starting the --publish command often costs more than the rest of a trial. So one process gets
/// the keys of many trials, and is stopped after the last write of each. It makes every message
/// itself, at the time of that message's trial.
class SharedPublisher {
public:
    void copy_baseline(const SharedPublisher& other);
    /// `is_all` says that these writes were all that a run for a single trial has done.
    void learn(const std::vector<PublishedWrite>& writes, bool is_all);
    const PublishPattern& pattern() const { return pattern_; }

    /// Returns the first number for the messages of a trial.
    std::uint64_t reserve(const TrialContext& context, const TrialPlan& plan, std::uint32_t count);
    /// A running process whose next messages are those of that trial, or null. Each trial gets it
    /// only once.
    std::unique_ptr<PublishProcess> take(const TrialContext& context);
    /// The process has been stopped after the trial's messages.
    void give_back(std::unique_ptr<PublishProcess> process) { process_ = std::move(process); }
    /// From now on, the command runs once for each trial, in all jobs.
    void give_up() { *has_failed_ = true; }
    void stop() { process_.reset(); }

private:
    PublishPattern pattern_;
    bool is_fit_ = false;
    std::shared_ptr<std::atomic<bool>> has_failed_ = std::make_shared<std::atomic<bool>>(false);

    std::unique_ptr<PublishProcess> process_;
    /// The first number of the trial that has not taken the process yet.
    std::optional<std::uint64_t> offered_;
    /// The numbers that are reserved for later trials.
    std::uint64_t next_ = 0;
    std::uint64_t end_ = 0;
};

}  // namespace redeliver::tester
