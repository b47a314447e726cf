#include "cli/inputs/suite_files.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <optional>
#include <set>

#include "cli/io/errors.h"
#include "cli/io/files.h"
#include "cli/io/own_files.h"
#include "scenarios/format/script_files.h"
#include "scenarios/json/bad_input.h"
#include "scenarios/json/parse.h"

namespace redeliver::cli {
namespace {

namespace fs = std::filesystem;
using JsonValue = scenarios::json::Value;

std::optional<JsonValue> json_in(const std::string& text) try {
    return scenarios::json::parse(text, "");
} catch (const scenarios::BadInput&) {
    return {};
}

/// Whether a file has the two keys that every story needs, or else mostly keys of a story. The
/// second rule catches a story that lacks or misspells one of the two.
bool looks_like_a_story(const JsonValue& file) {
    const auto has = [&](std::string_view key) { return file.find(key) != nullptr; };
    const auto has_object = [&](std::string_view key) {
        return has(key) && file.find(key)->kind == JsonValue::Kind::object;
    };
    // A lesson has a name, and refers to a story.
    if (has("lesson")) return false;
    if (has("name") && has("story")) return true;
    constexpr auto story_keys = std::to_array<std::string_view>(
        {"$schema", "name", "story", "system", "workload", "faults", "schedule", "expect", "seeds",
         "repaired_by", "quiet", "stream_bound"});
    const auto known = std::ranges::count_if(story_keys, has);
    return (has_object("system") || has_object("workload")) && known >= 2 &&
           2 * known > std::ssize(file.children);
}

/// The fallback of looks_like_a_story() for a text that is not valid JSON.
bool mentions_story_keys(std::string_view text) {
    return text.contains("\"name\"") && text.contains("\"story\"");
}

/// Whether a JavaScript file declares a promise, and no story beside it names it. A script that a
/// story names runs as that story, which may expect a promise to break.
bool is_unnamed_script(const fs::path& path, const std::set<fs::path>& siblings) {
    const auto text_of = [](const fs::path& file) {
        constexpr std::uintmax_t largest = 1 << 20;
        std::error_code failure;
        return fs::file_size(file, failure) <= largest && !failure ? read_file(file.string())
                                                                   : std::string();
    };
    const std::string text = text_of(path);
    return std::ranges::any_of(
               std::array{"atMostOnce", "noneLost", "exactlyOnce", "inOrder", "each", "always"},
               [&](const char* kind) {
                   return text.contains(fmt::format("\npromise.{}(", kind));
               }) &&
           std::ranges::none_of(siblings, [&](const fs::path& other) {
               const auto story =
                   other.extension() == ".json" ? json_in(text_of(other)) : std::nullopt;
               const JsonValue* const system = story ? story->find("system") : nullptr;
               const JsonValue* const file = system == nullptr ? nullptr : system->find("file");
               return file != nullptr && system->find("source") == nullptr &&
                      fs::path(file->text).lexically_normal() == path.filename();
           });
}

/// Strips a numeric suffix: `charge-2` gives `charge`. redeliver adds one to a name that is taken.
std::string without_number(const std::string& name) {
    const std::size_t dash = name.find_last_not_of("0123456789");
    const bool has_number = dash < name.size() - 1 && name[dash] == '-';
    return has_number ? name.substr(0, dash) : name;
}

/// Whether redeliver saved this story as a fix: as `NAME/repaired.json` in an output folder, or as
/// `CASE-repaired.json` beside the `CASE.json` of `explain --out`. Output folders have no marker,
/// and a user's story may be called `repaired.json` too, so the file's location decides.
bool is_saved_fix(const fs::path& path, const JsonValue& story) {
    if (path.extension() != ".json") return false;
    constexpr std::string_view beside_case = "-repaired";
    const std::string stem = without_number(path.stem().string());
    if (stem.ends_with(beside_case)) try {
            const std::string case_name = stem.substr(0, stem.size() - beside_case.size());
            const auto other = json_in(read_file(path.parent_path() / (case_name + ".json")));
            return other && other->find("fingerprint") != nullptr;
        } catch (const UsageError&) {
            return false;
        }
    const JsonValue* const name = story.find("name");
    const std::string folder = path.parent_path().filename().string();
    return stem == "repaired" && name != nullptr &&
           (folder == name->text || without_number(folder) == name->text);
}

/// Whether the file has the name of one of redeliver's JSON outputs. These are skipped silently:
/// most runs leave some, and notes about them would bury the notes that matter.
bool has_output_name(const fs::path& path) {
    constexpr auto names = std::to_array<std::string_view>(
        {"case.json", "shrunk.json", "report.json", "trace.json", "perfetto.json", "sweep.json",
         "shard.json", "texts.json", "redeliver-operations.json"});
    return std::ranges::count(names, path.filename().string()) > 0;
}

class SuiteSearch {
public:
    explicit SuiteSearch(const fs::path& root) : root_(root) {}

