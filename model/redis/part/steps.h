#pragma once

#include <cstdint>

#include "model/actor_steps.h"

/// The steps that Redis records in a trial. A step's actor is the client that caused it, or Redis
/// itself for steps about removed or lost data.
namespace redeliver::model {

/// Identifies a stream entry by its id and its stream.
struct EntryKey {
    std::uint64_t ms;
    std::uint32_t seq;
    Name stream;
    friend bool operator==(const EntryKey&, const EntryKey&) = default;
};

/// XADD put the message into a stream, and not as a dead letter.
struct Added {
    static constexpr StepKind kind = first_kind + 10;
    EntryKey entry;
};

/// XREADGROUP with `>` gave the entry to a consumer.
struct Delivered {
    static constexpr StepKind kind = first_kind + 11;
    EntryKey entry;
    Name group;
    Name consumer;
    std::uint32_t delivery_count;
    std::uint32_t spare = 0;
};

/// A consumer read its own pending entry again, which counts as a delivery.
struct Reread {
    static constexpr StepKind kind = first_kind + 12;
    EntryKey entry;
    Name group;
    Name consumer;
    std::uint32_t delivery_count;
    std::uint32_t spare = 0;
};

/// XAUTOCLAIM or XCLAIM gave a pending entry to a consumer, which may be its previous owner.
struct Claimed {
    static constexpr StepKind kind = first_kind + 13;
    EntryKey entry;
    Name from;
    Name to;
    std::uint32_t delivery_count;
    std::uint32_t idle_time_ms;
};

/// XACK removed the entry from the pending list. The client need not be the entry's owner.
struct Acknowledged {
    static constexpr StepKind kind = first_kind + 14;
    EntryKey entry;
    Name group;
    Name owner;
    std::uint32_t delivery_count;
    std::uint32_t spare = 0;
};

/// The entry left the stream by trimming or deletion.
struct EntryRemoved {
    static constexpr StepKind kind = first_kind + 15;
    EntryKey entry;
    std::uint32_t unread_by;   ///< Groups that will never see it.
    std::uint32_t pending_in;  ///< Groups that still have it pending.
};

/// A pending entry vanished without an acknowledgement.
struct PendingDropped {
    // NOLINTNEXTLINE(performance-enum-size): a payload has no padding.
    enum class Cause : std::uint32_t { consumer_deleted, group_destroyed, key_removed, entry_gone };
    static constexpr StepKind kind = first_kind + 16;
    EntryKey entry;
    Name owner;
    Cause cause;
    std::uint32_t delivery_count;
    std::uint32_t spare = 0;
};

/// The message was added to the dead-letter stream.
struct DeadLettered {
    static constexpr StepKind kind = first_kind + 17;
    EntryKey entry;  ///< In the dead-letter stream.
};

/// XGROUP DELCONSUMER deleted a consumer. A PendingDropped step for each of its pending entries
/// comes first.
struct ConsumerDeleted {
    using Timeless = void;
    static constexpr StepKind kind = first_kind + 18;
    Name consumer;
};

/// A restart or failover of the broker lost a write. `what` says which kind.
struct BrokerForgot {
    // NOLINTNEXTLINE(performance-enum-size): a payload has no padding.
    enum class What : std::uint32_t {
        entry,            ///< the entry is gone
        acknowledgement,  ///< the acknowledged entry is pending again
        delivery,         ///< the entry will be delivered as if it were new
        claim,            ///< the entry is back with an earlier owner
        removal,          ///< a removed entry is back
        dead_letter,      ///< the entry in the dead-letter stream is gone
        other
    };
    static constexpr StepKind kind = first_kind + 19;
    EntryKey entry;
    What what;
    Name consumer;
};

}  // namespace redeliver::model
