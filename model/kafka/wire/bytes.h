#pragma once

#include <cstddef>
#include <cstdint>
#include <stdexcept>
#include <string>
#include <string_view>

namespace redeliver::model::kafka::wire {

/// Thrown for input that breaks the format or exceeds a limit. The message says why, such as "it
/// ends too early".
class Malformed : public std::runtime_error {
public:
    using std::runtime_error::runtime_error;
};

/// Reads the protocol's primitive types. A read past the end of the input throws Malformed.
class ByteReader {
public:
    explicit ByteReader(std::string_view bytes) : rest_(bytes) {}

    std::string_view rest() const { return rest_; }
    std::string_view take(std::int64_t size);
    /// A signed big-endian integer of 1 to 8 bytes.
    std::int64_t integer(int size);
    std::uint64_t unsigned_varint();
    /// A signed varint in zigzag encoding.
    std::int64_t varint();

private:
    std::string_view rest_;
};

void put_integer(std::string& out, std::int64_t value, int size);
void put_unsigned_varint(std::string& out, std::uint64_t value);
void put_varint(std::string& out, std::int64_t value);

}  // namespace redeliver::model::kafka::wire
