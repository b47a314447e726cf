#pragma once

#include "properties/chat/fold.h"
#include "properties/chat/session_order.h"

namespace redeliver::properties {

/// `replies_keep_session_order`: the promise that a consumer group cannot keep. Broken by the first
/// reply that comes after the reply to a later run of its session; replies still missing break
/// nothing.
class RepliesKeepSessionOrder final : public Fold<RepliesKeepSessionOrder> {
public:
    explicit RepliesKeepSessionOrder(const Terms& terms = {});

    void on(const sim::Step& step, const model::Accepted& accepted);
    void on(const sim::Step& step, const model::ReplyStored&);
    void on(const sim::Step& step, const model::DatabaseForgot& forgot);

private:
    void clear() override { order_.clear(); }

    SessionOrder order_{terms().places};
};

}  // namespace redeliver::properties
