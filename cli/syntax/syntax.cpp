#include "cli/syntax/syntax.h"

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <filesystem>
#include <functional>

#include "cli/io/errors.h"
#include "cli/syntax/program.h"
#include "scenarios/json/nearest.h"
#include "scenarios/story/system_kind.h"

namespace redeliver::cli {

namespace {

/// Adds an option that calls `take` once, with all of its values. This avoids CLI11's template for
/// binding variables, which supports every type and is slow to compile.
CLI::Option& add(CLI::App& command, const char* name, const char* placeholder, const char* says,
                 const std::function<void(const std::vector<std::string>&)>& take) {
    const auto take_all = [take](const std::vector<std::string>& typed) {
        take(typed);
        return true;
    };
    return *command.add_option(name, take_all, says)->type_name(placeholder);
}

std::string extras_text(const CLI::App& command) {
    const std::vector<std::string> extras = command.remaining();
    const std::string found = extras.empty() ? "" : extras.front();
    std::vector<std::string> names;
    for (const CLI::Option* const option : command.get_options())
        if (!option->get_positional()) names.push_back("--" + option->get_lnames().front());
    const std::vector<std::string_view> valid(names.begin(), names.end());
    return fmt::format("found '{}'{}", found, scenarios::json::advice(found, valid));
}

[[noreturn]] void refuse(const CLI::App& program, const CLI::ParseError& error) {
    const auto used = program.get_subcommands();
    const std::string command = used.empty() ? "" : " " + used.front()->get_name();
    std::string message = error.what();
    if (dynamic_cast<const CLI::ExtrasError*>(&error) != nullptr)
        message = extras_text(used.empty() ? program : *used.front());
    std::ranges::replace(message, '\n', ' ');
    throw UsageError(fmt::format("{} (see {}{} --help)", message, program_name(), command));
}

OptionInfo option_info(const CLI::App& command, const CLI::Option& option) {
    OptionInfo info{.name = option.get_name(),
                    .placeholder = option.get_expected_max() == 0 ? "" : option.get_type_name(),
                    .description = option.get_description(),
                    .group = option.get_group(),
                    .is_required = option.get_required(),
                    .is_repeatable = option.get_expected_max() > 1,
                    .delimiter = option.get_delimiter()};
    // CLI11 orders these two sets by address, which can differ from run to run.
    for (const CLI::Option* const other : command.get_options()) {
        if (std::ranges::count(option.get_needs(), other) > 0)
            info.needs.push_back(other->get_name());
        if (std::ranges::count(option.get_excludes(), other) > 0)
            info.excludes.push_back(other->get_name());
    }
    return info;
}

CommandInfo command_info(const CLI::App& command) {
    CommandInfo info{.name = command.get_name(),
                     .summary = command.get_description(),
                     .group = command.get_group(),
                     .details = command.get_footer()};
    for (const CLI::Option* const option : command.get_options())
        if (option != command.get_help_ptr())
            (option->get_positional() ? info.arguments : info.options)
                .push_back(option_info(command, *option));
    return info;
}

}  // namespace

Option Option::required() const {
    option_->required();
    return *this;
}

Option Option::excludes(Option other) const {
    option_->excludes(other.option_);
    return *this;
}

Option Option::needs(Option other) const {
    option_->needs(other.option_);
    return *this;
}

Option Option::in_group(const char* heading) const {
    option_->group(heading);
    return *this;
}

Option Option::separated_by(char delimiter) const {
    option_->delimiter(delimiter);
    return *this;
}

Option Syntax::flag(const char* name, bool& given, const char* says) const {
    return Option(*command_->add_flag(name, given, says));
}

Option Syntax::option(const char* name, const char* placeholder, std::string& text,
                      const char* says) const {
    return Option(add(*command_, name, placeholder, says,
                      [&text](const std::vector<std::string>& typed) { text = typed.front(); }));
}

Option Syntax::option(const char* name, const char* placeholder, std::optional<std::string>& text,
                      const char* says) const {
    return Option(add(*command_, name, placeholder, says,
                      [&text](const std::vector<std::string>& typed) { text = typed.front(); }));
}

Option Syntax::option(const char* name, const char* placeholder, std::vector<std::string>& texts,
                      const char* says) const {
    const bool is_argument =
        name[0] != '-';  // An argument takes many words. An option takes one per use.
    return Option(*add(*command_, name, placeholder, says,
                       [&texts](const std::vector<std::string>& typed) { texts = typed; })
                       .expected(CLI::detail::expected_max_vector_size)
                       ->allow_extra_args(is_argument));
}

Option Syntax::story(const char* placeholder, std::string& text, const char* says) const {
    const Option story = option("story", placeholder, text, says);
    const scenarios::SystemKind* const own = own_system();
    if (own == nullptr) return story.required();
    text = own->name();
    return story;
}

Option Syntax::stories(const char* placeholder, std::vector<std::string>& texts,
                       const char* says) const {
    const Option stories = option("story", placeholder, texts, says);
    const scenarios::SystemKind* const own = own_system();
    if (own == nullptr) return stories.required();
    texts = {std::string(own->name())};
    return stories;
}

void Syntax::teach(std::string_view text) const { command_->footer(for_this_program(text)); }

void Syntax::hide() const { command_->group(""); }

bool Syntax::is_used() const { return command_->parsed(); }

ProgramSyntax::ProgramSyntax(const std::string& name, const std::string& says,
                             const std::string& teaches)
    : program_(std::make_unique<CLI::App>(says, name)) {
    program_->require_subcommand(1);
    program_->footer(teaches);
}

ProgramSyntax::~ProgramSyntax() = default;

Syntax ProgramSyntax::command(const char* group, const char* name, const char* says) {
    // Clear the footer, which the subcommand would otherwise inherit from the program.
    return Syntax(*program_->add_subcommand(name, says)->group(group)->footer(""));
}

ProgramInfo ProgramSyntax::info() const {
    const CLI::App& program = *program_;
    ProgramInfo info{.name = std::filesystem::path(program.get_name()).filename().string(),
                     .purpose = program.get_description(),
                     .details = program.get_footer()};
    const auto is_shown = [](const CLI::App* command) { return !command->get_group().empty(); };
    for (const CLI::App* const command : program.get_subcommands(is_shown))
        info.commands.push_back(command_info(*command));
    return info;
}

std::optional<HelpWanted> ProgramSyntax::parse(std::vector<std::string> words) {
    const bool is_verbose = std::ranges::count(words, "--verbose") > 0;
    std::ranges::reverse(words);  // CLI11 expects the arguments in reverse order.
    try {
        program_->parse(std::move(words));
    } catch (const CLI::CallForHelp&) {
        const auto used = program_->get_subcommands();
        if (used.empty()) return HelpWanted{info()};
        return HelpWanted{info(), command_info(*used.front()), is_verbose};
    } catch (const CLI::ParseError& error) {
        refuse(*program_, error);
    }
    return {};
}

}  // namespace redeliver::cli
