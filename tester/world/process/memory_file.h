#pragma once

#include <sys/types.h>

#include <array>
#include <cstddef>
#include <string>
#include <string_view>

#include "tester/world/process/descriptor.h"

namespace redeliver::tester {

/// `/proc/PID/fd/`. Slashes pad it to one length, so that a keeper can put its own id into a path.
/// It allocates nothing.
std::array<char, 17> descriptor_folder(pid_t process);

/// A file in memory that child processes can open by its path. Nothing is left on the disk, and the
/// path has no space in it, which LD_PRELOAD could not express.
class MemoryFile {
public:
    /// Throws NotTestable.
    MemoryFile(const char* name, std::string_view content);
    ~MemoryFile();
    MemoryFile(const MemoryFile&) = delete;
    MemoryFile& operator=(const MemoryFile&) = delete;

    std::string path() const;
    /// The content, shared with every process that maps the file.
    void* data() const { return data_; }
    /// The value of LD_PRELOAD that loads this file before the user's own libraries.
    std::string preload() const;

private:
    Descriptor file_;
    std::size_t size_;
    void* data_ = nullptr;
};

}  // namespace redeliver::tester
