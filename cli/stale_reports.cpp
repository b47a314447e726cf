#include "cli/stale_reports.h"

#include <algorithm>
#include <array>
#include <map>

#include "cli/errors.h"
#include "cli/files.h"
#include "cli/inputs.h"
#include "cli/report_files.h"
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
    return command;
}

/// The output folder of `test`, `review` or `merge` without `--out`.
fs::path default_folder(const LooseCommand& command) try {
    if (command.arguments.empty() || command.name == "merge") return "out";
    std::error_code ignored;
    if (const fs::path source = command.arguments.front(); command.name == "review")
        return fs::is_regular_file(source, ignored) ? fs::path(".") / source.parent_path() : source;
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

/// Returns the folder into which the command writes its reports, or an empty path if it writes
/// none.
fs::path folder_of_reports(const LooseCommand& command) {
    const auto is_one_of = [&](std::initializer_list<std::string_view> names) {
        return std::ranges::count(names, command.name) > 0;
    };
    const auto out = command.options.find("--out");
    const bool has_out = out != command.options.end();
    if (!is_one_of({"test", "review", "merge"})) {
        // `redeliver mine.json` and `redeliver stories` are short for `run`.
        std::error_code ignored;
        const bool writes_reports = is_one_of({"run", "explore", "report", "bench"}) ||
                                    is_file(command.name) ||
                                    fs::is_directory(command.name, ignored);
        return has_out && writes_reports ? out->second : "";
    }
    // `test --case` replays one trial, and does not replace the reports of the full run.
    if (command.options.contains("--case")) return {};
    fs::path folder = has_out ? fs::path(out->second) : default_folder(command);
    if (const auto shard = command.options.find("--shard"); shard != command.options.end()) {
        const std::size_t slash = shard->second.find('/');
        if (slash == std::string::npos) return {};
        folder /= "shard-" + std::string(shard->second).replace(slash, 1, "-of-");
    }
    // Without --out, touch the default folder only if its reports came from `redeliver test`. The
    // simulator's commands may use the same folder.
    return has_out || has_reports_of_test(folder) ? folder : "";
}

}  // namespace

StaleReports::StaleReports(const std::vector<std::string>& words)
    : folder_(words.empty() ? "" : folder_of_reports(loose_command(words))) {
    if (folder_.empty()) return;
    std::error_code ignored;
    for (const fs::path& path : own_reports_in(folder_))
        reports_.push_back({path, fs::last_write_time(path, ignored)});
}

std::optional<fs::path> StaleReports::remove() const {
    bool has_removed = false;
    std::error_code ignored;
    for (const auto& [path, written] : reports_)
        if (fs::last_write_time(path, ignored) == written) has_removed |= fs::remove(path, ignored);
    return has_removed ? std::optional(folder_) : std::nullopt;
}

}  // namespace redeliver::cli
