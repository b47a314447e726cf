#pragma once

#include <algorithm>
#include <cstddef>
#include <utility>
#include <vector>

#include "sim/names.h"

namespace redeliver::properties {

/// The messages that each node was given and may still hold, for finding what a crash interrupts.
/// Memory grows with the messages that are in flight, not with the deliveries.
class HeldMessages {
public:
    /// Records that `node` was given `message`. `is_held(message)` says whether the node still
    /// holds a message. It is called in batches, a constant number of times for each delivery on
    /// average.
    template <class IsHeld>
    void add(sim::NodeId node, sim::Subject message, IsHeld is_held) {
        if (node == sim::NodeId::none) return;
        const auto number = static_cast<std::size_t>(node);
        if (number >= by_node_.size()) by_node_.resize(number + 1);
        auto& [messages, limit] = by_node_[number];
        if (messages.size() >= limit) {
            std::erase_if(messages, [&](sim::Subject each) { return !is_held(each); });
            std::ranges::sort(messages);
            messages.erase(std::ranges::unique(messages).begin(), messages.end());
            limit = least_limit + 4 * messages.size();
        }
        messages.push_back(message);
    }

    /// Empties the list of a node and returns it. The result has every message that the node holds,
    /// some of them repeatedly, and some that it no longer holds.
    std::vector<sim::Subject> take(sim::NodeId node) {
        const auto number = static_cast<std::size_t>(node);
        if (number >= by_node_.size()) return {};
        return std::exchange(by_node_[number], {}).messages;
    }

private:
    static constexpr std::size_t least_limit = 64;

    struct List {
        std::vector<sim::Subject> messages;
        std::size_t limit = least_limit;  ///< At this size, `add` removes stale entries.
    };

    std::vector<List> by_node_;
};

}  // namespace redeliver::properties
