#include "tester/world/servers/database_address.h"

#include <arpa/inet.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <stdexcept>

#include <fmt/format.h>

namespace redeliver::tester {
namespace {

constexpr const char* way_in = "127.0.0.1";

[[noreturn]] void refuse_database(std::string_view found, std::string_view allowed) {
    throw std::invalid_argument(fmt::format("found '{}', expected {}", found, allowed));
}

/// In a value that cannot be parsed, a password may be anywhere.
[[noreturn]] void refuse_url(std::string_view url, std::string_view allowed) {
    const auto scheme = url.find("://");
    const auto rest = scheme == std::string_view::npos ? 0 : scheme + 1;
    if (url.find_first_of("@=") == std::string_view::npos &&
        url.find(':', rest) == std::string_view::npos)
        refuse_database(url, allowed);
    throw std::invalid_argument(fmt::format(
        "expected {}; the value is not shown, because it may hold a password", allowed));
}

/// `%2F` stands for a slash.
std::string decoded(std::string_view text) {
    std::string plain;
    for (std::size_t i = 0; i < text.size(); ++i) {
        unsigned value = 0;
        const char* const digits = text.data() + i + 1;
        const bool is_code = text[i] == '%' && i + 2 < text.size() &&
                             std::from_chars(digits, digits + 2, value, 16).ptr == digits + 2;
        plain += is_code ? static_cast<char>(value) : text[i];
        if (is_code) i += 2;
    }
    return plain;
}

std::uint16_t read_port(std::string_view text) {
    std::uint16_t port = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), port);
    // After a ? or # that is not encoded, the start of a password looks like a port.
    if (end != text.data() + text.size() || text.size() > 5)
        throw std::invalid_argument(
            "expected a port from 1 to 65535, and %3F and %23 for ? and # in a password");
    if (error != std::errc{} || port == 0) refuse_database(text, "a port from 1 to 65535");
    return port;
}

bool is_loopback_address(const std::string& host) {
    if (::in_addr v4{}; ::inet_pton(AF_INET, host.c_str(), &v4) == 1)
        return ntohl(v4.s_addr) >> 24U == IN_LOOPBACKNET;
    ::in6_addr v6{};
    return ::inet_pton(AF_INET6, host.c_str(), &v6) == 1 && IN6_IS_ADDR_LOOPBACK(&v6);
}

}  // namespace

std::string without_password(std::string url) {
    const auto begin = url.find("://");
    const auto at = url.find('@');
    if (begin == std::string::npos || at == std::string::npos) return url;
    // An @ in a parameter, as in `?user=me@shop`, ends no password.
    if (url.find_first_of("/?", begin + 3) < at) return url;
    const auto colon = url.find(':', begin + 1);
    return colon < at ? url.erase(colon, at - colon) : url;
}

DatabaseAddress::DatabaseAddress(std::string_view url) : url_(url) {
    const auto scheme = url.find("://");
    scheme_ = url.substr(0, scheme);
    // Some clients name their driver after a plus.
    const std::string name = scheme_.substr(0, scheme_.find('+'));
    if (scheme == std::string_view::npos ||
        (name != "postgres" && name != "postgresql" && name != "jdbc:postgresql"))
        refuse_url(url, "a URL such as postgres://user@localhost/database");
    const auto is_odd = [](char c) { return c <= ' ' || c == '\\' || c == '\x7f'; };
    if (std::ranges::any_of(url, is_odd))
        refuse_url(url, "a URL without spaces and backslashes (write %20 for a space)");
    url.remove_prefix(scheme + 3);
    const std::string_view authority = url.substr(0, url.find_first_of("/?#"));
    url.remove_prefix(authority.size());
    path_ = url.substr(0, url.find('?'));
    read_authority(authority);
    if (path_.size() < url.size())
        url.remove_prefix(path_.size() + 1);
    else
        url = {};
    while (!url.empty()) {
        const std::string_view option = url.substr(0, url.find('&'));
        read_option(option);
        url.remove_prefix(std::min(option.size() + 1, url.size()));
    }
    judge_host();
}

void DatabaseAddress::read_authority(std::string_view authority) {
    const auto at = authority.find('@');
    if (at != std::string_view::npos) user_ = authority.substr(0, at + 1);
    authority.remove_prefix(user_.size());
    // Programs disagree about which of two ends the password.
    if (authority.contains('@') || path_.contains('@'))
        refuse_url(url_, "only one @ (in a password, write %40 for @ and %2F for /)");
    const auto colon = authority.rfind(':');
    const bool has_port = colon != std::string_view::npos && !authority.ends_with(']');
    if (has_port && colon + 1 < authority.size()) port_ = read_port(authority.substr(colon + 1));
    host_ = decoded(has_port ? authority.substr(0, colon) : authority);
    if (host_.starts_with('[') && host_.ends_with(']')) host_ = host_.substr(1, host_.size() - 2);
}

