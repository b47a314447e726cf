#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "tester/evidence/messages/message_tracker.h"
#include "tester/trial/state/trial_state.h"
#include "tester/world/writes/server_writes.h"

namespace redeliver::tester {

/// Collects the committed writes of single workers from their private stores and servers, and names
/// the place and the messages of each.
class WorkerWrites {
public:
    /// Returns the message that lacks a write besides its effects, if any does.
    using Lacking = std::function<std::optional<std::uint32_t>(const Record&, const TrialWrites&)>;

    WorkerWrites(const ServerSet& servers, SharedTime& time)
        : servers_(servers), time_(time), in_servers_(servers.all()) {}

    /// Call it before each trial. `lacking` may be empty.
    void watch_for(Lacking lacking) { lacking_ = std::move(lacking); }
    /// The stores must have begun their logs.
    void begin();

    struct Sender {
        std::string process;
        /// How many messages have been published.
        std::size_t published = 0;
        /// The request comes from a timer, and names no message.
        bool is_background = false;
    };
    /// The server has executed the request of this connection.
    void note(const TrialState& trial, const MessageTracker& tracker, ConnectionId id,
              const Sender& sender);
    /// A timer may still make such a write, so the trial should wait for it as for an effect.
    std::optional<std::uint32_t> lacking_message(const Record& record);
    TrialWrites finish(const TrialState& trial, const MessageTracker& tracker);

private:
    std::vector<Write> take_logged();
    void add(Write write, const TrialState& trial, const MessageTracker& tracker);
    void stamp_end();

    const ServerSet& servers_;
    SharedTime& time_;
    ServerWrites in_servers_;
    TrialWrites trial_;
    /// Whether the open transaction of each connection has a request that is no background.
    std::map<ConnectionId, bool> has_work_;
    /// The last PUT or DELETE, by its place and its URL.
    std::map<std::pair<std::string, std::string>, Row> contents_;
    Lacking lacking_;
    /// Its last result, and how many writes and keys the trial had then.
    std::optional<std::uint32_t> lacking_message_;
    std::pair<std::size_t, std::size_t> checked_at_;
};

}  // namespace redeliver::tester
