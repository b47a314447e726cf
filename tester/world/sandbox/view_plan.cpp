#include "tester/world/sandbox/view_plan.h"

#include <unistd.h>

#include <cstdlib>
#include <deque>
#include <filesystem>
#include <utility>

namespace redeliver::tester {
namespace {

namespace fs = std::filesystem;

/// Shallow entries come first, so the limit leaves out little but installed packages.
void find_foreign(const std::string& top, int depth, std::set<std::string>& found) {
    struct Folder {
        std::string path;
        int depth = 0;
        bool is_below_foreign = false;
    };
    constexpr int most_entries = 100'000;
    int entries = 0;
    for (std::deque<Folder> queue = {{top, depth, true}}; !queue.empty(); queue.pop_front()) {
        const Folder& folder = queue.front();
        for (const std::string& path : paths_in(folder.path)) {
            struct ::stat status {};
            if (++entries > most_entries) return;
            if (::lstat(path.c_str(), &status) != 0 || S_ISLNK(status.st_mode)) continue;
            const bool is_blocked = is_foreign(status) || folder.is_below_foreign;
            const bool is_needed = is_blocked && ::access(path.c_str(), W_OK) == 0;
            if (is_needed) found.insert(is_foreign(status) ? path : folder.path);
            if (S_ISDIR(status.st_mode) && folder.depth > 1)
                queue.push_back({path, folder.depth - 1, is_blocked && !is_needed});
        }
    }
}

}  // namespace

ViewPlan plan_view(const std::vector<std::string>& data_folders,
                   const std::vector<std::string>& allowed_paths) {
    ViewPlan plan;
    const auto add = [&](const std::string& folder, int depth) {
        std::error_code error;
        if (!fs::is_directory(folder, error) || ::access(folder.c_str(), X_OK) != 0) return;
        const auto [path, is_new] = plan.folders.insert(canonical_path(folder));
        if (is_new && ::geteuid() != 0) find_foreign(*path, depth, plan.foreign);
    };
    constexpr int any_depth = 100;
    constexpr int shallow = 3;
    add(".", any_depth);
    for (const std::string& folder : data_folders) add(folder, shallow);
    for (const char* const variable : {"HOME", "TMPDIR"})
        if (const char* const folder = std::getenv(variable)) add(folder, shallow);
    for (const char* const folder : {"/tmp", "/run", "/var", "/srv", "/opt"}) add(folder, 2);
    // Clients look here for the socket of a database, which leads to its copy.
    plan.folders.insert({"/run/postgresql", "/run/mysqld"});
    for (const std::string& path : allowed_paths) plan.real.push_back(canonical_path(path));
    return plan;
}

bool is_foreign(const struct ::stat& status) {
    return ::geteuid() != 0 && (status.st_uid != ::geteuid() || status.st_gid != ::getegid());
}

std::string canonical_path(const std::string& path) {
    std::error_code error;
    const fs::path absolute = fs::absolute(path, error);
    std::string text = fs::weakly_canonical(absolute, error);
    if (error) text = absolute.lexically_normal();
    if (text.size() > 1 && text.ends_with('/')) text.pop_back();
    return text;
}

bool is_within(std::string_view path, std::string_view folder) {
    return path.starts_with(folder) &&
           (path.size() == folder.size() || folder == "/" || path[folder.size()] == '/');
}

std::string parent_of(const std::string& path) {
    const std::size_t slash = path.rfind('/');
    return slash == 0 || slash == std::string::npos ? "/" : path.substr(0, slash);
}

std::set<std::string> paths_in(const std::string& folder) {
    std::set<std::string> paths;
    std::error_code error;
    for (fs::directory_iterator entry(folder, error); entry != fs::directory_iterator();
         entry.increment(error))
        paths.insert(entry->path());
    return paths;
}

}  // namespace redeliver::tester
