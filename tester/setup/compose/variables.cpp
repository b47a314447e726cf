#include "tester/setup/compose/variables.h"

#include <algorithm>
#include <cctype>

#include <fmt/format.h>

#include "scenarios/json/printable.h"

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

/// A host, port, user or database name that a test sets for each service, so that a reference would
/// get redeliver's value. A draft copies those, but never a URL.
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

}  // namespace

std::string add_copy(Values& copies, const std::string& name, const std::string& value) {
    std::string plain = name;
    std::ranges::replace_if(
        plain, [](unsigned char c) { return std::isalnum(c) == 0; }, '_');
    // The name keeps its end, by which the evidence knows a password.
    std::string copy = "ENV_" + plain;
    for (int number = 2; copies.emplace(copy, value).first->second != value; ++number)
        copy = fmt::format("ENV{}_{}", number, plain);
    return copy;
}

void Variables::read_dot_env(const std::vector<Path>& files) {
    Values values;
    for (const Path& file : files) read_env_file(file, EnvFormat::compose, {}, values);
    dot_env_.merge(values);
}

void Variables::read_env_file(const Path& file, EnvFormat format, const Values& own,
                              Values& values) const {
    Values outer = shell_;
    outer.insert(dot_env_.begin(), dot_env_.end());
    outer.insert(own.begin(), own.end());
    Variables known(outer);
    known.shell_.insert(values.begin(), values.end());
    known.shared_->expanded_bytes = shared_->expanded_bytes;
    for (const EnvLine& line : read_env_lines(file, format)) {
        if (!line.value && !outer.contains(line.name)) continue;
        values[line.name] = line.value ? known.interpolate(*line.value, {file, line.number}).value()
                                       : outer.at(line.name);
        if (!outer.contains(line.name)) known.shell_[line.name] = values[line.name];
    }
    shared_->expanded_bytes = known.shared_->expanded_bytes;
    shared_->unset.merge(known.shared_->unset);
}

const std::string* Variables::find(const std::string& name) const {
    if (shell_.contains(name)) return &shell_.at(name);
    return dot_env_.contains(name) ? &dot_env_.at(name) : nullptr;
}

std::optional<Text> Variables::inherited(const std::string& name) {
    const std::string* const value = find(name);
    if (value == nullptr) return {};
    std::string_view rest = name;
    // A shell cannot refer to a name such as `shop.currency`.
    return take_name(rest) == name ? plain_reference(name, {{}}) : copy_of(name, *value);
}

Text Variables::copy_of(const std::string& name, const std::string& value) {
    if (value.empty()) return Text(value);
    return Text::reference("${" + add_copy(shared_->copies, name, value) + "}", value);
}

Text Variables::with_copies(const std::string& name, const Text& text) {
    return text.with_literals(
        [&](std::string_view part, bool) { return copy_of(name, std::string(part)); });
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
    const std::string modifier = fmt::format("{}{}", has_colon ? ":" : "", sign);
    if (uses_operand) return refer(name, modifier, operand, operand, level);
    return refer(name, modifier, operand, is_set ? Text(*value) : Text(), level);
}

Text Variables::plain_reference(const std::string& name, const Level& level) {
    const std::string* const value = find(name);
    if (value == nullptr && level.applies) shared_->unset.insert(name);
    return refer(name, "", {}, value == nullptr ? Text() : Text(*value), level);
}

Text Variables::refer(const std::string& name, const std::string& modifier, const Text& operand,
                      const Text& result, const Level& level) {
    shared_->expanded_bytes += result.value().size();
    if (shared_->expanded_bytes > most_expanded_bytes)
        throw scenarios::BadInput(
            level.place, "found variables that expand to more than the 16 MiB that are allowed");
    // The shell of a test need not have the project's name, which is no secret.
    if (name == project_name_variable) return result;
    if (!shell_.contains(name) && dot_env_.contains(name)) return with_copies(name, result);
    if (is_set_by_test(name)) {
        // As a reference, `${PORT:-3000}` would become 5000.
        if (must_be_copied(name) || find(name) == nullptr) return with_copies(name, result);
        shared_->replaced.insert(name);
    }
    // The operand of `?` is a message. Shells agree about these characters in it only if it has its
    // own quotes.
    const Text shown = modifier.ends_with('?') ? operand : with_copies(name, operand);
    const std::string_view quote = shown.has_any_of("'{}") ? "\"" : "";
    return Text::reference(
        fmt::format("${{{0}{1}{2}{3}{2}}}", name, modifier, quote, shown.escaped()),
        result.value());
}

}  // namespace redeliver::tester::compose
