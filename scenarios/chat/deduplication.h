#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <string>

#include "model/chat/steps.h"
#include "scenarios/chat/broker_client.h"
#include "scenarios/chat/database_client.h"
#include "scenarios/story/scenario.h"
#include "sim/process.h"

namespace redeliver::scenarios {

/// Whether an entry is delivered for the first time. With `again`, the entry was claimed or read
/// again, so a crashed worker may have left it behind.
enum class Delivery : std::uint8_t { first, again };

/// The decision whether a worker should process a run (a chat message) that it has received.
struct Turn {
    enum class Whose : std::uint8_t {
        mine,     ///< Process the run.
        nobodys,  ///< The run counts as finished: only acknowledge the entry.
        unclear   ///< Leave the entry pending, so that it is redelivered.
    };
    Whose whose = Whose::mine;
    model::Status settled_as = model::Status::done;  ///< The run's status, if `whose` is `nobodys`.
};

/// A worker's strategy for answering each run (a chat message) only once. A strategy can make a
/// check before the work, and can make storing the reply conditional. This base class does neither,
/// and stores every reply. The subclasses are in deduplications.cpp.
class Deduplication {
public:
    /// The dependencies of a strategy. All of them must outlive the strategy.
    struct Dependencies {
        sim::Process& self;
        const Worker& policy;
        const std::string& consumer;
        BrokerClient& broker;
        DatabaseClient& database;
    };

    explicit Deduplication(const Dependencies& hands) : hands_(hands) {}
    virtual ~Deduplication() = default;
    Deduplication(const Deduplication&) = delete;
    Deduplication& operator=(const Deduplication&) = delete;

    /// Called before the work. Decides whether this worker should process the run.
    virtual Turn take_turn(sim::Subject, Delivery) { return {}; }

    /// Called after the work. Stores the reply and marks the run `done`. Returns true if the entry
    /// may be acknowledged, because this worker or another has finished the run.
    virtual bool store_reply(const DatabaseClient::Message& reply) { return store(reply); }

    /// Stores several replies in the given order and marks their runs `done`, all in one
    /// transaction. Returns true if it was committed.
    bool store_replies(std::span<const DatabaseClient::Message> replies);

protected:
    using Changed = sim::Outcome<DatabaseClient::Result>;

    /// The result of the check that a transaction makes before it stores a reply. With `open`, it
    /// stores the reply. With `passed_by_another`, the run was already processed, and the entry may
    /// be acknowledged. With `shut`, the check failed, and the entry stays pending.
    enum class Gate : std::uint8_t { open, passed_by_another, shut };
    virtual bool has_gate() const { return false; }
    virtual Gate pass_gate(sim::Subject) { return Gate::open; }

    virtual Changed change_to_done(sim::Subject run);
    /// Whether the reply is discarded when the status UPDATE matches no row.
    virtual bool checks_affected_rows() const { return true; }
    /// Called when the UPDATE to `done` matched no row. Returns whether the run is already
    /// finished. The default assumes that it is.
    virtual bool is_settled(sim::Subject) { return true; }

    virtual bool insert(const DatabaseClient::Message& reply);

    /// Writes the reply and the status `done`, in the order that `Worker::mark_done` sets.
    bool store(const DatabaseClient::Message& reply);
    /// Reads the run's status. Returns `nobodys` if the run is done or failed, `unclear` if its row
    /// could not be read, and `if_unsettled` in any other case.
    Turn look_again(sim::Subject run, Turn::Whose if_unsettled);
    void kept_out(sim::Subject run, model::KeptOut::By by);

    const Worker& policy() const { return hands_.policy; }
    const std::string& consumer() const { return hands_.consumer; }
    BrokerClient& broker() { return hands_.broker; }
    DatabaseClient& database() { return hands_.database; }

private:
    bool store_with_status(const DatabaseClient::Message& reply);
    bool store_next(const DatabaseClient::Message& reply);
    bool store_alone(const DatabaseClient::Message& reply);
    bool commit(sim::Subject run);
    /// Rolls back the transaction if one is still open. Always returns false.
    bool give_up(sim::Subject run);

    Dependencies hands_;
};

/// Creates the strategy that the setting `Worker::deduplicate` selects.
std::unique_ptr<Deduplication> make_deduplication(const Deduplication::Dependencies& hands);

}  // namespace redeliver::scenarios
