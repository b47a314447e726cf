#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "cli/io/exit_code.h"
#include "cli/io/output.h"
#include "model/kafka/wire/settings.h"
#include "model/redis/resp/settings.h"

namespace redeliver::cli {

struct ServeOptions {
    enum class Broker : std::uint8_t { redis, kafka, rabbitmq, sqs };
    /// Whether an address that other machines can reach is meant.
    enum class Remote : std::uint8_t { refused, allowed };

    Broker broker = Broker::redis;
    std::string address = "127.0.0.1";
    /// 0 picks a free one.
    std::uint16_t port = 6379;
    Remote remote = Remote::refused;
    /// The most bytes of data that the broker holds.
    std::size_t max_memory = std::size_t{512} << 20U;
    model::redis::resp::Settings settings = {};
    model::kafka::wire::Settings kafka = {};
    /// RabbitMQ and SQS: the values of --queue.
    std::vector<std::string> queues = {};
    /// RabbitMQ: the path of a definitions file.
    std::optional<std::string> definitions = {};
    /// If set, TLS is accepted, and the certificate of its CA is written to this file.
    std::optional<std::string> ca_file = {};
};

/// `redeliver serve`: the broker model on a socket, until a signal or SHUTDOWN ends it. Says on
/// `out` where it listens once it does.
ExitCode serve(const ServeOptions& options, Output& out, Output& err);

}  // namespace redeliver::cli
