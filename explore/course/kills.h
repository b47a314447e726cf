#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "explore/course/trial_list.h"

/// On a lesson's web page, a student pauses a trial and kills a process. The page cannot run the
/// simulator, so every such trial is run in advance.
namespace redeliver::explore {

/// A trial that equals another one up to a step, after which one process crashes.
struct Kill {
    std::string node;
    /// The last step of the other trial that this one has too.
    sim::StepNumber last_shared = sim::no_step;
    /// The step at which the last fault before the crash fires.
    sim::StepNumber last_fault = sim::no_step;
    /// The trial with the crash. Its story lists the crash under `faults.pinned`, so `replay` can
    /// run it.
    LessonTrial trial;
    std::uint64_t fingerprint = 0;
};

/// For each process that the lesson shows, and each of the ascending steps in `pauses`, returns the
/// trial in which that process crashes at its next step. A process crashes at once if it has no
/// next step before the next fault, because no fault of `paused` may fire after the pause. A kill
/// is left out if its crash does not fire or changes earlier steps, or if its trial hits a limit.
std::vector<Kill> kills_of(const Lesson& lesson, const LessonTrial& paused,
                           std::span<const sim::StepNumber> pauses);

}  // namespace redeliver::explore
