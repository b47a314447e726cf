#pragma once

#include <cstdint>
#include <vector>

#include "model/redis/server/snapshot.h"
#include "model/redis/wire/frames.h"

namespace redeliver::model::redis::wire {

struct ExecutedCommand {
    std::uint32_t database = 0;
    /// The command's name, in upper case, and then its arguments.
    Words words = {};
};

/// Gets notified of the commands, rollbacks and clock rewinds of a `RedisProtocol`.
class DataObserver {
public:
    virtual ~DataObserver() = default;

    /// Called after each request, except for setup commands such as AUTH and for commands that are
    /// only queued after MULTI. For a script, `commands` are those that it ran. For a transaction
    /// without scripts, they are those that it queued.
    virtual void executed(const std::vector<ExecutedCommand>& commands, bool changed_data) = 0;
    /// Called after `roll_back` has undone the writes since the last `checkpoint`.
    virtual void rolled_back() {}
    /// Called when the clock is set back. The expiry time of every key moves back by as much.
    virtual void rewound(Milliseconds /*distance*/) {}
};

}  // namespace redeliver::model::redis::wire
