#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

/// As much of BSON and of MongoDB's messages as it takes to name, copy and compare documents, which
/// stay in their own bytes. Sources: bsonspec.org, and "MongoDB Wire Protocol" in the manual.
namespace redeliver::tester::bson {

enum class Type : std::uint8_t {
    number = 0x01,
    text = 0x02,
    document = 0x03,
    list = 0x04,
    binary = 0x05,
    object_id = 0x07,
    boolean = 0x08,
    date = 0x09,
    null = 0x0A,
    pattern = 0x0B,
    int32 = 0x10,
    int64 = 0x12,
    decimal = 0x13
};

struct Field {
    Type type = Type::null;
    std::string_view name = {};
    std::string_view value = {};
};

/// Those before the first that is malformed.
std::vector<Field> fields_of(std::string_view document);
/// A null field if there is none of this name.
Field field_of(std::string_view document, std::string_view name);
/// A value for people. A date reads `2026-12-28 08:00:00.000`, and a document is in hexadecimal.
std::string text_of(const Field& field);
/// Empty unless the field is binary.
std::string_view bytes_of(const Field& field);

/// The bytes of a field, for `document`.
std::string encoded(const Field& field);
std::string text_field(std::string_view name, std::string_view text);
std::string number_field(std::string_view name, std::uint32_t number);
std::string binary_field(std::string_view name, std::string_view bytes);
std::string list_field(std::string_view name, const std::vector<std::string>& documents);
std::string document(std::string_view fields);

inline constexpr std::size_t message_head_size = 16;
/// The size of the message at the start of the bytes, or 0 while it is incomplete.
std::size_t message_size(std::string_view bytes);
/// An OP_MSG with this command.
std::string message(std::string_view command);
/// The command or the reply in an OP_MSG. Empty for other messages.
std::string_view body_of(std::string_view message);

}  // namespace redeliver::tester::bson
