#pragma once

#include <memory>
#include <optional>
#include <vector>

#include "tester/trial/state/ledger.h"
#include "tester/trial/state/shared_publisher.h"

namespace redeliver::tester {

/// Publishes some messages with the --publish command. Its requests are executed at once, and are
/// no steps.
class PublishCommand {
public:
    PublishCommand(TrialState& trial, Timeline& timeline, Ledger& ledger, Messages messages);

    std::vector<int> descriptors() const { return process_->program.child->descriptors(); }
    Program& program() { return process_->program; }
    ClientId client() const { return process_->client; }
    /// Returns false once the messages are published. Throws NotTestable if it fails.
    bool serve();
    /// Workers wait from its first write until the ids of the messages are learnt.
    bool holds_workers() const { return !has_released_workers_ && first_write_; }

private:
    void start_own_process();
    void execute_requests();
    /// Executes the request, and compares it with what the command usually does.
    void execute_and_compare(ConnectionId id, const model::Request& request);
    bool has_written_all() const;
    bool stop_sharing();
    void check(const std::optional<Child::End>& end) const;
    void learn_ids();

    TrialState& trial_;
    Timeline& timeline_;
    Ledger& ledger_;
    Messages messages_;
    std::unique_ptr<PublishProcess> process_;
    /// It has all messages of the trial, and each of them once.
    bool is_whole_ = false;
    /// The process also has the keys of later trials.
    bool is_shared_ = false;
    std::vector<PublishedWrite> writes_;
    /// It has done something that the shared process would not do in every trial.
    bool has_deviated_ = false;
    /// It has asked or announced something since the last of `writes_`.
    bool has_epilogue_ = false;
    Moment started_ = trial_.now();
    /// What the entry held before the writes whose ids are not learnt yet.
    std::vector<model::Place> before_;
    std::optional<Moment> first_write_;
    bool has_released_workers_ = false;
};

}  // namespace redeliver::tester
