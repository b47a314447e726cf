#include "tester/world/stores/mysql/mysql_connection.h"

#include "tester/world/stores/byte_cursor.h"

namespace redeliver::tester {
namespace {

/// A payload of this size goes on in the next packet.
constexpr std::size_t full_packet = 0xFF'FFFF;

bool is_eof_packet(std::string_view packet) {
    return packet.starts_with('\xFE') && packet.size() < 9;
}

}  // namespace

void MysqlConnection::send_packet(std::string_view payload) {
    for (std::size_t at = 0; at <= payload.size(); at += full_packet) {
        const std::string_view part = payload.substr(at, full_packet);
        send(sim::little_endian_bytes(part.size() | sequence_++ << 24U, 4).append(part));
    }
}

std::string MysqlConnection::receive_packet() {
    std::string payload;
    for (std::size_t size = full_packet; size == full_packet; payload += receive(size)) {
        ByteCursor head{receive(4)};
        size = head.little(3);
        sequence_ = head.little(1) + 1;
    }
    constexpr std::uint64_t lock_wait_timeout = 1205;
    // An error has a number, usually an SQLSTATE, and then its text.
    if (payload.starts_with('\xFF'))
        fail(payload.substr(payload.at(3) == '#' ? 9 : 3),
             payload.substr(1, 2) == sim::little_endian_bytes(lock_wait_timeout, 2));
    return payload;
}

void MysqlConnection::log_in() {
    using namespace std::string_literals;
    // LONG_PASSWORD, PROTOCOL_41, SECURE_CONNECTION, MULTI_STATEMENTS, MULTI_RESULTS, PLUGIN_AUTH
    constexpr std::uint64_t capabilities = 0x1 | 0x200 | 0x8000 | 0x1'0000 | 0x2'0000 | 0x8'0000;
    constexpr std::uint64_t largest_packet = 1U << 30U;
    constexpr char utf8mb4 = 45;
    receive_packet();
    send_packet(sim::little_endian_bytes(capabilities, 4) +
                sim::little_endian_bytes(largest_packet, 4) + utf8mb4 + std::string(23, '\0') +
                "root\0\0mysql_native_password\0"s);
    // The server may switch to another method, which gets an empty password too.
    for (std::string reply; !reply.starts_with('\0'); reply = receive_packet())
        if (reply.starts_with('\xFE')) send_packet({});
    run(on_login_, {});
}

void MysqlConnection::run(const std::string& statements, const OnRow& on_row) {
    constexpr char com_query = 3;
    constexpr std::uint64_t more_results = 8;
    sequence_ = 0;
    send_packet(com_query + statements);
    while ((read_result(on_row) & more_results) != 0) {}
}

std::uint64_t MysqlConnection::read_result(const OnRow& on_row) {
    std::string packet = receive_packet();
    ByteCursor first{packet};
    const std::size_t columns = first.packed();
    if (columns == 0) {
        // The affected rows and the last id.
        first.packed();
        first.packed();
        return first.little(2);
    }
    while (!is_eof_packet(receive_packet())) {}
    for (packet = receive_packet(); !is_eof_packet(packet); packet = receive_packet()) {
        ByteCursor row{packet};
        Cells cells(columns);
        for (auto& cell : cells)
            if (row.rest.starts_with('\xFB'))
                row.take(1);
            else
                cell = row.take(row.packed());
        on_row(cells);
    }
    return ByteCursor{std::string_view(packet).substr(3)}.little(2);
}

}  // namespace redeliver::tester
