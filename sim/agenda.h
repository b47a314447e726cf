#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <memory>
#include <utility>
#include <vector>

#include "sim/time.h"

namespace redeliver::sim {

/// What is due, and when: a binary order over (instant, priority, sequence).
///
/// Most events are messages on the wire: few at a time, due soon, and never cancelled. They are
/// posted to a short sorted list. All others lie in a pairing heap. After its largest size has been
/// reached once, scheduling allocates nothing.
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
        return schedule(event, Ticket{(std::uint64_t{priority} << sequence_bits) | ++sequence_});
    }

    /// The place among the events of its instant that one would have if it were scheduled now.
    enum class Ticket : std::uint64_t {};
    Ticket take_ticket() { return Ticket{++sequence_}; }
    [[gnu::noinline]] Handle schedule(const Event& event, Ticket ticket);

    /// As `schedule`, for what is due soon, has priority 0 and will not be cancelled. No other has
    /// been posted since the ticket was taken.
    void post(const Event& event, Ticket ticket) {
        Item** place = &soon_;
        for (int walked = 0; (*place)->event.at <= event.at; place = &(*place)->next)
            if (++walked == longest_walk)
                return post_late(event.at, event.kind, event.index, event.extra, ticket);
        Item& item = make(event, ticket);
        item.next = *place;
        *place = &item;
    }

    /// Takes the event out; false when it has happened or was cancelled already.
    bool cancel(Handle handle) {
        if (handle.item == nullptr || handle.item->order != handle.order) return false;
        take_from_later(*handle.item);
        return true;
    }

    bool empty() const { return soon_ == &end_ && later_ == nullptr; }
    /// Counts them.
    std::size_t size() const;

    /// When the next event is due; the far future when there is none.
    Instant next_at() const { return first().event.at; }
    /// The next event, which must exist.
    Event take_next();
    /// The same unless it is due at the horizon or later, or there is none: then null. It stays
    /// readable until another is scheduled.
    const Event* take_before_horizon();

    /// From this instant on its owner has to look closer: the next two know of nothing then.
    void set_horizon(Instant horizon) {
        horizon_ = horizon;
        clear_until_ = later_ == nullptr ? horizon : std::min(horizon, later_->event.at);
    }
    /// Whether nothing is due up to and at this instant.
    bool is_clear_through(Instant at) const { return at < soon_->event.at && at < clear_until_; }
    /// The next event where that is quickly told, as it is of most that were posted; else null.
    const Event* soon() const { return soon_->event.at < clear_until_ ? &soon_->event : nullptr; }
    /// Takes out what `soon` has shown, which stays readable until another is scheduled.
    void take_soon() { release(*std::exchange(soon_, soon_->next)); }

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
    // It decides where an event lies, and never when it is taken.
    static constexpr int longest_walk = 16;

    struct Item {
        Event event;
        std::uint64_t order = unused;  // Priority in the upper 16 bits, sequence below.
        Item* next = nullptr;          // In the list, among its siblings, or among the unused.
        Item** link = nullptr;         // In the heap: what points at it,
        Item* children = nullptr;      // and those of which none comes before it.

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

    Item& first() const { return later_ != nullptr && later_->before(*soon_) ? *later_ : *soon_; }
    Item& make(const Event& event, Ticket ticket) {
        if (free_ == nullptr) [[unlikely]]
            grow();
        Item& item = *std::exchange(free_, free_->next);
        item.event = {event.at, event.kind, event.index, event.extra};
        item.order = static_cast<std::uint64_t>(ticket);
        return item;
    }
    void release(Item& item) {
        item.order = unused;
        item.next = std::exchange(free_, &item);
    }
    /// In pieces, so that whoever posts keeps its event in registers.
    [[gnu::noinline]] void post_late(Instant at, std::uint32_t kind, std::uint32_t index,
                                     std::uint32_t extra, Ticket ticket) {
        schedule({at, kind, index, extra}, ticket);
    }
    /// With its children.
    void put_among_later(Item& item);
    void put_back_children(Item& item);
    [[gnu::noinline]] void take_from_later(Item& item);
    [[gnu::noinline]] void grow();

    // Ends the list, comes after all events, and is followed by itself.
    Item end_{.event = {.at = Instant::max()}, .order = ~unused, .next = &end_};
    Item* soon_ = &end_;     // The head of the list.
    Item* later_ = nullptr;  // The root of the heap.
    Instant horizon_ = Instant::max();
    Instant clear_until_ = Instant::max();  // The horizon, or when that root is due.
    Item* free_ = nullptr;
    std::vector<std::unique_ptr<Block>> blocks_;
    std::uint64_t sequence_ = 0;
};

}  // namespace redeliver::sim
