#include "reports/text/json_text.h"

#include <fmt/format.h>

#include <cmath>

#include "sim/ensure.h"

namespace redeliver::reports {

namespace {

/// A decoded code point and its length. For invalid UTF-8, `code` is U+FFFD and `bytes` is the
/// length of the invalid sequence.
struct Utf8 {
    char32_t code;
    std::size_t bytes;
};

/// Decodes the first UTF-8 character of `text`. The limits on the second byte rule out overlong
/// forms, surrogates and code points above 10FFFF. Source: the Unicode Standard, table 3-7.
Utf8 leading_character(std::string_view text) {
    constexpr char32_t replacement = 0xfffd;
    const auto lead = static_cast<unsigned char>(text.front());
    if (lead < 0x80) return {lead, 1};
    if (lead < 0xc2 || lead > 0xf4) return {replacement, 1};
    const std::size_t bytes = lead >= 0xf0 ? 4 : lead >= 0xe0 ? 3 : 2;
    unsigned char least = lead == 0xe0 ? 0xa0 : lead == 0xf0 ? 0x90 : 0x80;
    unsigned char most = lead == 0xed ? 0x9f : lead == 0xf4 ? 0x8f : 0xbf;
    char32_t code = lead & (0x7fu >> bytes);
    for (std::size_t next = 1; next < bytes; ++next) {
        const auto byte = next < text.size() ? static_cast<unsigned char>(text[next]) : 0;
        if (byte < least || byte > most) return {replacement, next};
        code = (code << 6) | (byte & 0x3fu);
        least = 0x80;
        most = 0xbf;
    }
    return {code, bytes};
}

std::string escape(char32_t code) {
    switch (code) {
    case '"': return "\\\"";
    case '\\': return "\\\\";
    case '\b': return "\\b";
    case '\f': return "\\f";
    case '\n': return "\\n";
    case '\r': return "\\r";
    case '\t': return "\\t";
    default: break;
    }
    const auto unit = [](char32_t half) {
        return fmt::format("\\u{:04x}", static_cast<std::uint32_t>(half));
    };
    if (code < 0x10000) return unit(code);
    return unit(0xd7c0 + (code >> 10)) + unit(0xdc00 + (code & 0x3ff));
}

std::string in_quotes(std::string_view text) {
    std::string quoted = "\"";
    quoted.reserve(text.size() + 2);
    while (!text.empty()) {
        const auto [code, bytes] = leading_character(text);
        const bool is_plain = code >= 0x20 && code < 0x7f && code != '"' && code != '\\';
        if (is_plain) {
            quoted += text.front();
        } else {
            quoted += escape(code);
        }
        text.remove_prefix(bytes);
    }
    return quoted + '"';
}

/// Returns the JSON string literal that starts at index `place`, including its quotes.
std::string_view quoted_at(std::string_view json, std::size_t place) {
    std::size_t end = place + 1;
    while (json[end] != '"') end += json[end] == '\\' ? 2 : 1;
    return json.substr(place, end + 1 - place);
}

/// Appends `member` to the serialized object or list `into`, just before its closing bracket.
void insert(std::string_view member, std::string& into) {
    const char end = into.back();
    into.back() = ',';
    if (into.size() == 2) into.pop_back();
    into += member;
    into += end;
}

}  // namespace

Json::Json() : text_("null") {}
Json::Json(const Json&) = default;
Json::Json(Json&&) noexcept = default;
Json::~Json() = default;

Json& Json::operator=(Json other) noexcept {
    text_.swap(other.text_);
    return *this;
}

Json::Json(const char* text) : Json(std::string_view(text)) {}
Json::Json(const std::string& text) : Json(std::string_view(text)) {}
Json::Json(std::string_view text) : text_(in_quotes(text)) {}

Json::Json(double number) : Json() {
    if (!std::isfinite(number)) return;
    text_ = fmt::format("{}", number);
    if (text_.find_first_of(".e") == std::string::npos) text_ += ".0";
}

Json::Json(std::initializer_list<Member> members) : Json(object()) {
    for (const Member& member : members) add(member.key, member.value);
}

Json Json::object() {
    Json json;
    json.text_ = "{}";
    return json;
}

Json Json::list() {
    Json json;
    json.text_ = "[]";
    return json;
}

Json Json::document(std::string_view text) {
    Json json;
    json.text_.clear();
    for (std::size_t at = 0; at < text.size();) {
        const std::string_view part = text[at] == '"' ? quoted_at(text, at) : text.substr(at, 1);
        if (part != " " && part != "\n") json.text_ += part;
        at += part.size();
    }
    return json;
}

void Json::add(std::string_view key, const Json& value) {
    sim::ensure(text_.front() == '{', "only an object has members");
    insert(in_quotes(key) + ':' + value.text_, text_);
}

void Json::add(const Json& item) {
    sim::ensure(text_.front() == '[', "only a list has items");
    insert(item.text_, text_);
}

std::string json_text(const Json& document) {
    const std::string_view json = document.text();
    std::string text;
    std::size_t level = 0;
    const auto break_line = [&] { text.append(1, '\n').append(2 * level, ' '); };
    for (std::size_t at = 0; at < json.size();) {
        const char next = json[at];
        if (next == '"') {
            const std::string_view quoted = quoted_at(json, at);
            text += quoted;
            at += quoted.size();
            continue;
        }
        ++at;
        const bool opens = next == '{' || next == '[';
        if (opens && (json[at] == '}' || json[at] == ']')) {
            text.append(1, next).append(1, json[at++]);
            continue;
        }
        if (next == '}' || next == ']') {
            --level;
            break_line();
        }
        text += next;
        if (opens) ++level;
        if (opens || next == ',') break_line();
        if (next == ':') text += ' ';
    }
    return text + "\n";
}

}  // namespace redeliver::reports
