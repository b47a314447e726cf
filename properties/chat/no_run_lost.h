#pragma once

#include "properties/chat/fold.h"
#include "properties/checking/run_table.h"

namespace redeliver::properties {

/// `no_run_lost`, one of the four main promises: a run (a chat message) must end as failed, or as
/// done with a reply. This applies to every run that ever had a row, even if the database later
/// loses the row. A run that never had a row must have a reply if its id was returned to a user.
class NoRunLost final : public Fold<NoRunLost> {
public:
    explicit NoRunLost(const Terms& terms = {});

    void on(const sim::Step& step, const model::Accepted&);
    void on(const sim::Step&, const model::Answered& answered);
    void on(const sim::Step& step, const model::StatusChanged& changed);
    void on(const sim::Step& step, const model::ReplyStored&);
    void on(const sim::Step& step, const model::DatabaseForgot& forgot);

private:
    struct Run {
        bool is_accepted = false;
        model::Status status = model::Status::none;
        bool was_told = false;
        std::uint32_t replies = 0;
    };

    void settle() override;
    void clear() override { runs_.clear(); }

    RunTable<Run> runs_{terms().places};
};

}  // namespace redeliver::properties
