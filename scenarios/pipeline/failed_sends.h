#pragma once

#include <cstdint>
#include <map>
#include <utility>

#include "scenarios/pipeline/transport.h"
#include "sim/exchange.h"
#include "sim/happenings.h"
#include "sim/world.h"

namespace redeliver::pipeline {

/// Counts the requests that were refused or lost. The brokers' clients report only that a publish
/// failed. These counts show whether the message may have been sent all the same.
class FailedSends final : private sim::StepSink {
public:
    FailedSends(sim::World& world, BrokerKind broker) : broker_(broker) {
        world.recorder().add_sink(*this, sim::kinds_of<sim::Refused, sim::Lost>);
    }

    /// Publishes from the current process, and returns what that process can know of the result.
    sim::Fate publish(Publisher& publisher, const Outgoing& sent) const {
        const sim::NodeId node = sim::Process::current()->node();
        const Counts before = of(node, sent.message);
        if (publisher.publish(sent)) return sim::Fate::arrived;
        const Counts after = of(node, sent.message);
        // A Kafka publish never counts as unsent. The producer retries in batches until its
        // delivery timeout, so the outcome is unknown.
        const bool is_unsent = after.refused > before.refused && after.lost == before.lost &&
                               broker_ != BrokerKind::kafka;
        return is_unsent ? sim::Fate::refused : sim::Fate::lost;
    }

private:
    struct Counts {
        std::uint32_t refused = 0;
        std::uint32_t lost = 0;
    };

    Counts of(sim::NodeId node, sim::Subject message) const {
        const auto refused = refused_.find(node);
        const auto lost = lost_.find({node, message});
        return {refused == refused_.end() ? 0 : refused->second,
                lost == lost_.end() ? 0 : lost->second};
    }

    void observe(const sim::Step& step) override {
        ++(step.kind == sim::Refused::kind ? refused_[step.actor]
                                           : lost_[{step.actor, step.subject}]);
    }

    BrokerKind broker_;
    // Refusals are counted per node and not per message, because RabbitMQ's client is refused while
    // it opens a channel, which belongs to no message.
    std::map<sim::NodeId, std::uint32_t> refused_;
    std::map<std::pair<sim::NodeId, sim::Subject>, std::uint32_t> lost_;
};

}  // namespace redeliver::pipeline
