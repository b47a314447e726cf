#include "cli/syntax/man_pages.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <bit>
#include <cctype>
#include <string_view>
#include <vector>

#include "scenarios/build_info.h"

namespace redeliver::cli::shell {
namespace {

using Lines = std::vector<std::string_view>;

Lines split(std::string_view text, std::string_view separator) {
    Lines parts;
    while (!text.empty()) {
        const std::size_t end = std::min(text.find(separator), text.size());
        if (end > 0) parts.push_back(text.substr(0, end));
        text.remove_prefix(std::min(end + separator.size(), text.size()));
    }
    return parts;
}

std::string_view trimmed(std::string_view text) {
    text.remove_prefix(std::min(text.find_first_not_of(' '), text.size()));
    return text.substr(0, text.find_last_not_of(' ') + 1);
}

bool is_ascii(char each) { return static_cast<unsigned char>(each) < 0x80; }

/// Escapes UTF-8 text. Roff would turn quotes and hyphens into typographic ones, which break a
/// command that is copied from the page.
std::string roff(std::string_view text) {
    std::string escaped = text.starts_with('.') ? "\\&" : "";
    for (std::size_t i = 0; i < text.size(); ++i) {
        switch (text[i]) {
        case '\\': escaped += "\\e"; continue;
        case '-': escaped += "\\-"; continue;
        case '\'': escaped += "\\(aq"; continue;
        case '"': escaped += "\\(dq"; continue;
        case '`': escaped += "\\(ga"; continue;
        case '^': escaped += "\\(ha"; continue;
        case '~': escaped += "\\(ti"; continue;
        default: break;
        }
        if (is_ascii(text[i])) {
            escaped += text[i];
            continue;
        }
        const auto first = static_cast<unsigned char>(text[i]);
        const int length = std::countl_one(first);
        unsigned code_point = first & (0x7FU >> length);
        for (int more = 1; more < length && i + 1 < text.size(); ++more)
            code_point = (code_point << 6U) | (static_cast<unsigned char>(text[++i]) & 0x3FU);
        escaped += fmt::format("\\[u{:04X}]", code_point);
    }
    return escaped;
}

std::string bold(std::string_view text) { return "\\fB" + roff(text) + "\\fR"; }
std::string italic(std::string_view text) { return "\\fI" + roff(text) + "\\fR"; }

/// Formats a paragraph as roff, in source lines short enough for roff linters.
std::string prose(std::string_view text) {
    constexpr std::size_t width = 76;
    std::string lines;
    std::size_t column = 0;
    for (const std::string_view line : split(text, "\n"))
        for (const std::string_view word : split(line, " ")) {
            const std::string escaped = roff(word);
            if (column > 0 && column + 1 + escaped.size() > width) {
                // Without the `\&`, roff adds a wider space after a line that happens to end a
                // sentence.
                lines += "\\&\n";
                column = 0;
            }
            lines += (column > 0 ? " " : "") + escaped;
            column += escaped.size() + 1;
        }
    return lines.empty() ? lines : lines + "\n";
}

std::string item(const std::string& term, std::string_view description) {
    if (description.empty()) return ".PP\n" + term + "\n";
    return ".TP\n" + term + "\n" + prose(description);
}

/// Indented lines of the help: examples, a table with two columns, a legend or a list of words.
/// In the first two, a line with a deeper indent continues the entry above it.
std::string indented_block(const Lines& lines, bool has_examples) {
    constexpr std::size_t indent = 2;
    std::string text;
    if (!has_examples && !std::ranges::all_of(lines.front(), is_ascii)) {
        for (const std::string_view line : lines)
            for (const std::string_view entry : split(line, "  "))
                text += roff(trimmed(entry)) + "\n";
        return ".IP\n.nf\n" + text + ".fi\n";
    }
    const std::size_t column =
        lines.front().find_first_not_of(' ', lines.front().find("  ", indent));
    if (!has_examples && column == std::string_view::npos)
        return ".IP\n" + prose(fmt::format("{}", fmt::join(lines, "\n")));
    for (auto line = lines.begin(); line != lines.end();) {
        const std::size_t end = std::min(column, line->size());
        const std::string term = bold(trimmed(line->substr(0, end)));
        std::string description(line->substr(end));
        for (++line; line != lines.end() && line->find_first_not_of(' ') > indent; ++line)
            description += *line;
        text += item(term, description);
    }
    return text;
}

std::string paragraph_of(std::string_view paragraph, bool has_examples = false) {
    const Lines lines = split(paragraph, "\n");
    std::string text;
    for (auto begin = lines.begin(); begin != lines.end();) {
        const bool is_indented = begin->starts_with(' ');
        const auto end = std::find_if(begin, lines.end(), [&](std::string_view line) {
            return line.starts_with(' ') != is_indented;
        });
        text += is_indented ? indented_block({begin, end}, has_examples)
                            : ".PP\n" + prose(fmt::format("{}", fmt::join(begin, end, "\n")));
        begin = end;
    }
    return text;
}

/// The paragraphs of a help text, sorted into the sections of a man page.
struct Sections {
    std::string description;
    std::string notes;
    std::string exit_status;
    std::string examples;
    std::string see_also;

