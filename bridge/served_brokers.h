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

/// A callback that gets a line of text for the user: a client's protocol violation, a note from the
/// broker, or a refused request. Repeats may be left out.
using Report = std::function<void(const std::string&)>;

std::unique_ptr<ServedBroker> served_redis(const model::redis::resp::Settings& settings);
std::unique_ptr<ServedBroker> served_kafka(const model::kafka::wire::Settings& settings,
                                           Report report);
/// Adapts a server whose reply is ready as soon as a request is executed, such as RabbitMQ or SQS.
std::unique_ptr<ServedBroker> served(std::unique_ptr<model::Server> server, Report report);

/// Wraps a broker so that it also accepts TLS clients. `authority` must outlive the result.
std::unique_ptr<ServedBroker> with_tls(std::unique_ptr<ServedBroker> broker,
                                       const CertificateAuthority& authority, Report report);

inline sim::WallTime machine_time() {
    return sim::WallTime{std::chrono::duration_cast<sim::Duration>(
        std::chrono::system_clock::now().time_since_epoch())};
}

/// A monotonic clock that starts at the system time. Leases and sessions use it so that they do not
/// expire when somebody changes the system clock.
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