/// Those that lead elsewhere are refused, and the others are for the worker's client.
void DatabaseAddress::read_option(std::string_view option) {
    const auto equals = std::min(option.find('='), option.size());
    const std::string name = decoded(option.substr(0, equals));
    const std::string value = decoded(option.substr(std::min(equals + 1, option.size())));
    if (name == "host" && host_.empty()) {
        host_ = value;
        return;
    }
    if (name == "port") {
        port_ = read_port(value);
        return;
    }
    constexpr std::array<std::string_view, 4> leading = {"host", "hostaddr", "service",
                                                         "servicefile"};
    if (std::ranges::count(leading, name) > 0)
        refuse_database(option, "one host, before the name of the database");
    if (name == "password")
        refuse_database("password=…", "a password in PGPASSWORD, or after the user name");
    asks_for_tls_ |= (name == "sslmode" && (value == "require" || value.starts_with("verify"))) ||
                     (name == "ssl" && value != "false" && value != "0");
    options_ += (options_.empty() ? "?" : "&") + std::string(option);
    constexpr std::array<std::string_view, 8> for_libpq = {
        "application_name", "client_encoding", "connect_timeout",      "dbname",
        "options",          "passfile",        "target_session_attrs", "user"};
    if (std::ranges::count(for_libpq, name) > 0) libpq_options_ += "&" + std::string(option);
    // Clients have different names for the search path.
    if (name == "schema" || name == "currentSchema" || name == "search_path") schema_ = value;
}

void DatabaseAddress::judge_host() const {
    const bool is_socket = host_.empty() || host_.starts_with('/');
    if (is_socket || host_ == "localhost" || is_loopback_address(host_)) return;
    refuse_database(host_,
                    "a server on this machine: localhost, 127.0.0.1, [::1], or the folder "
                    "of its socket");
}

std::string DatabaseAddress::database() const {
    if (path_.size() > 1) return decoded(path_.substr(1));
    return user_.empty() ? "postgres" : decoded(user_.substr(0, user_.find_first_of(":@")));
}

DatabaseAddress DatabaseAddress::copy_in(const std::string& folder) const {
    DatabaseAddress copy = *this;
    copy.host_ = folder;
    if (!user_.empty()) copy.user_ = user_.substr(0, user_.find_first_of(":@")) + "@";
    copy.url_ = fmt::format("{}://{}{}?host={}&port={}", scheme_, copy.user_, path_, folder, port_);
    return copy;
}

std::string DatabaseAddress::url_without_password() const { return without_password(url_); }

std::string DatabaseAddress::url_by_way_of(std::uint16_t port) const {
    return fmt::format("{}://{}{}:{}{}{}", scheme_, user_, way_in, port, path_, options_);
}

std::map<std::string, std::string> DatabaseAddress::environment() const {
    std::map<std::string, std::string> variables = {{"DATABASE_URL", url_},
                                                    {"PGPORT", std::to_string(port_)}};
    if (!host_.empty()) variables["PGHOST"] = host_;
    if (path_.size() > 1) variables["PGDATABASE"] = decoded(path_.substr(1));
    const std::string_view user = std::string_view(user_).substr(0, user_.find_first_of(":@"));
    if (!user.empty()) variables["PGUSER"] = decoded(user);
    if (user.size() + 1 < user_.size())
        variables["PGPASSWORD"] = decoded(
            std::string_view(user_).substr(user.size() + 1, user_.size() - user.size() - 2));
    return variables;
}

std::map<std::string, std::string> DatabaseAddress::environment_for_psql() const {
    std::map<std::string, std::string> variables = environment();
    // Other users can see arguments, so the password stays in PGPASSWORD.
    variables["REDELIVER_DATABASE"] =
        fmt::format("postgresql://{}?port={}{}", path_, port_, libpq_options_);
    variables["PGHOST"] = host_;
    if (!schema_.empty()) variables["PGOPTIONS"] = "-csearch_path=" + schema_;
    return variables;
}

std::map<std::string, std::string> DatabaseAddress::environment_by_way_of(
    std::uint16_t port) const {
    std::map<std::string, std::string> variables = environment();
    variables["DATABASE_URL"] = url_by_way_of(port);
    variables["PGHOST"] = way_in;
    variables["PGPORT"] = std::to_string(port);
    return variables;
}

}  // namespace redeliver::tester
