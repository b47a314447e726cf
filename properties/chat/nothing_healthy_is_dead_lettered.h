#pragma once

#include "properties/chat/fold.h"
#include "properties/chat/messages.h"

namespace redeliver::properties {

/// `nothing_healthy_is_dead_lettered`: a healthy message must not be dead-lettered, even if its
/// workers crash or stall repeatedly. A flaky message counts as healthy if its work fails fewer
/// times than the poison threshold.
///
/// A message is exempt if a worker looked for its database row and the row never appears, because
/// no retry could process such a message.
class NothingHealthyIsDeadLettered final : public Fold<NothingHealthyIsDeadLettered> {
public:
    explicit NothingHealthyIsDeadLettered(const Terms& terms = {});

    void on(const sim::Step& step, const model::Submitted& submitted);
    void on(const sim::Step& step, const model::Delivered&);
    void on(const sim::Step& step, const model::RunUnknown&);
    void on(const sim::Step& step, const model::Accepted&);
    void on(const sim::Step& step, const model::DeadLettered&);

private:
    void clear() override {
        messages_.clear();
        rows_.clear();
    }
    bool is_healthy(sim::Subject run) const {
        return messages_.is_curable(run, terms().poison_threshold);
    }

    struct Row {
        bool is_there = false;
        bool was_missed = false;  ///< A worker looked for the row and did not find it.
        bool is_dead_lettered = false;
    };

    Messages messages_{terms().places};
    RunTable<Row> rows_{terms().places};
};

}  // namespace redeliver::properties
