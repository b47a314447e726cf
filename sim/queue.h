#pragma once

#include <cstddef>
#include <utility>
#include <vector>

namespace redeliver::sim {

/// A FIFO ring buffer for a few small values. Unlike std::deque, it allocates only when it grows,
/// not as values pass through.
template <class T>
class Queue {
public:
    bool empty() const { return first_ == end_; }

    void push(T value) {
        if (end_ - first_ == room_) [[unlikely]]
            widen();
        at(end_++) = value;
    }
    /// The queue must not be empty.
    T pop() { return at(first_++); }

    template <class Unwanted>
    void erase_if(Unwanted is_unwanted) {
        for (std::size_t left = end_ - first_; left > 0; --left)
            if (const T value = pop(); !is_unwanted(value)) push(value);
    }
    void clear() { first_ = end_; }

private:
    T& at(std::size_t place) { return ring_[place & (room_ - 1)]; }
    [[gnu::noinline]] void widen() {
        std::vector<T> wider(room_ == 0 ? 8 : 2 * room_);
        for (std::size_t place = first_; place != end_; ++place)
            wider[place & (wider.size() - 1)] = at(place);
        ring_ = std::move(wider);
        room_ = ring_.size();
    }

    std::vector<T> ring_;
    std::size_t room_ = 0;  // The capacity: 0 or a power of two.
    std::size_t first_ = 0;
    std::size_t end_ = 0;
};

}  // namespace redeliver::sim
