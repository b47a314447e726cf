#include "tester/topology/env_file.h"

#include <algorithm>
#include <cstdlib>
#include <optional>

namespace redeliver::tester {
namespace {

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
        if (is_escaped) ++at;
        if (text[at] != '\r') value += is_escaped && text[at] == 'n' ? '\n' : text[at];
    }
    return {};
}

}  // namespace

std::vector<EnvVariable> parse_env_file(std::string_view text) {
    constexpr std::string_view name_letters =
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_";
    constexpr std::string_view keyword = "export ";
    std::vector<EnvVariable> variables;
    for (; !text.empty(); take_until(text, text.find('\n')), take_until(text, 1)) {
        skip_blanks(text);
        if (text.starts_with(keyword)) text.remove_prefix(keyword.size());
        skip_blanks(text);
        const std::string name(take_until(text, text.find_first_not_of(name_letters)));
        skip_blanks(text);
        if (name.empty() || !text.starts_with('=')) continue;
        text.remove_prefix(1);
        std::string_view plain = text.substr(0, text.find('\n'));
        plain = plain.substr(0, std::min(plain.find(" #"), plain.find("\t#")));
        skip_blanks(plain);
        plain = plain.substr(0, plain.find_last_not_of(" \t\r") + 1);
        skip_blanks(text);
        const bool is_literal = text.starts_with('\'');
        variables.push_back({name, take_quoted(text).value_or(std::string(plain)), is_literal});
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
    // The kernel refuses a longer variable.
    constexpr std::size_t longest_value = 131'072;
    for (auto [name, value, is_literal] : variables) {
        if (std::getenv(name.c_str()) != nullptr) continue;
        // An application that reads the file by itself expands these, but keeps what it inherits.
        for (std::size_t at = is_literal ? std::string::npos : value.find("${");
             at != std::string::npos && value.size() < longest_value; at = value.find("${", at)) {
            const std::size_t end = value.find('}', at);
            if (end == std::string::npos) break;
            const std::string inner = value.substr(at + 2, end - at - 2);
            const std::size_t mark = inner.find(":-");
            const char* const found = value_of(inner.substr(0, mark));
            std::string text = found == nullptr ? "" : found;
            if (text.empty() && mark != std::string::npos) text = inner.substr(mark + 2);
            value.replace(at, end + 1 - at, text);
            at += text.size();
        }
        added[name] = std::move(value);
    }
    environment.merge(added);
}

}  // namespace redeliver::tester
