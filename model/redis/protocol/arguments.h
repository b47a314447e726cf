#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "model/redis/protocol/commands.h"

namespace redeliver::model::redis {

/// The command as a client would send it, word by word. A label does not show: it is no part of
/// the protocol.
std::vector<std::string> arguments(const Command& command);

/// The same words one after the other in one buffer: whoever looks at many commands uses it again.
class Words {
public:
    std::size_t size() const { return ends_.size(); }
    std::string_view operator[](std::size_t index) const {
        const std::size_t begin = index == 0 ? 0 : ends_[index - 1];
        return {text_.data() + begin, ends_[index] - begin};
    }
    void clear();

    Words& operator<<(std::string_view word);
    Words& operator<<(std::int64_t number);
    Words& operator<<(EntryId id);

private:
    char* room_for(std::size_t bytes);
    Words& end_word(const char* end);

    std::string text_;  // Longer than what is written.
    std::size_t written_ = 0;
    std::vector<std::size_t> ends_;
};

/// Appends the words of a command.
void spell(const Command& command, Words& words);

}  // namespace redeliver::model::redis
