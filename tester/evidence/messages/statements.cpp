#include "tester/evidence/messages/statements.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <cstdint>
#include <set>
#include <vector>

#include "sim/ascii.h"

namespace redeliver::tester {
namespace {

using Tokens = std::vector<std::string>;

/// Bytes above ASCII are letters too.
bool is_of_name(char c) {
    return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_' || c == '.' || c == '$' ||
           (static_cast<unsigned char>(c) & 0x80U) != 0;
}

/// Behind the next `end`.
std::size_t behind(std::string_view sql, std::string_view end, std::size_t from) {
    const auto found = sql.find(end, from);
    return found == std::string_view::npos ? sql.size() : found + end.size();
}

/// `from` is inside a text in which a backslash escapes the next character.
std::size_t behind_escaped_text(std::string_view sql, std::size_t from) {
    for (std::size_t at = from; at < sql.size(); ++at) {
        if (sql[at] == '\\' || sql.substr(at).starts_with("''"))
            ++at;
        else if (sql[at] == '\'')
            return at + 1;
    }
    return sql.size();
}

/// `$$` or `$body$` if the text starts with that. `$1` is a parameter.
std::string_view dollar_quote_at(std::string_view text) {
    if (!text.starts_with('$') || text.size() < 2 ||
        std::isdigit(static_cast<unsigned char>(text[1])) != 0)
        return {};
    std::size_t end = 1;
    while (end < text.size() && (sim::is_alphanumeric(text[end]) || text[end] == '_')) ++end;
    return end < text.size() && text[end] == '$' ? text.substr(0, end + 1) : std::string_view();
}

/// Names and `signs`; no comments, and of texts only that they are there.
Tokens sql_tokens(std::string_view sql, std::string_view signs = "();") {
    Tokens tokens;
    // The parts of `"public"."paid"` are one name.
    const auto add_name = [&](std::string_view name) {
        const bool joins =
            !tokens.empty() && (tokens.back().ends_with('.') || name.starts_with('.'));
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
        } else if (rest.starts_with("E'") || rest.starts_with("e'")) {
            at = behind_escaped_text(sql, at + 2);
            tokens.emplace_back("'");
        } else if (const std::string_view tag = dollar_quote_at(rest); !tag.empty()) {
            at = behind(sql, tag, at + tag.size());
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
            // The next name is no part of `plans.*`.
            if (c == '*' && !tokens.empty() && tokens.back().ends_with('.'))
                tokens.back() += c;
            else if (signs.contains(c))
                tokens.emplace_back(1, c);
            ++at;
        }
    }
    return tokens;
}

/// The name behind a word, from `begin` on; with a blank in front of it.
std::string named_behind(const Tokens& tokens, std::size_t begin, std::string_view word) {
    for (std::size_t i = begin; i + 1 < tokens.size(); ++i) {
        if (sim::upper_case(tokens[i]) != word) continue;
        const std::size_t at = sim::upper_case(tokens[i + 1]) == "ONLY" ? i + 2 : i + 1;
        const bool is_name = at < tokens.size() && tokens[at] != "(" && tokens[at] != "'";
        return is_name ? " " + tokens[at] : "";
    }
    return "";
}

bool changes_rows(const std::string& verb) {
    return verb == "INSERT" || verb == "UPDATE" || verb == "DELETE" || verb == "MERGE";
}

enum class Weight : std::uint8_t { none, begins, prepares, reads, writes, ends };

struct Named {
    Weight weight = Weight::none;
    std::string name;
};

Named name_of_write(const Tokens& tokens, std::size_t at, const std::string& verb) {
    if (verb == "INSERT" || verb == "MERGE")
        return {Weight::writes, verb + named_behind(tokens, at, "INTO")};
    if (verb == "DELETE") return {Weight::writes, verb + named_behind(tokens, at, "FROM")};
    return {Weight::writes, verb + named_behind(tokens, at, "UPDATE")};
}

/// The first table that a query reads, also in a subquery or a WITH clause. `extract(epoch from
/// due)` names none.
std::string first_table(const Tokens& tokens) {
    std::vector<bool> is_query = {true};
    for (std::size_t i = 0; i < tokens.size(); ++i) {
        const std::string word = sim::upper_case(tokens[i]);
        if (word == "(") is_query.push_back(false);
        if (word == ")" && is_query.size() > 1) is_query.pop_back();
        if (word == "SELECT") is_query.back() = true;
        if (word != "FROM" || !is_query.back()) continue;
        if (std::string name = named_behind(tokens, i, word); !name.empty()) return name;
    }
    return "";
}

/// The statement without what stands in brackets. A subquery has its own SET and WHERE.
std::vector<std::size_t> outer_positions(const Tokens& tokens) {
    std::vector<std::size_t> positions;
    int depth = 0;
    for (std::size_t i = 0; i < tokens.size(); ++i) {
        depth -= tokens[i] == ")" ? 1 : 0;
        if (depth == 0) positions.push_back(i);
        depth += tokens[i] == "(" ? 1 : 0;
    }
    return positions;
}

/// A WITH clause often gathers details for a query that reads another table.
std::string main_table(const Tokens& tokens) {
    Tokens outer;
    for (const std::size_t i : outer_positions(tokens)) outer.push_back(tokens[i]);
    const std::string table = named_behind(outer, 0, "FROM");
    const auto select = std::ranges::find(outer, "SELECT", sim::upper_case);
    const bool is_real = !table.empty() && table != " )" &&
                         std::find(outer.begin(), select, table.substr(1)) == select;
    return is_real ? table : first_table(tokens);
}

/// Of one statement.
Named name_of_one(const Tokens& tokens) {
    // As in `(SELECT …) UNION (SELECT …)`.
    const auto start = std::ranges::find_if(tokens, [](const auto& each) { return each != "("; });
    if (start == tokens.end()) return {};
    if (start != tokens.begin()) return name_of_one({start, tokens.end()});
    const std::string verb = sim::upper_case(tokens.front());
    if (verb == "BEGIN" || verb == "START") return {Weight::begins, "BEGIN"};
    if (verb == "COMMIT" || verb == "END") return {Weight::ends, "COMMIT"};
    if (verb == "ROLLBACK" || verb == "ABORT") return {Weight::ends, "ROLLBACK"};
    if (verb == "SAVEPOINT" || verb == "RELEASE") return {Weight::begins, verb};
    // `SET statement_timeout = 100; INSERT ...` is named after its write.
    constexpr std::array preparations = {"DEALLOCATE", "DISCARD", "LISTEN", "LOCK",
                                         "RESET",      "SET",     "SHOW",   "USE"};
    if (std::ranges::count(preparations, verb) > 0) return {Weight::prepares, verb};
    if (verb == "WITH") {
        // Rows that are written may come from others that are read, and the other way round.
        for (std::size_t i = 1; i < tokens.size(); ++i) {
            const std::string word = sim::upper_case(tokens[i]);
            const std::string before = sim::upper_case(tokens[i - 1]);
            const bool is_lock = before == "FOR" || before == "KEY";
            if (is_lock) continue;
            if (changes_rows(word)) return name_of_write(tokens, i, word);
        }
        return {Weight::reads, "SELECT" + main_table(tokens)};
    }
    // Job libraries do their work in functions, as in `select finish_job($1)`.
    if (verb == "SELECT" && tokens.size() > 2 && tokens[1] != "(" && tokens[1] != "'" &&
        tokens[2] == "(" && std::ranges::count(tokens, "FROM", sim::upper_case) == 0)
        return {Weight::reads, "SELECT " + tokens[1]};
    if (verb == "SELECT") return {Weight::reads, verb + first_table(tokens)};
    if (changes_rows(verb)) return name_of_write(tokens, 0, verb);
    const bool has_name = verb == "COPY" || verb == "CALL" || verb == "EXECUTE";
    return {Weight::writes, verb + (has_name ? named_behind(tokens, 0, verb) : "")};
}

std::vector<Tokens> statements_in(Tokens tokens) {
    std::vector<Tokens> statements(1);
    for (std::string& token : tokens)
        if (token == ";")
            statements.emplace_back();
        else
            statements.back().push_back(std::move(token));
    return statements;
}

/// With these, a name before a bracket is a call.
constexpr std::string_view all_signs = "();,=<>+-*/|:%";

/// The words that come before a bracket and write nothing: keywords, types and functions.
bool only_computes(const std::string& name) {
    // clang-format off
    static const std::set<std::string, std::less<>> words = {
        "ALL", "AND", "ANY", "ARRAY", "AS", "BETWEEN", "BY", "CASE", "CAST", "CONFLICT", "DISTINCT",
        "DO", "ELSE", "EXCEPT", "EXISTS", "FILTER", "FROM", "GROUP", "HAVING", "ILIKE", "IN",
        "INDEX", "INSERT", "INTERSECT", "IS", "JOIN", "LATERAL", "LIKE", "LIMIT", "MATERIALIZED",
        "NOT", "OFFSET", "ON", "OR", "OVER", "RETURNING", "ROW", "SELECT", "SET", "SOME", "THEN",
        "UNION", "USING", "VALUES", "WHEN", "WHERE",
        "CHAR", "DECIMAL", "NUMERIC", "TIME", "TIMESTAMP", "TIMESTAMPTZ", "VARCHAR", "VARYING",
        "ABS", "AGE", "ARRAY_AGG", "ARRAY_APPEND", "ARRAY_LENGTH", "AVG", "BOOL_AND", "BOOL_OR",
        "CARDINALITY", "CEIL", "CLOCK_TIMESTAMP", "COALESCE", "CONCAT", "COUNT", "CURRENT_DATABASE",
        "CURRENT_SCHEMA", "CURRENT_SETTING", "CURRENT_TIMESTAMP", "DATABASE", "DATE", "DATE_ADD",
        "DATE_PART", "DATE_SUB", "DATE_TRUNC", "EXTRACT", "FLOOR", "FORMAT", "GEN_RANDOM_UUID",
        "GENERATE_SERIES", "GREATEST", "GROUP_CONCAT", "HASHTEXT", "IF", "IFNULL", "LAST_INSERT_ID",
        "LEAST", "LEFT", "LENGTH", "LOWER", "MAKE_INTERVAL", "MAX", "MD5", "MIN", "NOW", "NULLIF",
        "PG_BACKEND_PID", "PG_SLEEP", "RANDOM", "RANK", "REPLACE", "ROUND", "ROW_NUMBER",
        "ROW_TO_JSON", "STRING_AGG", "SUBSTRING", "SUM", "TIMEZONE", "TO_CHAR", "TO_JSON",
        "TO_JSONB", "TO_REGCLASS", "TO_REGTYPE", "TO_TIMESTAMP", "TRIM", "UNNEST", "UPPER",
        "UTC_TIMESTAMP", "VERSION",
        "BTRIM", "CHAR_LENGTH", "CONCAT_WS", "DECODE", "ENCODE", "INITCAP", "LPAD", "LTRIM", "MOD",
        "POSITION", "POWER", "REGEXP_REPLACE", "RIGHT", "RPAD", "RTRIM", "SPLIT_PART", "STRPOS",
        "SUBSTR", "TRUNC"};
    // clang-format on
    std::string word = sim::upper_case(name);
    if (constexpr std::string_view catalog = "PG_CATALOG."; word.starts_with(catalog))
        word.erase(0, catalog.size());
    return words.contains(word) || word.starts_with("JSON_") || word.starts_with("JSONB_");
}

/// The functions of a statement that may write.
std::vector<std::string> unknown_calls_in(const Tokens& tokens) {
    std::vector<std::string> names;
    for (std::size_t i = 1; i + 1 < tokens.size(); ++i) {
        if (tokens[i + 1] != "(" || !is_of_name(tokens[i].front()) || only_computes(tokens[i]))
            continue;
        // These come before a table and its columns.
        constexpr std::array introductions = {"AS", "COPY", "INTO", "RECURSIVE", "WITH", ")"};
        if (std::ranges::count(introductions, sim::upper_case(tokens[i - 1])) == 0)
            names.push_back(tokens[i]);
    }
    return names;
}

model::Access access_of_one(const Tokens& tokens) {
    using model::Access;
    const auto [weight, name] = name_of_one(tokens);
    const std::string verb = name.substr(0, name.find(' '));
    if (verb == "COMMIT") return Access::commits;
    if (changes_rows(verb) || verb == "COPY" || verb == "REPLACE" || verb == "TRUNCATE")
        return Access::writes;
    // A lock changes what other clients can do.
    if (verb == "LOCK" || (weight == Weight::writes && verb != "TABLE" && verb != "VALUES"))
        return Access::unknown;
    const bool makes_table = std::ranges::count(tokens, "INTO", sim::upper_case) > 0;
    return makes_table || !unknown_calls_in(tokens).empty() ? Access::unknown : Access::reads;
}

std::vector<Tokens> statements_with_signs(std::string_view sql) {
    Tokens tokens = sql_tokens(sql, all_signs);
    std::erase(tokens, "");
    return statements_in(std::move(tokens));
}

using Position = Tokens::const_iterator;

Position find_word(Position begin, Position end, std::string_view word) {
    return std::ranges::find(begin, end, word, sim::upper_case);
}

/// The names before `=`, `<` or `>`, up to the end of the clause that starts at `begin`.
std::vector<std::string> columns_of_clause(Position begin, Position end) {
    constexpr std::array next_clauses = {"FROM", "GROUP", "LIMIT", "ORDER", "RETURNING", "WHERE"};
    constexpr std::array comparisons = {"=", "<", ">", "IN", "IS"};
    const bool is_condition = begin != end && sim::upper_case(*begin) == "WHERE";
    std::vector<std::string> columns;
    int depth = 0;
    for (auto at = begin; end - at > 2; ++at) {
        const std::string& name = at[1];
        depth += name == "(" ? 1 : name == ")" ? -1 : 0;
        if (depth < 0 ||
            (depth == 0 && std::ranges::count(next_clauses, sim::upper_case(name)) > 0))
            break;
        const bool is_target = is_condition || (depth == 0 && (at == begin || *at == ","));
        if (is_target && std::isalpha(static_cast<unsigned char>(name.front())) != 0 &&
            sim::upper_case(name) != "NOT" &&
            std::ranges::count(comparisons, sim::upper_case(at[2])) > 0)
            columns.push_back(name.substr(name.rfind('.') + 1));
    }
    return columns;
}

}  // namespace

