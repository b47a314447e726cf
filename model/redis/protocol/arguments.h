#pragma once

#include <forward_list>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "model/redis/protocol/commands.h"

namespace redeliver::model::redis {

/// Returns the command's name and arguments as a client would send them. The label with which the
/// simulator links a stream entry to its message is left out, because it is not part of the Redis
/// protocol.
std::vector<std::string> arguments(const Command& command);

/// A reusable buffer for a command's words, which avoids the string allocations of `arguments`. It
/// copies only temporaries and points into the command for the rest, so the command must outlive
/// it.
class Words {
public:
    Words() = default;
    Words(const Words&) = delete;
    Words& operator=(const Words&) = delete;

    std::span<const std::string_view> all() const { return {words_.data(), size_}; }
    void clear();

    [[gnu::always_inline]] Words& operator<<(std::string_view word) {
        if (size_ == words_.size()) [[unlikely]]
            grow();
        words_[size_++] = word;
        return *this;
    }
    [[gnu::always_inline]] Words& operator<<(const char* word) {
        return *this << std::string_view(word);
    }
    Words& operator<<(std::string&& word);
    Words& operator<<(std::int64_t number);
    Words& operator<<(EntryId id);

private:
    [[gnu::noinline]] void grow();
    char* room_for(std::size_t bytes);
    Words& end_word(char* end);

    std::vector<std::string_view> words_;  // Only the first `size_` elements are in use.
    std::size_t size_ = 0;
    /// Storage for the words that are copied, newest page first.
    std::forward_list<std::string> pages_;
    std::span<char> room_;  // The unused part of the newest page.
};

/// Appends the words of a command.
void spell(const Command& command, Words& words);

}  // namespace redeliver::model::redis
