#include "scenarios/script/engine/program.h"

#include <fmt/format.h>

#include <array>
#include <atomic>
#include <memory>
#include <ranges>
#include <utility>

#include "scenarios/json/bad_input.h"
#include "scenarios/script/engine/interpreter.h"
#include "sim/ascii.h"

namespace redeliver::script {

namespace {

bool is_in_name(char letter) {
    return std::isalnum(static_cast<unsigned char>(letter)) != 0 || letter == '_' || letter == '$';
}

/// Finds the callee before the opening bracket at `column`, and the column at which it starts.
std::pair<std::string, std::uint32_t> callee_before(std::string_view line, std::uint32_t column) {
    std::size_t end = 0;
    // Columns count characters, so skip the continuation bytes of UTF-8.
    for (std::uint32_t seen = 0; end < line.size(); ++end)
        if ((line[end] & 0xc0) != 0x80 && ++seen == column) break;
    std::size_t begin = end;
    while (begin > 0 && (is_in_name(line[begin - 1]) || line[begin - 1] == '.')) --begin;
    return {std::string(line.substr(begin, end - begin)),
            column - static_cast<std::uint32_t>(end - begin)};
}

constexpr auto names_of_node = std::to_array<std::string_view>(
    {"import", "export", "require", "process", "module", "exports", "fetch", "Buffer"});

std::string without_node(std::string_view name) {
    return fmt::format(
        "found {}, but a script has no modules, no Node and no npm: remove the line, and use db, "
        "redis, publish and http",
        name);
}

/// Evaluates the script. QuickJS's own error for an import would not say what to do.
std::unique_ptr<Interpreter> load(const Program& program) try {
    return std::make_unique<Interpreter>(program);
} catch (const scenarios::BadInput& error) {
    const std::uint32_t line = error.place().line;
    if (line == 0 || line > program.file.lines.size()) throw;
    for (const std::string_view name : names_of_node)
        if (program.file.lines[line - 1].starts_with(fmt::format("{} ", name)) ||
            error.message().starts_with(fmt::format("'{}' is not", name)))
            program.refuse_at(line, without_node(name));
    throw;
}

std::uint64_t next_program_number() {
    static std::atomic<std::uint64_t> count = 0;
    return ++count;
}

}  // namespace

Program::Program(const std::string& file_name, std::string source, std::string settings)
    : number(next_program_number()),
      file{file_name, {}},
      text(std::move(source)),
      values(std::move(settings)) {
    for (const auto line : std::views::split(text, '\n'))
        file.lines.emplace_back(line.begin(), line.end());
    const std::unique_ptr<Interpreter> loaded = load(*this);
    Interpreter& interpreter = *loaded;
    const std::vector<Interpreter::GlobalUse> globals = interpreter.global_uses();
    for (const Interpreter::GlobalUse& use : globals) {
        if (!use.is_defined && std::ranges::contains(names_of_node, use.name))
            refuse_at(use.line, without_node(use.name));
        if (!use.is_defined)
            refuse_at(use.line, interpreter.ask_while_loading("undefinedName", {use.name}));
        uses_redis |= use.api_name.starts_with("redis");
    }
    sites = interpreter.call_sites();
    for (Site& site : sites | std::views::drop(1)) {
        std::uint32_t start = 0;
        std::tie(site.callee, start) = callee_before(file.lines.at(site.line - 1), site.column);
        const auto root = std::ranges::find_if(globals, [&](const Interpreter::GlobalUse& use) {
            return !use.api_name.empty() && use.line == site.line && use.column == start;
        });
        site.is_api = root != globals.end();
        if (site.is_api) site.callee.replace(0, root->name.size(), root->api_name);
        if (const std::string mistake =
                site.is_api ? interpreter.ask_while_loading("unknownMember", {site.callee}) : "";
            !mistake.empty())
            refuse_at(site.line, mistake);
    }
    declarations = interpreter.ask_while_loading("declarations", {});
}

void Program::refuse_at(std::uint32_t line, const std::string& message) const {
    throw scenarios::BadInput({file.name, line}, message);
}

std::string Program::place(std::uint32_t line) const {
    return line == 0 ? file.name : fmt::format("{}:{}", file.name, line);
}

bool Program::mentions(std::string_view word) const {
    return sim::lower_case(text).contains(sim::lower_case(word));
}

}  // namespace redeliver::script
