#include "model/rabbitmq/wire/json.h"

#include <nlohmann/json.hpp>

namespace redeliver::model::rabbitmq::wire {
namespace {

using Json = nlohmann::json;

std::string json_string(const std::string& text) {
    return Json(text).dump(-1, ' ', false, Json::error_handler_t::replace);
}

Field field_of(const std::string& name, const Json& value, int depth) {
    constexpr int max_json_depth = 16;
    if (depth > max_json_depth) throw std::invalid_argument("it is nested too deeply");
    if (value.is_string()) return text_field(name, value.get<std::string>());
    if (value.is_boolean()) return flag_field(name, value.get<bool>());
    if (value.is_number_integer()) return number_field(name, value.get<std::int64_t>());
    if (!value.is_structured()) return {name};
    FieldTable inside;
    for (const auto& each : value.items())
        inside.push_back(field_of(each.key(), each.value(), depth + 1));
    return value.is_object() ? table_field(name, inside) : array_field(name, inside);
}

}  // namespace

std::string json_object(const Broker::Fields& members) {
    std::string inside;
    for (const auto& [name, value] : members)
        inside.append(inside.empty() ? "" : ", ")
            .append(json_string(name))
            .append(": ")
            .append(Json::accept(value) ? value : json_string(value));
    return "{" + inside + "}";
}

FieldTable table_of_json(const std::string& text) {
    const Json root = Json::parse(text, nullptr, false);
    if (!root.is_object()) throw std::invalid_argument("it is not a JSON object");
    return Reader(field_of("", root, 0).bytes).fields('F');
}

}  // namespace redeliver::model::rabbitmq::wire
