#pragma once

#include <concepts>
#include <cstdint>
#include <utility>

#include "model/redis/protocol/commands.h"
#include "model/redis/values/milliseconds.h"
#include "model/redis/values/session.h"

namespace redeliver::model::redis {

/// A command that a client sends to one server over and over, mostly in vain: XAUTOCLAIM, or
/// XREADGROUP with BLOCK. The server notes in it how long it will stay in vain.
class Poll {
public:
    /// Of the command that `make` returns.
    template <std::invocable Make>
    explicit Poll(Make make) : command_(std::in_place, make) {}

    const Command& command() const { return command_; }

private:
    friend class Server;

    Command command_;
    // When it last found nothing: the server's revision, and who asked.
    std::uint64_t revision_ = 0;
    SessionId session_{};
    WallMillis oldest_delivery_{};  // Of the pending rows that XAUTOCLAIM passed over.
};

}  // namespace redeliver::model::redis
