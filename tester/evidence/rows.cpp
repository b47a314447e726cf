#include "tester/evidence/rows.h"

#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "scenarios/json/parse.h"
#include "scenarios/json/printable.h"
#include "sim/ascii.h"

namespace redeliver::tester {
namespace {

std::string with_key_as(std::string_view text, std::string_view from, std::string_view to) {
    std::string result;
    bool is_in_column = false;
    while (!text.empty()) {
        const bool starts_word = result.empty() || !sim::is_alphanumeric(result.back());
        const bool is_key = starts_word && !is_in_column && text.starts_with(from);
        if (text.front() == '.' || text.front() == ' ') is_in_column = text.front() == '.';
        result += is_key ? to : text.substr(0, 1);
        text.remove_prefix(is_key ? from.size() : 1);
    }
    return result;
}

}  // namespace

std::string with_key_named(std::string_view text) { return with_key_as(text, "o-*", "{key}"); }

std::string with_key_masked(std::string_view text) { return with_key_as(text, "{key}", "o-*"); }

std::string quoted_if_needed(std::string_view text, std::string_view separators) {
    // Bytes that are not printable UTF-8 would not survive an editor.
    const bool is_printable = scenarios::printable(text) == text;
    std::string quoted;
    for (const char c : text)
        if (c == '"' || c == '\\' || c == '\n')
            quoted += {'\\', c == '\n' ? 'n' : c};
        else if (is_printable || (c >= ' ' && c <= '~'))
            quoted += c;
        else
            quoted += fmt::format("\\x{:02x}", static_cast<unsigned char>(c));
    const bool is_plain = quoted == text && !text.empty() && !text.starts_with('#') &&
                          text.find_first_of(separators) == std::string_view::npos;
    return is_plain ? quoted : fmt::format("\"{}\"", quoted);
}

std::string cells_text(const Row& row) {
    std::string text;
    for (const auto& [column, value] : row)
        text += fmt::format("{}{}={}", text.empty() ? "" : " ", quoted_if_needed(column, " ="),
                            quoted_if_needed(value, " "));
    return text;
}

bool holds_messages(std::string_view table) {
    return std::ranges::any_of(std::array{"RabbitMQ ", "Kafka ", "SQS "},
                               [&](const char* broker) { return table.starts_with(broker); });
}

Row key_cells(const Row& row, const std::vector<std::string>& key) {
    Row cells;
    for (const auto& cell : row)
        for (const std::string& column : key)
            if (cell.first == column || cell.first.starts_with(column + ".")) cells.insert(cell);
    return cells;
}

bool holds_calls(std::string_view table) {
    return std::ranges::any_of(std::array{"POST ", "PUT ", "PATCH ", "DELETE "},
                               [&](const char* method) { return table.starts_with(method); });
}

}  // namespace redeliver::tester
