// This runs in a forked process. It allocates, which the allocators allow there, but never throws.
// A relative path is in the stage, and an absolute one is the machine's.

#include "tester/world/sandbox/view_mounts.h"

#include <fcntl.h>
#include <sys/mount.h>
#include <sys/syscall.h>
#include <sys/xattr.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <filesystem>
#include <fstream>
#include <map>
#include <sstream>

#include <fmt/format.h>

#include "tester/world/process/peers.h"

namespace redeliver::tester {
namespace {

namespace fs = std::filesystem;

/// The type of file system at each mount point.
std::map<std::string, std::string> read_mounts() {
    std::map<std::string, std::string> mounts;
    std::ifstream table("/proc/self/mounts");
    for (std::string line; std::getline(table, line);) {
        std::string path;
        std::string type;
        std::istringstream(line.substr(line.find(' ') + 1)) >> path >> type;
        // A blank is written as \040.
        for (auto at = path.find('\\'); at != std::string::npos; at = path.find('\\', at + 1))
            path.replace(
                at, 4, 1,
                static_cast<char>(std::strtol(path.substr(at + 1, 3).c_str(), nullptr, 8)));
        mounts[path] = type;
    }
    return mounts;
}

class ViewBuilder {
public:
    explicit ViewBuilder(const ViewPlan& plan) : plan_(plan) {}

    MountedView build(const std::string& own_folder) && {
        if (!enter_stage(own_folder + "/stage")) return std::move(view_);
        cover("/");
        if (!view_.failure.empty()) return std::move(view_);
        for (const std::string& path : plan_.real) bind(path, Region::Kind::real);
        bind(own_folder, Region::Kind::real, MS_BIND);
        view_.stage = Descriptor(::open(".", O_PATH));
        require(::chdir("root") == 0 && ::syscall(SYS_pivot_root, ".", ".") == 0 &&
                    ::umount2(".", MNT_DETACH) == 0,
                "change the root folder");
        return std::move(view_);
    }

private:
    static std::string inside(const std::string& path) { return "root" + path; }

    bool require(bool has_worked, std::string_view step, std::string_view path = "") {
        if (!has_worked && view_.failure.empty()) {
            view_.reason = errno;
            view_.failure = std::string(step).append(path);
        }
        return has_worked;
    }

    bool enter_stage(const std::string& stage) {
        ::umask(0);
        if (!require(::mount(nullptr, "/", nullptr, MS_REC | MS_PRIVATE, nullptr) == 0 &&
                         ::mkdir(stage.c_str(), S_IRWXU) == 0 &&
                         ::mount("tmpfs", stage.c_str(), "tmpfs", 0, "mode=700") == 0,
                     "mount a file system"))
            return false;
        // An overlay marks replaced folders with an attribute. Only root may set a trusted one, and
        // tmpfs has no others before Linux 6.6. The stage then stays on the disk.
        const auto can_set = [&](const char* attribute) {
            return ::setxattr(stage.c_str(), attribute, "y", 1, 0) == 0;
        };
        const bool is_trusted = can_set("trusted.redeliver");
        if (!is_trusted && !can_set("user.redeliver")) ::umount(stage.c_str());
        // With these, an upper folder holds each changed file whole and under its own name.
        options_ = is_trusted ? "index=off,metacopy=off,redirect_dir=off" : "index=off,userxattr";
        return require(::chdir(stage.c_str()) == 0 && ::mkdir("root", S_IRWXU) == 0 &&
                           ::mkdir("empty", ACCESSPERMS) == 0,
                       "prepare ", stage);
    }

