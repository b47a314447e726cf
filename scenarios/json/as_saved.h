#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

/// Files as people write and save them, where that differs from JSON's grammar.
namespace redeliver::scenarios::json {

/// The same text, byte for byte, but for a blank where a comma is the last thing in a list or an
/// object.
std::string without_trailing_commas(std::string_view text);

/// With or without a byte order mark.
bool is_utf16(std::string_view text);

/// Why this is no JSON whatever it says: nothing is in it, or it is UTF-16.
std::optional<std::string> unreadable_as_a_whole(std::string_view text);

/// Something that is there because of how a file was made.
struct Cause {
    std::size_t at;    ///< Its first byte.
    std::string says;  ///< What was found, and what to do about it.
};

/// What lies behind the error that a parser found at this byte: another encoding than UTF-8, a
/// fence of Markdown, typographic quotation marks. Nothing when the JSON itself is wrong.
std::optional<Cause> cause_of_error(std::string_view text, std::size_t at);

}  // namespace redeliver::scenarios::json
