#pragma once

#include <sys/stat.h>

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "tester/world/sandbox/namespaces.h"

namespace redeliver::tester {

/// A file, link, folder or socket. One that was removed has the mode 0.
struct SavedFile {
    struct ::stat status = {};
    /// The bytes of a file, or the target of a link. Null unless they were saved.
    std::shared_ptr<const std::string> content = {};
    /// A folder that shows nothing of the machine's folder at its path.
    bool is_opaque = false;
};

/// How the files of a sandbox differ from the machine's, by path.
using FileState = std::map<std::string, SavedFile>;

/// Whether two have the same type and permissions, and as files the same size and time of change.
bool looks_unchanged(const struct ::stat& one, const struct ::stat& other);
/// The file at this path in a sandbox with this state, which may be the machine's.
SavedFile file_in(const FileState& state, const std::string& path);
/// The bytes of a file, or the target of a link. Null if it cannot be read.
std::shared_ptr<const std::string> content_of(const std::string& path, const struct ::stat& status);

/// The files of a sandbox, seen from outside. Paths are canonical. Members throw NotTestable.
class PrivateFiles {
public:
    explicit PrivateFiles(const Namespaces& namespaces);

    /// The file is in no state from now on, because a store restores it.
    void leave_out(const std::string& path) { left_out_.insert(path); }
    /// False for those, and for mount points.
    bool is_tracked(const std::string& path) const {
        return !left_out_.contains(path) && !regions_.contains(path);
    }

    /// The state without contents. It costs only what the sandbox has changed.
    FileState list() const;
    /// The whole state. It shares the contents of unchanged files with `earlier`.
    FileState save(const FileState& earlier = {}) const;
    /// The files that were written since that state, for people. A large one keeps only its end.
    std::map<std::string, std::string> written_since(const FileState& state) const;

    Region::Kind kind_of(const std::string& path) const;
    /// Whether the sandbox has a version of its own.
    bool has_own(const std::string& path) const;

    /// The only way to change a file. It follows no link and stays in one overlay, so it cannot
    /// lead to a real folder. The result is closed if there is no such folder.
    Descriptor open_folder(const std::string& path) const;
    /// Empty if the sandbox has no version of its own.
    std::string read(const std::string& path) const;
    /// Without bytes, the file is only removed.
    void replace(const std::string& path, const std::optional<std::string>& bytes) const;

private:
    std::size_t region_of(std::string path) const;
    /// Only for reading: changes to a mounted upper folder are undefined.
    std::string upper_path(const std::string& path) const;
    void list(const std::string& folder, bool is_opaque, FileState& state) const;

    const Namespaces& namespaces_;
    /// The index of the region at each mount point.
    std::map<std::string, std::size_t> regions_;
    std::set<std::string> left_out_;
};

}  // namespace redeliver::tester
