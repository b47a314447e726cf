#pragma once

#include <cstdint>
#include <filesystem>
#include <set>
#include <string>
#include <string_view>

#include "tester/evidence/messages/message_template.h"
#include "tester/world/process/descriptor.h"

namespace redeliver::tester {

/// Hands out the numbers for `{n}`. No number is used twice, because a worker's database remembers
/// the keys of earlier runs, and a run at the same time would see this run's effects as its own.
class MessageNumbers {
public:
    /// `folder` keeps the next number between runs, in the file `.next-numbers`.
    MessageNumbers(MessageTemplate message, const std::filesystem::path& folder);

    /// Skips every number up to the highest key in the text.
    void start_after(std::string_view effects, const MessageTemplate& message);
    void start_after(const MessageNumbers& other) { next_ = other.next_; }
    /// Skips the numbers of whatever already looks like a key in this text, such as `COUNT 1`.
    void avoid(std::string_view text);

    /// From now on, `avoid` also notices the numbers in this key.
    void watch(std::string_view key);
    /// Returns whether any text has had one of them.
    bool end_watch();

    /// Returns the first of `count` consecutive numbers.
    std::uint64_t reserve(std::uint32_t count);
    /// No message has had this number or a higher one, in this run or an earlier one.
    std::uint64_t next() { return reserve(0); }
    /// The number after the last one that this object has handed out.
    std::uint64_t end_of_reserved() const { return next_; }

private:
    std::uint64_t first_free(std::uint64_t first, std::uint32_t count);

    MessageTemplate message_;
    std::filesystem::path file_;
    /// The current folder. Runs with different output folders meet in its byte-range locks.
    Descriptor working_folder_;
    std::uint64_t next_ = 1;
    std::set<std::uint64_t> avoided_;
    std::set<std::uint64_t> watched_;
    bool has_seen_watched_ = false;
};

}  // namespace redeliver::tester
