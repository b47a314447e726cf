#pragma once

#include <cstdint>

namespace redeliver::model {

/// The job of a node in a simulated system.
enum class Role : std::uint8_t {
    broker,
    database,
    gateway,
    worker,
    user,
    republisher,
    pruner,
    relay,
    actor,    ///< A process of a redeliver::System that sends requests.
    service,  ///< A server that is neither a broker nor a database.
    nobody    ///< Not a node of the system.
};

constexpr bool is_server(Role role) {
    return role == Role::broker || role == Role::database || role == Role::service;
}

/// Whether a node with this role processes messages.
constexpr bool is_worker(Role role) { return role == Role::worker || role == Role::actor; }

}  // namespace redeliver::model
