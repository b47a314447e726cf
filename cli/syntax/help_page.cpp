#include "cli/syntax/help_page.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <sstream>
#include <vector>

#include "reports/text/paragraph.h"
#include "reports/text/text_width.h"

namespace redeliver::cli {
namespace {

constexpr std::size_t term_indent = 2;
constexpr std::size_t example_indent = 6;

/// A line of the help's tables: a command or an option.
struct HelpEntry {
    std::string group;
    std::string term;
    std::string description;
};

/// A term, with its description from `column` on. A long term gets a line of its own.
std::string described(const std::string& term, std::string_view description, std::size_t column,
                      const reports::Look& look) {
    constexpr std::size_t least_room = 32;
    if (column + least_room > look.width) column = std::min(column, example_indent);
    if (!term.empty() && reports::display_width(term) + 2 > column)
        return term + "\n" + reports::paragraph("", "", column, description, look);
    return reports::paragraph(term, term, column, description, look);
}

/// Lists the entries under their group headings. Groups appear in the order of their first entry.
std::string grouped_entries(const std::vector<HelpEntry>& entries, std::size_t column,
                            const reports::Look& look) {
    std::vector<std::string> groups;
    for (const HelpEntry& entry : entries)
        if (std::ranges::count(groups, entry.group) == 0) groups.push_back(entry.group);
    std::string text;
    for (const std::string& group : groups) {
        text += "\n" + reports::painted(reports::Tone::strong, group + ":", look) + "\n";
        for (const HelpEntry& entry : entries)
            if (entry.group == group)
                text += described(std::string(term_indent, ' ') + entry.term, entry.description,
                                  column, look);
    }
    return text;
}

/// Rewraps a text of help.cpp where it is too wide for the terminal. An unindented line belongs to
/// a paragraph. An indented line is one of three things: a command, which is never wrapped so that
/// it can be copied; a term and its description, separated by two spaces; or a description alone.
std::string rewrapped(const std::string& details, const reports::Look& look) {
    std::vector<std::string> lines;
    std::istringstream in(details);
    for (std::string line; std::getline(in, line);) lines.push_back(line);
    const auto indent_of = [](const std::string& line) { return line.find_first_not_of(' '); };
    const auto fits = [&look](const std::string& line) {
        return reports::display_width(line) <= look.width;
    };
    std::string text;
    for (auto first = lines.begin(); first != lines.end();) {
        std::size_t column = indent_of(*first);
        if (column == term_indent)
            column = first->find_first_not_of(' ', first->find("  ", column));
        const bool can_wrap = column != std::string::npos;
        const auto end = std::find_if(first + 1, lines.end(), [&](const std::string& line) {
            return !can_wrap || indent_of(line) != column;
        });
        if (!can_wrap || std::all_of(first, end, fits)) {
            for (; first != end; ++first) text += *first + "\n";
            continue;
        }
        std::string term = first->substr(0, column);
        term.resize(term.find_last_not_of(' ') + 1);
        std::string description;
        for (; first != end; ++first)
            description += (description.empty() ? "" : " ") + first->substr(column);
        text += described(term, description, column, look);
    }
    return text;
}

std::string usage_lines(const std::vector<std::string>& usages) {
    return fmt::format("\nUsage: {}\n", fmt::join(usages, "\n       "));
}

std::string details_below(const std::string& details, const reports::Look& look) {
    return details.empty() ? "" : "\n" + rewrapped(details, look);
}

}  // namespace

std::string help_page(const ProgramInfo& program, const reports::Look& look) {
    constexpr std::size_t column = 14;
    std::vector<HelpEntry> entries;
    entries.reserve(program.commands.size());
    for (const CommandInfo& command : program.commands)
        entries.push_back({command.group, command.name, command.summary});
    return rewrapped(program.purpose, look) +
           usage_lines({program.name + " COMMAND [OPTION]... [ARGUMENT]..."}) +
           grouped_entries(entries, column, look) + details_below(program.details, look);
}

std::string help_page(const ProgramInfo& program, const CommandInfo& command,
                      const reports::Look& look) {
    constexpr std::size_t column = 28;
    std::vector<HelpEntry> entries;
    entries.reserve(command.arguments.size() + command.options.size() + 1);
    for (const OptionInfo& argument : command.arguments)
        entries.push_back({"Arguments", argument.placeholder, argument.description});
    for (const OptionInfo& option : command.options) {
        HelpEntry entry{option.group, option.name, option.description};
        if (!option.placeholder.empty()) entry.term += " " + option.placeholder;
        if (!option.needs.empty())
            entry.description += fmt::format("; needs {}", fmt::join(option.needs, " and "));
        entries.push_back(std::move(entry));
    }
    entries.push_back({command.options.empty() ? "Options" : command.options.back().group,
                       "-h, --help", "print this help"});
    return rewrapped(command.summary, look) + usage_lines(usages_of(program, command)) +
           grouped_entries(entries, column, look) + details_below(command.details, look);
}

std::string short_help_page(const ProgramInfo& program, const CommandInfo& command,
                            std::string_view text, const reports::Look& look) {
    return rewrapped(command.summary, look) + usage_lines(usages_of(program, command)) +
           details_below(std::string(text), look);
}

}  // namespace redeliver::cli
