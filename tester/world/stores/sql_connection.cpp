#include "tester/world/stores/sql_connection.h"

#include <utility>

#include <fmt/format.h>
#include "tester/durations.h"

namespace redeliver::tester {

void SqlConnection::for_each(const std::string& statements, const OnRow& on_row) try {
    while (socket_ && (consumed_ < input_.size() || socket_->has_input()))
        if (!read_unasked()) close();
    if (!socket_) {
        socket_ = ServerSocket::to_path(path_);
        if (!socket_) fail("cannot connect to the private server: " + system_error_text());
        log_in();
    }
    run(statements, on_row);
} catch (...) {
    close();
    throw;
}

std::vector<Cells> SqlConnection::ask(const std::string& statements) {
    std::vector<Cells> rows;
    for_each(statements, [&](Cells& row) { rows.push_back(std::move(row)); });
    return rows;
}

std::vector<std::string> SqlConnection::lines(const std::string& statements) {
    std::vector<std::string> all;
    for_each(statements, [&](const Cells& row) {
        std::string& line = all.emplace_back();
        for (std::size_t i = 0; i < row.size(); ++i)
            line += (i == 0 ? "" : "|") + row[i].value_or("NULL");
    });
    return all;
}

std::string SqlConnection::value(const std::string& statements) {
    std::string last;
    for_each(statements, [&](const Cells& row) { last = row.at(0).value_or(""); });
    return last;
}

void SqlConnection::close() {
    socket_.reset();
    input_.clear();
    consumed_ = 0;
}

std::string_view SqlConnection::receive(std::size_t size) {
    if (input_.size() - consumed_ < size) {
        input_.erase(0, std::exchange(consumed_, 0));
        const auto deadline = real_now() + timing::store_timeout;
        while (input_.size() < size) {
            if (socket_->has_ended()) fail("the private server has closed the connection");
            if (real_now() > deadline)
                fail(fmt::format("the private server did not answer within {} s",
                                 timing::store_timeout.count()));
            socket_->wait(timing::store_progress);
            input_ += socket_->receive();
            programs_.attend();
        }
    }
    return std::string_view(input_).substr(std::exchange(consumed_, consumed_ + size), size);
}

void SqlConnection::fail(std::string_view why, bool is_lock_timeout) const {
    throw SqlError(fmt::format("{}: {}", programs_.option(), why), is_lock_timeout);
}

std::string sql_quoted(std::string_view text, char mark) {
    std::string result(1, mark);
    for (const char c : text) result.append(c == mark ? 2 : 1, c);
    return result + mark;
}

}  // namespace redeliver::tester
