#include "tester/messages/statements.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <cstdint>
#include <vector>

namespace redeliver::tester {
namespace {

using Tokens = std::vector<std::string>;

/// Bytes above ASCII are letters too.
bool is_of_name(char c) {
    return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_' || c == '.' || c == '$' ||
           (static_cast<unsigned char>(c) & 0x80U) != 0;
}

std::string in_capitals(std::string text) {
    std::ranges::transform(text, text.begin(),
                           [](unsigned char c) { return static_cast<char>(std::toupper(c)); });
    return text;
}

/// Behind the next `end`.
std::size_t behind(std::string_view sql, std::string_view end, std::size_t from) {
    const auto found = sql.find(end, from);
    return found == std::string_view::npos ? sql.size() : found + end.size();
}

/// Names, brackets and semicolons; no comments, and of texts only that they are there.
Tokens tokens_of(std::string_view sql, Naming naming) {
    Tokens tokens;
    // The parts of `"public"."paid"` are one name.
    const auto add_name = [&](std::string_view name) {
        const bool joins = naming == Naming::current && !tokens.empty() &&
                           (tokens.back().ends_with('.') || name.starts_with('.'));
        (joins ? tokens.back() : tokens.emplace_back()) += name;
    };
    for (std::size_t at = 0; at < sql.size();) {
        const char c = sql[at];
        const std::string_view rest = sql.substr(at);
        if (rest.starts_with("--")) {
            at = behind(sql, "\n", at);
        } else if (rest.starts_with("/*")) {
            at = behind(sql, "*/", at + 2);
        } else if (c == '\'') {
            at = behind(sql, "'", at + 1);
            tokens.emplace_back("'");
        } else if (rest.starts_with("$$")) {
            at = behind(sql, "$$", at + 2);
            tokens.emplace_back("'");
        } else if (c == '"') {
            const std::size_t end = behind(sql, "\"", at + 1);
            add_name(sql.substr(at + 1, std::max(end - at, std::size_t{2}) - 2));
            at = end;
        } else if (is_of_name(c)) {
            const std::size_t begin = at;
            while (at < sql.size() && is_of_name(sql[at])) ++at;
            add_name(sql.substr(begin, at - begin));
        } else {
            if (c == '(' || c == ')' || c == ';') tokens.emplace_back(1, c);
            ++at;
        }
    }
    return tokens;
}

/// The name behind a word, from `begin` on; with a blank in front of it.
std::string named_behind(const Tokens& tokens, std::size_t begin, std::string_view word) {
    for (std::size_t i = begin; i + 1 < tokens.size(); ++i) {
        if (in_capitals(tokens[i]) != word) continue;
        const std::size_t at = in_capitals(tokens[i + 1]) == "ONLY" ? i + 2 : i + 1;
        const bool is_name = at < tokens.size() && tokens[at] != "(" && tokens[at] != "'";
        return is_name ? " " + tokens[at] : "";
    }
    return "";
}

enum class Weight : std::uint8_t { none, begins, prepares, reads, writes, ends };

struct Named {
    Weight weight = Weight::none;
    std::string name;
};

Named read_or_write(const Tokens& tokens, std::size_t at, const std::string& verb) {
    if (verb == "INSERT" || verb == "MERGE")
        return {Weight::writes, verb + named_behind(tokens, at, "INTO")};
    if (verb == "DELETE") return {Weight::writes, verb + named_behind(tokens, at, "FROM")};
    if (verb == "UPDATE") return {Weight::writes, verb + named_behind(tokens, at, "UPDATE")};
    return {Weight::reads, verb + named_behind(tokens, at, "FROM")};
}

/// Of one statement.
Named name_of_one(const Tokens& tokens, Naming naming) {
    if (tokens.empty()) return {};
    const std::string verb = in_capitals(tokens.front());
    if (verb == "BEGIN" || verb == "START") return {Weight::begins, "BEGIN"};
    if (verb == "COMMIT" || verb == "END") return {Weight::ends, "COMMIT"};
    if (verb == "ROLLBACK" || verb == "ABORT") return {Weight::ends, "ROLLBACK"};
    if (verb == "SAVEPOINT" || verb == "RELEASE") return {Weight::begins, verb};
    // `SET statement_timeout = 100; INSERT ...` is named after its write.
    constexpr std::array preparations = {"DEALLOCATE", "DISCARD", "LISTEN", "LOCK",
                                         "RESET",      "SET",     "SHOW",   "USE"};
    if (naming == Naming::current && std::ranges::count(preparations, verb) > 0)
        return {Weight::prepares, verb};
    if (verb == "WITH") {
        // Rows that are written may come from others that are read, and the other way round.
        for (std::size_t i = 1; i < tokens.size(); ++i) {
            const std::string word = in_capitals(tokens[i]);
            const std::string before = in_capitals(tokens[i - 1]);
            const bool locks_rows = before == "FOR" || before == "KEY";
            if (locks_rows && naming == Naming::current) continue;
            if (word == "INSERT" || word == "UPDATE" || word == "DELETE" || word == "MERGE")
                return read_or_write(tokens, i, word);
        }
        return {Weight::reads, "SELECT"};
    }
    // Job libraries do their work in functions, as in `select finish_job($1)`.
    if (verb == "SELECT" && naming == Naming::current && tokens.size() > 2 && tokens[1] != "(" &&
        tokens[1] != "'" && tokens[2] == "(" &&
        std::ranges::count(tokens, "FROM", in_capitals) == 0)
        return {Weight::reads, "SELECT " + tokens[1]};
    if (verb == "SELECT" || verb == "INSERT" || verb == "UPDATE" || verb == "DELETE" ||
        verb == "MERGE")
        return read_or_write(tokens, 0, verb);
    const bool has_name = verb == "COPY" || verb == "CALL" || verb == "EXECUTE";
    return {Weight::writes, verb + (has_name ? named_behind(tokens, 0, verb) : "")};
}

}  // namespace

std::string statement_name(std::string_view sql, Naming naming) {
    Named heaviest;
    Tokens statement;
    Tokens tokens = tokens_of(sql, naming);
    tokens.emplace_back(";");
    for (std::string& token : tokens) {
        if (token != ";") {
            statement.push_back(std::move(token));
            continue;
        }
        Named named = name_of_one(statement, naming);
        if (named.weight > heaviest.weight) heaviest = std::move(named);
        statement.clear();
    }
    return heaviest.name;
}

bool is_query(std::string_view text) {
    const Tokens tokens = tokens_of(text, Naming::current);
    if (tokens.size() < 2) return false;
    const std::string verb = in_capitals(tokens.front());
    return verb == "SELECT" || verb == "WITH" || verb == "TABLE" || verb == "VALUES";
}

}  // namespace redeliver::tester
