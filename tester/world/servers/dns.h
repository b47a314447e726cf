#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

namespace redeliver::tester {

/// The IPv4 address of a name in lower case, or nothing if there is no such host.
using FindHost = std::function<std::optional<std::uint32_t>(const std::string& name)>;

struct DnsAnswer {
    /// Empty if the query is malformed.
    std::string bytes = {};
    /// The name in a query for an SRV record.
    std::string service = {};
};

/// Hosts have no other records than their address. Source: RFC 1035.
DnsAnswer answer_dns_query(std::string_view query, const FindHost& find);

}  // namespace redeliver::tester
