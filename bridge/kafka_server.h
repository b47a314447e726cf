#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "model/kafka/wire/settings.h"

namespace redeliver::bridge {

/// The Kafka model behind a TCP socket, on the real clock. It uses only the thread that calls
/// `run`, and writes nothing to disk.
class KafkaServer {
public:
    struct Options {
        /// An IP address.
        std::string address = "127.0.0.1";
        /// 0 lets the system pick a free one.
        std::uint16_t port = 9092;
        model::kafka::wire::Settings settings = {};
        /// Gets one line for each request that is refused.
        std::function<void(const std::string&)> report = {};
    };

    /// Listens at once. Throws CannotListen.
    explicit KafkaServer(const Options& options);
    ~KafkaServer();
    KafkaServer(const KafkaServer&) = delete;
    KafkaServer& operator=(const KafkaServer&) = delete;

    std::uint16_t port() const;
    /// Serves until SIGINT or SIGTERM, which it catches from its construction on.
    void run();

private:
    struct State;
    std::unique_ptr<State> state_;
};

}  // namespace redeliver::bridge
