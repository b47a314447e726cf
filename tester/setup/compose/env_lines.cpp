#include "tester/setup/compose/env_lines.h"

#include <algorithm>
#include <cctype>
#include <string_view>

#include "scenarios/json/bad_input.h"

namespace redeliver::tester::compose {
namespace {

std::string without_references(std::string_view value) {
    std::string text;
    for (const char c : value) text.append(c == '$' ? 2 : 1, c);
    return text;
}

/// Any other backslash stays.
std::string with_escapes_replaced(std::string_view value) {
    constexpr std::string_view letters = "abfnrtv\"\\";
    constexpr std::string_view meanings = "\a\b\f\n\r\t\v\"\\";
    std::string plain;
    for (std::size_t at = 0; at < value.size(); ++at) {
        const char next = value[at] == '\\' && at + 1 < value.size() ? value[at + 1] : '\0';
        const std::size_t known = letters.find(next);
        if (next == '$')
            plain += "$$";
        else
            plain += known == std::string_view::npos ? value[at] : meanings[known];
        if (next == '$' || known != std::string_view::npos) ++at;
    }
    return plain;
}

class EnvParser {
public:
    EnvParser(const Path& file, EnvFormat format) : file_(file), format_(format) {}

    std::vector<EnvLine> lines() {
        std::vector<EnvLine> all;
        for (skip(" \t\n"); !rest_.empty(); skip(" \t\n"))
            if (rest_.starts_with('#'))
                take(rest_.find('\n'));
            else
                all.push_back(format_ == EnvFormat::raw ? raw_line() : line());
        return all;
    }

private:
    std::string_view take(std::size_t size) {
        const std::string_view start = rest_.substr(0, size);
        rest_.remove_prefix(start.size());
        number_ += static_cast<std::uint32_t>(std::ranges::count(start, '\n'));
        return start;
    }

    void skip(std::string_view letters) { take(rest_.find_first_not_of(letters)); }

    static std::string_view without_end_blanks(std::string_view text) {
        return text.substr(0, text.find_last_not_of(" \t") + 1);
    }

    EnvLine named(std::string_view name) const {
        const auto is_allowed = [](unsigned char c) {
            return std::isalnum(c) != 0 || c > 127 ||
                   std::string_view("_.-[]").contains(static_cast<char>(c));
        };
        if (name.empty() || name.starts_with('-') || !std::ranges::all_of(name, is_allowed))
            throw scenarios::BadInput(
                {file_, number_},
                "found a line that names no variable, expected NAME=value or a comment");
        return {number_, std::string(name)};
    }

    EnvLine raw_line() {
        EnvLine result = named(take(rest_.find_first_of("=\n")));
        if (rest_.starts_with('='))
            result.value = without_references(take(rest_.find('\n')).substr(1));
        return result;
    }

    EnvLine line() {
        for (const std::string_view keyword : {"export ", "export\t"})
            if (rest_.starts_with(keyword)) take(keyword.size());
        skip(" \t");
        EnvLine result = named(without_end_blanks(take(rest_.find_first_of("=:\n"))));
        if (rest_.empty() || rest_.starts_with('\n')) return result;
        take(1);
        skip(" \t");
        if (rest_.starts_with('\'')) {
            result.value = without_references(quoted());
        } else if (rest_.starts_with('"')) {
            result.value = with_escapes_replaced(quoted());
        } else {
            const std::string_view value = take(rest_.find('\n'));
            result.value = without_end_blanks(value.substr(0, value.find(" #")));
        }
        return result;
    }

    /// It may span lines. Only the backslash before its own quote is removed.
    std::string quoted() {
        std::string value;
        for (std::size_t at = 1; at < rest_.size(); ++at) {
            if (rest_[at] == rest_.front()) {
                take(at + 1);
                return value;
            }
            if (rest_[at] == '\\' && at + 1 < rest_.size()) {
                ++at;
                if (rest_[at] != rest_.front()) value += '\\';
            }
            value += rest_[at];
        }
        throw scenarios::BadInput({file_, number_},
                                  "found a quote that is never closed, expected a second one");
    }

    const Path& file_;
    EnvFormat format_;
    std::string text_ = read_text(file_);
    std::string_view rest_ = text_;
    std::uint32_t number_ = 1;
};

}  // namespace

std::vector<EnvLine> read_env_lines(const Path& file, EnvFormat format) {
    return EnvParser(file, format).lines();
}

}  // namespace redeliver::tester::compose
