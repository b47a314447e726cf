#pragma once

#include "properties/chat/fold.h"
#include "properties/chat/messages.h"

namespace redeliver::properties {

/// `nothing_healthy_is_dead_lettered`: also not when its workers crash or stall again and again. A
/// flaky message counts as healthy when its work fails less often than the poison threshold. A run
/// that workers look for and that never has a row does not, for no attempt can deal with it.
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
        bool was_missed = false;  ///< By a worker that looked for it.
        bool is_dead_lettered = false;
    };

    Messages messages_{terms().places};
    RunTable<Row> rows_{terms().places};
};

}  // namespace redeliver::properties
