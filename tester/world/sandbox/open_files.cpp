#include "tester/world/sandbox/open_files.h"

#include <fcntl.h>
#include <sys/stat.h>

#include <algorithm>
#include <fstream>

#include <fmt/format.h>

#include "tester/world/process/process_tree.h"

namespace redeliver::tester {

OpenFiles::OpenFiles(const std::vector<pid_t>& processes) {
    for (const pid_t process : processes) {
        for (const auto& [number, path] : open_files_of(process))
            open_[path].push_back({process, number});
        std::ifstream maps(fmt::format("/proc/{}/maps", process));
        for (std::string line; std::getline(maps, line);)
            if (const std::size_t path = line.find('/'); path != std::string::npos) {
                mapped_.insert(line.substr(path));
                if (line.find(" r--s ") < path) mapped_to_read_.insert(line.substr(path));
            }
    }
}

int OpenFiles::Handle::flags() const {
    std::ifstream info(fmt::format("/proc/{}/fdinfo/{}", process, number));
    for (std::string word; info >> word && word != "flags:";) {}
    int flags = 0;
    info >> std::oct >> flags;
    return flags;
}

bool OpenFiles::is_log(const std::string& path) const {
    return is_open(path) && !is_mapped(path) &&
           std::ranges::all_of(open_.at(path), [](const Handle& handle) {
               return (handle.flags() & (O_WRONLY | O_APPEND)) != 0;
           });
}

bool OpenFiles::seek_to_end(const std::string& path) const {
    return std::ranges::all_of(open_.at(path), [](const Handle& handle) {
        return (handle.flags() & O_APPEND) != 0 ||
               ::lseek(copy_descriptor(handle.process, handle.number).get(), 0, SEEK_END) >= 0;
    });
}

bool can_write_a_file(const std::vector<pid_t>& processes) {
    // Every JVM publishes its counters in such a file.
    const auto lasts = [](std::string_view path) {
        return path.starts_with('/') && !path.ends_with(" (deleted)") &&
               (!path.starts_with("/dev/") || path.starts_with("/dev/shm/")) &&
               !path.starts_with("/tmp/hsperfdata_");
    };
    for (const pid_t process : processes) {
        // The permissions of the link are those with which the file was opened.
        for (const auto& [number, path] : open_files_of(process))
            if (struct ::stat link{};
                lasts(path) &&
                ::lstat(fmt::format("/proc/{}/fd/{}", process, number).c_str(), &link) == 0 &&
                (link.st_mode & S_IWUSR) != 0)
                return true;
        std::ifstream maps(fmt::format("/proc/{}/maps", process));
        for (std::string line; std::getline(maps, line);)
            if (const std::size_t path = line.find('/');
                path != line.npos && line.find(" rw-s ") < path && lasts(line.substr(path)))
                return true;
    }
    return false;
}

}  // namespace redeliver::tester
