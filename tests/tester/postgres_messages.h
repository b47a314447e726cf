#pragma once

#include <cstdint>
#include <string>

/// What clients and servers of PostgreSQL say to each other, in bytes.
namespace redeliver::postgres_messages {

using namespace std::string_literals;

/// A number of four bytes, the greatest first.
inline std::string number(std::uint32_t value) {
    std::string bytes;
    for (const unsigned shift : {24U, 16U, 8U, 0U}) bytes += static_cast<char>(value >> shift);
    return bytes;
}

inline std::string message(char kind, const std::string& body = "") {
    return kind + number(static_cast<std::uint32_t>(body.size() + 4)) + body;
}

inline const std::string greeting = number(19) + number(3U << 16U) + "user\0chat\0\0"s;
inline const std::string wants_tls = number(8) + number(80877103);
inline const std::string sync = message('S');

inline std::string query(const std::string& sql) { return message('Q', sql + '\0'); }
inline std::string parse(const std::string& name, const std::string& sql) {
    return message('P', name + '\0' + sql + "\0\0\0"s);
}
/// One value, as text, for the statement of this name.
inline std::string bind(const std::string& name, const std::string& value) {
    return message('B', '\0' + name + "\0\0\0\0\1"s +
                            number(static_cast<std::uint32_t>(value.size())) + value + "\0\0"s);
}
inline const std::string execute = message('E', "\0\0\0\0\0"s);

}  // namespace redeliver::postgres_messages
