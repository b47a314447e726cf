#include "tester/compose/variables.h"

#include <algorithm>
#include <cctype>

#include <fmt/format.h>

#include "scenarios/json/printable.h"
#include "tester/topology/env_file.h"

namespace redeliver::tester::compose {
namespace {

constexpr int deepest_default = 32;
constexpr std::size_t most_expanded_bytes = 16U << 20;

/// Removes and returns the variable name with which the text starts. It may be empty.
std::string take_name(std::string_view& text) {
    if (text.empty() || std::isdigit(static_cast<unsigned char>(text.front())) != 0) return {};
    std::string name(text.substr(
        0,
        text.find_first_not_of("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_")));
    text.remove_prefix(name.size());
    return name;
}

bool take(std::string_view& text, std::string_view start) {
    if (!text.starts_with(start)) return false;
    text.remove_prefix(start.size());
    return true;
}

/// `A=b`, `A='b c'` and `A="b ${C}"` do, but not `A=b c` or `A=$(b)`.
bool line_suits_shell(std::string_view line) {
    const auto is_comment = [](std::string_view text) {
        const std::size_t first = text.find_first_not_of(" \t");
        return first == std::string_view::npos || text[first] == '#';
    };
    if (is_comment(line)) return true;
    take(line, "export ");
    if (take_name(line).empty() || !take(line, "=")) return false;
    if (take(line, "'")) return !line.empty() && line.find('\'') == line.size() - 1;
    for (std::string_view rest = line; rest.find('$') != std::string_view::npos;) {
        rest.remove_prefix(rest.find('$') + 1);
        take(rest, "{");
        if (take_name(rest).empty()) return false;
    }
    if (take(line, "\""))
        return line.ends_with('"') && line.find_first_of("\"\\`") == line.size() - 1;
    return is_comment(line.substr(std::min(line.find_first_of(" \t\"'\\`;&|<>()~"), line.size())));
}

bool has_bare_reference(std::string_view value) {
    for (std::size_t at = 0; at + 1 < value.size(); ++at)
        if (value[at] == '$' && value[at + 1] != '{') return true;
    return false;
}

/// Replaces the escapes of a value in double quotes, and leaves `\$` as `$$`.
std::string without_escapes(std::string_view value) {
    static const std::map<std::string_view, std::string_view> escapes = {
        {"\\n", "\n"}, {"\\r", "\r"}, {"\\t", "\t"}, {"\\\"", "\""}, {"\\\\", "\\"}, {"\\$", "$$"}};
    std::string plain;
    while (!value.empty()) {
        const auto escape = escapes.find(value.substr(0, 2));
        plain += escape == escapes.end() ? value.substr(0, 1) : escape->second;
        value.remove_prefix(escape == escapes.end() ? 1 : 2);
    }
    return plain;
}

}  // namespace

bool must_be_copied(std::string_view name) {
    static const std::set<std::string_view> names = {"PORT",
                                                     "PGHOST",
                                                     "PGPORT",
                                                     "PGUSER",
                                                     "PGDATABASE",
                                                     "MYSQL_HOST",
                                                     "MYSQL_PORT",
                                                     "MYSQL_TCP_PORT",
                                                     "MYSQL_USER",
                                                     "MYSQL_DATABASE",
                                                     "REDIS_HOST",
                                                     "REDIS_PORT",
                                                     "SMTP_HOST",
                                                     "SMTP_PORT",
                                                     "EMAIL_HOST",
                                                     "EMAIL_PORT",
                                                     "MAIL_HOST",
                                                     "MAIL_PORT",
                                                     "SPRING_MAIL_HOST",
                                                     "SPRING_MAIL_PORT",
                                                     "SPRING_RABBITMQ_HOST",
                                                     "SPRING_RABBITMQ_PORT"};
    return names.contains(name);
}

bool is_set_by_test(std::string_view name) {
    // The URLs of brokers are not listed, because redeliver's work as well as the user's.
    return must_be_copied(name) || name == "DATABASE_URL" || name == "MYSQL_URL" ||
           name == "MONGODB_URI";
}

EnvFile Variables::read_env_file(const Path& file) const {
    const std::string text = read_text(file);
    EnvFile result = {.path = file};
    // The sizes differ if the file has a byte order mark or CRLF.
    result.suits_shell = text.size() == std::filesystem::file_size(file) &&
                         std::ranges::all_of(fields_of(text, "\n"), line_suits_shell);
    Variables known = *this;
    for (const auto& [name, value, quote] : parse_env_file(text)) try {
            result.needs_compose |= quote != '\'' && has_bare_reference(value);
            result.values[name] =
                quote == '\''
                    ? value
                    : known.interpolate(quote == '"' ? without_escapes(value) : value, {file})
                          .value();
            known.dot_env_.values[name] = result.values[name];
        } catch (const scenarios::BadInput& error) {
            const auto above = std::ranges::count(text.substr(0, text.find(value)), '\n');
            throw scenarios::BadInput({file, static_cast<std::uint32_t>(above + 1)},
                                      error.message());
        }
    return result;
}

const std::string* Variables::find(const std::string& name) {
    is_dot_env_used_ |= dot_env_.values.contains(name);
    if (shell_.contains(name)) return &shell_.at(name);
    return dot_env_.values.contains(name) ? &dot_env_.values.at(name) : nullptr;
}

Text Variables::interpolate(std::string_view text, const scenarios::Place& place) {
    return take_text(text, {place});
}

/// In a default, it stops at the brace that closes the reference.
Text Variables::take_text(std::string_view& rest, const Level& level) {
    if (level.depth > deepest_default)
        throw scenarios::BadInput(
            level.place,
            fmt::format("found variables nested deeper than the {} levels that are allowed",
                        deepest_default));
    Text text;
    for (int open_braces = 0; !rest.empty();) {
        if (take(rest, "$$")) {
            text.append("$");
        } else if (take(rest, "${")) {
            text.append(take_braced(rest, level));
        } else if (take(rest, "$")) {
            const std::string name = take_name(rest);
            text.append(name.empty() ? Text("$") : plain_reference(name, level));
        } else {
            if (rest.front() == '{') ++open_braces;
            if (rest.front() == '}') --open_braces;
            if (open_braces < 0 && level.depth > 0) break;
            text.append(rest.substr(0, 1));
            rest.remove_prefix(1);
        }
    }
    return text;
}

Text Variables::take_braced(std::string_view& rest, const Level& level) {
    const std::string name = take_name(rest);
    const auto require = [&](bool is_right) {
        if (!is_right)
            throw scenarios::BadInput(
                level.place,
                "found a '${' that starts no variable, expected ${NAME}, ${NAME:-default}, "
                "${NAME:?error}, ${NAME:+text}, or $$ for a dollar sign");
    };
    require(!name.empty());
    if (take(rest, "}")) return plain_reference(name, level);
    const bool has_colon = take(rest, ":");
    const std::string_view sign = rest.substr(0, 1);
    require(take(rest, "-") || take(rest, "?") || take(rest, "+"));
    const std::string* const value = find(name);
    const bool is_set = value != nullptr && !(has_colon && value->empty());
    const bool uses_operand = is_set == (sign == "+");
    const Text operand =
        take_text(rest, {level.place, level.depth + 1, level.applies && uses_operand});
    require(take(rest, "}"));
    if (sign == "?" && !is_set && level.applies)
        throw scenarios::BadInput(
            level.place,
            fmt::format("found no value for {}, expected one in your shell or in .env{}{}", name,
                        operand.shown().empty() ? "" : ": ",
                        scenarios::printable(operand.shown(), 200)));
    // Shells agree about these characters in a default only if it has its own quotes.
    const bool needs_quotes = operand.escaped().find_first_of("'{}") != std::string::npos;
    const std::string suffix = fmt::format("{0}{1}{2}{3}{2}", has_colon ? ":" : "", sign,
                                           needs_quotes ? "\"" : "", operand.escaped());
    if (uses_operand) return refer(name, suffix, operand, level);
    return refer(name, suffix, is_set ? Text(*value) : Text(), level);
}

Text Variables::plain_reference(const std::string& name, const Level& level) {
    const std::string* const value = find(name);
    if (value == nullptr && level.applies) unset_.insert(name);
    return refer(name, "", value == nullptr ? Text() : Text(*value), level);
}

Text Variables::refer(const std::string& name, const std::string& suffix, const Text& result,
                      const Level& level) {
    expanded_bytes_ += result.value().size();
    if (expanded_bytes_ > most_expanded_bytes)
        throw scenarios::BadInput(
            level.place, "found variables that expand to more than the 16 MiB that are allowed");
    if (is_set_by_test(name)) {
        // As a reference, `${PORT:-3000}` would become 5000.
        if (must_be_copied(name) || find(name) == nullptr) return result;
        replaced_.insert(name);
    }
    return Text::reference(fmt::format("${{{}{}}}", name, suffix), result.value());
}

}  // namespace redeliver::tester::compose
