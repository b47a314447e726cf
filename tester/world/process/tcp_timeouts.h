#pragma once

#include <sys/types.h>

#include <chrono>
#include <cstdint>
#include <optional>
#include <vector>

#include "model/server.h"

namespace redeliver::tester {

/// When the kernel gives up a client's connection whose peer has gone without a word.
struct TcpTimeouts {
    /// Since the peer was last heard, if the client sends nothing. None without keepalive.
    std::optional<std::chrono::milliseconds> idle = {};
    /// Since the first byte that was not acknowledged.
    std::chrono::milliseconds unacknowledged = model::tcp_retransmission_timeout;
};

/// Reads the options of the client's socket. Where the system forbids that, as Docker does by
/// default, only the time of the first keepalive probe is known, and Linux's defaults stand for the
/// rest.
TcpTimeouts tcp_timeouts_of(const std::vector<pid_t>& processes, std::uint16_t client_port,
                            std::uint16_t server_port);

}  // namespace redeliver::tester
