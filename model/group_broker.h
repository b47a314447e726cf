#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "model/protocol.h"

namespace redeliver::model {

/// A broker that shares partitions among the members of a consumer group, as Kafka does. A message
/// comes again after a rebalance, and a member's session depends on its own timers. Workers are
/// known by their ports, because each process has its own.
class GroupBroker : public Broker {
public:
    /// Whether every partition that a group wants has an owner that has asked for its records.
    virtual bool is_balanced() = 0;
    struct Unfetched {
        std::uint16_t owner = 0;
        std::string topic;
        std::int32_t partition = 0;
    };
    /// A partition of a stable group whose owner has not asked for its records.
    virtual std::optional<Unfetched> unfetched_partition() = 0;
    /// The groups that have subscribed to the topic for the messages, and whether they have
    /// members.
    virtual std::map<std::string, bool> groups_of_source() const = 0;
    virtual bool is_member(std::uint16_t port) = 0;
    /// As if the sessions of this worker had timed out.
    virtual void end_sessions(std::uint16_t port) = 0;

    /// The shortest of all members.
    virtual std::chrono::milliseconds session_timeout() const = 0;
    /// The longest time that any member may spend on one batch.
    virtual std::chrono::milliseconds poll_interval() const = 0;

    /// Sets the first offset of logs that are created from now on. Workers may deduplicate by
    /// offset, and their database remembers earlier runs.
    virtual void start_logs_at(std::uint64_t offset) = 0;
};

}  // namespace redeliver::model
