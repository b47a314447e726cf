#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "tester/trial/requests.h"
#include "tester/trial/watches/commit_watch.h"
#include "tester/trial/watches/routine_rounds.h"

namespace redeliver::tester {

/// Records each step, what it does to its messages, and which worker holds which message.
class Steps {
public:
    /// Whether the request has been executed when it turns out to be a step.
    enum class Timing : std::uint8_t { early, late };

    Steps(TrialState& trial, Timeline& timeline, Ledger& ledger, Requests& requests,
          CommitWatch& commits)
        : trial_(trial),
          timeline_(timeline),
          ledger_(ledger),
          requests_(requests),
          commits_(commits) {}

    /// Lets a fault also fire at a request that covers its message in a batch.
    void match_batches() { matches_batches_ = true; }
    /// Returns the fault that fires at this step, or null.
    const WorkerFault* begin(ConnectionId id, Worker& worker, const model::Request& request,
                             Timing timing);
    /// `before` has the messages' locations before the step, if it has changed a broker's data.
    void finish(ConnectionId id, Worker& worker, const Locations& before, const Messages& moved);

    /// Call it when the trial is over.
    void end() { rounds_.learn(); }

private:
    void add_server_faults(StepTraits& traits, const model::Server& server, const Worker& worker,
                           const model::Request& request, bool has_message) const;
    void note_role(StepTraits& traits, const Worker& worker,
                   const Gate::Connection& connection) const;
    /// Ends a hold soon if this step is the one that it waits for.
    void note_catching_up(const Step& step);
    /// Everything that a plan may call this step.
    std::vector<Step> addresses_of(const Step& step, const Exchange& exchange,
                                   const model::Request& request);
    void finish_in_application(ConnectionId id, Worker& worker);
    /// Returns whether the step took the message out of a place, which may be what settles it.
    bool follow_message(std::uint32_t message, ConnectionId id, Worker& worker,
                        const Locations& before, bool is_fetch);
    bool note_departure(std::uint32_t message, const Locations& before, const Step& step,
                        bool is_by_holder);
    void note_holder(Worker& worker, std::uint32_t message, bool is_fetch, bool settles);
    void note_progress(ConnectionId id, Worker& worker);

    TrialState& trial_;
    Timeline& timeline_;
    Ledger& ledger_;
    Requests& requests_;
    CommitWatch& commits_;
    RoutineRounds rounds_{trial_};
    bool matches_batches_ = false;
    std::map<std::pair<std::string, std::uint32_t>, std::uint32_t> batch_occurrences_;
    /// Which process had the first step of each name for a message.
    std::map<std::pair<std::string, std::uint32_t>, ClientId> first_senders_;
    /// The worker behind each consumer name.
    std::map<std::string, std::string> consumers_;
    /// The shape of the statement at which a recurring fault has first fired.
    std::string recurring_statement_ = {};
};

}  // namespace redeliver::tester
