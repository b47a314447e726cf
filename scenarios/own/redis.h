#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "scenarios/own/system.h"
#include "sim/exchange.h"

namespace redeliver::model {
class RedisService;
class ScriptedRedis;
}  // namespace redeliver::model

/// A simulated Redis server with streams for a redeliver::System, and a client that workers use
/// like any other Redis client.
namespace redeliver {

/// The result of a request, as the client sees it. There are three cases:
/// - arrived: a reply came, which may be an error from the server.
/// - refused: nothing was sent.
/// - lost: no reply came, so the server may or may not have applied the request.
template <class T>
using Outcome = sim::Outcome<T>;

using Fields = std::vector<std::pair<std::string, std::string>>;

/// An entry of a stream. The value of its first field is the message's name, such as `o-1`.
struct Entry {
    std::string id;  ///< `1767225600010-0`
    Fields fields;

    /// The value of the first field of this name; empty when there is none.
    std::string_view operator[](std::string_view field) const;
    std::string about() const { return fields.empty() ? std::string() : fields.front().second; }
};

/// The stream and the group that a worker reads.
struct Group {
    std::string stream;
    std::string name = "workers";
};

/// A row of XPENDING: an entry that was delivered and is not acknowledged yet.
struct PendingEntry {
    std::string id;
    std::string consumer;
    Duration idle{};
    int deliveries = 0;
};

/// A member of a sorted set. In a delay queue, the score is the due time in milliseconds.
struct ScoredMember {
    std::string member;
    std::int64_t score = 0;
};

/// The oldest entry of a stream.
struct StreamHead {
    std::string stream;
    Entry entry;
};

class RedisConnection;

/// A connection from one actor to Redis. It carries one request at a time. Every call blocks until
/// the reply arrives, or the request is refused or lost.
class RedisClient {
public:
    explicit RedisClient(std::shared_ptr<RedisConnection> connection)
        : connection_(std::move(connection)) {}

    /// XGROUP CREATE … 0 MKSTREAM. If the group already exists, this changes nothing and returns
    /// false.
    Outcome<bool> create(const Group& group);
    /// XREADGROUP with `>`: reads entries that the group has not delivered yet. Waits up to `block`
    /// if there are none.
    Outcome<std::vector<Entry>> read(const Group& group, const std::string& consumer, int count = 1,
                                     Duration block = std::chrono::seconds{1});
    /// XREADGROUP with 0: reads this consumer's pending entries (delivered but not acknowledged).
    Outcome<std::vector<Entry>> read_own(const Group& group, const std::string& consumer,
                                         int count = 1);
    /// XAUTOCLAIM: takes over pending entries that have been idle for at least `idle`.
    Outcome<std::vector<Entry>> claim(const Group& group, const std::string& consumer,
                                      Duration idle, int count = 1);
    /// XACK
    Outcome<bool> acknowledge(const Group& group, const Entry& entry);
    /// XADD: returns the id of the new entry, or "" if the server answered with an error.
    Outcome<std::string> add(const std::string& stream, const Fields& fields);
    /// Copies the entry to `stream` with XADD. Promises count the copy as a dead letter. You must
    /// still acknowledge the original entry afterwards.
    Outcome<bool> dead_letter(const std::string& stream, const Entry& entry);
    /// SET NX PX: true when the key was not there.
    Outcome<bool> set_if_absent(const std::string& key, const std::string& value, Duration expiry);
    /// GET
    Outcome<std::optional<std::string>> get(const std::string& key);

    /// XPENDING with IDLE: the oldest pending entries that have been idle for at least `idle`.
    Outcome<std::vector<PendingEntry>> pending(const Group& group, Duration idle, int count = 1);
    /// XCLAIM of one entry, if it has been idle for at least `idle`. Empty if it was not claimed.
    Outcome<std::vector<Entry>> claim_entry(const Group& group, const std::string& consumer,
                                            const std::string& id, Duration idle);
    /// XADD and XACK in one MULTI, so that a crash cannot separate them. Faults refer to this
    /// request as `EXEC`.
    Outcome<bool> add_and_acknowledge(const std::string& stream, const Fields& fields,
                                      const Group& group, const Entry& entry);

