#include "tester/world/sandbox/restore_files.h"

#include <fcntl.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <ranges>

#include <fmt/format.h>

#include "tester/world/process/child.h"
#include "tester/world/process/not_testable.h"
#include "tester/world/sandbox/open_files.h"

namespace redeliver::tester {
namespace {

bool is_channel(const struct ::stat& status) {
    return S_ISSOCK(status.st_mode) || S_ISFIFO(status.st_mode);
}

/// What `mkdtemp` makes, and the folders in a new one. A process may keep them for its whole life,
/// as Python's multiprocessing and Tomcat do.
bool is_temporary_folder(const std::string& path, const struct ::stat& status, const FileState& now,
                         const FileState& before) {
    constexpr std::string_view parent = "/tmp/";
    if (!S_ISDIR(status.st_mode) || !path.starts_with(parent)) return false;
    const std::string top = path.substr(0, path.find('/', parent.size()));
    if (top == path) return status.st_mode == (S_IFDIR | S_IRWXU);
    return file_in(now, top).status.st_mode == (S_IFDIR | S_IRWXU) &&
           file_in(before, top).status.st_mode == 0;
}

/// One path in the sandbox, and what is there now.
struct FileSlot {
    FileSlot(const PrivateFiles& files, const std::string& at)
        : path(at), folder(files.open_folder(parent_of(at))), name(at.substr(at.rfind('/') + 1)) {
        if (::fstatat(folder.get(), name.c_str(), &status, AT_SYMLINK_NOFOLLOW) != 0) status = {};
    }

    std::string folder_link() const { return fmt::format("/proc/self/fd/{}", folder.get()); }
    std::string link() const { return folder_link() + "/" + name; }

    void require(bool has_worked) const {
        if (!has_worked)
            throw NotTestable(
                fmt::format("cannot restore {} in the sandbox: {}", path, system_error_text()));
    }

    std::string path;
    Descriptor folder;
    std::string name;
    struct ::stat status = {};
};

class FileRestorer {
public:
    FileRestorer(const PrivateFiles& files, const FileState& wanted, std::vector<pid_t> processes)
        : files_(files), wanted_(wanted), processes_(std::move(processes)) {}

    bool run() {
        for (const FileState* const state : {&found_, &wanted_})
            for (const auto& [path, file] : *state) paths_.insert(path);
        // A folder comes before its entries, which `restore` may add.
        for (auto path = paths_.begin(); path != paths_.end() && !is_in_use_; ++path)
            if (files_.is_tracked(*path)) restore(*path);
        for (const auto& [path, mode] : std::views::reverse(folder_modes_))
            if (const FileSlot slot(files_, path); S_ISDIR(slot.status.st_mode))
                ::chmod(slot.link().c_str(), mode & ALLPERMS);
        return !is_in_use_;
    }

private:
    bool is_live() const { return !processes_.empty(); }

    /// Most trials change no file, and need not pay for this.
    const OpenFiles& open_files() { return open_ ? *open_ : open_.emplace(processes_); }

    void restore(const std::string& path) {
        SavedFile wanted = file_in(wanted_, path);
        const SavedFile found = file_in(found_, path);
        const ::mode_t type = wanted.status.st_mode & S_IFMT;
        if (is_live() && type != S_IFDIR && looks_unchanged(found.status, wanted.status)) return;
        FileSlot slot(files_, path);
        if (!slot.folder.is_open()) return;
        if (slot.status.st_mode != 0 && (slot.status.st_mode & S_IFMT) != type && !remove(slot)) {
            is_in_use_ |= type != 0;
            return;
        }
        if (type == S_IFDIR) {
            if (slot.status.st_mode == 0 || found.is_opaque || wanted.is_opaque)
                paths_.merge(paths_in(path));
            restore_folder(slot, wanted.status);
        } else if (type == S_IFREG || type == S_IFLNK) {
            if (!wanted_.contains(path)) wanted.content = content_of(path, wanted.status);
            if (wanted.content) restore_file(slot, wanted);
        } else if (is_channel(wanted.status) && slot.status.st_mode == 0) {
            unlock_folder(slot);
            slot.require(::mknod(slot.link().c_str(), wanted.status.st_mode, 0) == 0);
            set_attributes(slot, wanted.status);
        }
    }

    void restore_folder(const FileSlot& slot, struct ::stat wanted) {
        if (slot.status.st_mode == wanted.st_mode) return;
        if (slot.status.st_mode == 0) {
            unlock_folder(slot);
            slot.require(::mkdir(slot.link().c_str(), S_IRWXU) == 0);
        }
        folder_modes_[slot.path] = wanted.st_mode;
        wanted.st_mode |= S_IRWXU;
        set_attributes(slot, wanted);
    }

