#pragma once

#include <cstdint>
#include <initializer_list>
#include <string>
#include <string_view>
#include <vector>

namespace redeliver::own {

/// A tokenizer for SQL. Keywords and unquoted names are folded to lower case, as in PostgreSQL.
class SqlWords {
public:
    enum class Kind : std::uint8_t { word, number, text, parameter, sign, end };

    struct Word {
        Kind kind = Kind::end;
        std::string text;       ///< Without the quotes of a string, or the `$` of a parameter.
        std::size_t begin = 0;  ///< The token's offset in the SQL.
    };

    /// Throws std::logic_error if a quote is not closed.
    explicit SqlWords(std::string_view sql);

    const Word& next() const { return words_[at_]; }
    const Word& after_next() const { return words_[next().kind == Kind::end ? at_ : at_ + 1]; }
    bool is_next(std::string_view word) const;
    /// Consumes and returns the next token. At the end, it keeps returning the `end` token.
    Word take() { return words_[next().kind == Kind::end ? at_ : at_++]; }

    /// Consumes these tokens and returns true if all of them come next. Otherwise consumes nothing.
    bool skip(std::initializer_list<std::string_view> words);
    bool skip(std::string_view word) { return skip({word}); }
    void expect(std::initializer_list<std::string_view> words);
    void expect(std::string_view word) { expect({word}); }
    /// Consumes the name of a table or a column. `what` describes the expected name in the error.
    std::string name(std::string_view what);

    /// Throws a std::logic_error that shows the token found and says what is `allowed` there.
    [[noreturn]] void refuse(std::string_view allowed) const { refuse(next(), allowed); }
    [[noreturn]] void refuse(const Word& found, std::string_view allowed) const;

private:
    void read(std::string_view sql);

    std::string sql_;
    std::vector<Word> words_;
    std::size_t at_ = 0;
};

}  // namespace redeliver::own
