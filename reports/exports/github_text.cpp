#include "reports/exports/github_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "scenarios/json/printable.h"

namespace redeliver::reports {

namespace {

/// Of a message. They are those of .NET: UTF-16's units, of which an emoji has two.
constexpr std::size_t most_of_a_message = 4'096;
constexpr std::string_view cut_note = "\n(cut here: GitHub shows 4,096 characters)";

/// Valid UTF-8 as it is, or as much of it as leaves room for the note.
std::string within_limit(std::string text) {
    std::size_t characters = 0;
    std::size_t fitting = 0;  // Bytes, up to the last border before which the note still fits.
    for (std::size_t at = 0; at < text.size(); ++at) {
        const auto byte = static_cast<unsigned char>(text[at]);
        const bool is_border = (byte & 0xc0u) != 0x80u;
        if (is_border && characters + cut_note.size() <= most_of_a_message) fitting = at;
        if (is_border) characters += byte >= 0xf0u ? 2 : 1;
    }
    if (characters <= most_of_a_message) return text;
    text.resize(fitting);
    return text.append(cut_note);
}

std::string escaped_data(std::string_view text) {
    std::string safe;
    for (const char each : text) {
        switch (each) {
        case '%': safe += "%25"; break;
        case '\r': safe += "%0D"; break;
        case '\n': safe += "%0A"; break;
        default: safe += each;
        }
    }
    return safe;
}

std::string escaped_property(std::string_view text) {
    std::string safe;
    for (const char each : escaped_data(text)) {
        switch (each) {
        case ':': safe += "%3A"; break;
        case ',': safe += "%2C"; break;
        default: safe += each;
        }
    }
    return safe;
}

}  // namespace

std::string markdown_text(std::string_view stranger) {
    constexpr std::string_view special = "\\`*_{}[]()#+!|<>~&@$:";
    std::string safe;
    for (const char each : scenarios::printable(stranger)) {
        if (each == '<') {
            safe += "&lt;";
        } else if (each == '>') {
            safe += "&gt;";
        } else if (each == '&') {
            safe += "&amp;";
        } else {
            if (special.find(each) != std::string_view::npos) safe += '\\';
            safe += each;
        }
    }
    return safe;
}

std::string markdown_code(const std::vector<std::string>& lines) {
    std::string text;
    std::size_t run = 0;
    std::size_t longest = 2;
    for (const std::string& line : lines) {
        text += scenarios::printable(line) + "\n";
        for (const char each : line) longest = std::max(longest, run = each == '`' ? run + 1 : 0);
    }
    const std::string fence(longest + 1, '`');
    return fence + "text\n" + text + fence + "\n";
}

std::string workflow_command(std::string_view kind, std::string_view title,
                             const std::vector<std::string>& lines, std::string_view file,
                             std::uint32_t number) {
    std::string text;
    for (const std::string& line : lines)
        text.append(text.empty() ? "" : "\n").append(scenarios::printable(line));
    const std::string place =
        file.empty()
            ? ""
            : fmt::format("file={},line={},", escaped_property(scenarios::printable(file)), number);
    return fmt::format("::{} {}title={}::{}\n", kind, place,
                       escaped_property(scenarios::printable(title)),
                       escaped_data(within_limit(std::move(text))));
}

}  // namespace redeliver::reports
