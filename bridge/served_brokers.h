#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <string>

#include "bridge/cryptography.h"
#include "bridge/socket_server.h"
#include "model/kafka/wire/settings.h"
#include "model/redis/resp/settings.h"
#include "model/server.h"

/// The brokers of `redeliver serve`.
namespace redeliver::bridge {

/// Gets one line for each protocol violation, each note and each new kind of refusal.
using Report = std::function<void(const std::string&)>;

std::unique_ptr<ServedBroker> served_redis(const model::redis::resp::Settings& settings);
std::unique_ptr<ServedBroker> served_kafka(const model::kafka::wire::Settings& settings,
                                           Report report);
/// Any server that has each reply ready at once, as RabbitMQ and SQS do.
std::unique_ptr<ServedBroker> served(std::unique_ptr<model::Server> server, Report report);

/// The broker then also accepts clients that begin with TLS. `authority` outlives it.
std::unique_ptr<ServedBroker> with_tls(std::unique_ptr<ServedBroker> broker,
                                       const CertificateAuthority& authority, Report report);

inline sim::WallTime machine_time() {
    return sim::WallTime{std::chrono::duration_cast<sim::Duration>(
        std::chrono::system_clock::now().time_since_epoch())};
}

/// Starts at the machine's time. Leases and sessions must not end because that clock is set.
class SteadyTime {
public:
    sim::WallTime now() const {
        return started_at_ + std::chrono::duration_cast<sim::Duration>(
                                 std::chrono::steady_clock::now() - started_);
    }

private:
    std::chrono::steady_clock::time_point started_ = std::chrono::steady_clock::now();
    sim::WallTime started_at_ = machine_time();
};

}  // namespace redeliver::bridge
