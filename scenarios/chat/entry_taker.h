#pragma once

#include <cstdint>
#include <vector>

#include "scenarios/chat/broker_client.h"
#include "scenarios/chat/deduplication.h"
#include "sim/process.h"

namespace redeliver::scenarios {

/// Processes the entries that a worker receives. EntryHandler does so in the process that read
/// them, and Handlers passes them to concurrent handlers.
class EntryTaker {
public:
    using Entry = BrokerClient::Entry;

    virtual ~EntryTaker() = default;

    /// Blocks until there is room for an entry. Returns false if the trial ends first.
    virtual bool wait_for_room(sim::Process& reader) = 0;
    /// How many entries there is room for.
    virtual std::uint32_t room() const = 0;
    /// Takes the entries of one read or claim. Pass no more entries than there is room for.
    virtual void take(const std::vector<Entry>& entries, Delivery delivery) = 0;
};

}  // namespace redeliver::scenarios
