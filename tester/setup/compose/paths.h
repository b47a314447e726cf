#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "tester/setup/compose/project.h"

namespace redeliver::tester::compose {

/// A path as a shell word that is neither an option nor looked up in PATH.
std::string path_word(const Path& path);

/// Translates the paths of a container through its mounts and COPY lines, and remembers those that
/// the user must look at.
class LocalPaths {
public:
    /// The process runs in `folder`.
    LocalPaths(const Container& container, Path folder)
        : container_(container), folder_(std::move(folder)) {}
    /// Where the container's working folder is on this machine.
    static Path working_folder(const Container& container, const Project& project);

    /// Whether it is an absolute path that leads to a file or folder of this machine.
    bool is_mounted(const std::string& path) const { return local_path(path).has_value(); }
    /// `--log=./logs/web.log` for `--log=/app/logs/web.log`.
    Text translated(const Text& text);
    /// The same for a command. A script that cannot be executed here gets its interpreter.
    std::vector<Text> process();
    std::vector<std::string> checks() const;

private:
    std::optional<Path> local_path(const std::string& path) const;
    bool is_script(const Text& word) const;
    std::string relative(const Path& local) const;
    Text translated_path(const std::string& path, bool changes_folder);
    Text translated_literal(std::string_view text, bool is_start);
    Text program(const Text& word);
    /// Empty unless the word is a script without the permission to run.
    std::string look_at_script(const Text& word);

    const Container& container_;
    Path folder_;
    /// Local paths that do not exist yet, and paths that have no local one.
    std::set<std::string> missing_;
    std::set<std::string> unknown_;
    std::vector<std::string> checks_;
};

}  // namespace redeliver::tester::compose
