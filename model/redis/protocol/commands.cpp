#include "model/redis/protocol/commands.h"

#include <memory>

namespace redeliver::model::redis {

Command::Command(const Command& other) = default;
Command::Command(Command&& other) noexcept = default;
Command::~Command() = default;

Command& Command::operator=(const Command& other) { return *this = Command(other); }

/// Has the effect of `= default`, which would take as long to compile as all the members above.
Command& Command::operator=(Command&& other) noexcept {
    if (this != &other) {
        std::destroy_at(this);
        std::construct_at(this, std::move(other));
    }
    return *this;
}

}  // namespace redeliver::model::redis
