#pragma once

#include <utility>

#include "model/queue/part/server.h"
#include "scenarios/own/system.h"

namespace redeliver::own {

/// Gives a simulated broker what it needs from a System: the world, and a way to add its node.
inline model::queue::Host queue_host(System& system) {
    return {system.world(), [&system](const model::Part& part, sim::NodeSpec node) {
                return system.add_node(part, std::move(node));
            }};
}

}  // namespace redeliver::own
