#pragma once

#include <string>
#include <utility>

#include "tester/world/stores/sql_connection.h"

namespace redeliver::tester {

/// Also for MariaDB. The server must run without its grant tables.
class MysqlConnection final : public SqlConnection {
public:
    /// The statements `on_login` set up each new session.
    MysqlConnection(const StorePrograms& programs, std::string path, std::string on_login)
        : SqlConnection(programs, std::move(path)), on_login_(std::move(on_login)) {}

private:
    void log_in() override;
    void run(const std::string& statements, const OnRow& on_row) override;
    /// Returns the server's status flags.
    std::uint64_t read_result(const OnRow& on_row);
    void send_packet(std::string_view payload);
    std::string receive_packet();

    std::string on_login_;
    std::uint64_t sequence_ = 0;
};

}  // namespace redeliver::tester
