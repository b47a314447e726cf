#pragma once

#include <cstdint>
#include <map>
#include <utility>

#include "sim/happenings.h"
#include "sim/world.h"

namespace redeliver::pipeline {

/// Counts the requests that got no answer. The six brokers' clients only say that a publish has
/// failed, and these counts show whether anything was sent.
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
        const auto found = counts_.find({node, message});
        return found == counts_.end() ? Counts{} : found->second;
    }

private:
    void observe(const sim::Step& step) override {
        Counts& counts = counts_[{step.actor, step.subject}];
        ++(step.kind == sim::Refused::kind ? counts.refused : counts.lost);
    }

    std::map<std::pair<sim::NodeId, sim::Subject>, Counts> counts_;
};

}  // namespace redeliver::pipeline
