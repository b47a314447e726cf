#include "scenarios/chat/chat_world.h"

#include <algorithm>
#include <utility>

#include "model/database/rows/chat_schema.h"
#include "model/operations.h"
#include "model/subjects.h"
#include "scenarios/story/node_names.h"
#include "scenarios/story/plan.h"

namespace redeliver::scenarios {

namespace database = model::database;
namespace redis = model::redis;

namespace {

std::optional<Duration> loss_of(const Plan& plan, std::string_view server) {
    const bool may_lose = std::ranges::any_of(plan.faults, [&](const sim::Fault& fault) {
        return fault.target == server && (std::holds_alternative<sim::Crash>(fault.what) ||
                                          std::holds_alternative<sim::Failover>(fault.what));
    });
    if (!may_lose) return {};
    return longest_lag(plan, server);
}

sim::World::Configuration world_of(const Scenario& scenario, sim::World::Budget budget) {
    return {.operations = model::operation_texts(),
            .series = model::run_series(),
            .network = {.latency = scenario.system.network.latency},
            .budget = budget,
            .absent = scenario.faults.absent};
}

redis::Configuration broker_of(const Scenario& scenario) {
    using Fsync = redis::Configuration::Appendfsync;
    redis::Configuration configuration;
    switch (scenario.system.broker.appendfsync) {
    case Appendfsync::always: configuration.appendfsync = Fsync::always; break;
    case Appendfsync::everysec: configuration.appendfsync = Fsync::everysec; break;
    case Appendfsync::no: configuration.appendfsync = Fsync::no; break;
    }
    return configuration;
}

database::Schema schema_of(const System& system) {
    using Key = database::chat::Options::Key;
    using Has = database::chat::Options::Has;
    const Database& policy = system.database;
    const auto key = [](UniqueKey unique) {
        return unique == UniqueKey::present ? Key::present : Key::absent;
    };
    const auto only_if = [](bool claim) { return claim ? Has::yes : Has::no; };
    return database::chat::schema(
        {.unique_idempotency_key = key(policy.unique_idempotency_key),
         .unique_reply = key(policy.unique_reply),
         .outbox = only_if(uses_outbox(system.gateway.publish)),
         .processed_messages = only_if(uses_marks(system.worker.deduplicate)),
         .leases = only_if(uses_leases(system.worker.deduplicate))});
}

database::Configuration database_of(const Database& policy) {
    database::Configuration configuration;
    configuration.connection_limit = policy.connection_limit;
    configuration.lock_timeout = policy.lock_timeout;
    configuration.statement_timeout = policy.statement_timeout;
    configuration.deadlock_timeout = policy.deadlock_timeout;
    if (policy.synchronous_commit == SynchronousCommit::off)
        configuration.synchronous_commit = database::SynchronousCommit::off;
    return configuration;
}

/// A commit that waits for nothing does not wait for the replica either.
model::DatabaseService::Replica replica_of(const Database& policy) {
    const bool waits = policy.replication == Replication::synchronous &&
                       policy.synchronous_commit == SynchronousCommit::on;
    return waits ? model::DatabaseService::Replica::keeps_up
                 : model::DatabaseService::Replica::lags;
}

/// What a node's draws go by whatever it is called.
template <class Actors>
std::string usual_name(const Actors&, std::uint32_t number) {
    return numbered(Actors{}.name, number);
}

std::uint64_t hash(const SubmissionAnswer& answer) {
    return sim::mix(static_cast<std::uint64_t>(answer.answer) + 1,
                    static_cast<std::uint32_t>(answer.run));
}

}  // namespace

ChatWorld::ChatWorld(const Scenario& scenario, const Plan& plan, std::uint64_t seed,
                     sim::StackPool& stacks, sim::World::Budget budget)
    : ChatWorld(scenario, stacks, budget) {
    load(plan, seed);
}

ChatWorld::ChatWorld(const Scenario& scenario, sim::StackPool& stacks, sim::World::Budget budget)
    : world_(world_of(scenario, budget), stacks),
      broker_(world_, broker_of(scenario)),
      database_(world_, schema_of(scenario.system), database_of(scenario.system.database),
                replica_of(scenario.system.database)),
      stage_{.scenario = scenario, .broker = broker_, .database = database_},
      messages_of_user_(scenario.system.users.count) {
    add_servers();
    add_gateways();
    add_workers();
    add_users();
    add_housekeeping();
    if (uses_outbox(scenario.system.gateway.publish)) add_relays();
}

ChatWorld::Losses ChatWorld::losses_in(const Plan& plan) {
    return {loss_of(plan, broker_name), loss_of(plan, database_name)};
}

void ChatWorld::load(const Plan& plan, std::uint64_t seed) {
    world_.reseed(seed);
    const Losses losses = losses_in(plan);
    if (losses.broker) broker_.prepare_to_lose(*losses.broker);
    if (losses.database) database_.prepare_to_lose(*losses.database);
    hand_out(plan.messages);
    scenarios::arm(world_, stage_.scenario, plan);
    world_.loop().follow(plan.schedule);
}

void ChatWorld::hand_out(const std::vector<Message>& messages) {
    stage_.messages = messages;
    const auto user_of = [&](const Message& message) {
        return (message.user - 1) % messages_of_user_.size();
    };
    std::vector<std::size_t> counts(messages_of_user_.size());
    for (const Message& message : messages) ++counts[user_of(message)];
    for (std::size_t user = 0; user < counts.size(); ++user)
        messages_of_user_[user].reserve(counts[user]);
    for (std::uint32_t place = 0; place < messages.size(); ++place) {
        const Message& message = messages[place];
        messages_of_user_[user_of(message)].push_back(place);
        if (place + 1 == message.number) continue;
        if (message.number >= stage_.out_of_place.size())
            stage_.out_of_place.resize(message.number + 1, nullptr);
        stage_.out_of_place[message.number] = &message;
    }
    for (auto& own : messages_of_user_)
        std::ranges::sort(
            own, {}, [&](std::uint32_t place) { return std::pair(messages[place].at, place); });
}

void ChatWorld::annotate(Recording& recording) {
    // Some promises also follow requests and faults, but only to excuse what those interrupt.
    static const auto counted = [] {
        sim::KindMask of_engine;
        for (sim::StepKind kind = 0; kind < sim::first_free_kind; ++kind)
            of_engine |= sim::KindMask::of(kind);
        decltype(Recording::counted) all;
        for (const properties::PromiseInfo& info : properties::promises())
            all[std::string(info.name)].kinds =
                properties::make_property(info.name, {})->observes() & ~of_engine;
        return all;
    }();
    recording.counted = counted;
}

void ChatWorld::add_servers() {
    broker_.attach(world_.add_node(
        {.name = std::string(broker_name), .service = &broker_, .obedient = &broker_}));
    database_.attach(world_.add_node(
        {.name = std::string(database_name), .service = &database_, .obedient = &database_}));
    sim::ensure(broker_.node() == broker_node && database_.node() == database_node,
                "the servers are the first two nodes");
}

void ChatWorld::add_gateways() {
    const Gateway& policy = stage_.system().gateway;
    for (std::uint32_t number = 1; number <= policy.count; ++number) {
        auto& inbox = *stage_.inboxes.emplace_back(std::make_unique<GatewayInbox>(world_, &hash));
        const auto boot = [this, &inbox, &policy](sim::World& world, sim::NodeId node) {
            std::shared_ptr<ConnectionPool> pool;
            if (policy.pool > 0)
                pool = std::make_shared<ConnectionPool>(world, node, database_.node(), policy.pool);
            for (std::uint32_t handler = 0; handler < policy.handlers; ++handler)
                world.spawn(node, [this, &inbox, pool](sim::Process& self) {
                    run_gateway(self, stage_, inbox, pool.get());
                });
        };
        stage_.gateways.push_back(world_.add_node({.name = numbered(policy.name, number),
                                                   .boot = boot,
                                                   .service = &inbox,
                                                   .draws_as = usual_name(policy, number)}));
    }
}

void ChatWorld::add_workers() {
    const auto boot = [this](sim::World& world, sim::NodeId node) {
        world.spawn(node, [this](sim::Process& self) { run_worker(self, stage_); });
    };
    const Worker& policy = stage_.system().worker;
    for (std::uint32_t number = 1; number <= policy.count; ++number) {
        ToldWorker& told = told_workers_.emplace_back(world_, stage_);
        told.attach(world_.add_node({.name = numbered(policy.name, number),
                                     .boot = boot,
                                     .obedient = &told,
                                     .draws_as = usual_name(policy, number)}));
    }
}

void ChatWorld::add_relays() {
    const auto boot = [this](sim::World& world, sim::NodeId node) {
        world.spawn(node, [this](sim::Process& self) { run_relay(self, stage_); });
    };
    const Relay& policy = stage_.system().relay;
    for (std::uint32_t number = 1; number <= policy.count; ++number)
        world_.add_node({.name = numbered(policy.name, number),
                         .boot = boot,
                         .draws_as = usual_name(policy, number)});
}

void ChatWorld::add_users() {
    const Users& policy = stage_.system().users;
    for (std::uint32_t number = 1; number <= policy.count; ++number) {
        auto& messages = messages_of_user_[number - 1];
        const auto boot = [this, &messages](sim::World& world, sim::NodeId node) {
            world.spawn(
                node, [this, &messages](sim::Process& self) { run_user(self, stage_, messages); });
        };
        ToldUser& told = told_users_.emplace_back(world_, stage_, messages);
        told.attach(world_.add_node({.name = numbered(policy.name, number),
                                     .boot = boot,
                                     .obedient = &told,
                                     .draws_as = usual_name(policy, number)}));
    }
}

void ChatWorld::add_housekeeping() {
    const auto add = [this](std::string_view name, void (*run)(sim::Process&, Stage&)) {
        const auto boot = [this, run](sim::World& world, sim::NodeId node) {
            world.spawn(node, [this, run](sim::Process& self) { run(self, stage_); });
        };
        world_.add_node({.name = std::string(name), .boot = boot});
    };
    if (stage_.system().republisher.republish != Republish::never)
        add(republisher_name, &run_republisher);
    if (stage_.system().pruner.prune != Prune::never) add(pruner_name, &run_pruner);
}

}  // namespace redeliver::scenarios
