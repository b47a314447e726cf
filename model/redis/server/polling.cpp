// Fast paths for the commands that workers repeat. Most are XREADGROUP or XAUTOCLAIM calls that
// find nothing, and a look at the consumer group shows that much faster than executing the command.

#include "model/redis/server/server_state.h"

namespace redeliver::model::redis {

void Server::State::execute_and_finish(SessionId session, const Command& command, sim::WallTime now,
                                       Output& out) {
    execute_alone(session, command, now, out);
    finish_call(now, out);
}

Server::Submitted Server::submit_shared(SessionId session, const SharedCommand& command,
                                        sim::WallTime now, Output& out) {
    State& state = *state_;
    if (!state.executes_at_once(session, now)) [[unlikely]] {
        submit(session, *command, now, out);
        return Submitted::as_usual;
    }
    // From Redis 7.2 on, even an empty poll updates the consumer's seen-time, so it must be
    // executed.
    if (!state.configuration.is_at_least(Configuration::Version::v7_2)) {
        const auto* const claim = std::get_if<Xautoclaim>(&*command);
        if (claim != nullptr && finds_nothing(state.keys, *claim, now))
            return Submitted::claims_nothing;
        const auto* const read = std::get_if<Xreadgroup>(&*command);
        if (read != nullptr && has_to_wait(state.keys, *read)) {
            state.block(session, command, *read->block, now);
            return Submitted::waits;
        }
    }
    state.execute_and_finish(session, *command, now, out);
    return Submitted::as_usual;
}

std::optional<SessionId> Server::time_out_alone(sim::WallTime now) {
    State& state = *state_;
    if (!state.sessions.empty() || state.keys.expiring() > 0 || !state.is_settled())
        return std::nullopt;
    BlockedRead* const read = state.blocked.only_one_due(now);
    if (read == nullptr) return std::nullopt;
    state.blocked.remove(*read);
    return read->session;
}

}  // namespace redeliver::model::redis
