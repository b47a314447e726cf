#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

namespace redeliver::tester {

/// The IPv4 address of a name in lower case, or nothing if there is no such host.
using FindHost = std::function<std::optional<std::uint32_t>(const std::string& name)>;

/// The answer to one DNS query, or an empty text if that is malformed. Hosts have no other records
/// than their address. Source: RFC 1035.
std::string answer_dns_query(std::string_view query, const FindHost& find);

}  // namespace redeliver::tester