    void restore_file(FileSlot& slot, const SavedFile& wanted) {
        const std::string& bytes = *wanted.content;
        struct ::stat start = slot.status;
        start.st_size = std::min(start.st_size, wanted.status.st_size);
        // A write to a mapped file need not change its time, so the bytes decide.
        const auto found = content_of(slot.link(), start);
        const bool has_start = found && *found == bytes;
        if (has_start && slot.status.st_size == wanted.status.st_size) {
            if (!looks_unchanged(slot.status, wanted.status)) set_attributes(slot, wanted.status);
            return;
        }
        const bool is_log = open_files().is_log(slot.path);
        if (!is_log && is_held(slot.path)) {
            is_in_use_ = true;
            return;
        }
        // A long file that has only grown need not be written again.
        const bool keeps_file = is_log || (has_start && slot.status.st_nlink == 1 &&
                                           (slot.status.st_mode & S_IWUSR) != 0);
        unlock_folder(slot);
        if (!keeps_file && slot.status.st_mode != 0)
            slot.require(::unlink(slot.link().c_str()) == 0);
        if (S_ISLNK(wanted.status.st_mode))
            slot.require(::symlink(bytes.c_str(), slot.link().c_str()) == 0);
        else
            write(slot, keeps_file && has_start ? std::string_view() : bytes, std::ssize(bytes));
        set_attributes(slot, wanted.status);
    }

    /// Also a process that still has the file that was once at this path.
    bool is_held(const std::string& path) {
        const OpenFiles& open = open_files();
        return open.is_open(path) || open.is_mapped(path) || open.is_open(path + " (deleted)");
    }

    void write(const FileSlot& slot, std::string_view bytes, ::off_t size) {
        const Descriptor file(
            ::open(slot.link().c_str(), O_WRONLY | O_CREAT | O_NOFOLLOW | O_CLOEXEC, S_IRWXU));
        slot.require(file.is_open() && ::ftruncate(file.get(), size) == 0);
        while (!bytes.empty()) {
            const ::ssize_t written = ::write(file.get(), bytes.data(), bytes.size());
            slot.require(written > 0);
            bytes.remove_prefix(static_cast<std::size_t>(written));
        }
        if (open_files().is_log(slot.path)) is_in_use_ |= !open_files().seek_to_end(slot.path);
    }

    /// Returns false if it stays, or something in it.
    bool remove(FileSlot& slot) {
        const std::string& path = slot.path;
        if (!slot.folder.is_open() || !files_.is_tracked(path) ||
            (is_live() && is_channel(slot.status)) || open_files().is_mapped(path))
            return false;
        if (S_ISDIR(slot.status.st_mode)) {
            ::chmod(slot.link().c_str(), (slot.status.st_mode & ALLPERMS) | S_IRWXU);
            bool is_empty = true;
            for (const std::string& entry : paths_in(slot.link())) {
                FileSlot inner(files_, path + entry.substr(entry.rfind('/')));
                is_empty &= remove(inner);
            }
            if (!is_empty || (is_live() && is_temporary_folder(path, slot.status, found_, wanted_)))
                return false;
        } else if (open_files().is_log(path)) {
            write(slot, "", 0);
            return false;
        } else if (open_files().is_open(path)) {
            is_in_use_ |= slot.status.st_size > 0;
            return false;
        }
        unlock_folder(slot);
        slot.require(::remove(slot.link().c_str()) == 0 || errno == ENOENT);
        slot.status = {};
        return true;
    }

    /// Go's module cache, for example, has folders that their owner may not write.
    void unlock_folder(const FileSlot& slot) {
        struct ::stat status {};
        if (::fstat(slot.folder.get(), &status) != 0 || (status.st_mode & S_IWUSR) != 0) return;
        folder_modes_.emplace(parent_of(slot.path), status.st_mode);
        ::chmod(slot.folder_link().c_str(), (status.st_mode & ALLPERMS) | S_IWUSR);
    }

    /// These calls follow no link, even if a service has just put one at the path.
    static void set_attributes(const FileSlot& slot, const struct ::stat& status) {
        const std::string link = slot.link();
        // Only root can keep the owner.
        [[maybe_unused]] const int owned = ::lchown(link.c_str(), status.st_uid, status.st_gid);
        ::fchmodat(AT_FDCWD, link.c_str(), status.st_mode & ALLPERMS, AT_SYMLINK_NOFOLLOW);
        const std::array times = {status.st_atim, status.st_mtim};
        ::utimensat(AT_FDCWD, link.c_str(), times.data(), AT_SYMLINK_NOFOLLOW);
    }

    const PrivateFiles& files_;
    const FileState& wanted_;
    const FileState found_ = files_.list();
    std::vector<pid_t> processes_;
    std::optional<OpenFiles> open_;
    std::set<std::string> paths_;
    /// They are set last, because they may forbid writing.
    std::map<std::string, ::mode_t> folder_modes_;
    bool is_in_use_ = false;
};

}  // namespace

void reset_files(const PrivateFiles& files, const FileState& state) {
    if (!FileRestorer(files, state, {}).run())
        throw NotTestable(
            "cannot restore the files in the sandbox: a folder with a database has replaced a "
            "file");
}

bool restore_files(const PrivateFiles& files, const FileState& state,
                   const std::vector<pid_t>& processes) try {
    return FileRestorer(files, state, processes).run();
} catch (const NotTestable&) {
    // A service may be changing the same file.
    return false;
}

bool have_left_files(const PrivateFiles& files, const FileState& state,
                     const std::vector<pid_t>& processes) {
    const OpenFiles open(processes);
    const FileState now = files.list();
    return std::ranges::any_of(now, [&](const auto& each) {
        const auto& [path, file] = each;
        return !is_channel(file.status) && !is_temporary_folder(path, file.status, now, state) &&
               !open.is_mapped(path) && !open.is_log(path) &&
               !looks_unchanged(file.status, file_in(state, path).status);
    });
}

}  // namespace redeliver::tester
