#include "tester/world/servers/postgres_channels.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <charconv>
#include <optional>
#include <span>

#include "sim/ascii.h"

namespace redeliver::tester {
namespace {

bool has_folded(std::string_view text, std::string_view word) {
    return !std::ranges::search(text, word, {}, sim::lower_letter).empty();
}

bool is_identifier_byte(unsigned char c) { return std::isalnum(c) != 0 || c == '_' || c >= 0x80; }

/// Returns the opening mark and the content, and removes the quoted text from `sql`.
std::string take_quoted_token(std::string_view& sql, bool has_escapes) {
    std::string token(1, sql.front());
    std::size_t at = 1;
    for (; at + 1 < sql.size(); token += sql[at++]) {
        if (sql[at] == sql.front() && sql[at + 1] != sql.front()) break;
        if (sql[at] == sql.front() || (has_escapes && sql[at] == '\\')) ++at;
    }
    sql.remove_prefix(std::min(at + 1, sql.size()));
    return token;
}

/// Words in lower case, parameters, quoted texts and single marks. Dollar quotes are read as code.
std::vector<std::string> postgres_tokens(std::string_view sql) {
    std::vector<std::string> tokens = {";"};
    while (!sql.empty()) {
        const auto first = static_cast<unsigned char>(sql.front());
        if (sql.starts_with("--") || sql.starts_with("/*")) {
            const std::string_view end = first == '-' ? "\n" : "*/";
            sql.remove_prefix(std::min(sql.find(end), sql.size() - end.size()) + end.size());
        } else if (std::isspace(first) != 0) {
            sql.remove_prefix(1);
        } else if (first == '\'' || first == '"') {
            const bool has_escapes = first == '\'' && tokens.back() == "e";
            if (has_escapes) tokens.pop_back();
            tokens.push_back(take_quoted_token(sql, has_escapes));
        } else {
            const char* end = sql.begin() + 1;
            if (first == '$' || is_identifier_byte(first))
                end = std::find_if_not(end, sql.end(), is_identifier_byte);
            tokens.push_back(sim::lower_case(std::string_view(sql.begin(), end)));
            sql.remove_prefix(tokens.back().size());
        }
    }
    return tokens;
}

/// The first argument, if it is a constant or a parameter, with or without a cast.
std::optional<std::string> constant_channel(std::span<const std::string> arguments,
                                            const std::vector<std::string>& parameters) {
    if (arguments[arguments[1] == ":" ? 4 : 1] != ",") return {};
    const std::string& token = arguments[0];
    if (token.front() == '\'') return token.substr(1);
    std::size_t number = 0;
    if (token.front() == '$')
        std::from_chars(token.data() + 1, token.data() + token.size(), number);
    if (number == 0 || number > parameters.size()) return {};
    return parameters[number - 1];
}

/// The channel of `LISTEN name;` or `NOTIFY name, ...`. The tokens start just before the keyword.
std::optional<std::string> channel_of_command(std::span<const std::string> tokens) {
    constexpr std::array starts = {";", "begin", "then", "else", "loop"};
    if (std::ranges::count(starts, tokens[0]) == 0 || (tokens[3] != ";" && tokens[3] != ","))
        return {};
    return tokens[2].substr(tokens[2].front() == '"' ? 1 : 0);
}

}  // namespace

void PostgresChannels::add(std::string_view sql, const std::vector<std::string>& parameters) {
    if (!has_folded(sql, "notify") && !has_folded(sql, "listen")) return;
    constexpr std::size_t look_ahead = 7;
    constexpr std::size_t longest_name = 63;
    std::vector<std::string> tokens = postgres_tokens(sql);
    tokens.resize(tokens.size() + look_ahead, ";");
    for (std::span<const std::string> rest = tokens; rest.size() > look_ahead;
         rest = rest.subspan(1)) {
        const std::string& word = rest[1];
        // A migration defines functions and rules, and does not run them.
        constexpr std::array definitions = {"or", "function", "procedure", "rule"};
        if (word == "create" && std::ranges::count(definitions, rest[2]) > 0) return;
        std::optional<std::string> channel;
        if (word == "listen" || word == "notify") {
            channel = channel_of_command(rest);
        } else if ((word == "pg_notify" || word == "\"pg_notify") && rest[2] == "(") {
            channel = constant_channel(rest.subspan(3), parameters);
            has_computed |= !channel;
        } else if (word == "execute") {
            has_computed |= has_folded(rest[rest[2] == "format" ? 4 : 2], "'notify ");
        }
        if (channel && !channel->empty())
            (word == "listen" ? listened : notified).insert(channel->substr(0, longest_name));
    }
}

bool is_about_database(std::string_view sql) {
    if (!has_folded(sql, "database")) return false;
    const std::vector<std::string> tokens = postgres_tokens(sql);
    return std::ranges::adjacent_find(tokens, [](const std::string& verb, const std::string& noun) {
               return noun == "database" && (verb == "create" || verb == "drop" || verb == "alter");
           }) != tokens.end();
}

}  // namespace redeliver::tester
