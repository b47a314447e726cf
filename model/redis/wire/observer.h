#pragma once

#include <cstdint>
#include <vector>

#include "model/redis/server/snapshot.h"
#include "model/redis/wire/frames.h"

namespace redeliver::model::redis::wire {

struct ExecutedCommand {
    std::uint32_t database = 0;
    /// The first is in upper case.
    Words words = {};
};

/// Follows what happens to the data of a `RedisProtocol`.
class DataObserver {
public:
    virtual ~DataObserver() = default;

    /// The commands of one request. A transaction or a script gives those that it has run.
    virtual void executed(const std::vector<ExecutedCommand>& commands, bool changed_data) = 0;
    /// Recent commands were taken back.
    virtual void rolled_back() {}
    /// The clock was set back, and with it the time at which each key expires.
    virtual void rewound(Milliseconds /*distance*/) {}
};

}  // namespace redeliver::model::redis::wire
