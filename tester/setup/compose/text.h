#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace redeliver::tester::compose {

/// redeliver replaces `{name}`, `{port}` and the like in a command. `Text` puts an empty pair of
/// quotes after such a brace, so that the user's text stays as it is.
bool starts_placeholder(std::string_view text);

/// A string that remembers which of its parts came from variables. Their values may be secret, so a
/// draft refers to the variables, and the shell of each service expands them.
class Text {
public:
    Text() = default;
    explicit Text(std::string_view literal) { append(literal); }
    /// `expression` is for the shell, such as `${TOKEN:-none}`, and `value` is its result today.
    static Text reference(std::string expression, std::string value);

    Text& append(std::string_view literal);
    Text& append(const Text& other);

    bool is_literal() const;
    /// Whether one of the letters is in a literal part.
    bool has_any_of(std::string_view letters) const;
    /// With today's values of the variables.
    std::string value() const;
    /// With the references in place of their values, for messages.
    std::string shown() const;
    /// One word for a POSIX shell, in which only the references are expanded.
    std::string word() const;
    /// The same, to stand inside double quotes.
    std::string escaped() const;
    /// Replaces each literal part. `is_start` is false behind a reference.
    Text with_literals(const std::function<Text(std::string_view, bool is_start)>& change) const;

    /// Unlike a shell, Compose removes every backslash in double quotes, and knows `\n` and `\t`.
    enum class Escapes : std::uint8_t { shell, compose };
    /// Splits a command at blanks outside quotes. Nothing if a quote is open.
    std::optional<std::vector<Text>> split(Escapes escapes) const;

private:
    struct Piece {
        std::string value;
        std::string expression = {};  ///< Empty for literal text.
    };

    std::vector<Piece> pieces_;
    /// As in `celery worker ${FLAGS}`, the value is no word or several.
    bool is_word_list_ = false;
};

}  // namespace redeliver::tester::compose
