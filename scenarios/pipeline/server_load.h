#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <queue>
#include <vector>

#include "scenarios/pipeline/design.h"
#include "sim/world.h"

namespace redeliver::pipeline {

/// Decides how long a service or the database takes for each request, and which requests fail. A
/// request keeps its slot even after its client has timed out, so retries make an overload worse.
class ServerLoad {
public:
    struct Served {
        Duration takes{};  ///< Including the wait for a free slot.
        bool fails = false;
    };

    ServerLoad(sim::World& world, const Performance& performance, std::string_view name)
        : world_(world), performance_(performance), key_{sim::text_hash(name)} {}

    /// Schedules a request. Returns nullopt if the server refuses it because of overload. `node` is
    /// the server's node, which a fault may have slowed down.
    std::optional<Served> admit(sim::NodeId node = sim::NodeId::none) {
        const sim::Instant now = world_.now();
        sim::Instant start = now;
        if (performance_.capacity > 0) {
            while (!free_at_.empty() && free_at_.top() <= now) free_at_.pop();
            if (free_at_.size() == performance_.capacity) {
                if (performance_.refuses) return {};
                start = free_at_.top();
                free_at_.pop();
            }
        }
        ++requests_;
        const sim::Choices& choices = world_.choices();
        const Duration time =
            performance_.time.sample(choices.bits(sim::Label{"service time"}, key_, requests_));
        // A request that is still queued when the slowdown ends takes the normal time.
        const bool is_over =
            node == sim::NodeId::none || (start > now && start >= world_.node(node).slow_until);
        const sim::Instant end =
            start + (is_over ? time : world_.injector().effects().slowed(node, time));
        if (performance_.capacity > 0) free_at_.push(end);
        return Served{end - now,
                      sim::chance(performance_.failures_per_million,
                                  choices.bits(sim::Label{"service fails"}, key_, requests_))};
    }
    /// Drops all running and queued requests, as a crash does.
    void clear() { free_at_ = {}; }

private:
    sim::World& world_;
    const Performance& performance_;
    sim::SubjectKey key_;
    std::uint32_t requests_ = 0;
    /// When each busy slot is free again.
    std::priority_queue<sim::Instant, std::vector<sim::Instant>, std::greater<>> free_at_;
};

}  // namespace redeliver::pipeline
