#include "cli/intended_use.h"

#include <algorithm>
#include <array>
#include <map>
#include <stdexcept>

#include "cli/arguments.h"
#include "cli/inputs/inputs.h"
#include "cli/io/errors.h"
#include "cli/io/files.h"
#include "cli/io/own_files.h"
#include "cli/results/shard_folder.h"
#include "scenarios/json/bad_input.h"
#include "scenarios/json/parse.h"

namespace redeliver::cli {
namespace {

namespace fs = std::filesystem;

/// A command line that is parsed leniently, and only far enough to find its output folder.
struct LooseCommand {
    std::string name;
    std::map<std::string, std::string> options;
    std::vector<std::string> arguments;
};

LooseCommand loose_command(const std::vector<std::string>& words) {
    constexpr auto with_value =
        std::to_array<std::string_view>({"--out", "--shard", "--accept", "--ignore", "--case"});
    LooseCommand command{words.front(), {}, {}};
    for (auto word = words.begin() + 1; word != words.end() && *word != "--"; ++word) {
        const std::string name = word->substr(0, word->find('='));
        if (!name.starts_with('-'))
            command.arguments.push_back(*word);
        else if (name != *word)
            command.options[name] = word->substr(name.size() + 1);
        else if (std::ranges::count(with_value, name) > 0 && word + 1 != words.end())
            command.options[name] = *++word;
    }
    // `redeliver mine.json` and `redeliver stories` are short for `run`.
    if (!is_command_name(command.name) && (is_file(command.name) || is_folder(command.name)))
        command.name = "run";
    return command;
}

/// The output folder of `test` or `merge` without `--out`.
std::string default_folder(const LooseCommand& command) try {
    if (command.arguments.empty() || command.name == "merge") return "out";
    std::error_code ignored;
    // Look for the worker file. It need not be the first argument, because the lenient parser also
    // puts the values of most options into `arguments`.
    const auto file = std::ranges::find_if(command.arguments, [&](const std::string& each) {
        return each.ends_with(".json") && fs::is_regular_file(each, ignored);
    });
    if (file == command.arguments.end()) return "out";
    const scenarios::json::Value worker = scenarios::json::parse(read_file(*file), "");
    return worker.find("out") == nullptr ? "out" : worker.find("out")->text;
} catch (const UsageError&) {
    return "out";
} catch (const scenarios::BadInput&) {
    return "out";
}

}  // namespace

FolderUse intended_folder_use(const std::vector<std::string>& words) try {
    if (words.empty()) return {};
    const LooseCommand command = loose_command(words);
    const auto option = [&](const std::string& name) -> std::optional<std::string> {
        const auto found = command.options.find(name);
        return found == command.options.end() ? std::nullopt : std::optional(found->second);
    };
    const std::optional<std::string> out = option("--out");
    // `test --case` replays one trial, and leaves the reports of the full run alone. In
    // `--out --seeds 5`, the user has forgotten the folder.
    if (option("--case") || (out && out->starts_with('-'))) return {};
    std::optional<tester::Shard> shard;
    if (const auto text = option("--shard")) shard = tester::read_shard(*text);
    const bool has_default = !out && (command.name == "test" || command.name == "merge");
    FolderUse use = folder_use(command.name, has_default ? default_folder(command) : out, shard);
    std::error_code ignored;
    // `merge` refuses to write into the folder of a shard.
    if (use.marks == FolderUse::Marks::none ||
        (command.name == "merge" && is_folder_of_shard(use.folder)))
        return {};
    if (out && use.marks == FolderUse::Marks::all) return use;
    // A typing mistake should create no folder that the user has not asked for. The default folder
    // may also hold the reports of a simulation.
    const bool is_of_test =
        shard || is_own_file_with(use.folder / "junit.xml", "<testsuite name=\"redeliver test");
    return fs::is_directory(use.folder, ignored) && (out || is_of_test) ? use : FolderUse{};
} catch (const std::invalid_argument&) {
    return {};  // The value of --shard names no shard.
}

}  // namespace redeliver::cli
