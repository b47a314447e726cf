#pragma once

#include <string_view>

namespace redeliver::tester {

/// A trial needs a process for each request, with a place in the sandbox and on the clock. So
/// redeliver starts itself with this argument and a port of 127.0.0.1.
inline constexpr std::string_view sender_argument = "--send-recorded-request";
/// It names a file with the request's bytes.
inline constexpr const char* sender_variable = "REDELIVER_RECORDED_REQUEST";

/// Sends the request and prints the reply. Returns 0 for a whole reply that reports no failure.
int send_recorded_request(const char* port);

}  // namespace redeliver::tester
