#include "tester/world/process/private_folder.h"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>

#include <cstdio>
#include <cstdlib>
#include <fstream>

#include <fmt/format.h>

#include "tester/world/process/child.h"
#include "tester/world/process/not_testable.h"

namespace redeliver::tester {
namespace {

namespace fs = std::filesystem;

constexpr std::string_view prefix = "redeliver-copy-";
constexpr const char* marker_name = "made-by-redeliver";

/// An overlay leaves folders that even their owner may not enter.
void remove_folder(const fs::path& folder) {
    std::error_code error;
    fs::remove_all(folder, error);
    if (!error) return;
    for (fs::recursive_directory_iterator entry(folder, error);
         entry != fs::recursive_directory_iterator(); entry.increment(error))
        if (fs::is_directory(entry->symlink_status(error)))
            fs::permissions(*entry, fs::perms::owner_all, error);
    fs::remove_all(folder, error);
}

void remove_abandoned(const fs::path& parent) {
    std::error_code error;
    for (fs::directory_iterator entry(parent, error); entry != fs::directory_iterator();
         entry.increment(error)) {
        if (!entry->path().filename().string().starts_with(prefix) || entry->is_symlink(error))
            continue;
        const Descriptor marker(::open((entry->path() / marker_name).c_str(),
                                       O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK));
        if (marker.is_open() && ::flock(marker.get(), LOCK_EX | LOCK_NB) == 0)
            remove_folder(entry->path());
    }
}

}  // namespace

PrivateFolder::PrivateFolder(std::optional<uid_t> owner) {
    const char* const chosen = std::getenv("TMPDIR");
    const fs::path parent = fs::absolute(chosen != nullptr && *chosen != '\0' ? chosen : "/tmp");
    remove_abandoned(parent);
    std::string name = (parent / fmt::format("{}XXXXXX", prefix)).string();
    if (::mkdtemp(name.data()) == nullptr)
        throw NotTestable(fmt::format("cannot create a folder for a private copy in {}: {}",
                                      parent.string(), system_error_text()));
    path_ = fs::canonical(name);
    // Another run must not find the marker before it is locked.
    const std::string draft = *this / "marker";
    marker_ = Descriptor(::open(draft.c_str(), O_CREAT | O_WRONLY | O_CLOEXEC, S_IRUSR | S_IWUSR));
    if (marker_.is_open() && ::flock(marker_.get(), LOCK_EX) == 0 &&
        std::rename(draft.c_str(), (*this / marker_name).c_str()) == 0 &&
        (!owner || ::chown(name.c_str(), *owner, *owner) == 0))
        return;
    const std::string reason = system_error_text();
    std::error_code ignored;
    fs::remove_all(path_, ignored);
    throw NotTestable(fmt::format("cannot prepare {}: {}", name, reason));
}

PrivateFolder::PrivateFolder(const PrivateFolder& parent, std::string_view name,
                             std::optional<uid_t> owner)
    : path_(parent / name) {
    if (::mkdir(path_.c_str(), S_IRWXU) != 0 ||
        (owner && (::chown(path_.c_str(), *owner, *owner) != 0 ||
                   ::chmod(parent.path_.c_str(), S_IRWXU | S_IXOTH) != 0)))
        throw NotTestable(fmt::format("cannot prepare {}: {}", path(), system_error_text()));
}

PrivateFolder::~PrivateFolder() { remove_folder(path_); }

std::string PrivateFolder::write(std::string_view name, std::string_view bytes) const {
    std::ofstream file(path_ / name, std::ios::binary);
    if (!(file << bytes << std::flush))
        throw NotTestable(fmt::format("cannot write {}: {}", *this / name, system_error_text()));
    return *this / name;
}

}  // namespace redeliver::tester
