#include "tester/stores/private_folder.h"

#include <fcntl.h>
#include <sys/file.h>

#include <cstdio>
#include <cstdlib>
#include <fstream>

#include <fmt/format.h>

#include "tester/process/child.h"
#include "tester/process/not_testable.h"

namespace redeliver::tester {
namespace {

namespace fs = std::filesystem;

constexpr std::string_view prefix = "redeliver-copy-";
constexpr const char* marker_name = "made-by-redeliver";

void remove_abandoned(const fs::path& parent) {
    std::error_code error;
    for (fs::directory_iterator entry(parent, error); entry != fs::directory_iterator();
         entry.increment(error)) {
        if (!entry->path().filename().string().starts_with(prefix) || entry->is_symlink(error))
            continue;
        const Descriptor marker(::open((entry->path() / marker_name).c_str(),
                                       O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK));
        if (marker.is_open() && ::flock(marker.get(), LOCK_EX | LOCK_NB) == 0)
            fs::remove_all(entry->path(), error);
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
    path_ = name;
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

PrivateFolder::~PrivateFolder() {
    std::error_code ignored;
    fs::remove_all(path_, ignored);
}

std::string PrivateFolder::write(std::string_view name, std::string_view bytes) const {
    std::ofstream file(path_ / name, std::ios::binary);
    if (!(file << bytes << std::flush))
        throw NotTestable(fmt::format("cannot write {}: {}", *this / name, system_error_text()));
    return *this / name;
}

}  // namespace redeliver::tester