    void cover(const std::string& path) {
        struct ::stat status {};
        const auto is_allowed = [&](const std::string& real) { return is_within(path, real); };
        // Even a look at an automount point would mount it.
        if (!view_.failure.empty() || is_automount(path) ||
            std::ranges::any_of(plan_.real, is_allowed) || ::lstat(path.c_str(), &status) != 0 ||
            canonical_path(path) != path)
            return;
        if (path == "/proc") {
            bind(path, Region::Kind::real);
            bind("/proc/sys", Region::Kind::read_only);
        } else if (path == "/dev") {
            cover_devices();
        } else if (path == "/sys" || (S_ISREG(status.st_mode) && !copied_.contains(path))) {
            bind(path, Region::Kind::read_only);
        } else if (S_ISDIR(status.st_mode)) {
            // A closed folder stays closed. As an empty one, it would report its files as missing.
            if (::access(path.c_str(), X_OK) == 0)
                cover_folder(path);
            else if (!plan_.folders.contains(path))
                bind(path, Region::Kind::read_only);
        }
    }

    void cover_folder(const std::string& path) {
        std::set<std::string> children;
        for (const auto& mount : mounts_)
            if (mount.first != path && is_within(mount.first, path) &&
                !is_within_any(mount.first, children))
                children.insert(mount.first);
        bool is_covered = overlay(path, path, children);
        // Without root, a folder with a mount below it cannot be a lower layer. It is rebuilt, and
        // each of its folders gets an overlay.
        if (!is_covered && !children.empty()) {
            children.insert(plan_.folders.begin(), plan_.folders.end());
            children = entries_towards(path, children);
            is_covered = overlay(path, "empty", children);
        }
        if (is_covered)
            for (const std::string& child : children) cover(child);
        else if (require(path != "/", "mount an overlay file system"))
            bind(path, Region::Kind::read_only);
    }

    /// All entries of a folder. If it cannot be listed, at least those on the way to these paths.
    static std::set<std::string> entries_towards(const std::string& folder,
                                                 const std::set<std::string>& paths) {
        std::set<std::string> entries = paths_in(folder);
        for (const std::string& path : paths)
            if (path != folder && is_within(path, folder) && (::access(folder.c_str(), R_OK) != 0))
                entries.insert(path.substr(0, path.find('/', folder.size() + 1)));
        return entries;
    }

    static bool is_within_any(std::string path, const std::set<std::string>& folders) {
        while (path != "/" && !folders.contains(path)) path = parent_of(path);
        return folders.contains(path);
    }

    bool is_automount(const std::string& path) const {
        return mounts_.contains(path) && mounts_.at(path) == "autofs";
    }

    /// `children` are the paths below that this overlay leaves to others, or holds as copies.
    bool overlay(const std::string& path, const std::string& lower,
                 const std::set<std::string>& children) {
        const std::string layer = std::to_string(view_.regions.size());
        std::error_code ignored;
        fs::remove_all(layer, ignored);
        fs::create_directories(layer + "/work", ignored);
        const std::string upper = layer + "/upper";
        const auto before = std::pair(copied_, bytes_left_);
        copy_up(path, path, upper);
        for (const std::string& child : children) copy_up(child, path, upper);
        for (const auto* const paths : {&plan_.folders, &plan_.foreign})
            for (const std::string& each : *paths)
                if (is_within(each, path) && !is_within_any(each, children))
                    copy_up(each, path, upper);
        // A path in the options could not hold a comma or a colon.
        const Descriptor source(::open(lower.c_str(), O_PATH));
        const std::string options =
            fmt::format("lowerdir=/proc/self/fd/{},upperdir={},workdir={}/work,volatile,{}",
                        source.get(), upper, layer, options_);
        if (::mount("overlay", inside(path).c_str(), "overlay", 0, options.c_str()) != 0) {
            std::tie(copied_, bytes_left_) = before;
            return false;
        }
        view_.regions.push_back({Region::Kind::overlay, path});
        return true;
    }

