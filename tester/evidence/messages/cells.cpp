#include "tester/evidence/messages/cells.h"

#include <zlib.h>

#include <algorithm>
#include <exception>

#include <fmt/format.h>

#include "scenarios/json/parse.h"
#include "scenarios/json/printable.h"
#include "scenarios/json/value.h"
#include "tester/evidence/messages/decoding.h"

namespace redeliver::tester {
namespace {

using scenarios::json::Value;

void add_members(Row& row, const std::string& column, const Value& value) {
    if (value.children.empty()) row[column] = value.kind == Value::Kind::null ? "NULL" : value.text;
    for (std::size_t i = 0; i < value.children.size(); ++i) {
        const Value& member = value.children[i];
        const std::string name = value.kind == Value::Kind::list ? std::to_string(i) : member.key;
        add_members(row, column.empty() ? name : fmt::format("{}.{}", column, name), member);
    }
}

/// A name may come several times.
using NamedValues = std::map<std::string, std::vector<std::string>>;

void add_named_values(Row& row, const NamedValues& fields) {
    for (const auto& [name, values] : fields)
        for (std::size_t i = 0; i < values.size(); ++i)
            add_cell(row, i == 0 ? name : fmt::format("{}.{}", name, i), values[i]);
}

void add_form(Row& row, const std::string& prefix, std::string form) {
    std::ranges::replace(form, '+', ' ');
    NamedValues fields;
    for (std::size_t at = 0, end = 0; at < form.size(); at = end + 1) {
        end = std::min(form.find('&', at), form.size());
        const std::string pair = form.substr(at, end - at);
        if (const std::size_t equals = pair.find('='); equals != std::string::npos)
            fields[prefix + "." + percent_decoded(pair.substr(0, equals))].push_back(
                percent_decoded(pair.substr(equals + 1)));
        else if (!pair.empty())
            fields[prefix].push_back(percent_decoded(pair));
    }
    add_named_values(row, fields);
}

void add_multipart_form(Row& row, const std::vector<MimePart>& parts) {
    NamedValues fields;
    for (const MimePart& part : parts) {
        if (part.has_parts) continue;
        const std::string name = part.parameter("content-disposition", "name");
        const std::string column = name.empty() ? "value" : "value." + name;
        fields[column].push_back(is_binary(part.body) ? digest_of_bytes(part.body) : part.body);
        if (!part.file_name().empty()) fields[column + ".filename"].push_back(part.file_name());
    }
    add_named_values(row, fields);
}

/// Empty unless the text is a JSON object or array.
Row cells_of_json(std::string text) {
    text.erase(0, text.find_first_not_of(" \t\r\n"));
    if (text.starts_with('[')) text = fmt::format(R"({{"value": {}}})", text);
    Row row;
    add_cell(row, "", text);
    if (row.contains("")) return {{"value", "{}"}};
    return row == Row{{"value", text}} ? Row() : row;
}

/// Removes the text up to the first `end`, or all of it, and returns it without `end`.
}  // namespace

void add_cell(Row& row, const std::string& column, std::string value) try {
    if (value.starts_with('{')) return add_members(row, column, scenarios::json::parse(value, {}));
    row[column.empty() ? "value" : column] = std::move(value);
} catch (const std::exception&) {
    row[column.empty() ? "value" : column] = std::move(value);
}

Row cells_of_body(std::string body) {
    if (std::string plain = inflated(body); !plain.empty()) body = std::move(plain);
    Row row = cells_of_json(body);
    // This is `{"` and a letter in base64.
    if (body.starts_with("eyJ"))
        row = cells_of_json(base64_decoded(body.substr(0, body.find('='))));
    return row.empty() ? Row{{"value", std::move(body)}} : row;
}

Row cells_of_call(const model::http::Request& request) {
    MimePart head;
    head.headers.insert(request.fields.begin(), request.fields.end());
    Row row;
    if (head.type().starts_with("multipart/"))
        add_multipart_form(row, mime_parts(fmt::format("Content-Type: {}\n\n{}",
                                                       head.header("content-type"), request.body)));
    // curl and urllib call any body a form, unless they are told its type.
    else if (head.type() == "application/x-www-form-urlencoded" &&
             cells_of_json(request.body).empty())
        add_form(row, "value", request.body);
    if (row.empty()) row = cells_of_body(request.body);
    if (const std::size_t mark = request.target.find('?'); mark != std::string::npos)
        add_form(row, "query", request.target.substr(mark + 1));
    return row;
}

std::string plain_body(const model::http::Reply& reply) {
    const std::string plain = inflated(reply.body);
    return plain.empty() ? reply.body : plain.substr(0, model::http::max_kept_body_bytes);
}

Row cells_of_answer(const model::http::Reply& reply) {
    Row row = reply.body.empty() ? Row() : cells_of_body(plain_body(reply));
    if (reply.fields.contains("location")) row["@location"] = reply.fields.at("location");
    return row;
}

Row cells_of_mail(const std::vector<MimePart>& parts) {
    Row row = {{"subject", parts.front().header("subject")}, {"text", ""}};
    const auto append = [&](const std::string& column, std::string_view separator,
                            std::string text) {
        std::erase(text, '\r');
        text.erase(text.find_last_not_of('\n') + 1);
        if (!row[column].empty()) row[column] += separator;
        row[column] += text;
    };
    for (const MimePart& part : parts) {
        if (part.has_parts) continue;
        const std::string type = part.type();
        const std::string file = part.file_name();
        if (!file.empty() || (parts.size() > 1 && !type.starts_with("text/")))
            append("text.attachments", ", ", file.empty() ? type : file);
        else
            append(type == "text/html" && !row["text"].empty() ? "text.html" : "text", "\n",
                   part.body);
    }
    return row;
}

std::string json_of(const Row& row) {
    const auto as_text = [](const std::string& bytes) {
        const bool is_text = !is_binary(bytes) && scenarios::valid_utf8(bytes) == bytes.size();
        return is_text ? bytes : scenarios::printable(bytes);
    };
    scenarios::json::Value object = scenarios::json::object_value();
    for (const auto& [name, value] : row)
        object.children.emplace_back(scenarios::json::text_value(as_text(value))).key =
            as_text(name);
    return print(object);
}

std::string digest_of_bytes(std::string_view bytes) {
    return fmt::format("{} bytes, CRC {:08x}", bytes.size(),
                       ::crc32_z(0, reinterpret_cast<const ::Bytef*>(bytes.data()), bytes.size()));
}

}  // namespace redeliver::tester
