#include "cli/syntax/program.h"

#include <fmt/format.h>

#include "cli/syntax/help.h"
#include "scenarios/story/system_kind.h"

namespace redeliver::cli {

const scenarios::SystemKind* own_system() {
    const auto& own = scenarios::user_systems();
    return own.size() == 1 ? own.front() : nullptr;
}

std::string program_name() { return scenarios::listed_systems().front()->program(); }

std::string program_purpose() {
    if (scenarios::user_systems().empty()) return std::string(help::program);
    return fmt::format(
        "{} runs your own system on one simulated clock, injects faults, and checks what happens\n"
        "to every message. The same seed always gives the same trial.",
        program_name());
}

std::string program_examples() {
    if (scenarios::user_systems().empty()) return std::string(help::after_program);
    const scenarios::SystemKind& system = *scenarios::user_systems().front();
    const std::string story = own_system() ? "" : fmt::format(" {}", system.name());
    std::string text = fmt::format(
        R"(Begin with:
  {0} run
      a hundred trials, each with faults of its own
  {0} explore{1}
      every kind of fault at every step, one at a time
  {0} explain{1}
      the smallest trial that breaks a promise, why it does, and what would keep it
  {0} replay{1} --seed 7
      one trial, step by step
  {0} report{1} --seed 7 --out page
      the trial as a page for a browser: page/report.html
  {0} list --settings
      what can be set of it, each with --set NAME=VALUE
  {0} init
      the same as a file to begin with: mine.json
)",
        program_name(), story);
    const auto& settings = system.settings(system.story().value());
    if (!settings.empty())
        text += fmt::format(
            "  {0} sweep{1} --vary {2}=…\n      what each value costs, and which to take\n",
            program_name(), story, settings.front().path);
    const std::string_view codes = help::after_program.substr(help::after_program.find("\nExit"));
    text += codes.substr(0, codes.rfind("\nRead on"));
    return text + "\nRead on: docs/guides/cpp.md";
}

std::string for_this_program(std::string_view help) {
    std::string text(help);
    if (scenarios::user_systems().empty()) return text;
    constexpr std::string_view examples = "Examples:\n";
    constexpr std::string_view paragraph = "\n\n";
    if (const std::size_t begin = text.find(examples); begin != std::string::npos) {
        const std::size_t end = text.find(paragraph, begin);
        text.erase(begin, end == std::string::npos ? end : end + paragraph.size() - begin);
    }
    while (text.ends_with('\n')) text.pop_back();
    return text;
}

}  // namespace redeliver::cli
