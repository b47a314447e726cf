#pragma once

#include <map>
#include <optional>

#include "tester/evidence/calls.h"
#include "tester/trial/state/ledger.h"
#include "tester/trial/state/timeline.h"
#include "tester/trial/state/trial_state.h"

namespace redeliver::tester {

/// Runs the --request commands of a trial: in their order, again, or while another is held. It is
/// the only writer of the calls in the record.
class Caller {
public:
    Caller(TrialState& trial, Timeline& timeline, Ledger& ledger)
        : trial_(trial), timeline_(timeline), ledger_(ledger) {}

    /// Sends the first request.
    void begin();
    /// The quiet time after which `send_next` is due. Nothing if no request follows.
    std::optional<Milliseconds> wait_before_next() const;
    void send_next();
    /// Sends the second request of an overlap. Returns how long the first must be held for it.
    Milliseconds send_rival();
    /// A --request or --prepare command has exited.
    void note_exit(const Worker& worker, const Child::End& end);
    bool has_waiting_flow() const;
    /// Lets its next request through, or stops it at the request under test.
    void advance_flow();
    bool is_running() const { return !running_.empty(); }
    /// Whether the last request has ended.
    bool is_done() const { return waiting_.empty() && !is_running(); }

    /// How far the two requests of a `backlog` are.
    enum class BacklogPhase : std::uint8_t { before, sending, sent };
    BacklogPhase backlog_phase() const;

private:
    /// Whether the second request is sent before the fault's step has come.
    bool has_early_rival() const;
    bool wants_retry() const;
    void send_waiting();
    void log_fault(Fault fault);
    void send(SentCall call, std::string what);
    void start(std::size_t position, std::string what);
    void update_failure();

    TrialState& trial_;
    Timeline& timeline_;
    Ledger& ledger_;
    /// The calls that have yet to be sent in order.
    Calls waiting_;
    /// For each worker that runs a command, the position of its call in the record.
    std::map<std::size_t, std::size_t> running_;
    std::size_t retries_ = 0;
    std::chrono::microseconds sent_at_{0};
};

}  // namespace redeliver::tester
