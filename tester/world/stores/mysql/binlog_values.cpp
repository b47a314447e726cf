#include "tester/world/stores/mysql/binlog_values.h"

#include <algorithm>
#include <array>
#include <bit>
#include <cmath>
#include <ctime>

#include <fmt/format.h>

namespace redeliver::tester::binlog {
namespace {

/// MySQL's enum_field_types.
enum class FieldType : std::uint8_t {
    int8 = 1,
    int16 = 2,
    int32 = 3,
    float32 = 4,
    float64 = 5,
    int64 = 8,
    int24 = 9,
    date = 10,
    year = 13,
    varchar = 15,
    bit = 16,
    timestamp = 17,
    datetime = 18,
    time = 19,
    vector = 242,
    json = 245,
    decimal = 246,
    enumeration = 247,
    set = 248,
    blob = 252,
    string = 254,
    geometry = 255
};

enum class JsonType : std::uint8_t {
    small_object,
    large_object,
    small_array,
    large_array,
    literal,
    int16,
    uint16,
    int32,
    uint32,
    int64,
    uint64,
    real,
    string
};

/// Nine digits take four bytes. The first bit is inverted, and in a negative number all others.
std::string read_decimal(ByteCursor& row, std::size_t precision, std::size_t scale) {
    constexpr std::array<std::size_t, 10> bytes_for_digits = {0, 1, 1, 2, 2, 3, 3, 4, 4, 4};
    if (scale > precision) throw std::invalid_argument("a decimal with too many places");
    const std::size_t whole = precision - scale;
    std::vector<std::size_t> groups = {whole % 9};
    groups.resize(1 + whole / 9 + scale / 9, 9);
    groups.push_back(scale % 9);
    const bool is_negative = ByteCursor(row).big(1) < 0x80;
    std::string digits;
    for (const std::size_t count : groups) {
        if (count == 0) continue;
        const std::size_t size = bytes_for_digits.at(count);
        const std::uint64_t limit = std::uint64_t{1} << 8 * size;
        const std::uint64_t inverted =
            (is_negative ? limit - 1 : 0) ^ (digits.empty() ? limit / 2 : 0);
        digits += fmt::format("{:0{}}", row.big(size) ^ inverted, count);
    }
    const std::size_t start = digits.find_first_not_of('0');
    return fmt::format("{}{}{}{}", is_negative ? "-" : "",
                       start < whole ? digits.substr(start, whole - start) : "0",
                       scale > 0 ? "." : "", digits.substr(whole));
}

/// A byte holds two digits of a fraction of a second.
std::size_t fraction_size(std::size_t digits) {
    if (digits > 6) throw std::invalid_argument("a time that is finer than microseconds");
    return (digits + 1) / 2;
}

std::string fraction_text(std::uint64_t fraction, std::size_t digits) {
    return digits == 0 ? ""
                       : fmt::format(".{:0{}}", digits % 2 == 0 ? fraction : fraction / 10, digits);
}

std::string clock_text(std::uint64_t bits) {
    return fmt::format("{:02}:{:02}:{:02}", bits >> 12U, bits >> 6U & 63U, bits & 63U);
}

std::string read_time(ByteCursor& row, std::size_t digits) {
    const std::uint64_t second = std::uint64_t{1} << 8 * fraction_size(digits);
    const std::uint64_t zero = 0x80'0000 * second;
    const std::uint64_t bits = row.big(3 + fraction_size(digits));
    const std::uint64_t length = bits < zero ? zero - bits : bits - zero;
    return (bits < zero ? "-" : "") + clock_text(length / second) +
           fraction_text(length % second, digits);
}

std::string read_datetime(ByteCursor& row, std::size_t digits) {
    const std::uint64_t bits = row.big(5) - 0x80'0000'0000;
    const std::uint64_t months = bits >> 22U;
    return fmt::format("{:04}-{:02}-{:02} {}{}", months / 13, months % 13, bits >> 17U & 31U,
                       clock_text(bits & 0x1'FFFFU),
                       fraction_text(row.big(fraction_size(digits)), digits));
}

std::string read_timestamp(ByteCursor& row, std::size_t digits) {
    const auto seconds = static_cast<std::time_t>(row.big(4));
    std::array text = std::to_array("0000-00-00 00:00:00");
    if (std::tm parts{}; seconds != 0)
        std::strftime(text.data(), text.size(), "%F %T", ::gmtime_r(&seconds, &parts));
    return text.data() + fraction_text(row.big(fraction_size(digits)), digits);
}

/// CHAR, BINARY, ENUM and SET. Two bits of the length hide in the real type.
std::string read_fixed(ByteCursor& row, ColumnFormat format, const MysqlColumn& column) {
    const auto type = static_cast<FieldType>(format.first | 0x30U);
    const std::size_t length = format.second | (~format.first & 0x30U) << 4U;
    if (type == FieldType::enumeration || type == FieldType::set)
        return std::to_string(row.little(length));
    std::string value(row.take(row.little(length > 255 ? 2 : 1)));
    if (column.kind == MysqlColumn::Kind::bytes) value.resize(length);
    return value;
}

std::string json_string(std::string_view text) {
    constexpr std::string_view special = "\"\\\b\f\n\r\t";
    constexpr std::string_view letters = "\"\\bfnrt";
    std::string result = "\"";
    for (const char c : text)
        if (const std::size_t at = special.find(c); at != std::string_view::npos)
            result += {'\\', letters[at]};
        else if (static_cast<unsigned char>(c) < ' ')
            result += fmt::format("\\u{:04x}", static_cast<int>(c));
        else
            result += c;
    return result + '"';
}

/// In a damaged document, offsets can form a loop, or share values until the text fills the memory.
struct JsonLimits {
    /// MySQL allows 100 levels.
    int depth = 101;
    std::size_t text_size = 0;
};

std::string json_text(JsonType type, ByteCursor value, JsonLimits limits);

std::string json_members(std::string_view bytes, bool is_object, std::size_t width,
                         JsonLimits limits) {
    if (--limits.depth < 0) throw std::invalid_argument("JSON that is nested too deeply");
    ByteCursor head{bytes};
    const std::size_t count = head.little(width);
    head.take(width);
    ByteCursor keys{head.take(is_object ? count * (width + 2) : 0)};
    std::string text;
    for (std::size_t i = 0; i < count; ++i) {
        if (i > 0) text += ", ";
        if (is_object) {
            const std::size_t offset = keys.little(width);
            text += json_string(bytes.substr(offset, keys.little(2))) + ": ";
        }
        const auto type = static_cast<JsonType>(head.little(1));
        const bool is_inline =
            type >= JsonType::literal && type <= (width == 2 ? JsonType::uint16 : JsonType::uint32);
        text += json_text(type, {is_inline ? head.take(width) : bytes.substr(head.little(width))},
                          limits);
        if (text.size() > limits.text_size)
            throw std::invalid_argument("JSON with overlapping values");
    }
    return is_object ? "{" + text + "}" : "[" + text + "]";
}

/// MySQL's binary JSON, as the server prints it.
std::string json_text(JsonType type, ByteCursor value, JsonLimits limits) {
    switch (type) {
    case JsonType::small_object: return json_members(value.rest, true, 2, limits);
    case JsonType::large_object: return json_members(value.rest, true, 4, limits);
    case JsonType::small_array: return json_members(value.rest, false, 2, limits);
    case JsonType::large_array: return json_members(value.rest, false, 4, limits);
    case JsonType::literal: return std::array{"null", "true", "false"}.at(value.little(1));
    case JsonType::int16: return std::to_string(value.signed_little(2));
    case JsonType::uint16: return std::to_string(value.little(2));
    case JsonType::int32: return std::to_string(value.signed_little(4));
    case JsonType::uint32: return std::to_string(value.little(4));
    case JsonType::int64: return std::to_string(value.signed_little(8));
    case JsonType::uint64: return std::to_string(value.little(8));
    case JsonType::real: {
        const auto number = std::bit_cast<double>(value.little(8));
        // The server has its own rules for exponents.
        if (number != 0 && (std::abs(number) < 1e-4 || std::abs(number) >= 1e15)) break;
        return fmt::to_string(number) + (number == std::floor(number) ? ".0" : "");
    }
    case JsonType::string: {
        std::size_t size = 0;
        for (std::uint64_t shift = 0, byte = 0x80; byte >= 0x80; shift += 7) {
            if (shift > 28) throw std::invalid_argument("a JSON string of more than 4 GiB");
            byte = value.little(1);
            size |= (byte & 0x7FU) << shift;
        }
        return json_string(value.take(size));
    }
    }
    throw std::invalid_argument("a JSON value that only the server can print");
}

}  // namespace

ColumnFormat read_format(std::uint64_t type, ByteCursor& metadata) {
    using enum FieldType;
    switch (static_cast<FieldType>(type)) {
    case int8:
    case int16:
    case int24:
    case int32:
    case int64:
    case date:
    case year: return {type};
    case float32:
    case float64:
    case timestamp:
    case datetime:
    case time:
    case vector:
    case json:
    case blob:
    case geometry: return {type, metadata.little(1)};
    case varchar:
    case bit:
    case decimal:
    case string: return {type, metadata.little(1), metadata.little(1)};
    default: throw std::invalid_argument("an unknown type of column");
    }
}

std::string read_value(ByteCursor& row, ColumnFormat format, const MysqlColumn& column) {
    const auto integer = [&](std::size_t size) {
        return !column.full_type.contains("unsigned") ? std::to_string(row.signed_little(size))
                                                      : std::to_string(row.little(size));
    };
    using enum FieldType;
    switch (static_cast<FieldType>(format.type)) {
    case int8: return integer(1);
    case int16: return integer(2);
    case int24: return integer(3);
    case int32: return integer(4);
    case int64: return integer(8);
    // A query adds zero too, which turns -0 into 0.
    case float32:
        return fmt::to_string(
            static_cast<double>(std::bit_cast<float>(static_cast<std::uint32_t>(row.little(4)))) +
            0.0);
    case float64: return fmt::to_string(std::bit_cast<double>(row.little(8)) + 0.0);
    case decimal: return read_decimal(row, format.first, format.second);
    case bit: return std::to_string(row.big(format.second + (format.first > 0 ? 1 : 0)));
    case year: {
        const std::uint64_t years = row.little(1);
        return std::to_string(years == 0 ? 0 : 1900 + years);
    }
    case date: {
        const std::uint64_t bits = row.little(3);
        return fmt::format("{:04}-{:02}-{:02}", bits >> 9U, bits >> 5U & 15U, bits & 31U);
    }
    case time: return read_time(row, format.first);
    case datetime: return read_datetime(row, format.first);
    case timestamp: return read_timestamp(row, format.first);
    case varchar: return std::string(row.take(row.little(format.second > 0 ? 2 : 1)));
    case string: return read_fixed(row, format, column);
    case json: {
        ByteCursor value{row.take(row.little(format.first))};
        const auto type = static_cast<JsonType>(value.little(1));
        // The longest text for a byte is an escape such as `\u0001`.
        return json_text(type, value, {.text_size = 6 * value.rest.size()});
    }
    default: return std::string(row.take(row.little(format.first)));
    }
}

}  // namespace redeliver::tester::binlog
