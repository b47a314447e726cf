#pragma once

#include <sys/stat.h>

#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace redeliver::tester {

/// What a sandbox must know about the machine's files. All paths are canonical.
struct ViewPlan {
    /// These folders are writable in the sandbox, even if they are missing on the machine.
    std::set<std::string> folders = {};
    /// Without root, an overlay cannot copy what has another owner or group, nor anything below
    /// it. So these files and folders are copied before it is mounted.
    std::set<std::string> foreign = {};
    /// The files, folders and sockets of --allow-path.
    std::vector<std::string> real = {};
};

/// Covers the working folder, the usual places for an application's data, and these folders.
ViewPlan plan_view(const std::vector<std::string>& data_folders,
                   const std::vector<std::string>& allowed_paths);

/// Whether the file has an owner or a group that the sandbox's user namespace lacks.
bool is_foreign(const struct ::stat& status);

/// Absolute and without links, as far as it exists.
std::string canonical_path(const std::string& path);
/// True for the folder itself, too.
bool is_within(std::string_view path, std::string_view folder);
std::string parent_of(const std::string& path);
/// The paths of its entries, in order. Empty if it cannot be read.
std::set<std::string> paths_in(const std::string& folder);

}  // namespace redeliver::tester
