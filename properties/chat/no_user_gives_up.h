#pragma once

#include "properties/chat/fold.h"

namespace redeliver::properties {

/// `no_user_gives_up`: what a gateway that answers nobody any more breaks.
class NoUserGivesUp final : public Fold<NoUserGivesUp> {
public:
    explicit NoUserGivesUp(const Terms& terms = {});

    void on(const sim::Step&, const model::Submitted&);
    void on(const sim::Step& step, const model::GaveUp& gave_up);

private:
    void clear() override {}
};

}  // namespace redeliver::properties
