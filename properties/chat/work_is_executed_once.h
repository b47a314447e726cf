#pragma once

#include <cstdint>

#include "properties/chat/fold.h"
#include "properties/checking/run_table.h"

namespace redeliver::properties {

/// `work_is_executed_once`: what at-least-once delivery cannot promise. Broken when work on a run
/// is begun again, whatever became of the first time; the evidence counts how often in all.
class WorkIsExecutedOnce final : public Fold<WorkIsExecutedOnce> {
public:
    explicit WorkIsExecutedOnce(const Terms& terms = {});

    void on(const sim::Step& step, const model::WorkStarted&);

private:
    struct Run {
        std::uint32_t executions = 0;
    };

    void settle() override;
    void clear() override;

    RunTable<Run> runs_{terms().places};
    std::uint64_t too_many_ = 0;
};

}  // namespace redeliver::properties
