#include "tester/world/sandbox/private_files.h"

#include <fcntl.h>
#include <linux/openat2.h>
#include <sys/syscall.h>
#include <sys/xattr.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <fstream>

#include <fmt/format.h>

#include "sim/ensure.h"
#include "tester/world/process/child.h"
#include "tester/world/process/not_testable.h"

namespace redeliver::tester {
namespace {

bool is_marked_opaque(const std::string& folder) {
    for (const char* const name : {"user.overlay.opaque", "trusted.overlay.opaque"})
        if (char mark = 0; ::lgetxattr(folder.c_str(), name, &mark, 1) == 1) return mark == 'y';
    return false;
}

std::optional<std::string> bytes_between(const std::string& path, ::off_t begin, ::off_t end) {
    std::ifstream file(path, std::ios::binary);
    if (!file) return {};
    std::string bytes(static_cast<std::size_t>(end - begin), '\0');
    file.seekg(begin).read(bytes.data(), end - begin);
    bytes.resize(static_cast<std::size_t>(file.gcount()));
    return bytes;
}

}  // namespace

bool looks_unchanged(const struct ::stat& one, const struct ::stat& other) {
    if (one.st_mode != other.st_mode) return false;
    return (!S_ISREG(one.st_mode) && !S_ISLNK(one.st_mode)) ||
           (one.st_size == other.st_size && one.st_mtim.tv_sec == other.st_mtim.tv_sec &&
            one.st_mtim.tv_nsec == other.st_mtim.tv_nsec);
}

SavedFile file_in(const FileState& state, const std::string& path) {
    if (state.contains(path)) return state.at(path);
    std::string folder = parent_of(path);
    while (folder != "/" && !state.contains(folder)) folder = parent_of(folder);
    if (const auto above = state.find(folder);
        above != state.end() && (above->second.is_opaque || !S_ISDIR(above->second.status.st_mode)))
        return {};
    SavedFile real;
    return ::lstat(path.c_str(), &real.status) == 0 ? real : SavedFile();
}

std::shared_ptr<const std::string> content_of(const std::string& path,
                                              const struct ::stat& status) {
    std::error_code error;
    if (S_ISLNK(status.st_mode))
        return std::make_shared<std::string>(std::filesystem::read_symlink(path, error));
    auto bytes = S_ISREG(status.st_mode) ? bytes_between(path, 0, status.st_size) : std::nullopt;
    return bytes ? std::make_shared<std::string>(std::move(*bytes)) : nullptr;
}

PrivateFiles::PrivateFiles(const Namespaces& namespaces) : namespaces_(namespaces) {
    for (std::size_t i = 0; i < namespaces.regions.size(); ++i) {
        // A later mount hides the earlier ones below it.
        const std::string& path = namespaces.regions[i].path;
        std::erase_if(regions_, [&](const auto& each) { return is_within(each.first, path); });
        regions_[path] = i;
    }
    sim::ensure(regions_.contains("/"), "a sandbox has a root folder");
}

std::size_t PrivateFiles::region_of(std::string path) const {
    while (!regions_.contains(path)) path = parent_of(path);
    return regions_.at(path);
}

Region::Kind PrivateFiles::kind_of(const std::string& path) const {
    return namespaces_.regions[region_of(path)].kind;
}

std::string PrivateFiles::upper_path(const std::string& path) const {
    const std::size_t region = region_of(path);
    return fmt::format("/proc/self/fd/{}/{}/upper/{}", namespaces_.stage.get(), region,
                       path.substr(namespaces_.regions[region].path.size()));
}

bool PrivateFiles::has_own(const std::string& path) const {
    struct ::stat status {};
    return kind_of(path) == Region::Kind::overlay &&
           ::lstat(upper_path(path).c_str(), &status) == 0;
}

void PrivateFiles::list(const std::string& folder, bool is_opaque, FileState& state) const {
    for (const std::string& upper : paths_in(upper_path(folder))) {
        const std::string path = (folder == "/" ? "" : folder) + upper.substr(upper.rfind('/'));
        SavedFile file;
        if (!is_tracked(path) || ::lstat(upper.c_str(), &file.status) != 0) continue;
        // An overlay marks a removed file with a device.
        if (S_ISCHR(file.status.st_mode)) file = {};
        if (S_ISDIR(file.status.st_mode)) {
            file.is_opaque = is_opaque || is_marked_opaque(upper);
            list(path, file.is_opaque, state);
        }
        state.emplace(path, std::move(file));
    }
}

FileState PrivateFiles::list() const {
    FileState state;
    for (const auto& [path, index] : regions_)
        if (kind_of(path) == Region::Kind::overlay) list(path, false, state);
    return state;
}

FileState PrivateFiles::save(const FileState& earlier) const {
    constexpr ::off_t most_bytes = ::off_t{2} << 30U;
    FileState state = list();
    const auto size_of = [](const auto& each) { return each.second.status.st_size; };
    ::off_t bytes = 0;
    for (const auto& each : state) bytes += size_of(each);
    if (bytes > most_bytes)
        throw NotTestable(fmt::format(
            "the application changes {} MiB of files before its first request, and the limit is {} "
            "MiB: the largest is {}",
            bytes >> 20U, most_bytes >> 20U, std::ranges::max_element(state, {}, size_of)->first));
    for (auto& [path, file] : state) {
        file.content = content_of(upper_path(path), file.status);
        if (const auto old = earlier.find(path); old != earlier.end() && old->second.content &&
                                                 file.content &&
                                                 *old->second.content == *file.content)
            file.content = old->second.content;
    }
    return state;
}

std::map<std::string, std::string> PrivateFiles::written_since(const FileState& state) const {
    constexpr ::off_t most_bytes = ::off_t{1} << 20U;
    constexpr std::size_t most_files = 100;
    std::multimap<std::ptrdiff_t, std::pair<std::string, ::off_t>> by_depth;
    for (const auto& [path, file] : list())
        if (S_ISREG(file.status.st_mode) &&
            !looks_unchanged(file.status, file_in(state, path).status))
            by_depth.emplace(std::ranges::count(path, '/'), std::pair(path, file.status.st_size));
    // Caches of compilers and packages lie deeper than an application's own files.
    std::map<std::string, std::string> files;
    for (const auto& [depth, file] : by_depth) {
        if (files.size() == most_files) break;
        const auto& [path, size] = file;
        if (auto bytes = bytes_between(upper_path(path), size - std::min(size, most_bytes), size))
            files[size > most_bytes ? path + ".tail" : path] = std::move(*bytes);
    }
    return files;
}

Descriptor PrivateFiles::open_folder(const std::string& path) const {
    const auto open = [](const Descriptor& from, const std::string& way, std::uint64_t limits) {
        const ::open_how how = {.flags = O_PATH | O_DIRECTORY | O_CLOEXEC,
                                .mode = 0,
                                .resolve = RESOLVE_BENEATH | RESOLVE_NO_SYMLINKS | limits};
        return Descriptor(static_cast<int>(
            ::syscall(SYS_openat2, from.get(), ("./" + way).c_str(), &how, sizeof how)));
    };
    const Region& region = namespaces_.regions[region_of(path)];
    errno = EROFS;
    if (region.kind != Region::Kind::overlay) return Descriptor();
    return open(open(namespaces_.root, region.path, 0), path.substr(region.path.size()),
                RESOLVE_NO_XDEV);
}

std::string PrivateFiles::read(const std::string& path) const {
    struct ::stat status {};
    ::lstat(upper_path(path).c_str(), &status);
    return bytes_between(upper_path(path), 0, status.st_size).value_or("");
}

void PrivateFiles::replace(const std::string& path, const std::optional<std::string>& bytes) const {
    const Descriptor folder = open_folder(parent_of(path));
    const std::string name = path.substr(path.rfind('/') + 1);
    if (folder.is_open() && (::unlinkat(folder.get(), name.c_str(), 0) == 0 || errno == ENOENT)) {
        if (!bytes) return;
        const Descriptor file(::openat(folder.get(), name.c_str(),
                                       O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, DEFFILEMODE));
        if (file.is_open() &&
            ::write(file.get(), bytes->data(), bytes->size()) == std::ssize(*bytes))
            return;
    }
    throw NotTestable(
        fmt::format("cannot make a private copy of {}: {}", path, system_error_text()));
}

}  // namespace redeliver::tester
