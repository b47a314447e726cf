#include "tester/stores/postgres_connection.h"

#include <algorithm>

#include <fmt/format.h>

#include "tester/stores/byte_cursor.h"

namespace redeliver::tester {
namespace {

std::string with_postgres_length(const std::string& body) {
    std::string length = little_endian_bytes(body.size() + 4, 4);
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
    while (true) {
        const char type = receive(1).front();
        const ByteCursor message{receive(ByteCursor{receive(4)}.big(4) - 4)};
        if (type == 'Z') return;
        if (type == 'E') {
            // These are lock_not_available and deadlock_detected.
            const std::string_view state = field_of_error(message, "C");
            fail(field_of_error(message, "M"), state == "55P03" || state == "40P01");
        }
        if (type != 'D') continue;
        Cells cells = cells_of_data_row(message);
        on_row(cells);
    }
}

}  // namespace redeliver::tester
