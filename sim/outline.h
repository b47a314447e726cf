#pragma once

#include <cstdint>

namespace redeliver::sim {

class World;

/// A digest of what is in progress in a world, by which a search recognises a state that it has
/// already visited. It covers the messages on the network, the scheduled events without their
/// times, the faults that have fired, and the condition of nodes and connections. It does not cover
/// the memory of processes and services, or the order in which connections and processes were made.
std::uint64_t outline_of(const World& world);

}  // namespace redeliver::sim
