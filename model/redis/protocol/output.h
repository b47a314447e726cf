#pragma once

#include <vector>

#include "model/redis/protocol/events.h"
#include "model/redis/protocol/replies.h"
#include "model/redis/values/session.h"
#include "sim/made.h"

namespace redeliver::model::redis {

struct Sent {
    SessionId to;
    Reply reply;
};

/// What a call on the server caused. The server appends; the caller clears, and keeps the capacity.
struct Output {
    std::vector<Sent> replies;
    std::vector<Event> events;
    /// Connections that the server itself closed, after the replies above.
    std::vector<SessionId> closed;

    /// Appends what `make` returns as a reply, without moving it.
    template <class Make>
    void reply(SessionId to, Make make) {
        replies.emplace_back(sim::Made{[&] { return Sent{to, make()}; }});
    }

    void clear() {
        replies.clear();
        events.clear();
        closed.clear();
    }
};

}  // namespace redeliver::model::redis
