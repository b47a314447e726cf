#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "model/redis/server/snapshot.h"
#include "model/redis/wire/frames.h"
#include "model/redis/wire/observer.h"
#include "model/server.h"

namespace redeliver::model::redis::wire {

/// Databases are numbered from 0 to one less than this.
inline constexpr std::uint32_t database_count = 64;

/// The Redis that executes commands: the model, or a real server. It is never sent a command that
/// blocks.
class Backend {
public:
    virtual ~Backend() = default;

    virtual bool is_real() const = 0;

    virtual void open(ConnectionId connection) = 0;
    virtual void close(ConnectionId connection) = 0;
    /// Executes a client's command. Fills in only `bytes` and `closes`.
    virtual Response call(ConnectionId connection, const Words& words) = 0;
    /// Pub/sub messages that have arrived for a client.
    virtual Response pushed(ConnectionId connection) = 0;
    virtual std::vector<model::Server::Socket> sockets() const = 0;

    /// Executes a command for redeliver itself, not for a client, and returns the raw reply.
    virtual std::string ask(std::uint32_t database, const Words& words) = 0;
    virtual Snapshot snapshot(std::uint32_t database) = 0;
    /// Returns a snapshot that has every one of `keys` that exists. It may have other keys too.
    virtual Snapshot snapshot_of_keys(std::uint32_t database, const Words& /*keys*/) {
        return snapshot(database);
    }
    /// `end_trace` returns all commands since `begin_trace`, also those of scripts. Only a real
    /// server runs scripts.
    virtual void begin_trace() {}
    virtual std::vector<ExecutedCommand> end_trace() { return {}; }
    /// Returns a counter that changes whenever data is written.
    virtual std::uint64_t changes() = 0;

    virtual bool has_own_clock() = 0;
    virtual void set_time(sim::WallTime now) = 0;

    virtual void checkpoint(const std::set<std::uint32_t>& databases) = 0;
    virtual void roll_back() = 0;
    /// Frees what a roll-back to any earlier checkpoint would need.
    virtual void forget_history() {}
    /// These save and restore the data with which trials start. Only a real server can restore it:
    /// the built-in Redis returns false.
    virtual void keep_start_state(const std::set<std::uint32_t>& /*databases*/) {}
    virtual bool restore_start_state(const std::set<std::uint32_t>& /*databases*/) { return false; }
};

}  // namespace redeliver::model::redis::wire
