#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "tester/trial/state/trial_state.h"

namespace redeliver::tester {

/// Finds the steps of a schedule that a request has given work for ever, such as the polls of a new
/// feed. A *round* is what an application does between two silences.
///
/// The first baseline shows which steps come round after round without end. From then on, such a
/// step is *routine* unless its round is the first to have it. It gets no fault and does not begin
/// the horizon again, but its writes are compared like any others.
class RoutineRounds {
public:
    explicit RoutineRounds(TrialState& trial) : trial_(trial) {}

    /// Call it when a step of an application has its traits.
    void note(const Step& step);
    /// Call it at the end of a trial.
    void learn();

private:
    struct Recurrence {
        std::uint32_t first_round = 0;
        std::uint32_t last_round = 0;
        std::uint32_t rounds = 0;
        std::vector<Step> repeats = {};
    };

    void mark(const Step& step);

    TrialState& trial_;
    /// By the names of the steps that have followed a silence.
    std::map<std::string, Recurrence> recurrences_;
    std::uint32_t round_ = 0;
    std::chrono::microseconds last_step_{0};
};

}  // namespace redeliver::tester
