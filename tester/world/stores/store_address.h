#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace redeliver::tester {

/// A MySQL or MongoDB database on this machine, from a URL such as mysql://shop@localhost/shop.
struct StoreAddress {
    /// Both throw std::invalid_argument, which never shows the URL, because of its password. They
    /// take the word `empty` for a database called `app` at the usual port.
    static StoreAddress of_mysql(std::string_view url);
    static StoreAddress of_mongodb(std::string_view url);

    /// The same database at another port of 127.0.0.1, without a password.
    std::string url_at(std::uint16_t other_port) const;

    std::string scheme = {};
    std::string user = {};
    std::string password = {};
    std::string host = "127.0.0.1";
    std::uint16_t port = 0;
    std::string database = {};
    /// With its question mark.
    std::string options = {};
};

}  // namespace redeliver::tester
