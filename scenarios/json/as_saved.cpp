#include "scenarios/json/as_saved.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "scenarios/json/printable.h"

namespace redeliver::scenarios::json {

namespace {

constexpr std::string_view blanks = " \t\r\n";
constexpr std::string_view byte_order_mark = "\xef\xbb\xbf";
constexpr std::string_view fence = "```";

/// The Windows-1252 characters from 0x80 to 0x9f, where Latin-1 has control codes. Unassigned codes
/// are empty.
constexpr std::array<std::string_view, 32> windows_letters = {
    "€", "",  "‚", "ƒ", "„", "…", "†", "‡", "ˆ", "‰", "Š", "‹", "Œ", "", "Ž", "",
    "",  "‘", "’", "“", "”", "•", "–", "—", "˜", "™", "š", "›", "œ", "", "ž", "Ÿ"};

std::string in_windows(unsigned char byte) {
    if (byte < 0xa0) return std::string(windows_letters[byte - 0x80u]);
    return {static_cast<char>(0xc0 | (byte >> 6)), static_cast<char>(0x80 | (byte & 0x3f))};
}

/// Returns the offset just after the string or comment that starts at `at`, or `at` if none does.
std::size_t after_quoted(std::string_view text, std::size_t at) {
    const auto end_of = [&](std::string_view end) {
        const std::size_t found = text.find(end, at + 2);
        return found == std::string_view::npos ? text.size() : found + end.size();
    };
    if (text.substr(at, 2) == "//") return end_of("\n");
    if (text.substr(at, 2) == "/*") return end_of("*/");
    if (text[at] != '"') return at;
    for (std::size_t next = at + 1; next < text.size(); ++next) {
        if (text[next] == '"') return next + 1;
        if (text[next] == '\\') ++next;
    }
    return text.size();
}

std::size_t line_start(std::string_view text, std::size_t at) {
    return at == 0 ? 0 : text.rfind('\n', at - 1) + 1;
}

std::optional<Cause> other_encoding(std::string_view text, std::size_t at) {
    const std::size_t start = line_start(text, at);
    const std::size_t bad = start + valid_utf8(text.substr(start));
    if (bad > at || bad == text.size()) return {};
    const auto byte = static_cast<unsigned char>(text[bad]);
    const std::string letter = in_windows(byte);
    return Cause{
        bad, fmt::format("found the byte \\x{:02x}, which is no UTF-8{}; save the file "
                         "with the encoding UTF-8",
                         byte, letter.empty() ? "" : " (it is " + letter + " in Windows-1252)")};
}

/// Looks for a Markdown code fence. If the text starts like JSON, only the line of the error is
/// checked. Any other text may have prose before the fence, so all its lines are checked.
std::optional<Cause> markdown(std::string_view text, std::size_t at) {
    const std::size_t first =
        text.find_first_not_of(blanks, text.starts_with(byte_order_mark) ? 3 : 0);
    const bool begins_as_json = std::string_view{"{[/"}.contains(text[first]);
    std::size_t line = begins_as_json ? line_start(text, at) : 0;
    while (line < text.size()) {
        const std::size_t begin = text.find_first_not_of(" \t", line);
        if (text.substr(std::min(begin, text.size())).starts_with(fence))
            return Cause{
                begin, "found ```, a fence of Markdown; keep only what stands between the fences"};
        const std::size_t end = text.find('\n', line);
        if (begins_as_json || end == std::string_view::npos) return {};
        line = end + 1;
    }
    return {};
}

std::optional<Cause> typographic_quote(std::string_view text, std::size_t at) {
    for (const std::string_view quote : {"“", "”", "„", "‟", "«", "»", "‘", "’", "'"})
        if (text.substr(at).starts_with(quote))
            return Cause{at,
                         fmt::format("found {}, allowed is the plain quotation mark \"", quote)};
    return {};
}

}  // namespace

std::string without_trailing_commas(std::string_view text) {
    std::string result(text);
    constexpr std::size_t none = std::string_view::npos;
    std::size_t comma = none;  // Offset of the last token, if it is a comma that follows a value.
    bool is_after_value = false;
    for (std::size_t at = 0; at < text.size();) {
        switch (text[at]) {
        case ' ':
        case '\t':
        case '\r':
        case '\n': ++at; continue;
        case '"':
            at = after_quoted(text, at);
            comma = none;
            is_after_value = true;
            continue;
        case '/':
            if (const std::size_t end = after_quoted(text, at); end != at) {
                at = end;
                continue;
            }
            break;
        case ']':
        case '}':
            if (comma != none) result[comma] = ' ';
            comma = none;
            is_after_value = true;
            ++at;
            continue;
        case ',':
            comma = is_after_value ? at : none;
            is_after_value = false;
            ++at;
            continue;
        case '[':
        case '{':
        case ':':
            comma = none;
            is_after_value = false;
            ++at;
            continue;
        default: break;
        }
        comma = none;
        is_after_value = true;
        ++at;
    }
    return result;
}

bool is_utf16(std::string_view text) {
    const bool has_mark = text.starts_with("\xff\xfe") || text.starts_with("\xfe\xff");
    const bool has_wide_letters = text.size() > 1 && (text[0] == '\0') != (text[1] == '\0');
    return has_mark || has_wide_letters;
}

std::optional<std::string> unreadable_as_a_whole(std::string_view text) {
    if (is_utf16(text))
        return "found UTF-16, allowed is UTF-8; save the file with the encoding UTF-8";
    if (text.starts_with(byte_order_mark)) text.remove_prefix(byte_order_mark.size());
    if (text.find_first_not_of(blanks) == std::string_view::npos)
        return "found nothing, the file is empty; wanted is an object: { … }";
    return {};
}

std::optional<Cause> cause_of_error(std::string_view text, std::size_t at) {
    if (auto encoding = other_encoding(text, at)) return encoding;
    if (auto fenced = markdown(text, at)) return fenced;
    return typographic_quote(text, at);
}

}  // namespace redeliver::scenarios::json
