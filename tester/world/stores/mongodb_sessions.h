#pragma once

#include <chrono>
#include <map>
#include <set>
#include <string>

#include "tester/world/stores/mongodb_connection.h"

namespace redeliver::tester::mongodb {

/// What the `mongodb://` URLs in some texts say. The first to name something wins.
struct ClientSettings {
    explicit ClientSettings(const std::vector<std::string>& texts);

    /// Falls back to REDELIVER_SCRAM_PASSWORD. Empty if it is unknown.
    std::string password_of(const std::string& user) const;

    std::map<std::string, std::string> passwords;
    /// `replicaSet`, `authSource`
    std::map<std::string, std::string> options;
};

/// Looks after the logins and transactions of the private server's clients.
class Sessions {
public:
    using Time = std::chrono::system_clock::time_point;

    Sessions(Connection& server, const ClientSettings& settings)
        : server_(server), settings_(settings) {}

    /// Call it before the server gets the message.
    void watch(std::string_view message);
    /// The server aborts the transaction of a killed client after a minute, but on the machine's
    /// clock. This does it on the workers' clock.
    void set_time(Time now);
    void abort_transactions() { abort_before(Time::max()); }

    const std::set<std::string>& refusals() const { return refusals_; }

private:
    void add_user(const std::string& database, const std::string& user);
    void abort_before(Time time);

    Connection& server_;
    const ClientSettings& settings_;
    Time now_;
    /// When the open transaction of each session began.
    std::map<std::string, Time> transactions_;
    std::set<std::string> refusals_;
};

}  // namespace redeliver::tester::mongodb
