#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace redeliver::tester {

/// A mail, or one part of a mail or of a multipart form.
struct MimePart {
    /// Unfolded and decoded, by their names in lower case.
    std::multimap<std::string, std::string> headers = {};
    /// Without its transfer encoding.
    std::string body = {};
    /// Its body has become the parts that follow it.
    bool has_parts = false;

    /// Empty if there is none.
    std::string header(const std::string& name) const;
    /// `a.pdf` for `filename` in `Content-Disposition: attachment; filename="a.pdf"`.
    std::string parameter(const std::string& header_name, std::string_view name) const;
    /// In lower case: `text/plain`.
    std::string type() const;
    std::string file_name() const;
};

/// Converts a text from a character set other than ASCII and UTF-8, whose name is in lower case.
using CharsetConverter = std::string (*)(std::string text, const std::string& charset);

/// The message itself, and then all parts within it. What is malformed stays as it is.
/// With `to_utf8`, headers and the bodies of texts are converted.
/// Sources: RFC 2045, 2046, 2047 and 2231.
std::vector<MimePart> mime_parts(std::string_view message, CharsetConverter to_utf8 = nullptr);

/// All headers and bodies, in which to search for the key of a message.
std::string searchable_text(const std::vector<MimePart>& parts);

}  // namespace redeliver::tester
