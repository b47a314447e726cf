#include "model/protocol.h"

#include <array>
#include <map>

#include <fmt/format.h>

namespace redeliver::model {
namespace {

std::string_view state_word(Item::State state) {
    constexpr std::array<std::string_view, 4> words = {"", "unread", "delivered", "settled"};
    return words.at(static_cast<std::size_t>(state));
}

std::string name_with_database(const Place& place) {
    return place.database == 0 ? place.name
                               : fmt::format("{} (database {})", place.name, place.database);
}

Table empty_table_for(const Place& place) {
    const auto titled = [&](std::string_view kind, std::vector<Column> columns) {
        return Table{fmt::format("{} {}", kind, name_with_database(place)), std::move(columns)};
    };
    const Column item = {"item", Column::Shows::message};
    switch (place.kind) {
    case Place::Kind::calls: return titled("calls of", {{"call"}});
    case Place::Kind::list: return titled("list", {item});
    case Place::Kind::set: return titled("set", {item});
    case Place::Kind::sorted_set: return titled("sorted set", {item});
    case Place::Kind::map: return titled("hash", {{"field"}, {"value"}});
    case Place::Kind::value:
    case Place::Kind::topic:
    case Place::Kind::queue:
    case Place::Kind::stream: break;
    }
    return titled(
        "queue",
        {{"id", Column::Shows::message}, {"message"}, {"state"}, {"consumer"}, {"deliveries"}});
}

Table table_of_place(const Place& place) {
    Table table = empty_table_for(place);
    std::map<std::string, int> copies;
    for (const Item& item : place.items) {
        const bool is_entry = place.kind == Place::Kind::stream;
        std::string key = is_entry && !item.short_id.empty() ? item.short_id : item.text;
        // The first cell must be unique, and a list can hold an item twice.
        if (const int copy = ++copies[key]; copy > 1) key += fmt::format(" (copy {})", copy);
        std::vector<std::string>& row = table.rows.emplace_back();
        row.push_back(std::move(key));
        if (place.kind == Place::Kind::map) row.push_back(item.value);
        if (is_entry)
            row.insert(row.end(), {item.text, std::string(state_word(item.state)), item.consumer,
                                   std::to_string(item.deliveries)});
    }
    return table;
}

}  // namespace

std::vector<Table> tables_of_places(const std::vector<Place>& places) {
    std::vector<Table> tables;
    Table values{"values", {{"key"}, {"value"}}};
    for (const Place& place : places) {
        if (place.kind != Place::Kind::value)
            tables.push_back(table_of_place(place));
        else if (!place.items.empty())
            values.rows.push_back({name_with_database(place), place.items.front().text});
    }
    if (!values.rows.empty()) tables.push_back(std::move(values));
    return tables;
}

std::string line_of_words(const std::vector<std::string>& words) {
    constexpr std::size_t longest_word = 400;
    constexpr std::size_t longest_line = 1500;
    std::string line;
    for (const std::string& word : words) {
        if (!line.empty()) line += ' ';
        if (line.size() > longest_line) return line += "...";
        const std::string_view shown = std::string_view(word).substr(0, longest_word);
        const bool is_quoted = shown.empty() || shown.contains(' ');
        line += fmt::format("{0}{1}{2}{0}", is_quoted ? "'" : "", shown,
                            shown.size() < word.size() ? "..." : "");
    }
    return line;
}

}  // namespace redeliver::model
