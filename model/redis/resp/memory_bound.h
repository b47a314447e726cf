#pragma once

#include <cstddef>

#include "model/redis/resp/request_reader.h"
#include "model/redis/server/server.h"
#include "sim/time.h"

/// Keeps `redeliver serve` within `Settings::max_memory`. Redis's own `maxmemory` cannot do that in
/// this model: it counts only payloads, and visits every key for every write.
namespace redeliver::model::redis::resp {

/// An upper bound on the bytes that the request takes while it is queued, or adds to the data.
std::size_t memory_of(const Words& request);

/// The bytes of the strings that a GET, MGET, HGET or HMGET would copy into its reply, or else 0.
/// A short request can name one large value many times.
std::size_t copied_bytes(const Server& server, const Command& command);

/// Tracks memory use cheaply. It adds up an upper bound for each write, and measures the real data
/// only when that sum passes the limit.
class MemoryEstimate {
public:
    bool exceeds(std::size_t limit, const Server& server, sim::WallTime now);
    void may_have_grown(std::size_t bytes);
    void may_have_shrunk() { is_exact_ = false; }

private:
    std::size_t bytes_ = 0;
    bool is_exact_ = true;
    sim::WallTime measured_at_{};
};

}  // namespace redeliver::model::redis::resp
