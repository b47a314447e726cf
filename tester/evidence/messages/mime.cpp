#include "tester/evidence/messages/mime.h"

#include <algorithm>
#include <optional>

#include <fmt/format.h>

#include "sim/ascii.h"
#include "tester/evidence/messages/decoding.h"

namespace redeliver::tester {
namespace mime {
namespace {

constexpr auto none = std::string_view::npos;
constexpr std::string_view blanks = " \t\r\n";

std::string_view trimmed(std::string_view text) { return sim::trimmed(text, blanks); }

std::string_view without_line_end(std::string_view text) {
    if (text.ends_with('\n')) text.remove_suffix(text.ends_with("\r\n") ? 2 : 1);
    return text;
}

/// With its line end.
std::string_view first_line(std::string_view text) {
    return text.substr(0, std::min(text.find('\n'), text.size()) + 1);
}

std::string from_base64(std::string text) {
    std::erase_if(text, [](char c) { return c == '=' || blanks.find(c) != none; });
    return base64_decoded(text);
}

std::string from_quoted_printable(std::string_view text) {
    std::string plain;
    for (std::size_t at = 0; at < text.size(); ++at) {
        if (text[at] != '=') {
            plain += text[at];
            continue;
        }
        const std::size_t next = std::min(text.find_first_not_of(" \t\r", at + 1), text.size());
        if (next == text.size() || text[next] == '\n') {
            at = next;
            continue;
        }
        const std::string byte = hex_decoded(text.substr(at + 1, 2));
        plain += byte.empty() ? "=" : byte;
        at += 2 * byte.size();
    }
    return plain;
}

/// Converts the texts of one message. Each may start a process, so their number is limited.
struct Charsets {
    CharsetConverter converter = nullptr;
    int conversions_left = 200;

