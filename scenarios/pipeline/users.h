#pragma once

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "scenarios/own/waiting_line.h"
#include "scenarios/pipeline/design.h"
#include "scenarios/pipeline/endpoint.h"

namespace redeliver::pipeline {

/// The users who send the workload's messages to the request handler, and retry until it accepts.
class Users {
public:
    /// Called when a user has learned that the message is accepted, or has given up.
    using Listener = std::function<void(MessageId, bool is_accepted)>;

    Users(System& system, const Design& design, Listener listener)
        : system_(system), design_(design), listener_(std::move(listener)) {}

    void add_api(std::unique_ptr<Endpoint> api);
    /// Makes each message wait until the previous one with its key is accepted, or its user has
    /// given up.
    void keep_order() { turns_.emplace(); }
    /// Lets a fault in the plan make a user give up. Call it after the servers have registered
    /// their operations.
    void find_give_ups();
    /// Starts a user who sends the message. Users run concurrently.
    void send(const Arrival& arrival);

private:
    void run_user(MessageId message);
    bool is_stopped_by_fault(MessageId message);

    System& system_;
    const Design& design_;
    Listener listener_;
    std::vector<std::unique_ptr<Endpoint>> apis_;
    /// The users' idle connections to each endpoint in `apis_`.
    std::vector<std::vector<sim::ConnectionId>> connections_;
    sim::OperationKind request_ = system_.world().operation("request");
    /// Set only if a fault is pinned to the users' retry.
    std::optional<sim::OperationKind> retry_;
    std::uint32_t active_ = 0;
    own::WaitingLine user_finished_;
    /// The waiting messages of each key. Set only after `keep_order`.
    std::optional<std::map<std::uint32_t, std::deque<MessageId>>> turns_;
    const Counter accepted_ = system_.total("accepted");
    const Counter not_accepted_ = system_.total("not_accepted");
};

}  // namespace redeliver::pipeline
