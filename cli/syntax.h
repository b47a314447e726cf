#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "cli/command_info.h"

/// What can be typed, and how it reads in the help. CLI11 does the work behind this, in syntax.cpp
/// alone: it takes longer to compile than everything else here together.
namespace CLI {
class App;
class Option;
}  // namespace CLI

namespace redeliver::cli {

/// One option or argument of a command, to say how it goes with others.
class Option {
public:
    explicit Option(CLI::Option& option) : option_(&option) {}

    Option required() const;
    Option excludes(Option other) const;
    Option needs(Option other) const;
    Option in_group(const char* heading) const;
    /// Several values in one word, with this between them.
    Option separated_by(char delimiter) const;

private:
    CLI::Option* option_;
};

/// What can follow the name of a command. Whatever is typed goes to the variables that are named
/// here, as text: numbers are read afterwards, so that all are refused in one way. A name without
/// dashes is that of an argument; `placeholder` stands for the value in the help.
class Syntax {
public:
    explicit Syntax(CLI::App& command) : command_(&command) {}

    Option flag(const char* name, bool& given, const char* says) const;
    Option option(const char* name, const char* placeholder, std::string& text,
                  const char* says) const;
    Option option(const char* name, const char* placeholder, std::optional<std::string>& text,
                  const char* says) const;
    /// Can be repeated, with one value each time.
    Option option(const char* name, const char* placeholder, std::vector<std::string>& texts,
                  const char* says) const;
    /// The story or the file that a command is about. It may be left out where only one can be
    /// meant.
    Option story(const char* placeholder, std::string& text, const char* says) const;
    /// The same for one or more.
    Option stories(const char* placeholder, std::vector<std::string>& texts,
                   const char* says) const;
    /// What the help teaches below the options.
    void teach(std::string_view text) const;

    /// It works, but the help does not tell of it.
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
    /// Fills the variables. Where help is asked for, that is the answer. Throws UsageError.
    std::optional<HelpWanted> parse(std::vector<std::string> words);

private:
    std::unique_ptr<CLI::App> program_;
};

}  // namespace redeliver::cli
