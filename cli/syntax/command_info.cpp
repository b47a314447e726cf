#include "cli/syntax/command_info.h"

#include <algorithm>

namespace redeliver::cli {

std::vector<std::string> usages_of(const ProgramInfo& program, const CommandInfo& command) {
    std::string text = program.name + " " + command.name;
    // The usage of `test` and `init` is written by hand. The parser removes the worker's command
    // before it reads the options, so no option definition describes that command.
    const std::string worker = " [OPTION]... [FILE] [-- COMMAND...]";
    if (command.name == "test") return {text + worker};
    if (command.name == "init") {
        std::vector<std::string> usages = {text + " [SYSTEM] [FILE]"};
        if (std::ranges::count(program.commands, "test", &CommandInfo::name) > 0)
            usages.push_back(text + " worker" + worker);
        return usages;
    }
    for (const OptionInfo& option : command.options)
        if (option.is_required)
            text +=
                " " + option.name + (option.placeholder.empty() ? "" : " ") + option.placeholder;
    if (!command.options.empty()) text += " [OPTION]...";
    for (const OptionInfo& argument : command.arguments) {
        text +=
            argument.is_required ? " " + argument.placeholder : " [" + argument.placeholder + "]";
        if (argument.is_repeatable) text += "...";
    }
    return {text};
}

}  // namespace redeliver::cli
