#pragma once

#include "properties/chat/fold.h"
#include "properties/chat/streams.h"

namespace redeliver::properties {

/// `pending_list_drains`: judged at the end, when everything that was broken has been repaired.
class PendingListDrains final : public Fold<PendingListDrains> {
public:
    explicit PendingListDrains(const Terms& terms = {});

    template <OfStreams P>
    void on(const sim::Step& step, const P&) {
        streams_.observe(step);
        if (streams_->pending_rows() > 0) matters();
    }

private:
    void settle() override;
    void clear() override { streams_.clear(); }

    StreamsInSight streams_;
};

}  // namespace redeliver::properties
