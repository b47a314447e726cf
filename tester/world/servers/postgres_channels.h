#pragma once

#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace redeliver::tester {

/// The channels of LISTEN, NOTIFY and pg_notify that statements name.
struct PostgresChannels {
    /// Takes SQL or the body of a function, and the values of `$1`, `$2` and so on.
    void add(std::string_view sql, const std::vector<std::string>& parameters = {});

    std::set<std::string> listened = {};
    std::set<std::string> notified = {};
    /// A notification goes to a channel whose name only the server knows.
    bool has_computed = false;
};

/// Whether it may drop, rename or copy a database, which fails while a listener is connected.
bool is_about_database(std::string_view sql);

}  // namespace redeliver::tester
