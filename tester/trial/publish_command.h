#pragma once

#include <memory>
#include <optional>
#include <vector>

#include "tester/trial/ledger.h"

namespace redeliver::tester {

/// One run of the --publish command. Its requests are executed at once, and are no steps.
class PublishCommand {
public:
    PublishCommand(TrialState& trial, Timeline& timeline, Ledger& ledger, Messages messages);
    ~PublishCommand() { trial_.gate.remove_client(client_); }
    PublishCommand(const PublishCommand&) = delete;
    PublishCommand& operator=(const PublishCommand&) = delete;

    std::vector<int> descriptors() const { return program_.child->descriptors(); }
    Program& program() { return program_; }
    ClientId client() const { return client_; }
    /// Returns false once the command has finished. Throws NotTestable if it fails.
    bool serve();
    /// Workers wait from its first write until the ids of the messages are learnt.
    bool holds_workers() const { return !has_released_workers_ && first_write_; }

private:
    void execute_requests();
    void check(const std::optional<Child::End>& end) const;
    void learn_ids();

    TrialState& trial_;
    Timeline& timeline_;
    Ledger& ledger_;
    Messages messages_;
    std::shared_ptr<WorkerLog> log_ = std::make_shared<WorkerLog>("the --publish command");
    /// It has the workers' time, because libraries stamp a job with the publisher's.
    Program program_ = {.fence = trial_.pool.make_fence(), .clock = trial_.pool.make_clock()};
    ClientId client_ = trial_.gate.add_client(log_);
    Moment started_ = trial_.now();
    /// What the entry held before the writes whose ids are not learnt yet.
    std::vector<model::Place> before_;
    std::optional<Moment> first_write_;
    bool has_released_workers_ = false;
};

}  // namespace redeliver::tester
