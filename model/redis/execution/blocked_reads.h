#pragma once

#include <boost/container/small_vector.hpp>
#include <boost/intrusive/list.hpp>
#include <cstdint>
#include <forward_list>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "model/redis/protocol/commands.h"
#include "model/redis/protocol/shared_command.h"
#include "model/redis/values/session.h"
#include "sim/ensure.h"
#include "sim/time.h"

namespace redeliver::model::redis {

/// An XREAD or XREADGROUP with BLOCK that found no entries and is waiting for some.
struct BlockedRead {
    SessionId session{};
    /// XREADGROUP, or XREAD with its positions resolved: `$` no longer occurs.
    SharedCommand command;
    /// When the read times out. Without a deadline, it waits forever.
    std::optional<sim::WallTime> deadline;
    /// The read's sequence number by arrival. Reads with equal deadlines time out in this order.
    /// The real server orders them by the memory addresses of the connections instead
    /// (encodeTimeoutKey in redis/src/timeout.c).
    std::uint64_t number = 0;
};

/// The blocked reads, in one FIFO queue per stream key, and the keys that have changed
/// ("signalled").
///
/// A worker usually blocks with the same read again and again. So a session's last read and its
/// pointers to the queues are cached until the session blocks with a different read or disconnects.
class BlockedReads {
    using Link = boost::intrusive::list_base_hook<
        boost::intrusive::link_mode<boost::intrusive::normal_link>>;
    template <class Linked>
    using List = boost::intrusive::list<Linked, boost::intrusive::constant_time_size<false>>;

public:
    struct Queue;
    /// The entry of one read in the queue of one key.
    struct Place : Link {
        BlockedRead* read = nullptr;
        Queue* queue = nullptr;
        bool is_stranger = false;
    };
    /// The reads that wait for one key.
    struct Queue {
        std::string_view key;
        List<Place> waiting;
        /// The consumer group of the first read that used this queue. Most reads are for that
        /// group. `strangers` counts the XREADs and the reads of other groups, including cached
        /// ones that are not waiting.
        std::string group;
        std::size_t strangers = 0;
        /// A reference count: one for each Place that points here, plus one while signalled.
        std::size_t users = 0;
        bool is_signalled = false;
    };

    BlockedReads() = default;
    BlockedReads(const BlockedReads&) = delete;
    BlockedReads& operator=(const BlockedReads&) = delete;

    bool empty() const { return size_ == 0; }
    std::size_t size() const { return size_; }

    /// Blocks the session: adds its read to the end of the queue of each key that it reads.
    void add(SessionId session, const SharedCommand& command,
             std::optional<sim::WallTime> deadline);
    /// Blocks a read again after `remove`. It keeps its deadline.
    void add_again(BlockedRead& read);
    /// Removes a read from all its queues. The read must be waiting.
    void remove(BlockedRead& read);
    /// Drops all state of a closed session, whether or not it was waiting.
    void forget(SessionId session);
    /// Drops the state of all sessions.
    void clear();

    /// Returns the session's blocked read, or null if the session is not blocked.
    BlockedRead* find(SessionId session) {
        Reader* const reader = reader_of(session);
        return reader != nullptr && reader->waits ? reader : nullptr;
    }
    /// Returns the session's current or last blocked command, or null if it has never blocked.
    const SharedCommand* last_command_of(SessionId session) {
        const Reader* const reader = reader_of(session);
        return reader != nullptr ? &reader->command : nullptr;
    }
    /// Returns all waiting reads, oldest first.
    std::vector<const BlockedRead*> by_arrival() const;

    /// Marks `key` as changed, so that the reads that wait for it get served. Further signals for
    /// the key are ignored until then.
    void signal(std::string_view key);
    bool has_signalled() const { return !signalled_.empty(); }
    /// Calls `serve` with the queue of the key that was signalled first.
    template <class Serve>
    void serve_signalled(Serve serve) {
        Queue& queue = *signalled_.front();
        signalled_.erase(signalled_.begin());
        queue.is_signalled = false;
        serve(std::as_const(queue));
        release(queue);
    }

    /// Returns the earliest deadline of a waiting read, or the maximum time if none has a deadline.
    sim::WallTime next_timeout() const {
        return by_deadline_.empty() ? sim::WallTime::max() : by_deadline_.front().gives_up_at;
    }
    /// Returns the read with the earliest deadline. There must be one.
    BlockedRead& next_to_time_out() { return by_deadline_.front(); }
    /// Returns the read whose deadline has passed, if there is exactly one. Returns null otherwise.
    BlockedRead* only_one_due(sim::WallTime now) {
        auto next = by_deadline_.begin();
        if (next == by_deadline_.end() || next->gives_up_at > now) return nullptr;
        Reader& first = *next++;
        return next == by_deadline_.end() || next->gives_up_at > now ? &first : nullptr;
    }

private:
    struct Reader : BlockedRead, Link {
        boost::container::small_vector<Place, 1> places;
        sim::WallTime gives_up_at{};
        bool waits = false;
    };

    std::forward_list<Reader>& bucket_of(SessionId session) {
        return readers_[static_cast<std::size_t>(session) & (readers_.size() - 1)];
    }
    Reader* reader_of(SessionId session) {
        for (Reader& reader : bucket_of(session))
            if (reader.session == session) return &reader;
        return nullptr;
    }
    [[gnu::noinline]] Reader& remember(SessionId session, const SharedCommand& command);
    Reader& add_reader(SessionId session);
    Queue* queue_of(std::string_view key);
    void take_place(Reader& reader, const std::string& key);
    void give_up_places(Reader& reader);
    void release(Queue& queue);
    void enqueue(Reader& reader);

    /// A hash table of readers by session. The number of buckets is a power of two.
    std::vector<std::forward_list<Reader>> readers_{32};
    std::size_t known_ = 0;  // The number of readers in `readers_`.
    std::map<std::string, Queue, std::less<>> queues_;
    List<Reader> by_deadline_;
    std::vector<Queue*> signalled_;
    std::size_t size_ = 0;
    std::uint64_t next_number_ = 0;
};

inline void BlockedReads::remove(BlockedRead& read) {
    auto& reader = static_cast<Reader&>(read);
    sim::ensure(reader.waits, "a session that stops waiting was waiting");
    reader.waits = false;
    --size_;
    for (Place& place : reader.places)
        place.queue->waiting.erase(List<Place>::s_iterator_to(place));
    if (reader.deadline) by_deadline_.erase(List<Reader>::s_iterator_to(reader));
}

}  // namespace redeliver::model::redis
