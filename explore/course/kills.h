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
    /// The trial with the crash. Its story lists the crash under `faults.pinned`, so `replay` can
    /// run it.
    LessonTrial trial;
    std::uint64_t fingerprint = 0;
};

/// For each process that the lesson shows, and each of the ascending steps in `pauses`, returns the
/// trial in which that process crashes at its next step. A process that has no next step crashes at
/// once. The faults of `paused` that would fire later are left out. So is a kill whose crash does
/// not fire or changes earlier steps, or whose trial hits a limit.
std::vector<Kill> kills_of(const Lesson& lesson, const LessonTrial& paused,
                           std::span<const sim::StepNumber> pauses);

}  // namespace redeliver::explore