    // The calls below need Redis::Commands::all, and throw std::logic_error without it.
    //
    // For faults and timelines, a call belongs to the message whose name is its key, or a
    // colon-separated part of its key: `seen:order-1` belongs to `order-1`. Calls on one member of
    // a sorted set use the member instead of the key. `zrange_by_score`, `hold_leases` and
    // `read_heads` belong to no message.

    /// SET, with PX if you give an expiry.
    Outcome<bool> set(const std::string& key, const std::string& value,
                      std::optional<Duration> expiry = {});
    /// DEL: true if the key existed.
    Outcome<bool> del(const std::string& key);
    /// SET NX PX with `owner` as the value: true if the lock was free. `lock` and `unlock` belong
    /// to the message that is named in `owner`, not in the key.
    Outcome<bool> lock(const std::string& key, const std::string& owner, Duration expiry);
    enum class Unlock : std::uint8_t { always, if_owned };
    /// Releases a lock: true if the key was deleted. `always` is a plain DEL. `if_owned` is a
    /// script that deletes the key only if its value is still `owner`.
    Outcome<bool> unlock(const std::string& key, const std::string& owner, Unlock when);
    /// INCR: the new value, or 0 if the server answered with an error.
    Outcome<std::int64_t> increment(const std::string& key);

    /// ZADD: true if the member has this score now, false if the server answered with an error.
    Outcome<bool> zadd(const std::string& key, const std::string& member, std::int64_t score);
    /// ZRANGEBYSCORE key -inf max WITHSCORES LIMIT 0 count
    Outcome<std::vector<ScoredMember>> zrange_by_score(const std::string& key, std::int64_t max,
                                                       int count = 1);
    /// ZREM: true for the one client that removed the member.
    Outcome<bool> zrem(const std::string& key, const std::string& member);
    /// A claim with a lease, as one atomic script (`EVAL claim`): if the member's score is at most
    /// `due`, sets it to `lease_until` and returns true. Call `zrem` when the work is done.
    Outcome<bool> zclaim(const std::string& key, const std::string& member, std::int64_t due,
                         std::int64_t lease_until);

    /// Removes a member and adds an entry to a stream, as one atomic script (`EVAL move`). False if
    /// the member was gone. The system's constructor must call `world().operation("EVAL move")`.
    Outcome<bool> zmove(const std::string& key, const std::string& member,
                        const std::string& stream, const Fields& fields);

    /// Takes each lease that is free and renews each that `owner` holds, as one atomic script
    /// (`EVAL lease`). Returns the fencing token of each, or 0 if another owner holds it or the
    /// write fails. A lease keeps its token when it is renewed, and gets a higher one whenever it
    /// is taken.
    Outcome<std::vector<std::int64_t>> hold_leases(const std::vector<std::string>& keys,
                                                   const std::string& owner, Duration expiry);

    /// XREAD COUNT 1 from id 0: the oldest entry of each stream that has one. It uses no group and
    /// changes nothing. Waits up to `block` if all the streams are empty.
    Outcome<std::vector<StreamHead>> read_heads(const std::vector<std::string>& streams,
                                                Duration block = std::chrono::seconds{1});
    /// XDEL of an entry that you are done with: true if it was there.
    Outcome<bool> delete_entry(const std::string& stream, const Entry& entry);

private:
    std::shared_ptr<RedisConnection> connection_;
};

/// The server, on a node called `redis`. A system has one at most.
class Redis {
public:
    /// With `all`, clients also have counters, sorted sets and leases, and timelines show what they
    /// do to keys. `all` is not the default, because its extra operations would change the
    /// fingerprints of saved trials.
    enum class Commands : std::uint8_t { streams, all };

    explicit Redis(System& system);
    Redis(System& system, Commands commands);
    ~Redis();
    Redis(const Redis&) = delete;
    Redis& operator=(const Redis&) = delete;

    /// Declares an incoming message. Call this in the system's constructor. During the trial, the
    /// messages are added to their streams in the order of these calls, one every 10 ms.
    void publish(std::string stream, Fields fields);

    /// Creates a client for the calling actor.
    RedisClient client(Duration timeout = std::chrono::seconds{1});

    // For a client that sends commands of its own. `scripted` needs Commands::all.
    model::RedisService& service();
    model::ScriptedRedis& scripted();

private:
    struct Server;
    std::unique_ptr<Server> server_;
    System& system_;
};

}  // namespace redeliver
