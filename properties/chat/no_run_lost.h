#pragma once

#include "properties/chat/fold.h"
#include "properties/checking/run_table.h"

namespace redeliver::properties {

/// `no_run_lost`: the second headline promise. Whoever had a row once is owed an end, also when a
/// loss of the database took the row away.
class NoRunLost final : public Fold<NoRunLost> {
public:
    explicit NoRunLost(const Terms& terms = {});

    void on(const sim::Step& step, const model::Accepted&);
    void on(const sim::Step& step, const model::StatusChanged& changed);
    void on(const sim::Step& step, const model::ReplyStored&);
    void on(const sim::Step& step, const model::DatabaseForgot& forgot);

private:
    struct Run {
        bool is_accepted = false;
        model::Status status = model::Status::none;
        bool has_reply = false;
    };

    void settle() override;
    void clear() override { runs_.clear(); }

    RunTable<Run> runs_{terms().places};
};

}  // namespace redeliver::properties
