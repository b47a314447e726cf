#include "tester/world/process/memory_file.h"

#include <sys/mman.h>

#include <cstdlib>

#include <fmt/format.h>

#include "tester/world/process/child.h"
#include "tester/world/process/not_testable.h"

namespace redeliver::tester {

std::array<char, 17> descriptor_folder(pid_t process) {
    std::array<char, 17> folder{};
    std::string_view("/proc/////////fd/").copy(folder.data(), folder.size());
    for (std::size_t at = folder.size() - std::string_view("0/fd/").size(); process > 0;
         process /= 10)
        folder[at--] = static_cast<char>('0' + process % 10);
    return folder;
}

MemoryFile::MemoryFile(const char* name, std::string_view content)
    : file_(::memfd_create(name, MFD_CLOEXEC)), size_(content.size()) {
    const bool is_written = ::write(file_.get(), content.data(), size_) == std::ssize(content);
    data_ = is_written ? ::mmap(nullptr, size_, PROT_READ | PROT_WRITE, MAP_SHARED, file_.get(), 0)
                       : MAP_FAILED;
    if (data_ == MAP_FAILED)
        throw NotTestable("cannot share a clock with another process: " + system_error_text());
}

MemoryFile::~MemoryFile() { ::munmap(data_, size_); }

std::string MemoryFile::path() const {
    const auto folder = descriptor_folder(::getpid());
    return std::string(folder.begin(), folder.end()) + std::to_string(file_.get());
}

std::string MemoryFile::preload() const {
    const char* const others = std::getenv("LD_PRELOAD");
    return others ? fmt::format("{}:{}", path(), others) : path();
}

}  // namespace redeliver::tester
