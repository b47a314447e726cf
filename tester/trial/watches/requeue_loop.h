#pragma once

#include <optional>
#include <set>
#include <string>

#include "tester/trial/state/trial_state.h"

namespace redeliver::tester {

/// Notices a job that is taken and put back again and again, although its fault has ended.
///
/// A right worker may do that until a lock expires. So the requests of such a loop count as polls,
/// and one of them is answered slowly. The worker then sleeps, which lets the horizon pass. Only a
/// loop that outlasts the horizon is a violation.
class RequeueLoop {
public:
    explicit RequeueLoop(const TrialState& trial) : trial_(trial) {}

    /// Call it for a request of this shape that would follow the step `last`, which `may_repeat`
    /// unless it has come too often. Returns whether the request belongs to a loop.
    bool includes(const Step& last, const std::string& shape, bool may_repeat);
    bool is_slowed(const std::string& shape) const { return !steps_.empty() && shape == slowed_; }
    /// A request of the loop has changed data, and the baseline's job sends such a request too. A
    /// heartbeat, or a poll that finds nothing, does not count.
    void note_job_taken() { last_taken_ = trial_.progress.skipped; }

    /// Whether the workers might bring the job into the next trial.
    bool may_go_on() const { return trial_.record.application ? is_running() : !steps_.empty(); }
    /// Whether the job was still taken during the last jumps of the clock.
    bool is_running() const;

private:
    const TrialState& trial_;
    std::set<std::string> steps_;
    std::string slowed_;
    /// On the scale of `Progress::skipped`.
    std::optional<Milliseconds> last_taken_;
};

}  // namespace redeliver::tester
