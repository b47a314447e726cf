#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "cli/syntax/command_info.h"

/// A thin wrapper around CLI11 for declaring commands, options and their help. In this folder,
/// only syntax.cpp includes CLI11, which is slow to compile.
namespace CLI {
class App;
class Option;
}  // namespace CLI

namespace redeliver::cli {

/// A handle to a declared option or argument, for adding constraints such as `needs` and
/// `excludes`.
class Option {
public:
    explicit Option(CLI::Option& option) : option_(&option) {}

    Option required() const;
    Option excludes(Option other) const;
    Option needs(Option other) const;
    Option in_group(const char* heading) const;
    /// Lets one word hold several values, separated by `delimiter`.
    Option separated_by(char delimiter) const;

private:
    CLI::Option* option_;
};

/// Declares the options and arguments of one command. Parsing stores each value in the given
/// variable as text. Numbers are converted later, so that all invalid ones get the same kind of
/// error. A name without dashes declares a positional argument. `placeholder` stands for the value
/// in the help.
class Syntax {
public:
    explicit Syntax(CLI::App& command) : command_(&command) {}

    Option flag(const char* name, bool& given, const char* says) const;
    Option option(const char* name, const char* placeholder, std::string& text,
                  const char* says) const;
    Option option(const char* name, const char* placeholder, std::optional<std::string>& text,
                  const char* says) const;
    /// Declares a repeatable option, which takes one value each time.
    Option option(const char* name, const char* placeholder, std::vector<std::string>& texts,
                  const char* says) const;
    /// Declares the argument that names the command's story or file. It is optional in a program
    /// built for a single system.
    Option story(const char* placeholder, std::string& text, const char* says) const;
    /// Like story(), for a command that takes one or more stories.
    Option stories(const char* placeholder, std::vector<std::string>& texts,
                   const char* says) const;
    /// Sets the text that the help prints below the options.
    void teach(std::string_view text) const;

    /// Hides the command from the help. The command still works.
    void hide() const;

    bool is_used() const;

private:
    CLI::App* command_;
};

/// `--help` was typed, for the whole program or for one command.
struct HelpWanted {
    ProgramInfo program;
    std::optional<CommandInfo> command = {};
    bool is_verbose = false;
};

/// All commands of a program.
class ProgramSyntax {
public:
    ProgramSyntax(const std::string& name, const std::string& says, const std::string& teaches);
    ~ProgramSyntax();

    Syntax command(const char* group, const char* name, const char* says);

    ProgramInfo info() const;
    /// Parses `words` into the declared variables. Returns a HelpWanted if the user asked for help.
    /// Throws UsageError.
    std::optional<HelpWanted> parse(std::vector<std::string> words);

private:
    std::unique_ptr<CLI::App> program_;
};

}  // namespace redeliver::cli
