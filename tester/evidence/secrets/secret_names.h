#pragma once

#include <string>
#include <string_view>
#include <vector>

/// Recognises secrets by the names and the syntax around them.
namespace redeliver::tester {

struct FoundSecret {
    /// A part of the searched text.
    std::string_view value;
    /// What a variable for it would be called: `API_KEY`.
    std::string name;
    /// The word and the marks just before it in the text, as in `password=` and `ann:`.
    std::string_view lead = {};
};

/// In a program's data. `name` is that of the column or the header, if the text has one.
std::vector<FoundSecret> secrets_in_data(std::string_view name, std::string_view text);
/// In a command, which may also set variables and pass options such as `--token`.
std::vector<FoundSecret> secrets_in_command(std::string_view text);
/// The whole value, or parts of it, such as the password and the random segments of a URL.
std::vector<FoundSecret> secrets_in_variable(std::string_view name, std::string_view value);

/// Whether it is one word that no person would choose as a name.
bool looks_random(std::string_view text);
/// The segments of the path in a URL or in the target of an HTTP request.
std::vector<std::string_view> path_segments(std::string_view url);
/// `X_API_KEY` for `x-api-key`.
std::string variable_name(std::string_view name);

}  // namespace redeliver::tester