model::Access statement_access(std::string_view sql) {
    using model::Access;
    std::set<Access> all;
    for (const Tokens& statement : statements_with_signs(sql)) all.insert(access_of_one(statement));
    for (const Access access : {Access::commits, Access::unknown, Access::writes})
        if (all.contains(access)) return access;
    return Access::reads;
}

bool locks_rows(std::string_view sql) {
    const Tokens tokens = sql_tokens(sql);
    for (std::size_t i = 0; i < tokens.size(); ++i) {
        const std::string word = sim::upper_case(tokens[i]);
        // An upsert is taken for an insert.
        const bool is_upsert = i > 0 && (sim::upper_case(tokens[i - 1]) == "DO" ||
                                         (i > 1 && sim::upper_case(tokens[i - 2]) == "DUPLICATE"));
        if ((word == "UPDATE" && !is_upsert) || word == "DELETE") return true;
    }
    return false;
}

std::vector<std::string> words_outside_texts(std::string_view sql) { return sql_tokens(sql, ""); }

std::string statement_name(std::string_view sql) {
    Named heaviest;
    for (const Tokens& statement : statements_in(sql_tokens(sql)))
        if (Named named = name_of_one(statement); named.weight > heaviest.weight)
            heaviest = std::move(named);
    return heaviest.name;
}

std::vector<std::string> statement_columns(std::string_view sql) {
    Tokens tokens = sql_tokens(sql, all_signs);
    std::erase(tokens, "");
    const std::string name = statement_name(sql);
    const std::string verb = name.substr(0, name.find(' '));
    const auto end = tokens.cend();
    const auto start = find_word(tokens.cbegin(), end, verb);
    if (verb != "INSERT")
        return columns_of_clause(find_word(start, end, verb == "UPDATE" ? "SET" : "WHERE"), end);
    // INSERT INTO table ( column , column )
    if (end - start < 4 || start[3] != "(") return {};
    Tokens columns(start + 4, std::find(start + 4, end, ")"));
    std::erase(columns, ",");
    return columns;
}

bool is_query(std::string_view text) {
    const Tokens tokens = sql_tokens(text);
    if (tokens.size() < 2) return false;
    const std::string verb = sim::upper_case(tokens.front());
    return verb == "SELECT" || verb == "WITH" || verb == "TABLE" || verb == "VALUES";
}

}  // namespace redeliver::tester
