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

/// A read that found nothing, and waits.
struct BlockedRead {
    SessionId session{};
    /// XREADGROUP, or XREAD with its positions resolved: `$` no longer occurs.
    SharedCommand command;
    /// None waits for ever.
    std::optional<sim::WallTime> deadline;
    /// Order of arrival: who ends first when deadlines are equal. This is the one order that is not
    /// modelled: the real server ends reads of one deadline in the order of the addresses that its
    /// allocator gave their connections (encodeTimeoutKey in redis/src/timeout.c).
    std::uint64_t number = 0;
};

/// Who waits for which stream, first come first served, and which streams have had news.
///
/// A worker waits with the same read over and over. So a session's last read stays, with the way to
/// its queues, until the session waits with another one or is forgotten.
class BlockedReads {
    using Link = boost::intrusive::list_base_hook<
        boost::intrusive::link_mode<boost::intrusive::normal_link>>;
    template <class Linked>
    using List = boost::intrusive::list<Linked, boost::intrusive::constant_time_size<false>>;

public:
    struct Queue;
    /// Of one read in one queue.
    struct Place : Link {
        BlockedRead* read = nullptr;
        Queue* queue = nullptr;
        bool is_stranger = false;
    };
    /// Of one key.
    struct Queue {
        std::string_view key;
        List<Place> waiting;
        /// Mostly all read for the group of the first who came. Strangers do not, waiting or not.
        std::string group;
        std::size_t strangers = 0;
        /// Who knows the way to it: places, and a signal.
        std::size_t users = 0;
        bool is_signalled = false;
    };

    BlockedReads() = default;
    BlockedReads(const BlockedReads&) = delete;
    BlockedReads& operator=(const BlockedReads&) = delete;

    bool empty() const { return size_ == 0; }
    std::size_t size() const { return size_; }

    /// Joins the tail of the queue of each of its keys.
    void add(SessionId session, const SharedCommand& command,
             std::optional<sim::WallTime> deadline);
    /// The same with a read that was removed, and its deadline.
    void add_again(BlockedRead& read);
    /// Leaves every queue; it must be waiting.
    void remove(BlockedRead& read);
    /// The session is gone, whether it waited or not.
    void forget(SessionId session);
    /// All sessions are.
    void clear();

    /// Null unless it waits.
    BlockedRead* find(SessionId session) {
        Reader* const reader = reader_of(session);
        return reader != nullptr && reader->waits ? reader : nullptr;
    }
    /// With which the session waits or waited last; null if it never did.
    const SharedCommand* last_command_of(SessionId session) {
        const Reader* const reader = reader_of(session);
        return reader != nullptr ? &reader->command : nullptr;
    }
    /// All of them, first come first.
    std::vector<const BlockedRead*> by_arrival() const;

    /// Something happened to `key` that may concern those who wait; kept once until served.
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

    /// When the first gives up; the end of time if nobody ever does.
    sim::WallTime next_timeout() const {
        return by_deadline_.empty() ? sim::WallTime::max() : by_deadline_.front().gives_up_at;
    }
    /// Who that is.
    BlockedRead& next_to_time_out() { return by_deadline_.front(); }
    /// Null if the time of none is up, or that of several.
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

    std::vector<std::forward_list<Reader>> readers_{32};  // By session; a power of two of them.
    std::size_t known_ = 0;                               // Readers in all of these.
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
