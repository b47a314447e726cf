#pragma once

#include <optional>
#include <vector>

#include "scenarios/own/own_kind.h"

namespace redeliver::own {

/// Ends a trial of a redeliver::System.
///
/// A trial is settled if no broker has a backlog, no process has work in hand, and every declared
/// timer has passed since the last change. A change is a step about a message, a write, the end of
/// a fault or an operator's action. A process has work in hand until it polls again, and a poll
/// that changes nothing is no work.
///
/// Only a broker can report that it holds no work. So a trial settles within seconds only if the
/// system has a broker, no client is trying to reconnect, no actor polls another server, and no
/// process sleeps for long, which may be a timer that the system has not declared.
///
/// Other trials end after the faults are over and a period without progress has passed. That period
/// is at least the story's `quiet` time, and at least twice the longest declared timer. While work
/// is left, it also covers the thresholds (see About::Timer) and System::wait_for. A broker's
/// deadline, or a process with work in hand, can postpone the end. A trial with many uncaught
/// exceptions ends at once.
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
    /// What the referee has found when it looked at the brokers and the processes.
    struct Look {
        sim::Instant next{};
        /// The first of the looks in a row that have found no backlog and no fault.
        std::optional<sim::Instant> calm_since = {};
        /// Every process has polled since then, so none has work in hand.
        bool is_idle = false;
        /// How many looks in a row have found no process in a long sleep.
        std::uint32_t without_long_sleep = 0;
    };

    void observe(const sim::Step& step) override;
    sim::Instant last_change() const;
    void look(sim::Instant now, sim::Instant change) const;
    bool may_settle_early(sim::Instant now) const;
    /// Sets `postponed_until_` if a broker's deadline or a busy process may yet bring progress.
    void postpone(sim::Instant now) const;
    /// The combined backlog of all brokers, with the latest of their deadlines.
    model::Backlog backlog() const;

    const OwnKind& kind_;
    SystemContext* system_context_ = nullptr;
    Duration longest_timer_{};
    std::size_t messages_ = 0;
    QuietLimits quiet_;
    /// When a server other than a broker was last polled. A poll is a request that is about no
    /// message.
    sim::Instant last_other_poll_{};
    /// Polls of such servers that still await a reply, by calling node and operation.
    std::vector<std::pair<sim::NodeId, sim::OperationKind>> open_polls_;
    std::optional<sim::Instant> last_refusal_;
    /// The time of the last write or event, even one that is about no message.
    sim::Instant last_write_{};
    mutable Look look_;
    mutable sim::Instant postponed_until_{};
    /// The value of `last_progress()` when `postpone` last looked for a reason to wait.
    mutable std::optional<sim::Instant> postponed_after_;
};

}  // namespace redeliver::own
