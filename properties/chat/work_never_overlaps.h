#pragma once

#include <cstdint>

#include "properties/chat/fold.h"
#include "properties/checking/by_number.h"
#include "properties/checking/run_table.h"

namespace redeliver::properties {

/// `work_never_overlaps`: what locks and leases are for. Work may be begun again, but not while
/// somebody is still at work on the same run. A crash ends work; a pause does not, for whoever was
/// paused goes on with it.
class WorkNeverOverlaps final : public Fold<WorkNeverOverlaps> {
public:
    explicit WorkNeverOverlaps(const Terms& terms = {});

    void on(const sim::Step& step, const sim::Crashed&);
    void on(const sim::Step& step, const model::WorkStarted& started);
    void on(const sim::Step& step, const model::WorkFinished& finished);

private:
    struct Run {
        bool is_worked_on = false;
        std::uint32_t execution = 0;  ///< The last that was begun.
        sim::NodeId worker{};
        std::uint32_t life = 0;  ///< Of the worker, when it began.
    };

    void clear() override;

    RunTable<Run> runs_{terms().places};
    ByNumber<std::uint32_t> lives_;  ///< How often each node has crashed.
};

}  // namespace redeliver::properties
