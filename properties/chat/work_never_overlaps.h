#pragma once

#include <cstdint>

#include "properties/chat/fold.h"
#include "properties/checking/by_number.h"
#include "properties/checking/run_table.h"

namespace redeliver::properties {

/// `work_never_overlaps`: the guarantee that locks and leases are meant to give. Work on a chat
/// message may be repeated, but must not start while an earlier execution is still in progress. A
/// crash ends an execution. A pause does not, because the worker continues when it resumes.
class WorkNeverOverlaps final : public Fold<WorkNeverOverlaps> {
public:
    explicit WorkNeverOverlaps(const Terms& terms = {});

    void on(const sim::Step& step, const sim::Crashed&);
    void on(const sim::Step& step, const model::WorkStarted& started);
    void on(const sim::Step& step, const model::WorkFinished& finished);

private:
    struct Run {
        bool is_worked_on = false;
        std::uint32_t execution = 0;  ///< Number of the most recently started execution.
        sim::NodeId worker{};
        std::uint32_t life = 0;  ///< The worker's crash count when that execution started.
    };

    void clear() override;

    RunTable<Run> runs_{terms().places};
    ByNumber<std::uint32_t> lives_;  ///< How often each node has crashed.
};

}  // namespace redeliver::properties
