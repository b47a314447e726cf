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

/// A Redis with streams for a system of one's own, and a client that workers can use as they would
/// use any other.
namespace redeliver {

/// What a client can know of a request: an answer *arrived*, nothing was sent and it was *refused*,
/// or the answer was *lost*, and nobody knows whether the server applied it.
template <class T>
using Outcome = sim::Outcome<T>;

using Fields = std::vector<std::pair<std::string, std::string>>;

/// An entry of a stream. What it is about is the value of its first field.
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

/// A connection of the actor that made it, one request at a time. Every call blocks until its fate
/// is known.
class RedisClient {
public:
    explicit RedisClient(std::shared_ptr<RedisConnection> connection)
        : connection_(std::move(connection)) {}

    /// XGROUP CREATE … 0 MKSTREAM; fine if the group exists.
    Outcome<bool> create(const Group& group);
    /// XREADGROUP with `>`: what nobody was given yet. Waits for so long where there is nothing.
    Outcome<std::vector<Entry>> read(const Group& group, const std::string& consumer, int count = 1,
                                     Duration block = std::chrono::seconds{1});
    /// XREADGROUP with 0: what this consumer was given and has not acknowledged.
    Outcome<std::vector<Entry>> read_own(const Group& group, const std::string& consumer,
                                         int count = 1);
    /// XAUTOCLAIM: what others were given and left alone for so long.
    Outcome<std::vector<Entry>> claim(const Group& group, const std::string& consumer,
                                      Duration idle, int count = 1);
    /// XACK
    Outcome<bool> acknowledge(const Group& group, const Entry& entry);
    /// XADD; the id.
    Outcome<std::string> add(const std::string& stream, const Fields& fields);
    /// XADD of a copy to this stream, which promises count as a dead letter. Acknowledge it
    /// afterwards.
    Outcome<bool> dead_letter(const std::string& stream, const Entry& entry);
    /// SET NX PX: true when the key was not there.
    Outcome<bool> set_if_absent(const std::string& key, const std::string& value, Duration expiry);
    /// GET
    Outcome<std::optional<std::string>> get(const std::string& key);

    /// XPENDING with IDLE: the oldest entries that have been pending for so long.
    Outcome<std::vector<PendingEntry>> pending(const Group& group, Duration idle, int count = 1);
    /// XCLAIM of one entry, if it has been idle for so long. Empty if it was not claimed.
    Outcome<std::vector<Entry>> claim_entry(const Group& group, const std::string& consumer,
                                            const std::string& id, Duration idle);
    /// XADD and XACK in one MULTI, so that a crash cannot separate them. Faults call it `EXEC`.
    Outcome<bool> add_and_acknowledge(const std::string& stream, const Fields& fields,
                                      const Group& group, const Entry& entry);

    // The calls below need Redis::Commands::all, and throw std::logic_error without it. A call on a
    // key is about the message that the key names, whole or after a colon: `seen:order-1`. A call
    // on a member of a sorted set is about the message that the member names in the same way.

    /// SET, with PX if you give an expiry.
    Outcome<bool> set(const std::string& key, const std::string& value,
                      std::optional<Duration> expiry = {});
    /// DEL: true if the key existed.
    Outcome<bool> del(const std::string& key);
    /// SET NX PX with `owner` as the value: true if the lock was free. This call and the next are
    /// about the message that `owner` names.
    Outcome<bool> lock(const std::string& key, const std::string& owner, Duration expiry);
    enum class Unlock : std::uint8_t { always, if_owned };
    /// DEL, or a script that compares the value first: true if it deleted the key.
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
    /// (`EVAL lease`). Returns the fencing token of each, or 0 if another owner holds it. A lease
    /// keeps its token when it is renewed, and gets a higher one whenever it is taken.
    Outcome<std::vector<std::int64_t>> hold_leases(const std::vector<std::string>& keys,
                                                   const std::string& owner, Duration expiry);

    /// XREAD COUNT 1 from id 0: the oldest entry of each stream that has one. It uses no group and
    /// changes nothing. Waits for so long if all the streams are empty.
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
    /// do to keys. It is a choice because more operations change the fingerprints of saved trials.
    enum class Commands : std::uint8_t { streams, all };

    explicit Redis(System& system);
    Redis(System& system, Commands commands);
    ~Redis();
    Redis(const Redis&) = delete;
    Redis& operator=(const Redis&) = delete;

    /// Messages from outside, one every 10 ms, in the order in which they are named here.
    void publish(std::string stream, Fields fields);

    /// For the actor that calls this.
    RedisClient client(Duration timeout = std::chrono::seconds{1});

private:
    struct Server;
    std::unique_ptr<Server> server_;
    System& system_;
};

}  // namespace redeliver
