#pragma once

#include <boost/smart_ptr/intrusive_ptr.hpp>
#include <concepts>
#include <cstdint>
#include <utility>
#include <variant>

#include "model/redis/protocol/commands.h"

namespace redeliver::model::redis {

/// A command that is built once and sent many times. Its client, a request under way and the server
/// in which it blocks all hold the same one, and while they share it, it does not change. The count
/// of owners is not atomic: never let it cross threads.
class SharedCommand {
public:
    /// None.
    SharedCommand() = default;
    /// Of the command that `make` returns.
    template <std::invocable Make>
    explicit SharedCommand(Make make) : content_(new Content{.command = {std::in_place, make}}) {}

    explicit operator bool() const { return content_ != nullptr; }
    const Command& operator*() const { return content_->command; }

    /// Null unless there is a command of this kind.
    template <class Which>
    const Which* as() const {
        return content_ ? std::get_if<Which>(&content_->command) : nullptr;
    }
    /// The same, to be changed; null as well while anybody else holds it.
    template <class Which>
    Which* unshared() {
        return content_ && content_->owners == 1 ? std::get_if<Which>(&content_->command) : nullptr;
    }

    /// Whether they are one, and not merely equal.
    bool is(const SharedCommand& other) const { return content_ == other.content_; }

private:
    struct Content {
        std::uint32_t owners = 0;
        Command command;

        [[gnu::noinline]] static void destroy(Content* content) { delete content; }
        friend void intrusive_ptr_add_ref(Content* content) { ++content->owners; }
        friend void intrusive_ptr_release(Content* content) {
            if (--content->owners == 0) [[unlikely]]
                destroy(content);
        }
    };

    boost::intrusive_ptr<Content> content_;
};

}  // namespace redeliver::model::redis
