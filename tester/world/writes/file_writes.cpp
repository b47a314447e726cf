#include "tester/world/writes/file_writes.h"

#include <fnmatch.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <unordered_map>

#include "tester/evidence/messages/cells.h"
#include "tester/world/sandbox/view_plan.h"

namespace redeliver::tester {
namespace {

bool is_interpreter_cache(const std::string& path) {
    constexpr std::array folders = {
        "/__pycache__/", "/node_modules/.cache/", "/node-compile-cache/", "/v8-compile-cache",
        "/hsperfdata_",  "/cache/bootsnap",       "/.cache/go-build/"};
    return std::ranges::any_of(folders, [&](const char* folder) { return path.contains(folder); });
}

std::string path_for_user(const std::string& path) {
    const std::filesystem::path folder = std::filesystem::current_path();
    return is_within(path, folder.native())
               ? std::filesystem::path(path).lexically_relative(folder).native()
               : path;
}

/// Nothing unless it is a regular file.
std::optional<std::string> bytes_before(const FileState& before, const std::string& path) {
    const SavedFile file = file_in(before, path);
    if (!S_ISREG(file.status.st_mode)) return {};
    const auto content = before.contains(path) ? file.content : content_of(path, file.status);
    return content ? *content : "";
}

/// The absolute paths, and whether each is a regular file now.
std::map<std::string, bool> files_changed_since(const PrivateFiles& files,
                                                const FileState& before) {
    const FileState now = files.list();
    std::set<std::string> paths;
    for (const FileState* const state : {&before, &now})
        for (const auto& [path, file] : *state) paths.insert(path);
    std::map<std::string, bool> changed;
    // A folder comes before its entries, which the loop may add.
    for (const std::string& path : paths) {
        if (!files.is_tracked(path) || is_interpreter_cache(path)) continue;
        const SavedFile old = file_in(before, path);
        const SavedFile found = file_in(now, path);
        // An overlay does not list the machine's files in a folder that was removed.
        if (S_ISDIR(old.status.st_mode) && !old.is_opaque &&
            (found.is_opaque || !S_ISDIR(found.status.st_mode)))
            paths.merge(paths_in(path));
        const bool exists = S_ISREG(found.status.st_mode);
        if ((!exists && !S_ISREG(old.status.st_mode)) || looks_unchanged(old.status, found.status))
            continue;
        const bool is_only_touched = exists && old.status.st_size == found.status.st_size &&
                                     bytes_before(before, path) == files.read(path);
        if (!is_only_touched) changed[path] = exists;
    }
    return changed;
}

std::vector<std::string> lines_of_file(const std::optional<std::string>& bytes) {
    if (!bytes) return {};
    if (bytes->contains('\0')) return {digest_of_bytes(*bytes)};
    std::vector<std::string> lines;
    for (std::size_t at = 0, end = 0; at < bytes->size(); at = end + 1) {
        end = std::min(bytes->find('\n', at), bytes->size());
        std::string& line = lines.emplace_back(*bytes, at, end - at);
        if (line.ends_with('\r')) line.pop_back();
    }
    return lines;
}

/// Each of `others` cancels one equal line.
std::vector<std::string> lines_not_in(const std::vector<std::string>& lines,
                                      const std::vector<std::string>& others) {
    std::unordered_map<std::string_view, std::ptrdiff_t> copies;
    for (const std::string& line : others) ++copies[line];
    std::vector<std::string> left;
    for (const std::string& line : lines)
        if (--copies[line] < 0) left.push_back(line);
    return left;
}

}  // namespace

bool matches_file(const std::string& pattern, const std::string& path) {
    if (pattern.empty()) return false;
    std::error_code error;
    const std::string file = std::filesystem::absolute(path);
    std::string wanted =
        std::filesystem::weakly_canonical(std::filesystem::absolute(pattern), error);
    if (error) return false;
    if (wanted.size() > 1 && wanted.ends_with('/')) wanted.pop_back();
    if (is_within(file, wanted)) return true;
    // `**/` also stands for no folder at all.
    for (auto at = wanted.find("**/"); at != std::string::npos; at = wanted.find("**/"))
        wanted.replace(at, 3, "*");
    // The name of the current folder may have characters that are special in a glob.
    const bool is_local = path_for_user(wanted) != wanted && path_for_user(file) != file;
    return ::fnmatch((is_local ? path_for_user(wanted) : wanted).c_str(),
                     (is_local ? path_for_user(file) : file).c_str(), FNM_LEADING_DIR) == 0;
}

std::vector<std::string> changed_files(const PrivateFiles& files, const FileState& before) {
    std::vector<std::string> paths;
    for (const auto& [path, exists] : files_changed_since(files, before))
        paths.push_back(path_for_user(path));
    return paths;
}

std::vector<Write> file_writes(const PrivateFiles& files, const FileState& before,
                               const std::vector<std::string>& patterns) {
    std::vector<Write> writes;
    if (patterns.empty()) return writes;
    for (const auto& changed : files_changed_since(files, before)) {
        const std::string& path = changed.first;
        const bool exists = changed.second;
        const auto pattern = std::ranges::find_if(
            patterns, [&](const std::string& each) { return matches_file(each, path); });
        if (pattern == patterns.end()) continue;
        std::vector<std::string> old = lines_of_file(bytes_before(before, path));
        std::vector<std::string> found =
            lines_of_file(exists ? std::optional(files.read(path)) : std::nullopt);
        if (old.empty() && found.empty()) (exists ? found : old).push_back(digest_of_bytes(""));
        const std::string shown = path_for_user(path);
        const auto add = [&](std::optional<Row> Write::*side, const std::string& line) {
            Write& write =
                writes.emplace_back(Write{.kind = Write::Kind::line, .place = "file " + *pattern});
            write.*side = Row{{"path", shown}, {"line", line}};
        };
        for (const std::string& line : lines_not_in(old, found)) add(&Write::before, line);
        for (const std::string& line : lines_not_in(found, old)) add(&Write::after, line);
    }
    return writes;
}

}  // namespace redeliver::tester
