#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "tester/trial/caller.h"
#include "tester/trial/publish_command.h"

namespace redeliver::tester {

/// Puts the messages of a trial into the entry: one in each turn, or by the --publish command.
class Publisher {
public:
    Publisher(TrialState& trial, Timeline& timeline, Ledger& ledger, Caller& caller)
        : trial_(trial), timeline_(timeline), ledger_(ledger), caller_(caller) {}

    /// They wait for `publish_first_round`.
    void postpone(Messages messages) { postponed_ = std::move(messages); }
    bool has_postponed() const { return !postponed_.empty(); }
    Messages take_postponed() { return std::exchange(postponed_, {}); }
    void publish_first_round();
    bool has_second_round() const { return !second_round_.empty(); }
    void publish_second_round();
    void publish(const Messages& messages);

    /// Whether a message waits for its turn.
    bool has_next() const { return !queued_.empty(); }
    /// Whether that turn comes before the workers have shown their next requests.
    bool goes_first() const { return has_next() && trial_.entry_style().has_groups; }
    /// Whether it comes before the step of this worker.
    bool goes_before(const Worker& worker) const;
    void publish_next();

    bool runs_command() const { return command_.has_value(); }
    /// Null unless it runs.
    PublishCommand* command() { return command_ ? &*command_ : nullptr; }
    bool holds_workers() const { return command_ && command_->holds_workers(); }
    std::vector<int> descriptors() const;
    void serve_command();

private:
    TrialState& trial_;
    Timeline& timeline_;
    Ledger& ledger_;
    Caller& caller_;
    Messages postponed_;
    /// They are published when the first message is finished, in a serial trial one at a time.
    Messages second_round_;
    Messages queued_;
    std::uint64_t last_turn_ = 0;
    std::optional<PublishCommand> command_;
};

}  // namespace redeliver::tester
