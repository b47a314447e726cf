#include "tester/setup/env_file.h"

#include <algorithm>
#include <cstdlib>
#include <functional>
#include <optional>

namespace redeliver::tester {
namespace {

constexpr std::string_view env_name_letters =
    "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_";

/// Removes and returns the start of the text, which may be all of it.
std::string_view take_until(std::string_view& text, std::size_t end) {
    const std::string_view start = text.substr(0, end);
    text.remove_prefix(start.size());
    return start;
}

void skip_blanks(std::string_view& text) { take_until(text, text.find_first_not_of(" \t")); }

/// It may span lines. Nothing if the text starts with no quote, or that is not closed.
std::optional<std::string> take_quoted(std::string_view& text) {
    if (!text.starts_with('"') && !text.starts_with('\'')) return {};
    std::string value;
    for (std::size_t at = 1; at < text.size(); ++at) {
        if (text[at] == text.front()) {
            text.remove_prefix(at + 1);
            return value;
        }
        const bool is_escaped = text.front() == '"' && text[at] == '\\' && at + 1 < text.size();
        if (is_escaped) value += text[at++];
        if (text[at] != '\r') value += text[at];
    }
    return {};
}

/// Replaces the escapes and references in a value, and leaves what it does not know as written. An
/// application that reads the file by itself cannot repair a value, because it keeps what it
/// inherits.
struct EnvExpansion {
    /// Returns null for a variable that is not set.
    std::function<const char*(const std::string&)> value_of;
    bool has_escapes = false;

    std::string of(std::string_view text, int levels_left = 32) const {
        // The kernel refuses a longer variable.
        constexpr std::size_t longest_value = 131'072;
        std::string value;
        while (!text.empty() && value.size() < longest_value)
            if (has_escapes && text.starts_with('\\'))
                value += of_escape(take_until(text, 2));
            else if (levels_left > 0 && text.starts_with("${"))
                value += take_reference(text, levels_left - 1);
            else
                value += take_until(text, 1);
        return value.append(text);
    }

    static std::string_view of_escape(std::string_view escape) {
        constexpr std::string_view letters = "nrt\"'\\$";
        constexpr std::string_view meanings = "\n\r\t\"'\\$";
        const std::size_t found = letters.find(escape.back());
        return found == std::string_view::npos ? escape : meanings.substr(found, 1);
    }

    /// `${NAME}`, `${NAME:-default}` or `${NAME-default}`. A default may hold references too.
    std::string take_reference(std::string_view& text, int levels_left) const {
        std::size_t size = 2;
        int open = 1;
        for (; open > 0 && size < text.size(); ++size)
            open += text.substr(size, 2) == "${" ? 1 : text[size] == '}' ? -1 : 0;
        const std::string_view whole = take_until(text, size);
        if (open > 0) return of(whole, 0);
        std::string_view rest = whole.substr(2, size - 3);
        const char* const found =
            value_of(std::string(take_until(rest, rest.find_first_not_of(env_name_letters))));
        if (rest.empty()) return found ? found : "";
        if (rest.starts_with('-')) return found ? found : of(rest.substr(1), levels_left);
        if (rest.starts_with(":-"))
            return found && *found != '\0' ? found : of(rest.substr(2), levels_left);
        return of(whole, 0);
    }
};

}  // namespace

std::vector<EnvVariable> parse_env_file(std::string_view text) {
    constexpr std::string_view keyword = "export ";
    std::vector<EnvVariable> variables;
    for (; !text.empty(); take_until(text, text.find('\n')), take_until(text, 1)) {
        skip_blanks(text);
        if (text.starts_with(keyword)) text.remove_prefix(keyword.size());
        skip_blanks(text);
        const std::string name(take_until(text, text.find_first_not_of(env_name_letters)));
        skip_blanks(text);
        if (name.empty() || !text.starts_with('=')) continue;
        text.remove_prefix(1);
        std::string_view plain = text.substr(0, text.find('\n'));
        plain = plain.substr(0, std::min(plain.find(" #"), plain.find("\t#")));
        skip_blanks(plain);
        plain = plain.substr(0, plain.find_last_not_of(" \t\r") + 1);
        skip_blanks(text);
        const std::string_view start = text;
        const std::optional<std::string> quoted = take_quoted(text);
        variables.push_back(
            {name, quoted.value_or(std::string(plain)), quoted ? start.front() : '\0'});
    }
    return variables;
}

void add_unset_variables(const std::vector<EnvVariable>& variables,
                         std::map<std::string, std::string>& environment) {
    std::map<std::string, std::string> added;
    const auto value_of = [&](const std::string& name) -> const char* {
        if (environment.contains(name)) return environment.at(name).c_str();
        return added.contains(name) ? added.at(name).c_str() : std::getenv(name.c_str());
    };
    for (const auto& [name, value, quote] : variables)
        if (std::getenv(name.c_str()) == nullptr)
            added[name] = quote == '\'' ? value : EnvExpansion{value_of, quote == '"'}.of(value);
    environment.merge(added);
}

}  // namespace redeliver::tester
