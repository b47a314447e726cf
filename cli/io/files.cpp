#include "cli/io/files.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <system_error>
#include <utility>

#include "cli/io/errors.h"
#include "cli/io/output.h"
#include "scenarios/json/limits.h"
#include "scenarios/json/printable.h"

namespace redeliver::cli {

namespace {

/// An open file that closes itself.
class Descriptor {
public:
    explicit Descriptor(int number) : number_(number) {}
    ~Descriptor() {
        if (number_ >= 0) ::close(number_);
    }
    Descriptor(const Descriptor&) = delete;
    Descriptor& operator=(const Descriptor&) = delete;

    int number() const { return number_; }
    bool is_open() const { return number_ >= 0; }
    /// What the system says on closing: some file systems report a full disk only then.
    int close() { return ::close(std::exchange(number_, -1)); }

private:
    int number_;
};

[[noreturn]] void cannot_read(const std::string& path, int reason) {
    throw UsageError(
        fmt::format("cannot read {}: {}", path, std::generic_category().message(reason)));
}

[[noreturn]] void refuse_size(const std::string& path) {
    throw UsageError(
        fmt::format("{} is larger than {} MiB", path, scenarios::json::max_file_bytes >> 20));
}

std::string read_all(const Descriptor& file, const std::string& path) {
    std::string text;
    struct ::stat status {};
    if (::fstat(file.number(), &status) == 0 && S_ISREG(status.st_mode)) {
        const auto size = static_cast<std::size_t>(status.st_size);
        if (size > scenarios::json::max_file_bytes) refuse_size(path);
        text.reserve(size);
    }
    std::array<char, 1u << 16> block{};
    while (true) {
        const ::ssize_t got = ::read(file.number(), block.data(), block.size());
        if (got < 0 && errno == EINTR) continue;
        if (got < 0) cannot_read(path, errno);
        if (got == 0) return text;
        text.append(block.data(), static_cast<std::size_t>(got));
        if (text.size() > scenarios::json::max_file_bytes) refuse_size(path);
    }
}

/// Removes the file unless told to keep it.
class Aside {
public:
    explicit Aside(std::filesystem::path path) : path_(std::move(path)) {}
    ~Aside() {
        if (!path_.empty()) ::unlink(path_.c_str());
    }
    Aside(const Aside&) = delete;
    Aside& operator=(const Aside&) = delete;

    void rename_to(const std::filesystem::path& path) {
        if (::rename(path_.c_str(), path.c_str()) != 0)
            throw OutputError("cannot write " + path.string(), errno);
        path_.clear();
    }

private:
    std::filesystem::path path_;
};

void make_folder(const std::filesystem::path& folder) {
    std::error_code failure;
    std::filesystem::create_directories(folder, failure);
    if (failure) throw OutputError("cannot create " + folder.string(), failure.value());
}

/// Appends a suffix to `name`, and creates that file. Returns its descriptor, or -1. Unlike
/// mkstemp(), this lets the kernel apply the umask and the folder's default ACL to `mode`.
int create_unique_file(std::string& name, ::mode_t mode) {
    const std::string stem = name;
    for (int number = 0;; ++number) {
        name = fmt::format("{}.{}-{}", stem, ::getpid(), number);
        const int file = ::open(name.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, mode);
        if (file >= 0 || errno != EEXIST) return file;
    }
}

}  // namespace

std::string read_file(const std::string& path) {
    // A path that holds NUL would silently name another file.
    if (path.find('\0') != std::string::npos) cannot_read(path, ENOENT);
    const Descriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
    if (!file.is_open()) cannot_read(path, errno);
    return read_all(file, path);
}

void write_file(const std::filesystem::path& path, std::string_view text, Readers readers) {
    if (path.has_parent_path()) make_folder(path.parent_path());
    std::string name = path.string();
    Descriptor file(create_unique_file(name, readers == Readers::owner ? 0600 : 0666));
    if (!file.is_open()) throw OutputError("cannot write " + path.string(), errno);
    Aside aside{name};
    Output output(file.number(), path.string());
    path.extension() == ".gz" ? output.print_bytes(text) : output.print(text);
    output.flush();
    if (file.close() != 0) throw OutputError("cannot write " + path.string(), errno);
    aside.rename_to(path);
}

void try_folder(const std::filesystem::path& folder) {
    make_folder(folder);
    std::string name = (folder / "trial").string();
    const Descriptor file(create_unique_file(name, 0600));
    if (!file.is_open()) throw OutputError("cannot write into " + folder.string(), errno);
    const Aside goes_away{name};
}

bool Writing::attempt(const std::function<void()>& write) {
    try {
        write();
        return true;
    } catch (const OutputError& error) {
        if (!first_) first_ = error;
        return false;
    }
}

void Writing::finish() const {
    if (first_) throw *first_;
}

std::string opening_line(const std::filesystem::path& folder) {
    return fmt::format("open        {}\n", scenarios::printable((folder / "report.html").string()));
}

std::string link_from(const std::filesystem::path& folder, const std::filesystem::path& file) {
    return file.lexically_normal().lexically_relative((folder / "").lexically_normal()).string();
}

bool is_plain_name(std::string_view name) {
    return !name.empty() && std::ranges::all_of(name, [](char c) {
        return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '-';
    });
}

}  // namespace redeliver::cli
