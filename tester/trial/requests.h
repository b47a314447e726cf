#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "tester/evidence/messages/job_ids.h"
#include "tester/trial/state/ledger.h"
#include "tester/trial/watches/requeue_loop.h"

namespace redeliver::tester {

/// What the trial knows about the current request of a connection.
struct Exchange {
    /// The gate's number of the request that the next members describe.
    std::uint64_t number = 0;
    std::string shape = {};
    std::vector<std::string> item_ids = {};
    Messages messages = {};
    bool is_inferred = false;
    bool has_checkpoint = false;
    bool is_in_loop = false;
    /// Set once the request has become a step.
    std::optional<Step> step = {};
    /// A fault that fires when the reply is there.
    const WorkerFault* fault_after = nullptr;
    /// The reply has been looked at, and is only held back.
    bool is_finished = false;
    /// From the `StackLog` of its worker.
    std::vector<std::string> stacks = {};
};

/// Finds out which requests are steps, and of which message.
///
/// A request is a step if it names a message, by its key or by an id. It is a late step if only its
/// result shows a message: the reply has one, or one has moved in a broker. In a trial with a
/// single message, any other request that does something is an inferred step, unless it is
/// background. In an application, every request is a step that an idle service does not send, or
/// that gets another kind of reply than it does then. So is one with the id of the request's job.
class Requests {
public:
    Requests(TrialState& trial, Ledger& ledger) : trial_(trial), ledger_(ledger) {}

    Exchange& of(ConnectionId id) { return exchanges_[id]; }

    /// Learns from a request that has just arrived. Throws WrongGuess.
    void observe(ConnectionId id, Worker& worker, const model::Request& request);
    /// Finds the messages that it names.
    void attribute(ConnectionId id, const Worker& worker, const model::Request& request);
    /// Returns whether a blocking read goes on waiting.
    bool keeps_waiting(ConnectionId id, Worker& worker, const model::Request& request);
    /// The same for a request that is no step, and that waits because it belongs to a
    /// `RequeueLoop`.
    bool slows_loop(ConnectionId id, Worker& worker);
    bool is_step(ConnectionId id, const Worker& worker, const model::Request& request);
    /// Whether the result of an executed request shows that it was a step.
    bool is_late_step(ConnectionId id, const Worker& worker, const Messages& moved);
    /// For an executed request that was no step.
    void count_skipped(ConnectionId id, Worker& worker);
    /// The same for one that has changed data. The result names it, unless it is background.
    void note_write_without_step(ConnectionId id, const Worker& worker);
    /// For a request after which its store's log is not known to be empty.
    void note_logged_write(ConnectionId id);
    /// For every executed request of a worker.
    void note_writes(ConnectionId id, const Worker& worker);

    /// Learns from a step of an application that has been executed.
    void learn_from_step(ConnectionId id);

    /// Numbers the next step of this name.
    Step next_step(const Exchange& exchange, const Worker& worker, const model::Request& request);
    /// A step has changed nothing. After two of those, the request counts as a poll.
    void note_fruitless(const Exchange& exchange, const Worker& worker,
                        const model::Response& reply);
    /// Something has changed, so any request may have another result now.
    void forget_fruitless() { fruitless_.clear(); }
    const RequeueLoop& loop() const { return loop_; }
    /// Whether the worker has sent this background request every few seconds in this baseline.
    bool is_polled_quickly(const Worker& worker, const Exchange& exchange) const;

private:
    struct PollTimes {
        std::chrono::microseconds last{0};
        bool is_quick = false;
    };

    /// The messages of a connection's open transaction.
    struct Transaction {
        Messages messages = {};
        bool is_inferred = false;
    };
    struct Fruitless {
        std::uint32_t times = 0;
        std::string last_reply;
    };

    void check_guess(const model::Server& server, const model::Request& request) const;
    void observe_service(const model::Server& server, const Worker& worker,
                         const model::Request& request);
    bool is_at_work(ConnectionId id, const Worker& worker, const model::Request& request) const;
    bool may_be_work(ConnectionId id, const Worker& worker, const model::Request& request) const;
    bool names_job(ConnectionId id, const model::Request& request) const;
    void note_watched(const std::string& shape, const model::Response& reply);
    void note_claim(Worker& worker, const model::Request& request);
    bool is_read(const Worker& worker, const model::Request& request) const;
    /// Its `occurrence` is how many there have been so far.
    Step last_step(const Exchange& exchange, const Worker& worker, const model::Request& request);
    std::uint32_t max_occurrences(const Exchange& exchange) const;
    std::string name_of(const Exchange& exchange, const model::Request& request);

    TrialState& trial_;
    Ledger& ledger_;
    std::map<ConnectionId, Exchange> exchanges_;
    /// Of all requests in this trial.
    std::set<std::string> shapes_;
    std::map<ConnectionId, Transaction> transactions_;
    JobIds job_ids_;
    RequeueLoop loop_{trial_};
    /// By the first step of each name.
    std::map<Step, std::uint32_t> occurrences_;
    std::map<std::tuple<ClientId, std::string, Messages>, Fruitless> fruitless_;
    std::map<std::pair<ClientId, std::string>, PollTimes> poll_times_;
};

}  // namespace redeliver::tester
