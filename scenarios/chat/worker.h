#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "scenarios/chat/broker_client.h"
#include "scenarios/chat/entry_taker.h"
#include "scenarios/chat/stage.h"

namespace redeliver::scenarios {

/// The main loop of a chat worker. It reads new entries and claims abandoned ones, as the worker's
/// policies specify, and passes them to an EntryTaker.
class WorkerLoop {
public:
    /// All arguments must outlive the loop.
    WorkerLoop(sim::Process& self, Stage& stage, const std::string& consumer, BrokerClient& broker,
               EntryTaker& taker);

    /// Returns when the trial is over.
    void run();

private:
    void take_up();
    void poll();
    void read_own_history();
    void claim_abandoned();
    BrokerClient::Outcome<BrokerClient::Claim> claim_from(BrokerClient::EntryId cursor);
    bool look_for_abandoned();
    bool look_through_pending();
    bool claim_and_handle();
    bool read_and_handle(std::optional<sim::Duration> block);
    void create_group_again(std::optional<model::redis::Refusal> refusal);
    std::uint32_t count() const;

    sim::Process& self_;
    const Worker& policy_;
    const std::string& consumer_;
    BrokerClient& broker_;
    EntryTaker& taker_;
    BrokerClient::EntryId claim_cursor_;
    // Earliest time of the next scan for abandoned entries. Only used if concurrency is above 1.
    sim::Instant next_look_{};
};

}  // namespace redeliver::scenarios
