#pragma once

#include "properties/chat/fold.h"
#include "properties/checking/run_table.h"

namespace redeliver::properties {

/// `no_run_lost`: the second headline promise. A run that had a row once, or whose id a user was
/// told, must end as failed, or as done with a reply. That holds even if the database loses the
/// row.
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
