#pragma once

#include <cstdint>
#include <set>
#include <vector>

#include "tester/trial/silent_sockets.h"
#include "tester/trial/supervisor.h"
#include "tester/trial/watches/child_watch.h"

namespace redeliver::tester {

/// A fault at the connections that poll, wait or listen while there is no work, such as those of a
/// scheduler or a standby.
///
/// A client may replace a closed connection unnoticed, so a poll loses its next request. Of several
/// replicas, the youngest gets the fault, which is most likely a standby. Then the others stop, it
/// gets the time to take over, and it gets the fault again in its new role.
class IdleBreak {
public:
    enum class How : std::uint8_t { reset, silence };

    IdleBreak(TrialState& trial, Timeline& timeline, Supervisor& supervisor, SilentSockets& silent,
              ChildWatch& children)
        : trial_(trial),
          timeline_(timeline),
          supervisor_(supervisor),
          silent_(silent),
          children_(children) {}

    /// The last event must be that of the fault.
    void begin(How how, std::vector<model::Server*> servers);
    /// Resets the connections of all replicas, and stops none of them.
    void break_all();
    /// Whether the fault has taken this connection, whose request has just arrived.
    bool strikes_at(ConnectionId id, Worker& worker);
    /// Call it when `ActiveFaults::idle_wait` is over.
    void proceed();

private:
    enum class Phase : std::uint8_t { catching_polls, taking_over };

    bool has_younger_replica(const Worker& worker) const;
    void catch_connections();
    void strike(ConnectionId id, Worker& worker, bool has_written);
    void wait(Phase phase, std::optional<Milliseconds> length);

    TrialState& trial_;
    Timeline& timeline_;
    Supervisor& supervisor_;
    SilentSockets& silent_;
    ChildWatch& children_;
    How how_ = How::reset;
    std::vector<model::Server*> servers_;
    Phase phase_ = Phase::catching_polls;
    /// The connections that lose their next request.
    std::set<ConnectionId> watched_;
    /// The replicas that are stopped after the first round.
    std::vector<Worker*> stand_ins_;
};

}  // namespace redeliver::tester
