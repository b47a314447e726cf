#include "tester/evidence/messages/decoding.h"

#include <zlib.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdint>
#include <optional>

#include "sim/ascii.h"

namespace redeliver::tester {
namespace {

constexpr std::size_t max_decoded_bytes = std::size_t{16} << 20U;
constexpr int max_depth = 4;

bool is_decimal(char c) { return c >= '0' && c <= '9'; }
std::optional<char> hex_byte(std::string_view digits) {
    unsigned value = 0;
    const char* const end = digits.data() + digits.size();
    if (digits.size() != 2 || std::from_chars(digits.data(), end, value, 16).ptr != end) return {};
    return static_cast<char>(value);
}

/// Undoes the escapes of JSON, and `\xNN` as Python prints bytes.
std::string unescaped(std::string_view text) {
    std::string plain;
    for (std::size_t at = 0; at < text.size(); ++at) {
        if (text[at] != '\\' || at + 1 == text.size()) {
            plain += text[at];
            continue;
        }
        const char escape = text[++at];
        const std::size_t digits = escape == 'u' ? 4 : escape == 'x' ? 2 : 0;
        const std::string code = hex_decoded(text.substr(at + 1, digits));
        if (code.empty()) {
            plain += std::string_view("nrtbf").contains(escape) ? '\n' : escape;
            continue;
        }
        plain += code.size() == 2 && code.front() != '\0' ? ' ' : code.back();
        at += 2 * code.size();
    }
    return plain;
}

/// The decoded runs of hexadecimal or base64 characters. Paths and prefixes such as `job-` would
/// shift the digits, so the parts between `/`, `-` and `_` are tried too.
void add_decoded_runs(std::string_view text, std::string_view symbols,
                      std::vector<std::string>& forms) {
    const auto is_part = [&](char c) { return sim::is_alphanumeric(c) || symbols.contains(c); };
    while (!text.empty()) {
        const auto size =
            static_cast<std::size_t>(std::ranges::find_if_not(text, is_part) - text.begin());
        const std::string_view run = text.substr(0, size);
        text.remove_prefix(std::min(size + 1, text.size()));
        if (size < 4 || std::ranges::all_of(run, is_decimal)) continue;
        // PostgreSQL writes bytea as `\x6f2d31`.
        const std::string bytes = hex_decoded(run.substr(run.front() == 'x' ? 1 : 0));
        if (!bytes.empty()) forms.push_back(bytes);
        std::string decoded = base64_decoded(run);
        // Every short word is valid base64, and would decode to noise.
        if (size >= 12 || !is_binary(decoded)) forms.push_back(std::move(decoded));
        if (!symbols.empty() && run.find_first_of(symbols) != std::string_view::npos)
            add_decoded_runs(run, "", forms);
    }
}

void add_inflated(std::string_view bytes, std::vector<std::string>& forms) {
    constexpr std::array<std::string_view, 5> headers = {"\x1f\x8b\x08", "\x78\x01", "\x78\x5e",
                                                         "\x78\x9c", "\x78\xda"};
    constexpr int max_attempts = 8;
    for (const std::string_view header : headers) {
        auto at = bytes.find(header);
        for (int i = 0; i < max_attempts && at != std::string_view::npos; ++i) {
            if (std::string plain = inflated(bytes.substr(at)); !plain.empty())
                forms.push_back(std::move(plain));
            at = bytes.find(header, at + 1);
        }
    }
}

/// Whether the bytes before `at` give the length of a string, as pickle, MessagePack, Protocol
/// Buffers, CBOR, Avro, Ruby's Marshal and Java's serialization write it.
bool has_length_before(std::string_view bytes, std::size_t at, std::size_t size, bool is_exact) {
    if (at == 0) return false;
    const std::size_t prefix = static_cast<unsigned char>(bytes[at - 1]);
    if (prefix == size || (size < 32 && prefix == (0xA0U | size))) return true;
    if (at >= 4 && bytes.substr(at - 3, 3) == std::string_view("\0\0\0", 3))
        return static_cast<unsigned char>(bytes[at - 4]) == size;
    return !is_exact && (prefix == (0x60U | size) || prefix == 2 * size || prefix == size + 5);
}

/// Whether the key at `at` is a word of its own in text.
bool stands_alone(std::string_view text, std::size_t at, std::string_view key) {
    const std::size_t end = at + key.size();
    if ((at > 0 && sim::is_alphanumeric(text[at - 1])) ||
        (end < text.size() && sim::is_alphanumeric(text[end])))
        return false;
    if (!std::ranges::all_of(key, is_decimal)) return true;
    // A bare number is not the key where it is part of a date, a time, a decimal or an entry id.
    const auto joins = [&](std::size_t mark, std::size_t digit) {
        return std::string_view("-.:").contains(text[mark]) && is_decimal(text[digit]);
    };
    return !(at >= 2 && joins(at - 1, at - 2)) && !(end + 1 < text.size() && joins(end, end + 1));
}

bool has_word(std::string_view bytes, std::string_view key) {
    auto at = bytes.find(key);
    if (at == std::string_view::npos) return false;
    const bool binary = is_binary(bytes);
    for (; at != std::string_view::npos; at = bytes.find(key, at + 1)) {
        if (!binary) {
            if (stands_alone(bytes, at, key)) return true;
            continue;
        }
        const std::size_t end = at + key.size();
        const bool digit_follows = end < bytes.size() && is_decimal(bytes[end]);
        if (has_length_before(bytes, at, key.size(), digit_follows)) return true;
        // The next field may start with any byte. Very short keys occur in noise by chance.
        if (key.size() >= 3 && !digit_follows && (at == 0 || !sim::is_alphanumeric(bytes[at - 1])))
            return true;
    }
    return false;
}

}  // namespace

bool is_binary(std::string_view bytes) {
    int continuations = 0;
    for (const char c : bytes) {
        const auto byte = static_cast<unsigned char>(c);
        if (((byte & 0xC0U) == 0x80U) != (continuations > 0)) return true;
        if (byte < 0x20 && c != '\n' && c != '\r' && c != '\t' && c != '\x1b') return true;
        continuations = byte >= 0xF0   ? 3
                        : byte >= 0xE0 ? 2
                        : byte >= 0xC0 ? 1
                                       : std::max(continuations - 1, 0);
    }
    return false;
}

std::string base64_decoded(std::string_view text) {
    constexpr std::string_view alphabet =
        "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
    std::string bytes;
    std::uint32_t bits = 0;
    std::uint32_t count = 0;
    for (const char c : text) {
        const auto digit = alphabet.find(c == '-' ? '+' : c == '_' ? '/' : c);
        bits = bits << 6U | static_cast<std::uint32_t>(digit);
        count += 6;
        if (count < 8) continue;
        count -= 8;
        bytes += static_cast<char>(bits >> count & 0xFFU);
    }
    return bytes;
}

std::string hex_decoded(std::string_view text) {
    std::string bytes;
    for (std::size_t at = 0; at < text.size(); at += 2) {
        const auto byte = hex_byte(text.substr(at, 2));
        if (!byte) return {};
        bytes += *byte;
    }
    return bytes;
}

DecodedText::DecodedText(std::string_view bytes) : forms_{std::string(bytes)} {
    std::size_t total = 0;
    std::size_t next = 0;
    for (int depth = 0; depth < max_depth; ++depth)
        for (const std::size_t end = forms_.size(); next < end && total < max_decoded_bytes;
             ++next) {
            const std::string_view text = forms_[next];
            std::vector<std::string> more;
            if (text.contains('%')) more.push_back(percent_decoded(text));
            if (text.contains('\\')) more.push_back(unescaped(text));
            std::erase(more, text);
            // Runs of digits are broken by escapes, and are found again in the unescaped text.
            if (more.empty() || text.starts_with("\\x")) add_decoded_runs(text, "+/-_", more);
            add_inflated(text, more);
            for (std::string& form : more) {
                // Many tiny forms cost memory too.
                total += std::max<std::size_t>(form.size(), 32);
                forms_.push_back(std::move(form));
            }
        }
}

bool DecodedText::mentions(std::string_view key) const {
    if (std::ranges::any_of(forms_, [&](const std::string& form) { return has_word(form, key); }))
        return true;
    constexpr std::size_t uuid_size = 36;
    if (key.size() != uuid_size) return false;
    std::string digits(key);
    std::erase(digits, '-');
    const std::string binary = hex_decoded(digits);
    std::string upper(key);
    for (char& c : upper)
        if (c >= 'a' && c <= 'f') c = static_cast<char>(c - 'a' + 'A');
    return binary.size() == 16 && std::ranges::any_of(forms_, [&](const std::string& form) {
               return form.contains(binary) || has_word(form, upper);
           });
}

std::string percent_decoded(std::string_view text) {
    std::string plain;
    for (std::size_t at = 0; at < text.size(); ++at) {
        const auto byte = text[at] == '%' ? hex_byte(text.substr(at + 1, 2)) : std::nullopt;
        plain += byte.value_or(text[at]);
        if (byte) at += 2;
    }
    return plain;
}

std::string inflated(std::string_view bytes) {
    ::z_stream stream{};
    constexpr int gzip_or_zlib = MAX_WBITS + 32;
    if (inflateInit2(&stream, gzip_or_zlib) != Z_OK) return {};
    stream.next_in = reinterpret_cast<::Bytef*>(const_cast<char*>(bytes.data()));
    stream.avail_in = static_cast<::uInt>(bytes.size());
    std::string plain;
    std::array<char, 16'384> block{};
    int status = Z_OK;
    while (status == Z_OK && plain.size() < max_decoded_bytes) {
        stream.next_out = reinterpret_cast<::Bytef*>(block.data());
        stream.avail_out = block.size();
        status = ::inflate(&stream, Z_NO_FLUSH);
        plain.append(block.data(), block.size() - stream.avail_out);
    }
    ::inflateEnd(&stream);
    return status == Z_OK || status == Z_STREAM_END ? plain : std::string();
}

std::string with_placeholder(std::string text, std::string_view key) {
    for (auto at = text.find(key); at != std::string::npos; at = text.find(key, at + 1))
        if (stands_alone(text, at, key)) text.replace(at, key.size(), "{}");
    return text;
}

}  // namespace redeliver::tester