    /// Puts a file, a link or an empty folder into the upper folder of the overlay at `top`.
    void copy_up(const std::string& path, const std::string& top, const std::string& upper) {
        constexpr ::off_t largest_file = ::off_t{64} << 20U;
        const std::string copy = upper + "/" + path.substr(top.size());
        struct ::stat status {};
        if (::lstat(copy.c_str(), &status) == 0 || is_automount(path) ||
            canonical_path(parent_of(path)) != parent_of(path))
            return;
        if (::lstat(path.c_str(), &status) != 0) {
            if (!plan_.folders.contains(path)) return;
            status.st_mode = S_IFDIR | ACCESSPERMS;
        }
        if (path != top) copy_up(parent_of(path), top, upper);
        std::error_code error;
        if (S_ISLNK(status.st_mode)) return fs::copy_symlink(path, copy, error);
        if (S_ISDIR(status.st_mode)) {
            ::mkdir(copy.c_str(), S_IRWXU);
            status.st_mode |= S_IRWXU;
        } else if (S_ISREG(status.st_mode) && ::access(path.c_str(), W_OK) == 0 &&
                   status.st_size <= std::min(largest_file, bytes_left_) &&
                   fs::copy_file(path, copy, error)) {
            bytes_left_ -= status.st_size;
            copied_.insert(path);
        } else {
            ::unlink(copy.c_str());
            return;
        }
        // Only root can keep the owner.
        [[maybe_unused]] const int owned = ::chown(copy.c_str(), status.st_uid, status.st_gid);
        ::chmod(copy.c_str(), status.st_mode & ALLPERMS);
        const std::array times = {status.st_atim, status.st_mtim};
        ::utimensat(AT_FDCWD, copy.c_str(), times.data(), 0);
    }

    void bind(const std::string& path, Region::Kind kind, unsigned long flags = MS_BIND | MS_REC) {
        const std::string target = inside(path);
        std::error_code error;
        const bool is_folder = fs::is_directory(path, error);
        fs::create_directories(is_folder ? target : parent_of(target), error);
        if (!is_folder) ::mknod(target.c_str(), S_IFREG | S_IRUSR, 0);
        if (::mount(path.c_str(), target.c_str(), nullptr, flags, nullptr) != 0) {
            // A file that has vanished or cannot be mounted, such as a namespace's, stays empty.
            require(kind == Region::Kind::read_only, "mount ", path);
            return;
        }
        view_.regions.push_back({kind, path});
        if (kind != Region::Kind::read_only) return;
        // This is `mount_attr` with MOUNT_ATTR_RDONLY, which older C libraries lack.
        const std::array<std::uint64_t, 4> read_only = {1};
        require(::syscall(SYS_mount_setattr, AT_FDCWD, target.c_str(), AT_RECURSIVE, &read_only,
                          sizeof read_only) == 0,
                "protect ", path);
        // A socket can be reached through a read-only mount.
        for (const std::string& socket : sockets_)
            if (const std::string real = canonical_path(socket); is_within(real, path))
                ::mount("/dev/null", inside(real).c_str(), nullptr, MS_BIND, nullptr);
    }

    /// As in a container, there are no disks, and no terminals of other programs.
    void cover_devices() {
        if (!require(overlay("/dev", "empty", {"/dev/shm", "/dev/pts"}), "mount /dev")) return;
        for (const char* const name : {"null", "zero", "full", "random", "urandom", "tty"})
            if (const std::string path = fmt::format("/dev/{}", name);
                ::access(path.c_str(), F_OK) == 0)
                bind(path, Region::Kind::real);
        if (::mount("devpts", "root/dev/pts", "devpts", 0, "newinstance,ptmxmode=666") == 0)
            view_.regions.push_back({Region::Kind::real, "/dev/pts"});
        for (const auto& [name, target] :
             {std::pair("ptmx", "pts/ptmx"), std::pair("fd", "/proc/self/fd"),
              std::pair("stdin", "fd/0"), std::pair("stdout", "fd/1"), std::pair("stderr", "fd/2")})
            require(::symlink(target, fmt::format("root/dev/{}", name).c_str()) == 0, "fill /dev");
        cover("/dev/shm");
    }

    const ViewPlan& plan_;
    std::map<std::string, std::string> mounts_ = read_mounts();
    std::set<std::string> sockets_ = bound_socket_paths();
    std::string options_;
    std::set<std::string> copied_;
    ::off_t bytes_left_ = ::off_t{256} << 20U;
    MountedView view_;
};

}  // namespace

MountedView mount_view(const ViewPlan& plan, const std::string& own_folder) {
    return ViewBuilder(plan).build(own_folder);
}

}  // namespace redeliver::tester
