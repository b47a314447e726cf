#include "model/rabbitmq/wire/json.h"

#include <algorithm>
#include <sstream>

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

bool is_utf16(std::string_view text) {
    return text.starts_with("\xff\xfe") || text.starts_with("\xfe\xff") ||
           (text.size() > 1 && (text[0] == '\0') != (text[1] == '\0'));
}

/// Returns the JSON parser's error text without its prefix. The parser's excerpt from the file is
/// removed too, because it may hold a password.
std::string reason_of(const Json::exception& error) {
    if (dynamic_cast<const Json::parse_error*>(&error) == nullptr) return "a number is too large";
    const std::string text = error.what();
    const std::size_t dash = text.find(" - ");
    const std::string reason = dash == std::string::npos ? text : text.substr(dash + 3);
    return reason.substr(0, reason.find("; last read"));
}

Json parse_file(const std::string& text) {
    if (is_utf16(text))
        throw std::invalid_argument(
            "found UTF-16, allowed is UTF-8; save the file with the encoding UTF-8");
    // Not every exception has a position, but the stream knows where the parser stopped.
    std::istringstream in(text);
    try {
        return Json::parse(in);
    } catch (const Json::exception& error) {
        const std::streamoff read = in.rdbuf()->pubseekoff(0, std::ios::cur, std::ios::in);
        const char line_end = text.contains('\n') ? '\n' : '\r';
        const auto line =
            1 + std::count(text.begin(), text.begin() + std::max<std::streamoff>(read - 1, 0),
                           line_end);
        throw std::invalid_argument("line " + std::to_string(line) +
                                    " is not valid JSON: " + reason_of(error));
    }
}

}  // namespace

std::string json_object(const MessageFields& members) {
    std::string inside;
    for (const auto& [name, value] : members)
        inside.append(inside.empty() ? "" : ", ")
            .append(json_string(name))
            .append(": ")
            .append(Json::accept(value) ? value : json_string(value));
    return "{" + inside + "}";
}

FieldTable table_of_json(const std::string& text) {
    const Json root = parse_file(text);
    if (!root.is_object()) throw std::invalid_argument("it is not a JSON object");
    return Reader(field_of("", root, 0).bytes).fields('F');
}

}  // namespace redeliver::model::rabbitmq::wire
