#pragma once

#include <cstddef>
#include <set>
#include <string>
#include <vector>

#include "explore/course/lesson_trials.h"
#include "reports/course/trial_picture.h"

namespace redeliver::reports {

/// The trials in which a student has killed a process. course_kill.js reads `json`, and documents
/// its format.
struct RecordedKills {
    Json json;
    std::size_t trials = 0;
    /// The promises that at least one of these trials violates.
    std::set<std::string> broken;
};

/// Records the kills for every position of the lesson's switches and slider. If they need more than
/// `most_bytes`, only the initial position gets kills, and none does if even those are too large.
/// `traces` has an entry for each trial of the lesson.
RecordedKills record_kills(const explore::Lesson& lesson, const explore::LessonTrials& trials,
                           const std::vector<Trace>& traces, TrialPictures& pictures,
                           std::size_t most_bytes);

}  // namespace redeliver::reports
