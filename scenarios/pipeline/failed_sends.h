#pragma once

#include <cstdint>
#include <map>
#include <utility>

#include "sim/happenings.h"
#include "sim/world.h"

namespace redeliver::pipeline {

/// Counts the requests that were refused or lost. The brokers' clients report only that a publish
/// failed. These counts show whether the message may have been sent all the same.
class FailedSends final : private sim::StepSink {
public:
    struct Counts {
        std::uint32_t refused = 0;
        std::uint32_t lost = 0;
    };

    explicit FailedSends(sim::World& world) {
        world.recorder().add_sink(*this, sim::kinds_of<sim::Refused, sim::Lost>);
    }

    Counts of(sim::NodeId node, sim::Subject message) const {
        const auto refused = refused_.find(node);
        const auto lost = lost_.find({node, message});
        return {refused == refused_.end() ? 0 : refused->second,
                lost == lost_.end() ? 0 : lost->second};
    }

private:
    void observe(const sim::Step& step) override {
        ++(step.kind == sim::Refused::kind ? refused_[step.actor]
                                           : lost_[{step.actor, step.subject}]);
    }

    // Refusals are counted per node and not per message, because RabbitMQ's client is refused while
    // it opens a channel, which belongs to no message.
    std::map<sim::NodeId, std::uint32_t> refused_;
    std::map<std::pair<sim::NodeId, sim::Subject>, std::uint32_t> lost_;
};

}  // namespace redeliver::pipeline
