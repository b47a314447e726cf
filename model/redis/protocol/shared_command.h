#pragma once

#include <boost/smart_ptr/intrusive_ptr.hpp>
#include <concepts>
#include <cstdint>
#include <utility>
#include <variant>

#include "model/redis/protocol/commands.h"

namespace redeliver::model::redis {

/// A reference-counted command that is built once and sent many times. The client, the request in
/// flight and the server (while the command blocks) share one copy, which is immutable while it is
/// shared. The reference count is not atomic, so never pass a SharedCommand to another thread.
class SharedCommand {
public:
    /// Holds no command.
    SharedCommand() = default;
    /// Holds the command that `make` returns, which is constructed in place.
    template <std::invocable Make>
    explicit SharedCommand(Make make) : content_(new Content{.command = {std::in_place, make}}) {}

    explicit operator bool() const { return content_ != nullptr; }
    const Command& operator*() const { return content_->command; }

    /// Returns the command if it has the type `Which`, and null otherwise.
    template <class Which>
    const Which* as() const {
        return content_ ? std::get_if<Which>(&content_->command) : nullptr;
    }
    /// Like `as`, but for modifying the command. Also returns null if the command has another
    /// owner.
    template <class Which>
    Which* unshared() {
        return content_ && content_->owners == 1 ? std::get_if<Which>(&content_->command) : nullptr;
    }

    /// Whether both point to the same command object. Equal copies do not count.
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
