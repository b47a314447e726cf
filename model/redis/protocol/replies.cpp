#include "model/redis/protocol/replies.h"

#include <memory>

namespace redeliver::model::redis {

Reply::Reply(const Reply& other) = default;
Reply::Reply(Reply&& other) noexcept = default;
Reply::~Reply() = default;

Reply& Reply::operator=(const Reply& other) { return *this = Reply(other); }

/// Has the effect of `= default`, which would take as long to compile as all the members above.
Reply& Reply::operator=(Reply&& other) noexcept {
    if (this != &other) {
        std::destroy_at(this);
        std::construct_at(this, std::move(other));
    }
    return *this;
}

}  // namespace redeliver::model::redis
