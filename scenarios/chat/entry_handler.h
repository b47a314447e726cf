#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "scenarios/chat/broker_client.h"
#include "scenarios/chat/connection_pool.h"
#include "scenarios/chat/database_client.h"
#include "scenarios/chat/deduplication.h"
#include "scenarios/chat/entry_taker.h"
#include "scenarios/chat/stage.h"

namespace redeliver::scenarios {

/// What the processes of one worker have in common, as long as it lives.
struct WorkerMemory {
    std::string consumer;                            ///< What it calls itself.
    std::map<sim::Subject, std::uint64_t> failures;  ///< Of `by_own_count`.
    std::optional<ConnectionPool> pool;              ///< To the database, where there is one.
};

/// Deals with one entry after the other, with the policies in which designs differ.
class EntryHandler final : public EntryTaker {
public:
    /// The broker's client and the memory must outlive it.
    EntryHandler(sim::Process& self, Stage& stage, BrokerClient& broker, WorkerMemory& memory);

    bool wait_for_room(sim::Process&) override { return true; }
    std::uint32_t room() const override { return policy_.batch; }
    void take(const std::vector<Entry>& entries, Delivery delivery) override;

    void handle(const Entry& entry, Delivery delivery);

private:
    void store_batch();
    void acknowledge_batch(const std::vector<Entry>& entries);
    void handle_unlocked(const Entry& entry, sim::Subject run, Delivery delivery);

    bool acknowledges_late() const;
    void settled(const Entry& entry, sim::Subject run);
    bool acknowledge(const Entry& entry, sim::Subject run);
    bool does_work(sim::Subject run);
    bool mark(sim::Subject run, model::Status status, std::string_view reason = {});

    void after_failure(const Entry& entry, sim::Subject run);
    std::optional<std::uint64_t> count_deliveries(const Entry& entry, sim::Subject run);
    bool isolates_killer(const Entry& entry, sim::Subject run);
    void isolate(const Entry& entry, sim::Subject run, std::uint64_t deliveries);
    void isolate_at_once(const Entry& entry, const BrokerClient::DeadLetter& letter);
    void let_go(const Entry& entry, sim::Subject run, model::Status status);

    sim::Process& self_;
    Stage& stage_;
    const Worker& policy_;
    WorkerMemory& memory_;
    BrokerClient& broker_;
    DatabaseClient database_;
    std::unique_ptr<Deduplication> deduplication_;
    /// An entry whose work is done, and the reply that is to be stored.
    struct Worked {
        const Entry* entry;
        DatabaseClient::Message reply;
    };
    std::vector<Worked> worked_;  // Of the batch at hand, where it is stored at once.
    struct Settled {
        const Entry* entry;
        sim::Subject run;
    };
    std::optional<Settled> last_settled_;   // Of the batch at hand.
    std::uint32_t execution_ = 0;           // Of the work just done, for the reply's own id.
    sim::Name consumer_ = sim::Name::none;  // From its first work on.
};

}  // namespace redeliver::scenarios