    std::string to_utf8(std::string text, std::string_view label) {
        // A language may follow: `iso-8859-1*de`.
        const std::string name = sim::lower_case(label.substr(0, label.find('*')));
        if (!converter || name.empty() || name == "utf-8" || name == "us-ascii" ||
            conversions_left == 0)
            return text;
        --conversions_left;
        return converter(std::move(text), name);
    }
};

/// Takes a word such as `=?utf-8?q?caf=C3=A9?=` off the start of the text.
std::optional<std::string> take_encoded_word(std::string_view& text, Charsets& charsets) {
    if (!text.starts_with("=?")) return {};
    const std::size_t mark = text.find('?', 2);
    if (mark == none) return {};
    const std::string encoding = sim::lower_case(text.substr(mark, 3));
    const std::size_t end = text.find('?', mark + 3);
    if ((encoding != "?q?" && encoding != "?b?") || end == none || text.substr(end, 2) != "?=")
        return {};
    std::string word(text.substr(mark + 3, end - mark - 3));
    const std::string_view charset = text.substr(2, mark - 2);
    text.remove_prefix(end + 2);
    if (encoding == "?b?") return charsets.to_utf8(from_base64(word), charset);
    std::ranges::replace(word, '_', ' ');
    return charsets.to_utf8(from_quoted_printable(word), charset);
}

std::string decoded_header(std::string_view text, Charsets& charsets) {
    std::string plain;
    for (text = trimmed(text); !text.empty();)
        if (const auto word = take_encoded_word(text, charsets)) {
            plain += *word;
            // Blanks between two encoded words are not part of the text.
            if (trimmed(text).starts_with("=?")) text = trimmed(text);
        } else {
            plain += text.front();
            text.remove_prefix(1);
        }
    return plain;
}

/// Leaves the body in `text`.
std::multimap<std::string, std::string> take_headers(std::string_view& text, Charsets& charsets) {
    std::multimap<std::string, std::string> headers;
    for (auto last = headers.end(); !text.empty(); text.remove_prefix(first_line(text).size())) {
        const std::string_view line = without_line_end(first_line(text));
        const std::size_t colon = line.find(':');
        const std::size_t blank = line.find_first_of(blanks);
        if (blank == 0 && last != headers.end()) {
            last->second += line;
        } else if (colon < blank) {
            last = headers.emplace(sim::lower_case(line.substr(0, colon)), line.substr(colon + 1));
        } else {
            if (line.empty()) text.remove_prefix(first_line(text).size());
            break;
        }
    }
    for (auto& [name, value] : headers) value = decoded_header(value, charsets);
    return headers;
}

std::vector<std::string_view> between_boundaries(std::string_view body,
                                                 const std::string& boundary) {
    const std::string next = "--" + boundary;
    const std::string last = next + "--";
    std::vector<std::string_view> pieces;
    std::size_t begin = none;
    for (std::size_t at = 0, end = 0; at < body.size(); at = end) {
        end = at + first_line(body.substr(at)).size();
        const std::string_view line = trimmed(body.substr(at, end - at));
        if (line != next && line != last) continue;
        if (begin != none) pieces.push_back(without_line_end(body.substr(begin, at - begin)));
        if (line == last) return pieces;
        begin = end;
    }
    if (begin != none) pieces.push_back(body.substr(begin));
    return pieces;
}

void add_parts(std::string_view text, int levels_left, Charsets& charsets,
               std::vector<MimePart>& parts) {
    MimePart part = {.headers = take_headers(text, charsets)};
    std::vector<std::string_view> pieces;
    if (levels_left > 0 && part.type().starts_with("multipart/"))
        pieces = between_boundaries(text, part.parameter("content-type", "boundary"));
    if (levels_left > 0 && part.type() == "message/rfc822") pieces = {text};
    part.has_parts = !pieces.empty();
    const std::string encoding = sim::lower_case(part.header("content-transfer-encoding"));
    if (!part.has_parts)
        part.body = encoding == "base64"             ? from_base64(std::string(text))
                    : encoding == "quoted-printable" ? from_quoted_printable(text)
                                                     : std::string(text);
    if (part.type().starts_with("text/"))
        part.body =
            charsets.to_utf8(std::move(part.body), part.parameter("content-type", "charset"));
    parts.push_back(std::move(part));
    for (const std::string_view piece : pieces) add_parts(piece, levels_left - 1, charsets, parts);
}

/// What stands between the semicolons of a header, without quotes.
std::vector<std::string> parameters_in(std::string_view header) {
    std::vector<std::string> all(1);
    bool is_quoted = false;
    for (std::size_t at = 0; at < header.size(); ++at)
        if (header[at] == '"')
            is_quoted = !is_quoted;
        else if (is_quoted)
            all.back() += header[header[at] == '\\' && at + 1 < header.size() ? ++at : at];
        else if (header[at] == ';')
            all.emplace_back();
        else if (blanks.find(header[at]) == none)
            all.back() += header[at];
    return all;
}

}  // namespace
}  // namespace mime

std::string MimePart::header(const std::string& name) const {
    return headers.contains(name) ? headers.lower_bound(name)->second : "";
}

std::string MimePart::parameter(const std::string& header_name, std::string_view name) const {
    std::string joined;
    for (const std::string& each : mime::parameters_in(header(header_name))) {
        const std::string key = sim::lower_case(each.substr(0, each.find('=')));
        if (key.size() == each.size() || key.substr(0, key.find('*')) != name) continue;
        std::string value = each.substr(key.size() + 1);
        if (key == name) return value;
        // A long value comes in pieces: `filename*0*=utf-8''caf%C3%A9; filename*1=.pdf`.
        joined += key.ends_with('*') ? percent_decoded(value.substr(value.rfind('\'') + 1)) : value;
    }
    return joined;
}

std::string MimePart::type() const {
    const std::string type = sim::lower_case(mime::parameters_in(header("content-type")).front());
    return type.empty() ? "text/plain" : type;
}

std::string MimePart::file_name() const {
    const std::string name = parameter("content-disposition", "filename");
    return name.empty() ? parameter("content-type", "name") : name;
}

std::vector<MimePart> mime_parts(std::string_view message, CharsetConverter to_utf8) {
    constexpr int most_levels = 16;
    std::vector<MimePart> parts;
    mime::Charsets charsets = {to_utf8};
    mime::add_parts(message, most_levels, charsets, parts);
    return parts;
}

std::string searchable_text(const std::vector<MimePart>& parts) {
    std::string text;
    for (const MimePart& part : parts) {
        for (const auto& [name, value] : part.headers) text += fmt::format("{}: {}\n", name, value);
        text += part.file_name() + "\n";
        // Raw bytes would make the search treat the whole text as a binary format.
        if (!part.type().starts_with("text/") && is_binary(part.body))
            for (const char byte : part.body)
                text += fmt::format("{:02x}", static_cast<unsigned char>(byte));
        else
            text += part.body;
        text += '\n';
    }
    return text;
}

}  // namespace redeliver::tester