    explicit Sections(std::string_view details) {
        for (std::string_view paragraph : split(details, "\n\n")) {
            const auto drop = [&paragraph](std::string_view label) {
                if (!paragraph.starts_with(label)) return false;
                paragraph.remove_prefix(label.size());
                return true;
            };
            if (drop("Examples:\n") || drop("Begin with:\n"))
                examples += paragraph_of(paragraph, true);
            else if (drop("Exit codes:\n") || drop("Exit codes: "))
                exit_status += paragraph_of(paragraph);
            else if (drop("Read on: ") || paragraph.starts_with("docs/") ||
                     paragraph.starts_with("The manual is"))
                see_also += paragraph_of(paragraph);
            else if (paragraph.data() == details.data() && split(paragraph, "\n ").size() == 1)
                description = paragraph_of(paragraph);
            else
                notes += paragraph_of(paragraph);
        }
    }
};

std::string section(std::string_view title, std::string_view body) {
    // A heading already starts a paragraph.
    if (constexpr std::string_view start = ".PP\n"; body.starts_with(start))
        body.remove_prefix(start.size());
    return body.empty() ? "" : fmt::format(".SH {}\n{}", title, body);
}

std::string capital(std::string text, std::size_t letters) {
    for (std::size_t i = 0; i < std::min(letters, text.size()); ++i)
        text[i] = static_cast<char>(std::toupper(static_cast<unsigned char>(text[i])));
    return text;
}

std::string heading(const std::string& name, std::string_view summary) {
    return fmt::format(".TH {} 1 \"\" \"redeliver {}\" \"User Commands\"\n.nh\n.ad l\n",
                       roff(capital(name, name.size())), roff(scenarios::build_info().version)) +
           section("NAME", prose(fmt::format("{} - {}", name, summary)));
}

std::string usage_of(const OptionInfo& option) {
    if (!option.name.starts_with('-')) return italic(option.placeholder);
    return bold(option.name) + (option.placeholder.empty() ? "" : " " + italic(option.placeholder));
}

std::string entry_of(const OptionInfo& option) {
    std::string text = item(usage_of(option), option.description);
    const auto add = [&text](const std::string& sentence) { text += ".br\n" + prose(sentence); };
    if (option.is_required) add("Required.");
    if (!option.needs.empty()) add(fmt::format("Needs {}.", fmt::join(option.needs, ", ")));
    if (!option.excludes.empty())
        add(fmt::format("Cannot be combined with {}.", fmt::join(option.excludes, ", ")));
    return text;
}

std::string synopsis_of(const ProgramInfo& program, const CommandInfo& command) {
    const auto font_of = [](char each) {
        if (std::isupper(static_cast<unsigned char>(each)) != 0) return 'I';
        return std::string_view("[]|. ").contains(each) ? 'R' : 'B';
    };
    std::string text;
    for (const std::string& usage : usages_of(program, command)) {
        text += (text.empty() ? "" : ".br\n") + bold(program.name);
        for (auto begin = usage.begin() + std::ssize(program.name); begin != usage.end();) {
            const char font = font_of(*begin);
            const auto end =
                std::find_if(begin, usage.end(), [&](char each) { return font_of(each) != font; });
            const std::string run(begin, end);
            text += font == 'I' ? italic(run) : font == 'B' ? bold(run) : run;
            begin = end;
        }
        text += '\n';
    }
    return text;
}

std::string help_option() { return item(bold("-h") + ", " + bold("--help"), "print the help"); }

}  // namespace

std::string man_page(const ProgramInfo& program) {
    const Sections help(program.details);
    std::string description;
    for (const std::string_view paragraph : split(program.purpose, "\n\n"))
        description += paragraph_of(paragraph);
    std::string commands;
    std::vector<std::string> pages;
    for (const CommandInfo& command : program.commands) {
        commands += item(bold(command.name), command.summary);
        pages.push_back(bold(program.name + "-" + command.name) + "(1)");
    }
    return heading(program.name, "find messages that are lost or processed twice under faults") +
           section("SYNOPSIS",
                   fmt::format("{} {} [{}]... [{}]...\n", bold(program.name), italic("COMMAND"),
                               italic("OPTION"), italic("ARGUMENT"))) +
           section("DESCRIPTION", description + help.description) + section("COMMANDS", commands) +
           section("OPTIONS", help_option() + item(bold("--version"), "print the version")) +
           section("NOTES", help.notes) + section("EXIT STATUS", help.exit_status) +
           section("EXAMPLES", help.examples) +
           section("SEE ALSO", fmt::format("{}\n{}", fmt::join(pages, ",\n"), help.see_also));
}

std::string man_page(const ProgramInfo& program, const CommandInfo& command) {
    const Sections help(command.details);
    std::string options;
    for (const OptionInfo& argument : command.arguments) options += entry_of(argument);
    for (const OptionInfo& option : command.options) options += entry_of(option);
    const std::string main_page = bold(program.name) + "(1)\n";
    const std::string shared_codes =
        paragraph_of(
            "Every command exits with 64 if the command line or a file is invalid, and "
            "with 70 if the program itself fails. For all exit codes, see") +
        bold(program.name) + "(1).\n";
    return heading(program.name + "-" + command.name, command.summary) +
           section("SYNOPSIS", synopsis_of(program, command)) +
           section("DESCRIPTION", prose(capital(command.summary, 1) + ".") + help.description) +
           section("OPTIONS", options + help_option()) + section("NOTES", help.notes) +
           section("EXIT STATUS", help.exit_status + shared_codes) +
           section("EXAMPLES", help.examples) + section("SEE ALSO", main_page + help.see_also);
}

}  // namespace redeliver::cli::shell
