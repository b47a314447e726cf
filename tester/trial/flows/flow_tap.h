#pragma once

#include <map>
#include <optional>

#include "model/protocol.h"
#include "tester/trial/flows/http_call.h"

namespace redeliver::tester {

inline constexpr std::size_t most_flow_requests = 1000;

/// Records the HTTP requests of one run of a flow, and lets them pass one at a time. It keeps the
/// request under test, and all later ones, from the services.
class FlowTap {
public:
    /// Without `until`, the whole flow runs.
    explicit FlowTap(std::optional<FlowRequest> until) : until_(std::move(until)) {}

    /// Whether the next bytes of this connection may go to its service now. `request` is null
    /// unless they are an HTTP request.
    bool admits(model::ConnectionId id, std::uint16_t route, const model::http::Request* request,
                const std::string& bytes);
    void note_sent(model::ConnectionId id) { waiting_.erase(id); }
    void note_reply(model::ConnectionId id, std::shared_ptr<const model::http::Reply> reply);
    /// A service has changed data, perhaps only with a heartbeat.
    void note_change();
    /// It has done so with a request that it does not send while it is idle.
    void note_write();

    /// A request waits until the services rest, so that it never races the jobs of an earlier one.
    bool has_waiting() const { return !is_done() && released_ < calls_.size(); }
    void release_next() { ++released_; }

    /// The last call is then the request under test.
    bool has_arrived() const { return has_arrived_; }
    bool is_over_limit() const { return calls_.size() > most_flow_requests; }
    bool is_done() const {
        return is_over_limit() || (has_arrived_ && released_ + 1 >= calls_.size());
    }
    const std::vector<HttpCall>& calls() const { return calls_; }

private:
    std::optional<FlowRequest> until_;
    std::uint32_t occurrences_ = 0;
    bool has_arrived_ = false;
    std::vector<HttpCall> calls_;
    std::size_t released_ = 0;
    /// For each connection, the index of the call that it has yet to send, and of its last one.
    std::map<model::ConnectionId, std::size_t> waiting_;
    std::map<model::ConnectionId, std::size_t> last_;
};

}  // namespace redeliver::tester
