#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "scenarios/chat/broker_client.h"
#include "scenarios/chat/entry_taker.h"
#include "scenarios/chat/stage.h"

namespace redeliver::scenarios {

/// The loop in which a worker of the chat back end asks for entries, with the policies in which
/// designs differ.
class WorkerLoop {
public:
    /// All of these must outlive it.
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
    sim::Instant next_look_{};  // For abandoned entries, where others handle them.
};

}  // namespace redeliver::scenarios
