#include "tester/world/process/message_numbers.h"

#include <fcntl.h>
#include <sys/file.h>

#include <algorithm>
#include <chrono>
#include <fstream>
#include <map>
#include <thread>
#include <utility>

#include <fmt/format.h>

namespace redeliver::tester {
namespace {

/// Larger numbers would not fit a file lock. In effects they are timestamps, not keys.
constexpr std::uint64_t highest_number = std::uint64_t{1} << 60U;

/// Not open if the folder cannot be written. The run then remembers nothing, but still works.
Descriptor open_locked(const std::filesystem::path& path) {
    std::error_code ignored;
    std::filesystem::create_directories(path.parent_path(), ignored);
    Descriptor file(::open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0666));
    // Another run holds the lock for microseconds, unless somebody has stopped that run.
    constexpr int attempts = 1000;
    for (int i = 0; file.is_open() && i < attempts && ::flock(file.get(), LOCK_EX | LOCK_NB) != 0;
         ++i)
        std::this_thread::sleep_for(std::chrono::milliseconds{1});
    return file;
}

}  // namespace

MessageNumbers::MessageNumbers(MessageTemplate message, const std::filesystem::path& folder)
    : message_(std::move(message)),
      file_(std::filesystem::absolute(folder / ".next-numbers")),
      working_folder_(::open(".", O_RDONLY | O_CLOEXEC)) {}

void MessageNumbers::start_after(std::string_view effects, const MessageTemplate& message) {
    for (const std::uint64_t number : message.numbers_in(effects))
        if (number < highest_number) next_ = std::max(next_, number + 1);
}

void MessageNumbers::avoid(std::string_view text) {
    constexpr std::uint64_t reach = 100'000;
    for (const std::uint64_t number : message_.numbers_in(text)) {
        if (number >= next_ && number < next_ + reach) avoided_.insert(number);
        has_seen_watched_ |= watched_.contains(number);
    }
}

void MessageNumbers::watch(std::string_view key) {
    for (const std::uint64_t number : message_.numbers_in(key)) watched_.insert(number);
}

bool MessageNumbers::end_watch() {
    watched_.clear();
    return std::exchange(has_seen_watched_, false);
}

std::uint64_t MessageNumbers::reserve(std::uint32_t count) {
    const Descriptor file = open_locked(file_);
    std::map<std::string, std::uint64_t> next_by_message;
    std::ifstream lines(file_);
    std::uint64_t number = 0;
    for (std::string text; lines >> number && std::getline(lines >> std::ws, text);)
        next_by_message[text] = std::min(number, highest_number);
    // The content of a file would make the line too long.
    const bool has_file = message_.text().contains("@hex=");
    std::string name = has_file ? message_.key_pattern() : message_.text();
    std::ranges::replace(name, '\n', ' ');
    std::uint64_t& stored = next_by_message[name.substr(name.find_first_not_of(" \t"))];
    // Two templates may differ only in other fields, and then their keys are the same.
    std::uint64_t first = std::max(next_, stored);
    for (const auto& [text, next] : next_by_message)
        if (text.contains(message_.key_pattern())) first = std::max(first, next);
    first = first_free(first, count);
    stored = next_ = first + count;

    std::string text;
    for (const auto& [message, next] : next_by_message)
        text += fmt::format("{} {}\n", next, message);
    // Numbers only grow, so the new text covers the old one in a single write.
    [[maybe_unused]] const ::ssize_t written = ::pwrite(file.get(), text.data(), text.size(), 0);
    return first;
}

std::uint64_t MessageNumbers::first_free(std::uint64_t first, std::uint32_t count) {
    while (true) {
        if (const auto taken = avoided_.lower_bound(first);
            taken != avoided_.end() && *taken < first + count) {
            first = *taken + 1;
            continue;
        }
        // A folder takes only read locks, but asking about a write lock finds those of others.
        struct ::flock range = {};
        range.l_type = F_RDLCK;
        range.l_start = static_cast<::off_t>(first);
        // A length of 0 would lock all numbers from here on.
        range.l_len = std::max(count, 1U);
        if (::fcntl(working_folder_.get(), F_OFD_SETLK, &range) != 0) return first;
        range.l_type = F_WRLCK;
        if (::fcntl(working_folder_.get(), F_OFD_GETLK, &range) != 0 || range.l_type == F_UNLCK ||
            range.l_len == 0)
            return first;
        first = static_cast<std::uint64_t>(range.l_start + range.l_len);
    }
}

}  // namespace redeliver::tester
