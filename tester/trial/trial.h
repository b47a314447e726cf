#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "tester/trial/kill_states.h"
#include "tester/trial/observer.h"
#include "tester/trial/steps.h"

namespace redeliver::tester {

/// The loop of one trial. It polls, lets one step through at a time, and whenever none waits,
/// carries out what `decide` says. It knows no kind of server, fault or check.
class Trial {
public:
    /// With no messages, the trial only waits until the workers have started.
    Trial(const TrialContext& context, const TrialPlan& plan, std::uint32_t messages);
    ~Trial();
    Trial(const Trial&) = delete;
    Trial& operator=(const Trial&) = delete;

    /// Lets a fault also fire at a request that covers its message in a batch.
    void match_batches() { steps_.match_batches(); }
    Record run();

    /// Whether redeliver's own handling of time has spoilt the trial. Another one will go better.
    bool must_be_repeated() const { return state_.must_be_repeated; }
    /// Whether the workers are in a state that could affect the next trial.
    bool has_marked_workers() const { return state_.has_marked_workers; }
    /// The places of each server that still hold this trial's messages.
    std::map<std::size_t, std::vector<model::Place>> used_places() { return ledger_.used_places(); }

private:
    void begin();
    void finish();

    void serve();
    void poll();
    void serve_connection(ConnectionId id, Worker& worker);
    bool begin_request(ConnectionId id, Worker& worker, const model::Request& request);
    bool take_turn();
    void finish_request(ConnectionId id, Worker& worker);

    std::optional<Decision> next_decision();
    void carry_out(const Wait& wait, const std::string& reason);
    static void carry_out(const Look& look, const std::string& reason);
    void carry_out(const Jump& jump, const std::string& reason);
    void carry_out(const Probe& probe, const std::string& reason);
    void carry_out(Proceed next, const std::string& reason);
    void carry_out(const End& end, const std::string& reason);
    void share_recoveries();

    Moment began_ = real_now();
    TrialState state_;
    Timeline timeline_{state_};
    Ledger ledger_{state_, timeline_};
    Caller caller_{state_, timeline_, ledger_};
    Publisher publisher_{state_, timeline_, ledger_, caller_};
    Supervisor supervisor_{state_, timeline_, caller_};
    Requests requests_{state_, ledger_};
    CommitWatch commits_{state_, ledger_};
    Steps steps_{state_, timeline_, ledger_, requests_, commits_};
    Heartbeats heartbeats_{state_, timeline_, ledger_};
    TimeFlow flow_{state_, publisher_};
    KillStates kill_states_{state_, state_.plan};
    Injector injector_;
    Timekeeper timekeeper_;
    Observer observer_;
};

}  // namespace redeliver::tester
