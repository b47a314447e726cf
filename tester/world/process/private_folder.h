#pragma once

#include <sys/types.h>

#include <filesystem>
#include <optional>
#include <string>
#include <string_view>

#include "tester/world/process/descriptor.h"

namespace redeliver::tester {

/// A temporary folder that only its owner can enter, and that is removed with this object.
///
/// It holds a marker that is locked while the object lives. Each new folder first removes those
/// whose marker is not locked, which only a run that was killed leaves behind.
class PrivateFolder {
public:
    /// Throws NotTestable.
    explicit PrivateFolder(std::optional<uid_t> owner = {});
    /// A folder in another one, through which `owner` may then pass.
    PrivateFolder(const PrivateFolder& parent, std::string_view name, std::optional<uid_t> owner);
    ~PrivateFolder();
    PrivateFolder(const PrivateFolder&) = delete;
    PrivateFolder& operator=(const PrivateFolder&) = delete;

    std::string path() const { return path_.string(); }
    std::string operator/(std::string_view name) const { return (path_ / name).string(); }
    /// Returns the path of the file. Throws NotTestable.
    std::string write(std::string_view name, std::string_view bytes) const;

private:
    std::filesystem::path path_;
    Descriptor marker_;
};

}  // namespace redeliver::tester
