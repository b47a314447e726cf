#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

/// Handles the ways in which hand-written files depart from strict JSON: trailing commas, wrong
/// encodings and text pasted from elsewhere.
namespace redeliver::scenarios::json {

/// Replaces each trailing comma in a list or an object with a space. All byte offsets stay the
/// same.
std::string without_trailing_commas(std::string_view text);

/// Whether the text looks like UTF-16, with or without a byte order mark.
bool is_utf16(std::string_view text);

/// Returns an error message if the file is empty or in UTF-16, so that parsing it is pointless.
std::optional<std::string> unreadable_as_a_whole(std::string_view text);

/// The cause of a parse error that comes from how the file was saved or pasted.
struct Cause {
    std::size_t at;    ///< Offset of the first offending byte.
    std::string says;  ///< What was found, and what to do about it.
};

/// Explains the parse error at byte `at`, if its cause is an encoding other than UTF-8, a Markdown
/// code fence, or typographic or single quotes. Returns nothing for any other cause.
std::optional<Cause> cause_of_error(std::string_view text, std::size_t at);

}  // namespace redeliver::scenarios::json
