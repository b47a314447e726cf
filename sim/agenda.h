#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <vector>

#include "sim/ensure.h"
#include "sim/time.h"

namespace redeliver::sim {

/// What is due, and when: a binary order over (instant, priority, sequence).
///
/// Most events are messages on the wire: few at a time, and due soon. They lie in a short sorted
/// list. All others lie in a pairing heap, where the deadline of a request that is answered in time
/// comes and goes as a leaf, at the cost of one comparison. After its largest size has been reached
/// once, scheduling allocates nothing.
class Agenda {
    struct Item;

public:
    /// What an event means is up to whoever dispatches it.
    struct Event {
        Instant at{};
        std::uint32_t kind = 0;
        alignas(8) std::uint32_t index = 0;  // Mostly read with the next as one word.
        std::uint32_t extra = 0;
    };

    /// Names a scheduled event until it is taken or cancelled; afterwards it names nothing.
    struct Handle {
        Item* item = nullptr;
        std::uint64_t order = 0;
    };

    Agenda() = default;
    Agenda(const Agenda&) = delete;
    Agenda& operator=(const Agenda&) = delete;

    /// Lower priorities come first among events of one instant, then order of scheduling.
    Handle schedule(const Event& event, std::uint16_t priority = 0) {
        if (free_ == nullptr) [[unlikely]]
            grow();
        Item& item = *free_;
        free_ = item.next;
        item.event = event;
        item.order = (std::uint64_t{priority} << sequence_bits) | ++sequence_;
        if (event.at - nearby > last_taken_ || !put_among_soon(item)) put_among_later(item);
        return {&item, item.order};
    }

    /// Takes the event out; false when it has happened or was cancelled already.
    bool cancel(Handle handle) {
        if (!names_something(handle)) return false;
        take_out(*handle.item);
        return true;
    }

    bool empty() const { return soon_ == nullptr && later_ == nullptr; }
    /// Counts them.
    std::size_t size() const;
    bool has_event_due_by(Instant limit) const { return !empty() && first().event.at <= limit; }

    /// The next event, which must exist.
    Event take_next() {
        ensure(!empty(), "there is an event to take");
        Item& item = first();
        last_taken_ = item.event.at;
        take_out(item);
        return item.event;
    }

    /// The same unless it is later than the limit, or there is none: then null. It stays there
    /// until the next one is scheduled.
    [[gnu::always_inline]] const Event* take_due_by(Instant limit) {
        if (empty()) return nullptr;
        Item& item = first();
        if (item.event.at > limit) return nullptr;
        last_taken_ = item.event.at;
        take_out(item);
        return &item.event;
    }

    /// An event with its name.
    struct Due {
        Event event;
        Handle handle;
    };
    /// Appends the next event and all that are due at most so long after it, in their order.
    void due_within(Duration time, std::vector<Due>& due) const;
    /// All events, in no order that means anything.
    template <class Visit>
    void for_each(Visit visit) const {
        for (const auto& block : blocks_)
            for (const Item& item : *block)
                if (item.order != unused) visit(item.event);
    }
    /// Takes out an event that is still there, next or not.
    Event take(Handle handle);

    /// Forgets all events but keeps the memory.
    void clear();

private:
    static constexpr unsigned sequence_bits = 48;
    static constexpr std::uint64_t unused = 0;
    // These two decide where an event lies, and never when it is taken.
    static constexpr Duration nearby = std::chrono::milliseconds{50};
    static constexpr int longest_walk = 16;

    struct Item {
        Event event;
        std::uint64_t order = unused;  // Priority in the upper 16 bits, sequence below.
        Item* next = nullptr;          // In the list, among its siblings, or among the unused.
        Item** link = nullptr;         // What points at it.
        Item* children = nullptr;      // In the heap: none of them comes before it.

        bool before(const Item& other) const {
            return event.at != other.event.at ? event.at < other.event.at : order < other.order;
        }
        void insert_at(Item*& place) {
            next = place;
            if (next != nullptr) next->link = &next;
            link = &place;
            place = this;
        }
    };
    using Block = std::array<Item, 32>;

    static bool names_something(Handle handle) {
        return handle.item != nullptr && handle.item->order == handle.order;
    }
    Item& first() const {
        return soon_ == nullptr || (later_ != nullptr && later_->before(*soon_)) ? *later_ : *soon_;
    }
    /// False where too many come before it.
    bool put_among_soon(Item& item) {
        Item** place = &soon_;
        for (int walked = 0; *place != nullptr && (*place)->before(item); place = &(*place)->next)
            if (++walked == longest_walk) return false;
        item.insert_at(*place);
        return true;
    }
    /// With its children.
    void put_among_later(Item& item) {
        if (later_ != nullptr) {
            if (later_->before(item)) return item.insert_at(later_->children);
            later_->insert_at(item.children);
            later_ = nullptr;
        }
        item.insert_at(later_);
    }
    void take_out(Item& item) {
        *item.link = item.next;
        if (item.next != nullptr) item.next->link = item.link;
        if (item.children != nullptr) put_back_children(item);
        item.order = unused;
        item.next = free_;
        free_ = &item;
    }
    [[gnu::noinline]] void put_back_children(Item& item);
    [[gnu::noinline]] void grow();

    Item* soon_ = nullptr;   // The head of the list.
    Item* later_ = nullptr;  // The root of the heap.
    Item* free_ = nullptr;
    std::vector<std::unique_ptr<Block>> blocks_;
    Instant last_taken_{};
    std::uint64_t sequence_ = 0;
};

}  // namespace redeliver::sim
