#include "tester/world/stores/store_address.h"

#include <regex>
#include <stdexcept>

#include <fmt/format.h>

#include "tester/evidence/messages/decoding.h"
#include "tester/world/stores/store.h"

namespace redeliver::tester {
namespace {

StoreAddress parse(std::string_view url, std::string_view schemes, std::string_view example,
                   std::uint16_t usual_port) {
    constexpr std::size_t longest_url = 2000;
    constexpr unsigned long highest_port = 65'535;
    const std::regex form(fmt::format(
        R"(({})://(?:([^:@/]*)(?::([^@/]*))?@)?([^:@/]+)(?::([1-9]\d{{0,4}}))?/(\w[\w$-]*)(\?[^@]*)?)",
        schemes));
    std::match_results<std::string_view::const_iterator> parts;
    if (url.size() > longest_url || !std::regex_match(url.begin(), url.end(), parts, form) ||
        (parts[5].matched && std::stoul(parts[5]) > highest_port))
        throw std::invalid_argument(fmt::format(
            "expected a URL such as {}, or the word empty; the value is not shown, because it may "
            "hold a password",
            example));
    if (parts[4] != "localhost" && parts[4] != "127.0.0.1")
        throw std::invalid_argument(fmt::format(
            "found '{}', expected a server on this machine: localhost or 127.0.0.1", parts.str(4)));
    return {
        .scheme = parts[1],
        .user = percent_decoded(parts.str(2)),
        .password = percent_decoded(parts.str(3)),
        .port = parts[5].matched ? static_cast<std::uint16_t>(std::stoul(parts[5])) : usual_port,
        .database = parts[6],
        .options = parts[7]};
}

}  // namespace

StoreAddress StoreAddress::of_mysql(std::string_view url) {
    constexpr std::uint16_t usual_port = 3306;
    return parse(url == empty_store ? "mysql://root@localhost/app" : url,
                 R"((?:jdbc:)?(?:mysql2?|mariadb)(?:\+\w+)?)", "mysql://user@localhost/database",
                 usual_port);
}

StoreAddress StoreAddress::of_mongodb(std::string_view url) {
    constexpr std::uint16_t usual_port = 27'017;
    return parse(url == empty_store ? "mongodb://localhost/app" : url, "mongodb",
                 "mongodb://localhost/database", usual_port);
}

std::string StoreAddress::url_at(std::uint16_t other_port) const {
    return fmt::format("{}://{}127.0.0.1:{}/{}{}", scheme, user.empty() ? "" : user + "@",
                       other_port, database, options);
}

}  // namespace redeliver::tester
