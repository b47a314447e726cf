#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "tester/trial/state/trial_state.h"
#include "tester/world/writes/server_writes.h"

namespace redeliver::tester {

/// Collects the committed writes of a trial from the stores and servers, and notes what caused
/// each.
class WriteRecorder {
public:
    WriteRecorder(const ServerSet& servers, SharedTime& time)
        : servers_(servers), time_(time), in_servers_(servers.all()) {}

    /// The stores must have no writes that are not yet taken.
    void begin();
    /// The server has executed the connection's request. Returns true if a log of its writes
    /// proves that it has committed nothing.
    bool note(const TrialState& trial, const Gate::Connection& connection, const Worker& worker,
              const std::optional<Step>& step);
    void add_answer(Answer answer) { trial_.answers.push_back(std::move(answer)); }
    /// The call with this index starts again.
    void forget_answer(std::size_t call);
    /// Reads the stores that have no log, so that their writes get a time.
    void read_unlogged();
    /// What `note` has collected.
    TrialWrites so_far(const Record& record) const;
    TrialWrites finish(const Record& record);

private:
    const ServerSet& servers_;
    SharedTime& time_;
    ServerWrites in_servers_;
    TrialWrites trial_;
    TimeOfDay last_step_;
    /// How often each worker has got or settled a message.
    std::map<ClientId, std::uint32_t> deliveries_;
    std::set<std::string> removing_steps_;
};

}  // namespace redeliver::tester
