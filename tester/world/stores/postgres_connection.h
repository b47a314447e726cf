#pragma once

#include <map>
#include <set>
#include <string>
#include <utility>

#include "tester/world/stores/sql_connection.h"

namespace redeliver::tester {

/// Source: "Frontend/Backend Protocol" in PostgreSQL's manual.
class PostgresConnection final : public SqlConnection {
public:
    /// `user`, `database`, and any setting of the session.
    using Parameters = std::map<std::string, std::string>;

    PostgresConnection(const StorePrograms& programs, std::string path, Parameters parameters)
        : SqlConnection(programs, std::move(path)), parameters_(std::move(parameters)) {}

    /// Returns the query, which the server will from now on plan only once.
    const std::string& frequent(const std::string& query) {
        return prepared_.try_emplace(query).first->first;
    }

    /// The connection listens again each time that it connects.
    void listen(const std::string& channel);
    bool listens() const { return !channels_.empty(); }

    struct Notification {
        std::string channel;
        std::string payload;
    };
    /// Those that have arrived up to the end of the last statement.
    std::vector<Notification> take_notifications() { return std::exchange(notifications_, {}); }

private:
    bool read_unasked() override;
    /// Returns the message's type.
    char read_message(const OnRow& on_row);
    void log_in() override;
    void run(const std::string& statements, const OnRow& on_row) override;
    void read_until_ready(const OnRow& on_row);

    Parameters parameters_;
    /// The name of each frequent query. It is empty until this connection has prepared the query.
    std::map<std::string, std::string> prepared_;
    int last_name_ = 0;
    std::set<std::string> channels_;
    std::vector<Notification> notifications_;
};

}  // namespace redeliver::tester
