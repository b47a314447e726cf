#include "tester/world/servers/bson.h"

#include <algorithm>
#include <bit>
#include <ctime>
#include <optional>

#include <fmt/format.h>

#include "sim/byte_order.h"

namespace redeliver::tester::bson {
namespace {

constexpr std::uint32_t operation_message = 2013;

std::size_t length_at(std::string_view bytes) { return sim::little_endian(bytes.substr(0, 4)); }

std::string four_bytes(std::size_t number) { return sim::little_endian_bytes(number, 4); }

/// More than the bytes have for a type that is unknown.
std::size_t value_size(Type type, std::string_view bytes) {
    constexpr Type undefined{0x06};
    constexpr Type pointer{0x0C};
    constexpr Type code{0x0D};
    constexpr Type symbol{0x0E};
    constexpr Type code_with_scope{0x0F};
    constexpr Type timestamp{0x11};
    constexpr Type greatest{0x7F};
    constexpr Type least{0xFF};
    switch (type) {
    case Type::decimal: return 16;
    case Type::null: return 0;
    case Type::boolean: return 1;
    case Type::int32: return 4;
    case Type::number:
    case Type::date:
    case Type::int64: return 8;
    case Type::object_id: return 12;
    case Type::text: return 4 + length_at(bytes);
    case Type::binary: return 5 + length_at(bytes);
    case Type::document:
    case Type::list: return length_at(bytes);
    case Type::pattern: return std::min(bytes.find('\0', bytes.find('\0') + 1), bytes.size()) + 1;
    }
    if (type == greatest || type == least || type == undefined) return 0;
    if (type == code || type == symbol) return 4 + length_at(bytes);
    if (type == pointer) return 16 + length_at(bytes);
    if (type == code_with_scope) return length_at(bytes);
    return type == timestamp ? 8 : bytes.size() + 1;
}

std::string date_text(std::int64_t milliseconds) {
    // std::chrono::floor would overflow for the earliest dates that BSON can hold.
    constexpr std::int64_t per_second = 1000;
    const std::int64_t fraction = (milliseconds % per_second + per_second) % per_second;
    const std::time_t whole = milliseconds / per_second - (milliseconds % per_second < 0 ? 1 : 0);
    std::tm parts{};
    if (::gmtime_r(&whole, &parts) == nullptr) return std::to_string(milliseconds);
    return fmt::format("{:04}-{:02}-{:02} {:02}:{:02}:{:02}.{:03}", parts.tm_year + 1900,
                       parts.tm_mon + 1, parts.tm_mday, parts.tm_hour, parts.tm_min, parts.tm_sec,
                       fraction);
}

/// IEEE 754 decimal128, with a binary coefficient. Nothing for infinity and NaN.
std::optional<std::string> decimal_text(std::uint64_t low, std::uint64_t high) {
    constexpr int bias = 6176;
    constexpr int most_digits = 34;
    constexpr unsigned high_bits = 49;
    if ((high >> 61U & 3U) == 3U) return {};
    const int exponent = static_cast<int>(high >> high_bits & 0x3FFFU) - bias;
    const auto coefficient = __uint128_t{high & ((std::uint64_t{1} << high_bits) - 1)} << 64U | low;
    const char* const sign = high >> 63U == 0 ? "" : "-";
    if (exponent > 0 || exponent < -most_digits)
        return fmt::format("{}{}e{:+}", sign, coefficient, exponent);
    std::string digits = fmt::format("{:0{}}", coefficient, 1 - exponent);
    if (exponent < 0) digits.insert(digits.end() + exponent, '.');
    return sign + digits;
}

}  // namespace

std::vector<Field> fields_of(std::string_view document) {
    std::vector<Field> fields;
    document.remove_prefix(std::min<std::size_t>(4, document.size()));
    while (document.size() > 1 && document.front() != '\0') {
        const std::size_t name_end = document.find('\0', 1);
        if (name_end == std::string_view::npos) break;
        const auto type = static_cast<Type>(document.front());
        const std::string_view rest = document.substr(name_end + 1);
        const std::size_t size = value_size(type, rest);
        if (size > rest.size()) break;
        fields.push_back({type, document.substr(1, name_end - 1), rest.substr(0, size)});
        document = rest.substr(size);
    }
    return fields;
}

Field field_of(std::string_view document, std::string_view name) {
    const std::vector<Field> fields = fields_of(document);
    const auto found = std::ranges::find(fields, name, &Field::name);
    return found == fields.end() ? Field() : *found;
}

std::string text_of(const Field& field) {
    const std::uint64_t bits = sim::little_endian(field.value.substr(0, 8));
    switch (field.type) {
    case Type::null: return "NULL";
    case Type::boolean: return bits == 0 ? "false" : "true";
    case Type::int32: return std::to_string(static_cast<std::int32_t>(bits));
    case Type::int64: return std::to_string(static_cast<std::int64_t>(bits));
    case Type::number: return fmt::format("{}", std::bit_cast<double>(bits));
    case Type::date: return date_text(static_cast<std::int64_t>(bits));
    case Type::text: return std::string(field.value.substr(4, field.value.size() - 5));
    case Type::decimal:
        if (const auto text = decimal_text(bits, sim::little_endian(field.value.substr(8))))
            return *text;
        break;
    default: break;
    }
    std::string digits;
    for (const char c : field.value) digits += fmt::format("{:02x}", static_cast<unsigned char>(c));
    return digits;
}

std::string encoded(const Field& field) {
    return static_cast<char>(field.type) + std::string(field.name) + '\0' +
           std::string(field.value);
}

std::string text_field(std::string_view name, std::string_view text) {
    return encoded({Type::text, name, four_bytes(text.size() + 1) + std::string(text) + '\0'});
}

std::string number_field(std::string_view name, std::uint32_t number) {
    return encoded({Type::int32, name, four_bytes(number)});
}

std::string binary_field(std::string_view name, std::string_view bytes) {
    return encoded({Type::binary, name, four_bytes(bytes.size()) + '\0' + std::string(bytes)});
}

std::string_view bytes_of(const Field& field) {
    return field.type == Type::binary ? field.value.substr(5) : std::string_view();
}

std::string list_field(std::string_view name, const std::vector<std::string>& documents) {
    std::string fields;
    for (std::size_t i = 0; i < documents.size(); ++i)
        fields += encoded({Type::document, std::to_string(i), documents[i]});
    return encoded({Type::list, name, document(fields)});
}

std::string document(std::string_view fields) {
    return four_bytes(fields.size() + 5) + std::string(fields) + '\0';
}

std::size_t message_size(std::string_view bytes) {
    if (bytes.size() < message_head_size) return 0;
    const std::size_t size = std::max(length_at(bytes), message_head_size);
    return bytes.size() < size ? 0 : size;
}

std::string message(std::string_view command) {
    return four_bytes(message_head_size + 5 + command.size()) + four_bytes(1) + four_bytes(0) +
           four_bytes(operation_message) + four_bytes(0) + '\0' + std::string(command);
}

std::string_view body_of(std::string_view message) {
    if (message.size() < message_head_size + 4 ||
        length_at(message.substr(12)) != operation_message)
        return {};
    // Sequences of documents may come first.
    for (std::string_view rest = message.substr(message_head_size + 4); rest.size() > 4;) {
        const std::string_view section = rest.substr(1, length_at(rest.substr(1)));
        if (rest.front() == '\0') return section;
        rest.remove_prefix(1 + section.size());
    }
    return {};
}

}  // namespace redeliver::tester::bson
