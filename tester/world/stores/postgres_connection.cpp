#include "tester/world/stores/postgres_connection.h"

#include <algorithm>

#include <fmt/format.h>

#include "tester/world/stores/byte_cursor.h"

namespace redeliver::tester {
namespace {

std::string with_postgres_length(const std::string& body) {
    std::string length = sim::little_endian_bytes(body.size() + 4, 4);
    std::ranges::reverse(length);
    return length + body;
}

Cells cells_of_data_row(ByteCursor message) {
    constexpr std::uint64_t null_size = 0xFFFF'FFFF;
    Cells cells(message.big(2));
    for (auto& cell : cells)
        if (const std::uint64_t size = message.big(4); size != null_size) cell = message.take(size);
    return cells;
}

std::string_view field_of_error(ByteCursor message, std::string_view field) {
    while (message.take(1) != field) message.take(message.rest.find('\0') + 1);
    return message.take(message.rest.find('\0'));
}

}  // namespace

void PostgresConnection::log_in() {
    for (auto& [query, name] : prepared_) name.clear();
    std::string startup("\0\3\0\0", 4);
    for (const auto& [name, setting] : parameters_)
        startup.append(name + '\0').append(setting + '\0');
    send(with_postgres_length(startup + '\0'));
    read_until_ready({});
    std::string statements;
    for (const std::string& channel : channels_)
        statements += "listen " + sql_quoted(channel, '"') + ";";
    if (!statements.empty()) run(statements, {});
}

void PostgresConnection::listen(const std::string& channel) {
    // The round trip also finds out whether the server has ended the connection.
    ask("listen " + sql_quoted(channel, '"'));
    channels_.insert(channel);
}

void PostgresConnection::run(const std::string& statements, const OnRow& on_row) {
    std::string text = statements;
    if (const auto found = prepared_.find(statements); found != prepared_.end()) {
        std::string& name = found->second;
        const bool is_new = name.empty();
        if (is_new) name = fmt::format("q{}", ++last_name_);
        text =
            (is_new ? fmt::format("prepare {} as {};", name, statements) : "") + "execute " + name;
    }
    send('Q' + with_postgres_length(text + '\0'));
    read_until_ready(on_row);
}

void PostgresConnection::read_until_ready(const OnRow& on_row) {
    while (read_message(on_row) != 'Z') {}
}

bool PostgresConnection::read_unasked() try {
    return read_message({}) == 'A';
} catch (const SqlError&) {
    return false;
}

char PostgresConnection::read_message(const OnRow& on_row) {
    const char type = receive(1).front();
    const ByteCursor message{receive(ByteCursor{receive(4)}.big(4) - 4)};
    if (type == 'A') {
        // The sender's process id comes first, and each text ends in a zero.
        const std::string_view texts = message.rest.substr(4, message.rest.size() - 5);
        const std::size_t end = texts.find('\0');
        notifications_.push_back(
            {std::string(texts.substr(0, end)), std::string(texts.substr(end + 1))});
    }
    if (type == 'E') {
        // These are lock_not_available and deadlock_detected.
        const std::string_view state = field_of_error(message, "C");
        fail(field_of_error(message, "M"), state == "55P03" || state == "40P01");
    }
    if (type == 'D') {
        Cells cells = cells_of_data_row(message);
        on_row(cells);
    }
    return type;
}

}  // namespace redeliver::tester
