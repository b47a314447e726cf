#pragma once

#include <sys/types.h>

#include <map>
#include <set>
#include <string>
#include <vector>

namespace redeliver::tester {

/// The files that some processes have open or mapped, by the paths that those processes see.
class OpenFiles {
public:
    explicit OpenFiles(const std::vector<pid_t>& processes);

    bool is_mapped(const std::string& path) const { return mapped_.contains(path); }
    /// Whether a process has a shared map of it through which it can only read.
    bool is_mapped_to_read(const std::string& path) const { return mapped_to_read_.contains(path); }
    bool is_open(const std::string& path) const { return open_.contains(path); }
    /// It is open only for writing or appending, so no process relies on what it holds.
    bool is_log(const std::string& path) const;
    /// Makes the writers of a log go on at its end. False if the system does not allow that.
    bool seek_to_end(const std::string& path) const;

private:
    struct Handle {
        pid_t process = 0;
        int number = 0;

        int flags() const;
    };

    std::map<std::string, std::vector<Handle>> open_;
    std::set<std::string> mapped_;
    std::set<std::string> mapped_to_read_;
};

/// Whether one of the processes has a file open or mapped for writing that will outlast them.
bool can_write_a_file(const std::vector<pid_t>& processes);

}  // namespace redeliver::tester
