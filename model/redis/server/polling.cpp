// Polls that found nothing, and are not executed again while nothing has changed.

#include <algorithm>

#include "model/redis/server/server_state.h"

namespace redeliver::model::redis {
namespace {

/// Now, at the latest.
WallMillis oldest_delivery(Call call, const Xautoclaim& claim) {
    const PendingList& rows = find_group(call, claim.key, claim.group).group->pending;
    WallMillis oldest = call.now;
    for (auto at = rows.lower_bound(claim.start.id); at != rows.end(); at = rows.after(at))
        oldest = std::min(oldest, rows.at(at).delivered_at);
    return oldest;
}

}  // namespace

Server::Polled Server::poll(SessionId session, Poll& poll, sim::WallTime now, Output& out) {
    State& state = *state_;
    // From 7.2 on a consumer is seen whenever it asks, so no poll leaves all as it was.
    if (state.is_due(now) || !state.sessions.empty() || !state.is_settled() ||
        state.blocked.find(session) ||
        state.configuration.is_at_least(Configuration::Version::v7_2)) {
        submit(session, poll.command_, now, out);
        return Polled::executed;
    }
    const auto* const claim = std::get_if<Xautoclaim>(&poll.command_);
    const auto* const read = std::get_if<Xreadgroup>(&poll.command_);
    if (poll.revision_ == state.revision && poll.session_ == session) {
        if (read != nullptr) {
            state.block(session, *read, now);
            return Polled::waits;
        }
        if (to_millis(now) - poll.oldest_delivery_ < claim->min_idle_time)
            return Polled::claims_nothing;
    }

    const std::uint64_t revision = state.revision;
    const std::size_t replies = out.replies.size();
    state.perform(session, poll.command_, now, out);
    if (!state.is_settled()) state.settle(now, out);
    if (claim != nullptr) {
        const auto* const claimed = std::get_if<Autoclaimed>(&out.replies[replies].reply);
        if (claimed == nullptr || *claimed != Autoclaimed{}) return Polled::executed;
        poll.oldest_delivery_ = oldest_delivery(state.call_by(session, now, out), *claim);
    } else if (read == nullptr || out.replies.size() > replies) {
        return Polled::executed;
    }
    poll.revision_ = state.revision = revision;  // It has changed nothing for the other polls.
    poll.session_ = session;
    return Polled::executed;
}

}  // namespace redeliver::model::redis
