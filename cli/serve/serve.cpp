#include "cli/serve/serve.h"

#include <unistd.h>

#include <array>

#include <fmt/format.h>

#include "bridge/scram.h"
#include "bridge/served_brokers.h"
#include "cli/io/errors.h"
#include "cli/io/files.h"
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

std::unique_ptr<model::Server> queue_broker(const ServeOptions& options) try {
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

std::unique_ptr<bridge::CertificateAuthority> authority_for(const ServeOptions& options) {
    if (!options.ca_file) return {};
    if (bridge::cryptography == nullptr)
        throw UsageError("--tls: this program was built without OpenSSL");
    std::vector<std::string> hosts = {options.address};
    std::array<char, 256> own_name{};
    if (::gethostname(own_name.data(), own_name.size() - 1) == 0 && own_name.front() != '\0')
        hosts.emplace_back(own_name.data());
    return bridge::cryptography->make_authority(hosts);
}

std::unique_ptr<bridge::ServedBroker> broker_to_serve(const ServeOptions& options,
                                                      const bridge::Report& report) {
    switch (options.broker) {
    case ServeOptions::Broker::redis: return bridge::served_redis(options.settings);
    case ServeOptions::Broker::kafka: {
        model::kafka::wire::Settings settings = options.kafka;
        settings.start_login = bridge::scram_from_environment();
        return bridge::served_kafka(settings, report);
    }
    case ServeOptions::Broker::rabbitmq:
    case ServeOptions::Broker::sqs: break;
    }
    return bridge::served(queue_broker(options), report);
}

std::string served_name(const ServeOptions& options) {
    switch (options.broker) {
    case ServeOptions::Broker::kafka: return "kafka";
    case ServeOptions::Broker::rabbitmq: return "rabbitmq";
    case ServeOptions::Broker::sqs: return "sqs";
    case ServeOptions::Broker::redis: break;
    }
    return fmt::format("redis {}", model::redis::resp::release(options.settings.server.version));
}

}  // namespace

ExitCode serve(const ServeOptions& options, Output& out, Output& err) try {
    refuse_what_is_not_meant(options, err);
    const auto report = [&err](const std::string& line) {
        err.print(fmt::format("redeliver serve: {}\n", line));
        err.flush();
    };
    const auto authority = authority_for(options);
    auto broker = broker_to_serve(options, report);
    if (authority) broker = with_tls(std::move(broker), *authority, report);
    bridge::SocketServer server(std::move(broker), {options.address, options.port});
    if (authority) write_file(options.ca_file.value(), authority->pem());
    server.stop_on_signals();
    out.print(fmt::format("redeliver serve: {} on {}\n", served_name(options),
                          bridge::SocketAddress{options.address, server.port()}.text()));
    out.flush();
    server.run();
    return ExitCode::as_expected;
} catch (const bridge::CannotListen& error) {
    throw UsageError(error.what());
}

}  // namespace redeliver::cli
