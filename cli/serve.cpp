#include "cli/serve.h"

#include <fmt/format.h>

#include "bridge/kafka_server.h"
#include "bridge/protocol_server.h"
#include "bridge/redis_server.h"
#include "cli/errors.h"
#include "cli/files.h"
#include "model/rabbitmq/wire/protocol.h"
#include "model/redis/resp/version.h"
#include "model/sqs/wire/protocol.h"

namespace redeliver::cli {
namespace {

void refuse_what_is_not_meant(const ServeOptions& options, Output& err) {
    switch (bridge::reach_of(options.address)) {
    case bridge::Reach::no_address:
        throw UsageError(
            fmt::format("--address: found '{}', allowed is an IP address", options.address));
    case bridge::Reach::this_machine: return;
    case bridge::Reach::network: break;
    }
    if (options.remote == ServeOptions::Remote::refused)
        throw UsageError(
            fmt::format("--address: other machines can reach {}, and the server has no password; "
                        "to allow this, pass --allow-remote",
                        options.address));
    err.print(
        fmt::format("redeliver serve: warning: any client that can reach {} can read and change "
                    "all data; there is no password\n",
                    options.address));
    err.flush();
}

/// As one types it behind a client's -h and -p.
std::string place(const std::string& address, std::uint16_t port) {
    const bool is_v6 = address.find(':') != std::string::npos;
    return is_v6 ? fmt::format("[{}]:{}", address, port) : fmt::format("{}:{}", address, port);
}

bridge::RedisServer::Options bridge_options(const ServeOptions& options) {
    return {.address = options.address, .port = options.port, .settings = options.settings};
}

std::function<void(const std::string&)> reporter_to(Output& err) {
    return [&err](const std::string& line) {
        err.print(fmt::format("redeliver serve: {}\n", line));
        err.flush();
    };
}

ExitCode serve_kafka(const ServeOptions& options, Output& out, Output& err) {
    bridge::KafkaServer server({options.address, options.port, options.kafka, reporter_to(err)});
    out.print(fmt::format("redeliver serve: kafka on {}\n", place(options.address, server.port())));
    out.flush();
    server.run();
    return ExitCode::as_expected;
}

std::unique_ptr<model::Broker> queue_broker(const ServeOptions& options) try {
    if (options.broker == ServeOptions::Broker::sqs)
        return model::sqs::wire::sqs_protocol(
            {.queues = options.queues, .is_test = false, .max_memory = options.max_memory});
    return model::rabbitmq::wire::rabbitmq_protocol(
        {.queues = options.queues,
         .definitions = options.definitions ? read_file(*options.definitions) : "",
         .is_test = false,
         .max_memory = options.max_memory});
} catch (const std::invalid_argument& error) {
    throw UsageError(error.what());
}

ExitCode serve_queues(const ServeOptions& options, Output& out, Output& err) {
    const std::unique_ptr<model::Broker> broker = queue_broker(options);
    bridge::ProtocolServer server(*broker, {options.address, options.port, reporter_to(err)});
    out.print(fmt::format("redeliver serve: {} on {}\n",
                          options.broker == ServeOptions::Broker::sqs ? "sqs" : "rabbitmq",
                          place(options.address, server.port())));
    out.flush();
    server.run();
    return ExitCode::as_expected;
}

}  // namespace

ExitCode serve(const ServeOptions& options, Output& out, Output& err) try {
    refuse_what_is_not_meant(options, err);
    if (options.broker == ServeOptions::Broker::kafka) return serve_kafka(options, out, err);
    if (options.broker != ServeOptions::Broker::redis) return serve_queues(options, out, err);
    bridge::RedisServer server(bridge_options(options));
    server.stop_on_signals();
    out.print(fmt::format("redeliver serve: redis {} on {}\n",
                          model::redis::resp::release(options.settings.server.version),
                          place(options.address, server.port())));
    out.flush();
    server.run();
    return ExitCode::as_expected;
} catch (const bridge::CannotListen& error) {
    throw UsageError(error.what());
}

}  // namespace redeliver::cli
