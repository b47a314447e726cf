#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <vector>

#include "properties/delivery/fold.h"
#include "scenarios/own/system.h"
#include "scenarios/story/scenario.h"
#include "sim/process.h"

namespace redeliver::own {

/// Hands the messages of a story's workload to their sender, each at its time.
class ArrivalFeed {
public:
    /// A message to which the story gives a `content`, such as poison, or a `work_time`.
    struct Special {
        model::Content content = model::Content::healthy;
        std::uint8_t failures_left = 0;
        std::optional<Duration> work_time = {};
    };

    /// Null for an ordinary message.
    Special* special(sim::Subject message) {
        const auto found = special_.find(message);
        return found == special_.end() ? nullptr : &found->second;
    }

    /// Adds `messages` to `inputs`, which the promises read. Their ids come from `series` (see
    /// sim::Series). `messages` must outlive the feed.
    void plan(std::span<const scenarios::Message> messages, std::uint32_t series,
              properties::Inputs& inputs);
    /// Call this whenever the sender boots. A message that it was sending when it crashed counts as
    /// not sent, so `next` returns it again.
    void restart(sim::NodeId sender);
    /// See System::next_arrival.
    std::optional<Arrival> next(sim::Process& self);
    /// How many messages have been sent. One that the story submits several times counts once,
    /// after its last submission.
    std::uint64_t sent() const { return sent_; }

private:
    const scenarios::Message& current() const { return messages_[by_time_[sent_]]; }

    std::span<const scenarios::Message> messages_;
    std::vector<std::uint32_t> by_time_;  // Indices into `messages_`.
    std::map<sim::Subject, Special> special_;
    std::uint32_t series_ = 0;
    sim::NodeId sender_ = sim::NodeId::none;
    std::size_t sent_ = 0;
    std::uint32_t submitted_ = 0;  // How often the current message has been sent.
    bool is_sending_ = false;
    bool is_waiting_ = false;
};

}  // namespace redeliver::own
