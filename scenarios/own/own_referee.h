#pragma once

#include <optional>
#include <vector>

#include "scenarios/own/own_kind.h"

namespace redeliver::own {

/// Ends a trial of a redeliver::System when nothing is left to do.
///
/// Only a broker can report that it holds no work. So a trial ends within seconds only if the
/// system has a broker, every backlog is empty, no fault is active, no client is trying to
/// reconnect, and no actor polls a server other than a broker.
///
/// Other trials end after the faults are over and a period without progress has passed. That period
/// is at least the story's `quiet` time, and at least twice the longest declared timer. While work
/// is left, it also covers the thresholds (see About::Timer) and System::wait_for. A broker's
/// deadline, or a process that has slept through the whole period, can postpone the end. A trial
/// with many uncaught exceptions ends at once.
class OwnReferee final : public scenarios::Referee, private sim::StepSink {
public:
    explicit OwnReferee(const OwnKind& kind) : kind_(kind) {}

    void watch(scenarios::Deployment& deployment, const scenarios::Scenario& scenario,
               const scenarios::Plan& plan, Judges judges) override;
    std::optional<sim::Ending> ending(sim::Instant now) const override;
    std::uint64_t submitted() const override { return system_context_->sent(); }
    scenarios::Judged judge(const scenarios::Scenario&, sim::Ending ending) override {
        return system_context_->judge(ending);
    }

private:
    void observe(const sim::Step& step) override;
    bool may_end_early(sim::Instant now) const;
    /// Sets `postponed_until_` if a broker's deadline or a sleeping process may yet bring progress.
    void look_for_timers(sim::Instant now) const;
    /// The combined backlog of all brokers, with the latest of their deadlines.
    model::Backlog backlog() const;

    const OwnKind& kind_;
    SystemContext* system_context_ = nullptr;
    const scenarios::Plan* plan_ = nullptr;
    std::set<Duration> timers_;
    std::size_t messages_ = 0;
    QuietLimits quiet_;
    /// When a server other than a broker was last polled. A poll is a request that is about no
    /// message.
    sim::Instant last_other_poll_{};
    /// Polls of such servers that still await a reply, by calling node and operation.
    std::vector<std::pair<sim::NodeId, sim::OperationKind>> open_polls_;
    std::optional<sim::Instant> last_refusal_;
    /// When the faults that have fired are over.
    sim::Instant disturbed_until_{};
    mutable sim::Instant next_look_{};
    /// The last time that `ending` found the world idle, with no process in a long sleep (see
    /// EventLoop::is_at_rest).
    mutable sim::Instant last_awake_{};
    mutable sim::Instant postponed_until_{};
    /// The value of `last_progress()` when `look_for_timers` last looked for a reason to wait.
    mutable std::optional<sim::Instant> postponed_after_;
    mutable std::optional<sim::Instant> looked_restful_;
};

}  // namespace redeliver::own
