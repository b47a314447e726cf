#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "model/redis/protocol/commands.h"
#include "model/redis/values/session.h"
#include "sim/time.h"

namespace redeliver::model::redis {

/// A read that found nothing, and waits.
struct BlockedRead {
    SessionId session;
    /// XREAD positions are resolved: `$` no longer occurs.
    std::variant<Xread, Xreadgroup> command;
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
public:
    using Reads = boost::container::small_vector<const BlockedRead*, 16>;

    BlockedReads() = default;
    BlockedReads(BlockedReads&&) = default;
    BlockedReads& operator=(BlockedReads&&) = default;

    bool empty() const { return size_ == 0; }
    std::size_t size() const { return size_; }

    /// Joins the tail of the queue of each of its keys.
    void add(SessionId session, const Xreadgroup& command, std::optional<sim::WallTime> deadline);
    void add(SessionId session, Xread command, std::optional<sim::WallTime> deadline);
    /// The same with the read that was removed last, and its deadline.
    void add_again(SessionId session) { enqueue(readers_.at(session)); }
    /// Leaves every queue; the session must be waiting.
    void remove(SessionId session);
    /// The session is gone, whether it waited or not.
    void forget(SessionId session);

    /// Null unless it waits.
    const BlockedRead* find(SessionId session) const {
        const auto found = readers_.find(session);
        return found != readers_.end() && found->second.waits ? &found->second.read : nullptr;
    }
    /// All of them, first come first.
    std::vector<const BlockedRead*> by_arrival() const;

    /// Who waits for `key` now, in order.
    Reads waiting_for(std::string_view key) const;

    /// Something happened to `key` that may concern those who wait; kept once until taken.
    void signal(std::string_view key);
    bool has_signalled() const { return !signalled_.empty(); }
    std::string take_signalled();

    /// Who gives up first; null if nobody ever does.
    const BlockedRead* next_to_time_out() const {
        return by_deadline_.empty() ? nullptr : by_deadline_.front();
    }

private:
    struct Queue {
        std::vector<const BlockedRead*> waiting;
        std::size_t readers = 0;  // Who knows the way to it.
    };
    using Queues = std::map<std::string, Queue, std::less<>>;
    struct Reader {
        BlockedRead read{};
        std::vector<Queues::iterator> queues;
        bool waits = false;
    };

    Reader& reader_of(SessionId session, std::optional<sim::WallTime> deadline);
    template <typename Read>
    void remember(Reader& reader, Read command);
    void forget_queues(Reader& reader);
    void enqueue(Reader& reader);

    std::map<SessionId, Reader> readers_;
    Queues queues_;
    std::vector<const BlockedRead*> by_deadline_;
    std::vector<std::string> signalled_;
    std::size_t size_ = 0;
    std::uint64_t next_number_ = 0;
};

}  // namespace redeliver::model::redis
