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

/// How an entry came to a worker: only what was delivered before can be poison, or be in the hands
/// of somebody who died.
enum class Delivery : std::uint8_t { first, again };

/// Whether a worker is to work on a run that it was given.
struct Turn {
    enum class Whose : std::uint8_t {
        mine,     ///< work on it
        nobodys,  ///< it is settled: acknowledge
        unclear   ///< leave the entry pending: it comes back
    };
    Whose whose = Whose::mine;
    model::Status settled_as = model::Status::done;  ///< Of `nobodys`.
};

/// How a worker sees to it that a run is answered once: what it asks for before the work, and what
/// it has the storing of the reply depend on. By itself it asks for nothing and stores every reply;
/// each way to do better is a class in deduplications.cpp.
class Deduplication {
public:
    /// What it works with; all of it must outlive it.
    struct Hands {
        sim::Process& self;
        const Worker& policy;
        const std::string& consumer;
        BrokerClient& broker;
        DatabaseClient& database;
    };

    explicit Deduplication(const Hands& hands) : hands_(hands) {}
    virtual ~Deduplication() = default;
    Deduplication(const Deduplication&) = delete;
    Deduplication& operator=(const Deduplication&) = delete;

    /// Before the work.
    virtual Turn take_turn(sim::Subject, Delivery) { return {}; }

    /// After the work: stores the reply and has the run become `done`. Whether the entry may be
    /// acknowledged now, because the run is settled, by whomever.
    virtual bool store_reply(const DatabaseClient::Message& reply) { return store(reply); }

    /// The same for many, in one transaction and in this order: all or none.
    bool store_replies(std::span<const DatabaseClient::Message> replies);

protected:
    using Changed = sim::Outcome<DatabaseClient::Result>;

    /// What a transaction has to get past before it may store a reply.
    enum class Gate : std::uint8_t { open, passed_by_another, shut };
    virtual bool has_gate() const { return false; }
    virtual Gate pass_gate(sim::Subject) { return Gate::open; }

    virtual Changed change_to_done(sim::Subject run);
    /// Whether a change that matched no row keeps the reply from being stored.
    virtual bool heeds_matches() const { return true; }
    /// Of a run whose change to `done` matched no row: whether it is settled.
    virtual bool is_settled(sim::Subject) { return true; }

    virtual bool insert(const DatabaseClient::Message& reply);

    /// The reply and the status, in the order that `Worker::mark_done` says.
    bool store(const DatabaseClient::Message& reply);
    /// Reads the status, and says whose turn it is.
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
    /// False, with the transaction rolled back if there still is one.
    bool give_up(sim::Subject run);

    Hands hands_;
};

/// As `Worker::deduplicate` says.
std::unique_ptr<Deduplication> make_deduplication(const Deduplication::Hands& hands);

}  // namespace redeliver::scenarios
