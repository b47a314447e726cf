#pragma once

#include "model/protocol.h"
#include "model/rabbitmq/wire/codec.h"

/// The only file of this library that compiles the JSON parser.
namespace redeliver::model::rabbitmq::wire {

/// A value that is valid JSON is taken as it is, and any other becomes a string.
std::string json_object(const MessageFields& members);

/// A JSON object as a field table. Throws std::invalid_argument for anything else.
FieldTable table_of_json(const std::string& text);

}  // namespace redeliver::model::rabbitmq::wire
