#include "tester/trial/watches/routine_rounds.h"

#include <utility>

namespace redeliver::tester {

void RoutineRounds::note(const Step& step) {
    if (trial_.setup.is_scheduled) return;
    const std::chrono::microseconds now = trial_.time();
    if (now - std::exchange(last_step_, now) >= timing::least_delay) ++round_;
    if (round_ == 0) return;
    Recurrence& known = recurrences_.try_emplace(step.name(), round_).first->second;
    if (std::exchange(known.last_round, round_) != round_) ++known.rounds;
    if (known.first_round == round_) return;
    known.repeats.push_back(step);
    if (trial_.calibration.endless_steps.contains(step.name())) mark(step);
}

void RoutineRounds::learn() {
    // Up to that many rounds each begin the horizon again, so work with an end has reached it.
    if (!trial_.is_baseline() || trial_.progress.rounds <= Progress::max_rounds) return;
    for (const auto& [name, known] : recurrences_) {
        // The last round may belong to another schedule.
        if (known.rounds <= Progress::max_rounds / 2 || known.last_round + 1 < round_) continue;
        trial_.calibration.endless_steps.insert(name);
        for (const Step& step : known.repeats) mark(step);
    }
}

void RoutineRounds::mark(const Step& step) {
    StepTraits& traits = trial_.record.traits.at(step);
    traits.is_routine = traits.is_incidental = true;
}

}  // namespace redeliver::tester
