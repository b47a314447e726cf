#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

#include "model/kafka/wire/bytes.h"
#include "model/kafka/wire/schema.h"
#include "model/kafka/wire/value.h"

namespace redeliver::model::kafka::wire {

/// Limits the memory for one message: a value takes about 100 bytes in memory, but may take only
/// one byte on the wire.
inline constexpr std::size_t max_values_in_message = 1'000'000;

struct Layout {
    Fields fields;
    std::int16_t version = 0;
    bool is_flexible = false;
};
Layout request_layout(const Api& api, std::int16_t version);
Layout response_layout(const Api& api, std::int16_t version);

/// Parses a message. Fields that this version lacks get their defaults, and tagged fields are
/// skipped. Throws Malformed.
Value read_message(ByteReader& in, const Layout& layout);
/// Serializes a message. Fields that are not set get their defaults, and fields that this version
/// lacks are left out.
void write_message(std::string& out, const Value& message, const Layout& layout);

void skip_tagged_fields(ByteReader& in);

}  // namespace redeliver::model::kafka::wire
