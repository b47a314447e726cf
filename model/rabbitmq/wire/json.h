#pragma once

#include "model/protocol.h"
#include "model/rabbitmq/wire/codec.h"

/// JSON conversions. json.cpp is the only file of this library that includes the JSON parser.
namespace redeliver::model::rabbitmq::wire {

/// Builds a JSON object. A value that is valid JSON is inserted as it is, and any other value
/// becomes a JSON string.
std::string json_object(const MessageFields& members);

/// Parses a JSON object into a field table. Throws std::invalid_argument for any other text.
FieldTable table_of_json(const std::string& text);

}  // namespace redeliver::model::rabbitmq::wire
