#pragma once

#include <string>
#include <vector>

/// The option definitions as plain data. The help, man pages and completions are generated from it.
namespace redeliver::cli {

struct OptionInfo {
    std::string name = {};         ///< `--out`, or a name without dashes for an argument.
    std::string placeholder = {};  ///< `DIR`. Empty for a flag.
    std::string description = {};
    std::string group = {};  ///< The heading under which the help lists this option.
    bool is_required = false;
    bool is_repeatable = false;
    char delimiter = 0;  ///< Separates several values in one word, unless it is 0.
    std::vector<std::string> needs = {};
    std::vector<std::string> excludes = {};
};

struct CommandInfo {
    std::string name = {};
    std::string summary = {};
    std::string group = {};    ///< The heading under which the program's help lists this command.
    std::string details = {};  ///< What the help prints below the options.
    std::vector<OptionInfo> arguments = {};
    std::vector<OptionInfo> options = {};
};

struct ProgramInfo {
    std::string name = {};  ///< The executable's file name, without its folder.
    std::string purpose = {};
    std::string details = {};
    std::vector<CommandInfo> commands = {};  ///< Without the hidden ones.
};

/// The ways to call a command, such as `redeliver test [OPTION]... [FILE] [-- COMMAND...]`.
/// Placeholders are in capitals.
std::vector<std::string> usages_of(const ProgramInfo& program, const CommandInfo& command);

}  // namespace redeliver::cli
