#include "cli/syntax.h"

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <filesystem>
#include <functional>

#include "cli/errors.h"
#include "cli/program.h"
#include "scenarios/json/nearest.h"
#include "scenarios/story/system_kind.h"

namespace redeliver::cli {

namespace {

/// Leaves a line free between what a command is for and how it is called.
class HelpFormatter : public CLI::Formatter {
public:
    HelpFormatter() { column_width(28); }

    std::string make_usage(const CLI::App* app, std::string name) const override {
        return "\n" + CLI::Formatter::make_usage(app, std::move(name));
    }
};

/// `take` gets all that was typed for the option, once. CLI11's own way to fill a variable is a
/// template that knows every type there is, and is as slow to compile.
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
        name[0] != '-';  // They follow one another, where an option is repeated.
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

void Syntax::teach(std::string_view text) const { command_->footer(for_this_program(text)); }

void Syntax::hide() const { command_->group(""); }

bool Syntax::is_used() const { return command_->parsed(); }

ProgramSyntax::ProgramSyntax(const std::string& name, const std::string& says,
                             const std::string& teaches)
    : program_(std::make_unique<CLI::App>(says, name)) {
    program_->require_subcommand(1);
    program_->footer(teaches);
    program_->formatter(std::make_shared<HelpFormatter>());
}

ProgramSyntax::~ProgramSyntax() = default;

Syntax ProgramSyntax::command(const char* name, const char* says) {
    // It inherits the formatter, and would the footer.
    return Syntax(*program_->add_subcommand(name, says)->footer(""));
}

std::string ProgramSyntax::help() const { return program_->help(); }

ProgramInfo ProgramSyntax::info() const {
    const CLI::App& program = *program_;
    ProgramInfo info{.name = std::filesystem::path(program.get_name()).filename().string(),
                     .purpose = program.get_description(),
                     .details = program.get_footer()};
    const auto is_shown = [](const CLI::App* command) { return !command->get_group().empty(); };
    for (const CLI::App* const command : program.get_subcommands(is_shown)) {
        CommandInfo each{.name = command->get_name(),
                         .summary = command->get_description(),
                         .details = command->get_footer()};
        for (const CLI::Option* const option : command->get_options())
            if (option != command->get_help_ptr())
                (option->get_positional() ? each.arguments : each.options)
                    .push_back(option_info(*command, *option));
        info.commands.push_back(std::move(each));
    }
    return info;
}

std::optional<std::string> ProgramSyntax::parse(std::vector<std::string> words) {
    std::ranges::reverse(words);  // As CLI11 wants them.
    try {
        program_->parse(std::move(words));
    } catch (const CLI::CallForHelp&) {
        return program_->help();
    } catch (const CLI::ParseError& error) {
        refuse(*program_, error);
    }
    return {};
}

}  // namespace redeliver::cli