    SuiteFiles run() {
        std::error_code failure;
        // Mark the root and its ancestors as visited. Otherwise a symlink to an ancestor would pull
        // in all the folders next to the suite.
        for (fs::path above = fs::canonical(root_, failure); visited_.insert(above).second;)
            above = above.parent_path();
        if (failure = search(root_); failure)
            throw UsageError(fmt::format("cannot read {}: {}", root_.string(), failure.message()));
        // Follow symlinks last, so that a folder inside the suite is listed under its real path.
        for (std::size_t next = 0; next < links_.size(); ++next) enter(fs::path(links_[next]));
        std::ranges::sort(files_.found);
        std::ranges::sort(files_.skipped);
        return std::move(files_);
    }

private:
    std::error_code search(const fs::path& folder) {
        std::set<fs::path> paths;
        std::error_code failure;
        for (fs::directory_iterator each(folder, failure), end; !failure && each != end;
             each.increment(failure))
            paths.insert(each->path());
        for (const fs::path& path : paths) {
            const std::string name = path.filename().string();
            std::error_code ignored;
            if (name.starts_with('.')) continue;
            if (fs::is_directory(path, ignored)) {
                // `redeliver test` copies an application's files into `changed-files`.
                if (name == "node_modules" || name == "changed-files") continue;
                fs::is_symlink(path, ignored) ? links_.push_back(path) : enter(path);
            } else if (name.ends_with(".json") && folder == root_) {
                if (!is_own_report(path)) files_.direct.push_back(path.string());
            } else if (name.ends_with(".json") || name.ends_with(".jsonc")) {
                examine(path);
            } else if (scenarios::json::is_script_file(name) && is_unnamed_script(path, paths)) {
                files_.found.push_back(path.string());
            }
        }
        return failure;
    }

    void enter(const fs::path& folder) {
        std::error_code failure;
        const fs::path real = fs::canonical(folder, failure);
        if (!failure && visited_.insert(real).second) failure = search(folder);
        if (failure) skip(folder, "cannot be read");
    }

    void examine(const fs::path& path) try {
        // Reading a named pipe would block.
        if (std::error_code ignored; !fs::is_regular_file(path, ignored))
            return skip(path, "cannot be read");
        const std::string text = read_file(path);
        const std::optional<JsonValue> file = json_in(text);
        if (file && looks_like_a_story(*file)) {
            if (!is_saved_fix(path, *file)) files_.found.push_back(path.string());
        } else if (!file) {
            if (mentions_story_keys(text) && !has_output_name(path))
                return files_.found.push_back(path.string());
            skip(path, "not valid JSON");
        } else if (!has_output_name(path) && file->find("worker_case") == nullptr) {
            const bool is_case = file->find("scenario") && file->find("plan");
            skip(path, is_case ? "a case; name it to run it" : "not a story");
        }
    } catch (const UsageError&) {
        skip(path, "cannot be read");
    }

    void skip(const fs::path& path, std::string_view reason) {
        files_.skipped.push_back(fmt::format("{} ({})", path.string(), reason));
    }

    const fs::path root_;
    std::set<fs::path> visited_;  ///< Canonical paths, so that links cannot make a loop.
    std::vector<fs::path> links_;
    SuiteFiles files_;
};

}  // namespace

SuiteFiles suite_files_in(const std::string& folder) { return SuiteSearch(folder).run(); }

}  // namespace redeliver::cli
