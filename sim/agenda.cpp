#include "sim/agenda.h"

#include <algorithm>
#include <utility>

#include "sim/ensure.h"

namespace redeliver::sim {

[[gnu::flatten]] Agenda::Handle Agenda::schedule(const Event& event, Ticket ticket) {
    Item& item = make(event, ticket);
    put_among_later(item);
    return {&item, item.order};
}

Agenda::Event Agenda::take_next() {
    ensure(!empty(), "there is an event to take");
    Item& item = first();
    &item == soon_ ? take_soon() : take_from_later(item);
    return item.event;
}

const Agenda::Event* Agenda::take_before_horizon() {
    Item& item = first();
    if (item.event.at >= horizon_) return nullptr;
    &item == soon_ ? take_soon() : take_from_later(item);
    return &item.event;
}

std::size_t Agenda::size() const {
    std::size_t events = 0;
    for_each([&](const Event&) { ++events; });
    return events;
}

void Agenda::due_within(Duration time, std::vector<Due>& due) const {
    if (empty()) return;
    const Instant limit = first().event.at + time;
    const auto collect = [&](Item* siblings) {
        for (Item* item = siblings; item != nullptr && item != &end_; item = item->next)
            if (item->event.at <= limit) due.push_back({item->event, {item, item->order}});
    };
    const std::size_t begin = due.size();
    collect(soon_);
    collect(later_);
    for (std::size_t index = begin; index < due.size(); ++index)
        collect(due[index].handle.item->children);
    std::sort(due.begin() + static_cast<std::ptrdiff_t>(begin), due.end(),
              [](const Due& one, const Due& other) {
                  return one.handle.item->before(*other.handle.item);
              });
}

Agenda::Event Agenda::take(Handle handle) {
    Item** place = &soon_;
    while (*place != handle.item && *place != &end_) place = &(*place)->next;
    if (*place == &end_) {
        ensure(cancel(handle), "an event is taken once");
    } else {
        release(*std::exchange(*place, handle.item->next));
    }
    return handle.item->event;
}

void Agenda::clear() {
    while (!empty()) take_next();
}

void Agenda::put_among_later(Item& item) {
    if (later_ != nullptr) {
        if (later_->before(item)) return item.insert_at(later_->children);
        later_->insert_at(item.children);
    }
    later_ = &item;
    clear_until_ = std::min(horizon_, item.event.at);
    item.next = nullptr;
    item.link = &later_;
}

[[gnu::flatten]] void Agenda::take_from_later(Item& item) {
    *item.link = item.next;
    if (item.next != nullptr) item.next->link = item.link;
    if (item.children != nullptr) {
        put_back_children(item);
    } else if (later_ == nullptr) {
        clear_until_ = horizon_;
    }
    release(item);
}

// In pairs from the newest to the oldest, and the pairs in the other direction: that keeps the cost
// of taking an event logarithmic in the long run.
void Agenda::put_back_children(Item& item) {
    if (item.children->next == nullptr)
        return put_among_later(*std::exchange(item.children, nullptr));
    const auto join = [](Item* one, Item* other) {
        if (other->before(*one)) std::swap(one, other);
        other->insert_at(one->children);
        return one;
    };
    Item* pairs = nullptr;
    for (Item* rest = std::exchange(item.children, nullptr); rest != nullptr;) {
        Item* pair = std::exchange(rest, rest->next);
        if (rest != nullptr) pair = join(pair, std::exchange(rest, rest->next));
        pair->next = std::exchange(pairs, pair);
    }
    Item* all = std::exchange(pairs, pairs->next);
    while (pairs != nullptr) all = join(all, std::exchange(pairs, pairs->next));
    put_among_later(*all);
}

void Agenda::grow() {
    for (Item& item : *blocks_.emplace_back(std::make_unique<Block>()))
        item.next = std::exchange(free_, &item);
}

}  // namespace redeliver::sim
