#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <limits>
#include <optional>

#include "explore/trial/story_names.h"

namespace redeliver::explore {

/// The budget of a search. Limits on trials and events give the same results on every machine. The
/// wall-clock limit `time` applies only if the user asks for it.
struct Patience {
    static constexpr std::uint64_t any_events = std::numeric_limits<std::uint64_t>::max();
    /// Roughly how many events a current machine simulates per second.
    static constexpr std::uint64_t events_in_a_second = 500'000;

    std::uint64_t trials = 10'000;
    std::uint64_t events = 60 * events_in_a_second;  ///< The total for all trials.
    std::optional<std::chrono::milliseconds> time = {};

    /// The budget as wall-clock time: `time` if it is set, or else an estimate from `events`.
    std::chrono::duration<double> length() const {
        if (time) return *time;
        return std::chrono::duration<double>(static_cast<double>(events) / events_in_a_second);
    }
};

/// Tracks how much of a search budget (Patience) is left.
class TrialBudget {
public:
    explicit TrialBudget(const Patience& patience) : left_(patience) {}

    /// Reserves one trial. Returns false once the trials, the events or the time have run out.
    bool take() {
        if (left_.time && !deadline_) deadline_ = Clock::now() + *left_.time;
        if (left_.trials == 0 || left_.events == 0) has_ended_ = true;
        if (deadline_ && Clock::now() >= *deadline_) has_ended_ = true;
        if (has_ended_) return false;
        --left_.trials;
        ++taken_;
        return true;
    }

    /// Charges the events of a finished trial to the budget.
    void spend(std::uint64_t events) { left_.events -= std::min(events, left_.events); }

    std::uint64_t taken() const { return taken_; }
    std::uint64_t left() const { return left_.trials; }
    /// Whether `take` has refused a trial.
    bool has_ended() const { return has_ended_; }

private:
    using Clock = std::chrono::steady_clock;

    Patience left_;
    std::uint64_t taken_ = 0;
    std::optional<Clock::time_point> deadline_;
    bool has_ended_ = false;
};

}  // namespace redeliver::explore
