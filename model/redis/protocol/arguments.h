#pragma once

#include <forward_list>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "model/redis/protocol/commands.h"

namespace redeliver::model::redis {

/// The command as a client would send it, word by word. A label does not show: it is no part of
/// the protocol.
std::vector<std::string> arguments(const Command& command);

/// The same words without a string for each: whoever looks at many commands uses it again. It
/// copies only texts that are temporaries, so it is good for as long as the command is.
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

    std::vector<std::string_view> words_;  // More than there are.
    std::size_t size_ = 0;
    std::forward_list<std::string> pages_;  // For words of its own; the newest first.
    std::span<char> room_;                  // What is left of the newest.
};

/// Appends the words of a command.
void spell(const Command& command, Words& words);

}  // namespace redeliver::model::redis
