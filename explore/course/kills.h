#pragma once

#include <functional>
#include <span>
#include <string>

#include "explore/course/trial_list.h"
#include "explore/trial/trial_result.h"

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
    TrialResult result;
};

/// For each process that the lesson shows, and each of the ascending steps in `pauses`, visits the
/// trial in which that process crashes at its next step. A process crashes at once if it has no
/// next step before the next fault, because no fault of `paused` may fire after the pause. A kill
/// is left out if its crash does not fire or changes earlier steps, or if its trial hits a limit.
/// Stops and returns false as soon as `visit` does.
bool visit_kills(const Lesson& lesson, const LessonTrial& paused,
                 std::span<const sim::StepNumber> pauses,
                 const std::function<bool(const Kill&)>& visit);

}  // namespace redeliver::explore
