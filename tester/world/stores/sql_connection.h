#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "tester/world/process/not_testable.h"
#include "tester/world/process/server_socket.h"
#include "tester/world/stores/programs.h"

namespace redeliver::tester {

/// A private server has refused a statement, or has closed the connection.
class SqlError : public NotTestable {
public:
    SqlError(const std::string& why, bool timed_out)
        : NotTestable(why), is_lock_timeout(timed_out) {}

    bool is_lock_timeout;
};

/// A row of a result, as text. NULL has no value.
using Cells = std::vector<std::optional<std::string>>;

/// redeliver's own connection to a private server, which asks for no password. It connects when it
/// is used, and again if an application has ended it. Every member may throw SqlError.
class SqlConnection {
public:
    using OnRow = std::function<void(Cells& row)>;

    virtual ~SqlConnection() = default;

    /// Runs one or more statements. An error closes the connection, which rolls them back.
    void for_each(const std::string& statements, const OnRow& on_row);
    std::vector<Cells> ask(const std::string& statements);
    /// A line for each row, with `|` between its cells.
    std::vector<std::string> lines(const std::string& statements);
    /// The first cell of the last row. Empty if there is none.
    std::string value(const std::string& statements);
    void close();
    bool is_open() const { return socket_.has_value(); }

protected:
    SqlConnection(const StorePrograms& programs, std::string path)
        : programs_(programs), path_(std::move(path)) {}

    /// Reads a message that has come while idle. False if the server is ending the connection.
    virtual bool read_unasked() { return false; }
    virtual void log_in() = 0;
    virtual void run(const std::string& statements, const OnRow& on_row) = 0;

    void send(std::string_view bytes) { socket_->send(bytes); }
    /// Valid until the next call.
    std::string_view receive(std::size_t size);
    [[noreturn]] void fail(std::string_view why, bool is_lock_timeout = false) const;

private:
    const StorePrograms& programs_;
    std::string path_;
    std::optional<ServerSocket> socket_;
    std::string input_;
    std::size_t consumed_ = 0;
};

/// The text between two of these marks, with each mark in it doubled.
std::string sql_quoted(std::string_view text, char mark);

}  // namespace redeliver::tester
