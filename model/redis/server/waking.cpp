// Blocking reads, their timeouts, and the expiry of keys.

#include <algorithm>
#include <utility>

#include "model/redis/server/server_state.h"
#include "sim/ensure.h"

namespace redeliver::model::redis {
namespace {

/// Rounds a deadline up to the next tick of a server that checks its timers every `granularity`.
sim::WallTime noticed(sim::WallTime deadline, sim::Duration granularity) {
    if (granularity <= sim::Duration{0}) return deadline;
    const sim::Duration past = deadline.time_since_epoch() % granularity;
    return past == sim::Duration{0} ? deadline : deadline + (granularity - past);
}

/// Returns when a read with this BLOCK time times out, or nothing if `block` is 0 or over a
/// century.
///
/// The extra millisecond is there because Redis compares whole milliseconds, and times a read out
/// only when `deadline < now`. Source: handleBlockedClientsTimeout() in redis/src/timeout.c.
std::optional<sim::WallTime> deadline_of(Milliseconds block, sim::WallTime now,
                                         sim::Duration granularity) {
    constexpr Milliseconds a_century = std::chrono::hours{24} * 36'525;
    if (block == Milliseconds{0} || block > a_century) return std::nullopt;
    return noticed(to_millis(now) + block + Milliseconds{1}, granularity);
}

/// Calls `function` with the XREADGROUP or XREAD that waits.
template <class Function>
auto with_command(const BlockedRead& read, Function function) {
    if (const auto* const of_group = std::get_if<Xreadgroup>(&*read.command))
        return function(*of_group);
    return function(std::get<Xread>(*read.command));
}

}  // namespace

void Server::State::block(SessionId session, Xread command, sim::WallTime now) {
    // Resolve `$` to an entry id now, so that later changes to the stream do not move the position.
    for (Xread::Position& position : command.streams) {
        if (position.after || position.from == Xread::Position::From::last_entry) continue;
        const Value* const value = keys.find(position.key);
        position.after = value ? value->stream()->last_id : min_entry_id;
    }
    const Milliseconds time = command.block.value();
    block(session, SharedCommand([&] { return std::move(command); }), time, now);
}

void Server::State::block(SessionId session, const Xreadgroup& command, sim::WallTime now) {
    const SharedCommand* const last = blocked.last_command_of(session);
    const Xreadgroup* const before = last != nullptr ? last->as<Xreadgroup>() : nullptr;
    block(session,
          before != nullptr && *before == command ? *last : SharedCommand([&] { return command; }),
          command.block.value(), now);
}

void Server::State::block(SessionId session, const SharedCommand& read, Milliseconds time,
                          sim::WallTime now) {
    blocked.add(session, read, deadline_of(time, now, configuration.timer_granularity));
}

/// Serves the reads that wait for a changed key, as Redis 7.2 and later do: each blocked client
/// executes its command again, over all its keys. If it still finds nothing, it goes to the end of
/// their queues and keeps its deadline.
/// Source: handleClientsBlockedOnKey, unblockClientOnKey in redis/src/blocked.c (7.2.5, 7.4.1).
void Server::State::retry_queue(const BlockedReads::Queue& queue, sim::WallTime now, Output& out) {
    boost::container::small_vector<BlockedRead*, 16> reads;
    for (const BlockedReads::Place& place : queue.waiting) reads.push_back(place.read);
    for (BlockedRead* const read : reads) {
        const Value* const value = keys.find(queue.key);
        // XREAD goes on waiting for the key to come back as a stream.
        if ((!value || !value->stream()) && read->command.as<Xread>()) continue;
        blocked.remove(*read);
        Call call = call_by(read->session, now, out);
        Reply reply = with_command(
            *read, [&call](const auto& command) { return redis::execute(call, command); });
        record(now);
        if (std::holds_alternative<NilArray>(reply)) {
            blocked.add_again(*read);
        } else {
            out.replies.push_back({read->session, std::move(reply)});
            resume(read->session);
        }
    }
}

/// Serves the reads that wait for one key, oldest first. Each gets the entries that the earlier
/// ones have left.
void Server::State::serve_queue(const BlockedReads::Queue& queue, sim::WallTime now, Output& out) {
    if (configuration.is_at_least(Configuration::Version::v7_2))
        return retry_queue(queue, now, out);
    Value* const value = keys.find(queue.key);
    Stream* const stream = value ? value->stream() : nullptr;
    Call call = call_by({}, now, out);
    for (auto next = queue.waiting.begin(); next != queue.waiting.end();) {
        BlockedRead& read = *(next++)->read;
        if (!stream) {
            // The stream is gone. XREADGROUP fails (from Redis 7.0 on), and XREAD keeps waiting for
            // the key to come back.
            if (call.imitates(Configuration::Version::v7_0) && read.command.as<Xreadgroup>())
                unblock(read, out, [] { return Refused{Refusal::stream_deleted}; });
            continue;
        }
        call.session = read.session;
        const bool is_served = with_command(read, [&](const auto& command) {
            if (!wakes(command, queue.key, *stream)) return false;
            unblock(read, out, [&] { return serve(call, command, queue.key, *stream); });
            record(now);
            return true;
        });
        // If all reads here are for one group and this one got nothing, the rest get nothing too.
        if (!is_served && queue.strangers == 0) return;
    }
}

void Server::State::settle(sim::WallTime now, Output& out) {
    while (true) {
        while (blocked.has_signalled())
            blocked.serve_signalled([&](const auto& queue) { serve_queue(queue, now, out); });
        if (resumed.empty()) return;
        const SessionId session = resumed.front();
        const auto known = sessions.find(session);
        if (known == sessions.end() || known->second.waiting.empty() || blocked.find(session)) {
            resumed.pop_front();
            forget_if_idle(session);
            continue;
        }
        const Command command = std::move(known->second.waiting.front());
        known->second.waiting.pop_front();
        perform(session, command, now, out);
    }
}

sim::WallTime Server::State::next_expiry() const {
    const auto* const expiry = keys.next_expiry();
    if (!expiry) return never;
    constexpr WallMillis end_of_time = std::chrono::floor<Milliseconds>(sim::WallTime::max());
    if (expiry->first >= end_of_time) return never;
    // A key expires one millisecond after its expiry time. Source: keyIsExpired() in
    // redis/src/db.c.
    return sim::WallTime{expiry->first + Milliseconds{1}};
}

/// Handles everything that is due, in the order of Redis's event loop: first all read timeouts,
/// then all key expiries, then the commands that these have unblocked.
void Server::State::advance(sim::WallTime now, Output& out) {
    while (is_due(now)) {
        while (blocked.next_timeout() <= now)
            unblock(blocked.next_to_time_out(), out, [] { return NilArray{}; });
        while (keys.expiring() > 0 && next_expiry() <= now)
            expire(keys.next_expiry()->second, now, out);
        if (!is_settled()) settle(now, out);
    }
}

void Server::State::expire(std::string key, sim::WallTime now, Output& out) {
    Call call = call_by(SessionId{}, now, out);
    remove_key(call, key, KeyRemoved::Cause::expired);
    call.written(key);
    if (call.is_logged()) call.propagate(Del{{std::move(key)}});
    record(now);
}

}  // namespace redeliver::model::redis
