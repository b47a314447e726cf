#pragma once

#include <map>
#include <set>
#include <string>

#include "tester/trial/state/timeline.h"
#include "tester/trial/state/trial_state.h"

namespace redeliver::tester {

/// The fault `break during recovery`. Each attempt of a worker to reconnect gets one request
/// further than the last, until one gets through.
class RecoveryBreaks {
public:
    RecoveryBreaks(TrialState& trial, Timeline& timeline) : trial_(trial), timeline_(timeline) {}

    /// Resets every connection to the server, and ends the workers' sessions there.
    void begin(model::Server& server);
    void end() { server_ = nullptr; }
    bool is_active() const { return server_ != nullptr; }
    /// Resets the connection if its worker has not sent such a request since `begin`. Returns
    /// whether it has done that.
    bool breaks_at(ConnectionId id, Worker& worker, const model::Request& request);

private:
    TrialState& trial_;
    Timeline& timeline_;
    model::Server* server_ = nullptr;
    /// The names of those requests, for each process that was running at `begin`.
    std::map<ClientId, std::set<std::string>> broken_;
};

}  // namespace redeliver::tester
