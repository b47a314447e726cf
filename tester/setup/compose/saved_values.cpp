#include "tester/setup/compose/saved_values.h"

#include <utility>

#include <fmt/format.h>

#include "tester/setup/given_secrets.h"

namespace redeliver::tester::compose {
namespace {

/// Escapes these letters as --env-file reads them between double quotes.
std::string env_escaped(std::string_view value, std::string_view letters = "\n\r\"\\$") {
    std::string text;
    for (const char c : value)
        if (!letters.contains(c))
            text += c;
        else
            text += {'\\', c == '\n' ? 'n' : c == '\r' ? 'r' : c};
    return text;
}

/// An unquoted value gets quotes, because it may start with one that a later line would close.
std::string repeated_line(const EnvVariable& variable) {
    const auto& [name, value, quote] = variable;
    return quote == 0 ? fmt::format("{}=\"{}\"\n", name, env_escaped(value, "\"\\"))
                      : fmt::format("{0}={1}{2}{1}\n", name, quote, value);
}

}  // namespace

SavedValues::SavedValues(const Values& copies, std::vector<EnvVariable> user_file)
    : user_file_(std::move(user_file)) {
    for (const auto& [name, value] : copies) lines_[name] = env_escaped(value);
    // No saved value is empty, so these entries only reserve the user's names.
    for (const EnvVariable& each : user_file_) lines_.emplace(each.name, "");
}

Text SavedValues::save(const std::string& name, const Text& value) {
    const std::string references =
        value.with_literals([](std::string_view, bool) { return Text(); }).shown();
    if (references == value.shown()) return value;
    // Only a shell expands `${A:+b}` and `${A:?b}`, and knows the folder of the command.
    if (references.find_first_of("+?") != std::string::npos || references.contains("${PWD}"))
        return value.with_literals(
            [&](std::string_view part, bool) { return save(name, Text(part)); });
    const Text line =
        value.with_literals([](std::string_view part, bool) { return Text(env_escaped(part)); });
    const std::string copy = add_copy(lines_, name, line.shown());
    if (!references.empty()) composed_.insert(copy);
    return Text::reference("${" + copy + "}", value.value());
}

void SavedValues::save_secrets(Options& options) {
    const Secrets secrets = secrets_in_commands(options);
    std::map<std::string, std::string> marks;
    for (const auto& [name, value] : secrets.by_name())
        marks[name] = mark_with_name(add_copy(lines_, name, env_escaped(value)));
    for (std::string* const command : all_commands_of(options))
        *command = with_secrets(secrets.masked(*command), marks);
}

std::string SavedValues::file_for(const std::string& worker_file) const {
    const auto lines_used_by = [&](const std::string& text, bool is_composed) {
        std::string lines;
        for (const auto& [name, value] : lines_)
            if (!value.empty() && composed_.contains(name) == is_composed &&
                (text.contains("${" + name + "}") || secret_names_in(text).contains(name)))
                lines += fmt::format("{}=\"{}\"\n", name, value);
        return lines;
    };
    const std::string composed = lines_used_by(worker_file, true);
    const std::string saved = lines_used_by(worker_file + composed, false) + composed;
    if (saved.empty()) return {};
    std::string text;
    for (const EnvVariable& each : user_file_) text += repeated_line(each);
    return text + saved;
}

}  // namespace redeliver::tester::compose
