#include "tester/evidence/call_names.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "tester/evidence/messages/request_history.h"

namespace redeliver::tester {
namespace {

constexpr std::string_view id_segment = "/{id}";

/// Also a short one such as `7`, `o-7` or `o-7.json`. Only at the start is a digit the version of
/// an API.
bool is_id_in_path(std::string segment, std::string_view path_before) {
    if (without_path_ids(" /" + segment) != " /" + segment) return true;
    if (const std::size_t dot = segment.find_last_not_of("abcdefghijklmnopqrstuvwxyz");
        dot != std::string::npos && segment[dot] == '.')
        segment.erase(dot);
    const std::size_t stem = segment.find_last_not_of("0123456789") + 1;
    if (stem == segment.size()) return false;
    if (stem > 0) return segment[stem - 1] == '-' || segment[stem - 1] == '_';
    return path_before.contains('/') && !path_before.ends_with("/api");
}

}  // namespace

void add_beside_body(Row& row, std::string column, std::string value) {
    while (row.contains(column)) column.insert(0, "@");
    row[column] = std::move(value);
}

Write write_of_call(const std::string& name, Row cells) {
    std::string place = name.substr(0, name.find('/'));
    int ids = 0;
    for (std::size_t at = place.size(), end = 0; at < name.size(); at = end) {
        end = std::min(name.find('/', at + 1), name.size());
        const std::string segment = name.substr(at + 1, end - at - 1);
        const bool is_id = is_id_in_path(segment, place);
        place += is_id ? std::string(id_segment) : "/" + segment;
        if (is_id) add_beside_body(cells, fmt::format("path.{}", ++ids), segment);
    }
    return {.kind = name == "mail" ? Write::Kind::mail : Write::Kind::call,
            .place = place,
            .after = std::move(cells)};
}

std::string name_of_call(const Write& call) {
    const Row& cells = call.after.value();
    std::string name = call.place;
    std::size_t at = 0;
    for (int id = 1; (at = name.find(id_segment, at)) != std::string::npos; ++id, ++at) {
        std::string column = fmt::format("path.{}", id);
        while (cells.contains("@" + column)) column.insert(0, "@");
        if (cells.contains(column)) name.replace(at + 1, id_segment.size() - 1, cells.at(column));
    }
    return name;
}

bool replaces_content(std::string_view name) {
    return name.starts_with("PUT ") || name.starts_with("DELETE ");
}

std::string url_of(const Write& call) {
    const std::string name = name_of_call(call);
    std::string url = name.substr(name.find(' ') + 1);
    for (const auto& [column, value] : call.after.value())
        if (column == "query" || column.starts_with("query."))
            url += fmt::format("&{}={}", column, value);
    return url;
}

}  // namespace redeliver::tester
