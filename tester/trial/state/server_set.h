#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <span>
#include <string_view>
#include <vector>

#include "model/server.h"
#include "tester/setup/topology.h"
#include "tester/world/servers/relay.h"
#include "tester/world/stores/store.h"

namespace redeliver::tester {

/// The running servers of a topology. A broker is any server that carries messages to a service.
class ServerSet {
public:
    /// `attend` is called while a real server starts or answers. Isolated services reach each
    /// other through a relay, which calls `connect_to_service`.
    ServerSet(const Topology& topology, const Setup& setup, Sandbox* sandbox,
              const std::function<void()>& attend,
              const decltype(RelayOptions::connect)& connect_to_service);

    /// In the order of the topology.
    const std::vector<model::Server*>& all() const { return all_; }
    const std::vector<model::Server*>& brokers() const { return brokers_; }
    /// The broker into which messages are published.
    model::Server& entry() const { return *all_.at(entry_); }
    /// An application shows its entry when it has started.
    void choose_entry(const model::Server& broker) { entry_ = index_of(broker); }
    const std::vector<Store*>& stores() const { return stores_; }
    /// Null unless the server stands in front of a private copy whose writes are compared.
    Store* store_of(const model::Server& server) const { return members_[index_of(server)].store; }
    model::Server& at(std::size_t index) const { return *all_.at(index); }
    std::size_t index_of(std::string_view name) const;
    std::size_t index_of(const model::Server& server) const;

    bool is_broker(const model::Server& server) const;
    /// How it carries this test's messages. Nothing is set for a server that carries none.
    const model::DeliveryStyle& style_of(const model::Server& server) const;
    /// The rows of its table that its place in the topology allows.
    const std::vector<const WorkerFault*>& faults_of(const model::Server& server) const;
    /// The general rows and those of the entry that have a `when_idle`.
    std::vector<const WorkerFault*> idle_faults() const;
    /// False if a broker follows the machine's clock, so that no time can be skipped.
    bool can_go_silent(const model::Server& server) const;
    bool have_own_clocks() const;

private:
    struct Member {
        std::unique_ptr<model::Server> server;
        model::DeliveryStyle style = {};
        std::vector<const WorkerFault*> faults = {};
        Store* store = nullptr;
    };

    std::vector<std::unique_ptr<Store>> owned_stores_;
    std::vector<Store*> stores_;
    std::vector<Member> members_;
    std::vector<model::Server*> all_;
    std::vector<model::Server*> brokers_;
    std::size_t entry_ = 0;
};

}  // namespace redeliver::tester
