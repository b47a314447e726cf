#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "model/http/reply_parser.h"
#include "model/http/request_reader.h"
#include "model/server.h"
#include "tester/world/process/server_socket.h"

namespace redeliver::tester {

struct RelayOptions {
    using Texts = std::function<std::map<std::string, std::string>(std::uint16_t port)>;

    /// `MySQL`, `port 9000`
    std::string name;
    /// Gets the number that `Server::open` gets. Without a socket, the client is cut off.
    std::function<std::optional<ServerSocket>(std::uint16_t port)> connect;
    /// The server is a service of the test, so its work follows the workers' clock.
    bool is_service = false;
    /// The server speaks first.
    bool greets = false;
    /// A server that is not our own may use TLS with a certificate of its own.
    model::TlsStart tls_start = model::TlsStart::never;
    /// As the members of `model::Server` with these names return them.
    std::vector<std::uint16_t> usual_ports = {};
    Texts environment = {};
    Texts placeholders = {};
    /// Sees each request just before the server does, and may change it.
    std::function<void(std::string& request)> before_send = {};
    bool accepts_any_password = false;
    /// The server may speak any protocol, so bytes that redeliver cannot parse are no surprise.
    bool allows_unparsed = false;
};

/// Stands in front of any TCP server, and makes a step of each request. namers.h has the protocols
/// that it recognises.
std::unique_ptr<model::Server> relay(RelayOptions options);

/// A relay for the server at this port of 127.0.0.1. Throws NotTestable if nothing listens there.
std::unique_ptr<model::Server> relay_to_port(std::uint16_t port);

/// How many bytes a relay has passed on, in both directions.
std::uint64_t relayed_bytes(const model::Server& relay);

/// The request that waits on a relay's connection, and the reply to its last one. Null unless they
/// are HTTP/1.
const model::http::Request* http_request_of(const model::Server& relay,
                                            model::ConnectionId connection);
std::shared_ptr<const model::http::Reply> http_reply_of(const model::Server& relay,
                                                        model::ConnectionId connection);

}  // namespace redeliver::tester
