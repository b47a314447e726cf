#include "tester/setup/compose/text.h"

#include <algorithm>
#include <cctype>
#include <utility>

namespace redeliver::tester::compose {
namespace {

bool is_among(char c, std::string_view letters) { return letters.contains(c); }

std::string single_quoted(std::string_view text) {
    const auto is_plain = [](char c) {
        return std::isalnum(static_cast<unsigned char>(c)) != 0 || is_among(c, "-_./=:,+@%");
    };
    if (!text.empty() && std::ranges::all_of(text, is_plain)) return std::string(text);
    std::string word = "'";
    for (; !text.empty(); text.remove_prefix(1)) {
        word += text.front();
        if (text.front() == '\'') word += "\\''";
        if (starts_placeholder(text)) word += "''";
    }
    return word + "'";
}

struct WordSplitter {
    bool is_compose;
    std::vector<Text> words = {};
    bool is_in_word = false;
    char quote = 0;

    Text& word() {
        if (!std::exchange(is_in_word, true)) words.emplace_back();
        return words.back();
    }

    bool starts_escape(std::string_view text) const {
        if (text.size() < 2 || text[0] != '\\') return false;
        return quote == 0 || (quote == '"' && (is_compose || is_among(text[1], "\"\\$`\n")));
    }

    void read(std::string_view text) {
        for (; !text.empty(); text.remove_prefix(1)) {
            const char c = text.front();
            if (starts_escape(text)) {
                text.remove_prefix(1);
                if (is_compose && is_among(text.front(), "nt"))
                    word().append(text.front() == 'n' ? "\n" : "\t");
                else if (text.front() != '\n')
                    word().append(text.substr(0, 1));
            } else if (quote == 0 && is_among(c, " \t\n")) {
                is_in_word = false;
            } else if (quote == 0 && is_among(c, "'\"")) {
                quote = c;
                word();  // Empty quotes are a word too.
            } else if (c == quote) {
                quote = 0;
            } else {
                word().append(text.substr(0, 1));
            }
        }
    }
};

}  // namespace

bool starts_placeholder(std::string_view text) {
    if (!text.starts_with('{')) return false;
    const std::size_t end = text.find_first_not_of("abcdefghijklmnopqrstuvwxyz_", 1);
    return end != std::string_view::npos && end > 1 && text[end] == '}';
}

Text Text::reference(std::string expression, std::string value) {
    // `${port-}` means the same as `${port}`, and holds no placeholder.
    if (starts_placeholder(std::string_view(expression).substr(1)))
        expression.insert(expression.size() - 1, "-");
    Text text;
    text.pieces_.push_back({std::move(value), std::move(expression)});
    return text;
}

Text& Text::append(std::string_view literal) {
    if (pieces_.empty() || !pieces_.back().expression.empty()) pieces_.emplace_back();
    pieces_.back().value += literal;
    return *this;
}

Text& Text::append(const Text& other) {
    for (const Piece& piece : other.pieces_)
        if (piece.expression.empty())
            append(piece.value);
        else
            pieces_.push_back(piece);
    return *this;
}

bool Text::is_literal() const {
    return std::ranges::all_of(pieces_,
                               [](const Piece& piece) { return piece.expression.empty(); });
}

bool Text::has_any_of(std::string_view letters) const {
    return std::ranges::any_of(pieces_, [&](const Piece& piece) {
        return piece.expression.empty() && piece.value.find_first_of(letters) != std::string::npos;
    });
}

std::string Text::value() const {
    std::string text;
    for (const Piece& piece : pieces_) text += piece.value;
    return text;
}

std::string Text::shown() const {
    std::string text;
    for (const Piece& piece : pieces_)
        text += piece.expression.empty() ? piece.value : piece.expression;
    return text;
}

std::string Text::word() const {
    if (is_literal()) return single_quoted(value());
    return is_word_list_ && pieces_.size() == 1 ? escaped() : '"' + escaped() + '"';
}

std::string Text::escaped() const {
    std::string text;
    for (const Piece& piece : pieces_) {
        text += piece.expression;
        if (!piece.expression.empty()) continue;
        for (std::string_view rest = piece.value; !rest.empty(); rest.remove_prefix(1)) {
            if (is_among(rest.front(), "\"\\$`")) text += '\\';
            text += rest.front();
            if (starts_placeholder(rest)) text += "\"\"";
        }
    }
    return text;
}

Text Text::with_literals(const std::function<Text(std::string_view, bool)>& change) const {
    Text result;
    result.is_word_list_ = is_word_list_;
    for (const Piece& piece : pieces_)
        if (piece.expression.empty())
            result.append(change(piece.value, &piece == &pieces_.front()));
        else
            result.pieces_.push_back(piece);
    return result;
}

std::optional<std::vector<Text>> Text::split(Escapes escapes) const {
    WordSplitter splitter = {escapes == Escapes::compose};
    for (const Piece& piece : pieces_) {
        if (piece.expression.empty()) {
            splitter.read(piece.value);
            continue;
        }
        Text& last = splitter.word();
        last.pieces_.push_back(piece);
        last.is_word_list_ =
            splitter.quote == 0 && (piece.value.empty() || is_among(' ', piece.value));
    }
    if (splitter.quote != 0) return {};
    return splitter.words;
}

}  // namespace redeliver::tester::compose
