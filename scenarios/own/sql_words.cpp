#include "scenarios/own/sql_words.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <stdexcept>

#include "scenarios/json/printable.h"
#include "sim/ascii.h"

namespace redeliver::own {

namespace {

bool begins_name(char letter) {
    return std::isalpha(static_cast<unsigned char>(letter)) != 0 || letter == '_';
}
bool is_digit(char letter) { return letter >= '0' && letter <= '9'; }
bool is_in_name(char letter) { return begins_name(letter) || is_digit(letter); }

/// Reads the quoted string or name that starts at `at`, and moves `at` past its closing quote. A
/// doubled quote inside stands for one quote.
std::string quoted(std::string_view sql, std::size_t& at) {
    const char quote = sql[at];
    std::string text;
    for (++at; at < sql.size(); ++at) {
        if (sql[at] == quote) {
            ++at;
            if (at >= sql.size() || sql[at] != quote) return text;
        }
        text += sql[at];
    }
    throw std::logic_error(
        fmt::format("SQL: a text without an end in \"{}\"", scenarios::printable(sql)));
}

}  // namespace

SqlWords::SqlWords(std::string_view sql) : sql_(sql) {
    read(sql);
    words_.push_back({Kind::end, {}, sql.size()});
}

void SqlWords::read(std::string_view sql) {
    std::size_t at = 0;
    const auto run_of = [&](auto belongs) {
        const std::size_t begin = at;
        while (at < sql.size() && belongs(sql[at])) ++at;
        return sql.substr(begin, at - begin);
    };
    while (at < sql.size()) {
        const std::size_t begin = at;
        const char letter = sql[at];
        if (std::isspace(static_cast<unsigned char>(letter)) != 0) {
            ++at;
        } else if (sql.substr(at, 2) == "--") {
            run_of([](char each) { return each != '\n'; });
        } else if (begins_name(letter)) {
            words_.push_back({Kind::word, sim::lower_case(run_of(is_in_name)), begin});
        } else if (is_digit(letter)) {
            words_.push_back({Kind::number, std::string(run_of(is_digit)), begin});
        } else if (letter == '\'') {
            words_.push_back({Kind::text, quoted(sql, at), begin});
        } else if (letter == '"') {
            words_.push_back({Kind::word, quoted(sql, at), begin});
        } else if (letter == '$' && at + 1 < sql.size() && is_digit(sql[at + 1])) {
            ++at;
            words_.push_back({Kind::parameter, std::string(run_of(is_digit)), begin});
        } else {
            constexpr std::string_view pairs[] = {"<>", "!=", "<=", ">=", "::"};
            const bool is_pair = std::ranges::find(pairs, sql.substr(at, 2)) != std::end(pairs);
            at += is_pair ? 2 : 1;
            words_.push_back({Kind::sign, std::string(sql.substr(begin, at - begin)), begin});
        }
    }
}

bool SqlWords::is_next(std::string_view word) const {
    return (next().kind == Kind::word || next().kind == Kind::sign) && next().text == word;
}

bool SqlWords::skip(std::initializer_list<std::string_view> words) {
    const std::size_t before = at_;
    for (const std::string_view word : words) {
        if (!is_next(word)) {
            at_ = before;
            return false;
        }
        take();
    }
    return true;
}

void SqlWords::expect(std::initializer_list<std::string_view> words) {
    for (const std::string_view word : words)
        if (!skip(word)) refuse(fmt::format("'{}'", word));
}

std::string SqlWords::name(std::string_view what) {
    if (next().kind != Kind::word) refuse(what);
    return take().text;
}

void SqlWords::refuse(const Word& found, std::string_view allowed) const {
    const std::string what = found.kind == Kind::end ? "the end" : fmt::format("'{}'", found.text);
    // A whole schema would bury the message, so a long text is cut down to the line of the mistake.
    constexpr std::size_t longest = 200;
    std::string_view shown = sql_;
    std::size_t start = 0;
    if (shown.size() > longest) {
        start = shown.substr(0, found.begin).rfind('\n') + 1;
        start = std::min(shown.find_first_not_of(" \t", start), found.begin);
        shown = shown.substr(start, shown.find('\n', found.begin) - start);
    }
    throw std::logic_error(fmt::format("SQL: found {} at character {} of \"{}\", allowed is {}",
                                       scenarios::printable(what), found.begin - start + 1,
                                       scenarios::printable(shown), allowed));
}

}  // namespace redeliver::own
