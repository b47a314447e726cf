#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

namespace redeliver::tester {

/// A PostgreSQL server on this machine, out of a URL such as postgres://chat@localhost/shop. Whom
/// it names is judged by the text alone: no name is looked up, and no socket opened.
class DatabaseAddress {
public:
    /// Throws std::invalid_argument, which says what was found and what is allowed: above all a
    /// server that is somewhere else.
    explicit DatabaseAddress(std::string_view url);

    /// An address of the loopback interface, or the folder of the server's socket; empty for the
    /// usual folders.
    const std::string& host() const { return host_; }
    std::uint16_t port() const { return port_; }
    bool asks_for_tls() const { return asks_for_tls_; }

    /// By libpq's rules, that is the user's name if the URL has none.
    std::string database() const;
    /// The same database in a server without passwords, whose socket is in this folder.
    DatabaseAddress copy_in(const std::string& folder) const;

    std::string url_without_password() const;
    /// The same database, by way of another port of the loopback interface.
    std::string url_by_way_of(std::uint16_t port) const;

    /// What libpq and its like read from the environment, of the server itself and by way of
    /// another port.
    std::map<std::string, std::string> environment() const;
    std::map<std::string, std::string> environment_by_way_of(std::uint16_t port) const;
    /// Also sets REDELIVER_DATABASE to a URL with only the parameters that libpq knows.
    std::map<std::string, std::string> environment_for_psql() const;

private:
    void read_authority(std::string_view authority);
    void read_option(std::string_view option);
    void judge_host() const;

    std::string url_;
    std::string scheme_;
    std::string host_;
    std::uint16_t port_ = 5432;
    /// As in the URL, with their marks: `chat:secret@`, `/shop`, `?connect_timeout=5`.
    std::string user_;
    std::string path_;
    std::string options_;
    std::string libpq_options_;
    std::string schema_;
    bool asks_for_tls_ = false;
};

/// `postgres://chat@localhost/shop` of `postgres://chat:secret@localhost/shop`.
std::string without_password(std::string url);

}  // namespace redeliver::tester
