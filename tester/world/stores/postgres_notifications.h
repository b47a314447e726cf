#pragma once

#include <set>
#include <string>
#include <vector>

#include "tester/evidence/write.h"
#include "tester/world/servers/postgres_channels.h"
#include "tester/world/stores/postgres_connection.h"

namespace redeliver::tester {

/// Finds the notifications that leave the application from one database. PostgreSQL cannot list
/// channels, so this listens to those that statements and functions name.
class PostgresNotifications {
public:
    PostgresNotifications(const StorePrograms& programs, const std::string& socket,
                          const std::string& database);

    /// Call it before the server gets a client's request.
    void watch(const PostgresChannels& request);
    /// Those that were committed since the last call, except on channels that a service has ever
    /// listened to.
    std::vector<Write> take();
    /// The next `watch` reads the functions again, and connects if it must.
    void disconnect();
    /// Whether some cannot be seen, and cannot be wake-ups either.
    bool misses_some() const { return has_computed_ && heard_.empty(); }

private:
    void add(const PostgresChannels& channels);
    void receive();

    PostgresConnection connection_;
    /// Channels that differ only in an id count as one, so these are `masked`.
    std::set<std::string> heard_;
    bool knows_functions_ = false;
    bool has_computed_ = false;
};

}  // namespace redeliver::tester
