#pragma once

#include "properties/chat/fold.h"
#include "properties/checking/run_table.h"

namespace redeliver::properties {

/// `answered_runs_exist`: an id that a user was told is that of a committed row, from then on and
/// for good. A loss of the database that takes the row away breaks it, and may be excused.
class AnsweredRunsExist final : public Fold<AnsweredRunsExist> {
public:
    explicit AnsweredRunsExist(const Terms& terms = {});

    void on(const sim::Step& step, const model::Accepted&);
    void on(const sim::Step& step, const model::Answered& answered);
    void on(const sim::Step& step, const model::DatabaseForgot& forgot);

private:
    struct Run {
        bool is_accepted = false;
        bool was_told = false;
    };

    void clear() override { runs_.clear(); }

    RunTable<Run> runs_{terms().places};
};

/// `published_runs_exist`: what publishing before the insert breaks.
class PublishedRunsExist final : public Fold<PublishedRunsExist> {
public:
    explicit PublishedRunsExist(const Terms& terms = {});

    void on(const sim::Step&, const model::Delivered&);
    void on(const sim::Step& step, const model::RunUnknown&);

private:
    void clear() override {}
};

}  // namespace redeliver::properties
