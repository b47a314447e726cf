#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace redeliver::tester {

/// Bytes from a worker, in which the key of a message may be hidden by the common encodings:
/// percent-encoding, JSON escapes, base64, hexadecimal, gzip and zlib, also inside one another.
class DecodedText {
public:
    explicit DecodedText(std::string_view bytes);

    /// Whether any form has the key as a word: `paid:o-1` and `order_o-1` do, `o-17` does not. It
    /// also finds the key in binary formats such as pickle and MessagePack, and a UUID in binary.
    bool mentions(std::string_view key) const;

    /// The bytes themselves, and then what they decode to.
    const std::vector<std::string>& forms() const { return forms_; }

private:
    std::vector<std::string> forms_;
};

/// Whether the bytes have control characters, or bytes that are not UTF-8.
bool is_binary(std::string_view bytes);

/// `%23` becomes `#`.
std::string percent_decoded(std::string_view text);

/// Accepts both alphabets of RFC 4648, without padding.
std::string base64_decoded(std::string_view text);

/// Empty unless the whole text is hexadecimal.
std::string hex_decoded(std::string_view text);

/// What the gzip or zlib data at the start of `bytes` holds, up to 16 MiB. Empty for other data.
std::string inflated(std::string_view bytes);

/// The text with `{}` wherever it has the key as a word.
std::string with_placeholder(std::string text, std::string_view key);

}  // namespace redeliver::tester
