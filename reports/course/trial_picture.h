#pragma once

#include <cstddef>

#include "explore/course/trial_list.h"
#include "explore/trial/trial.h"
#include "reports/course/code_lines.h"
#include "reports/text/json_text.h"
#include "reports/trace/trace.h"

/// What a lesson's page needs to know about one trial.
namespace redeliver::reports {

/// Runs the trial, and returns its trace for the page's animation (the picture). Minor steps and
/// some header fields are left out.
Trace pictured_trace(explore::TrialRunner& runner, const explore::LessonTrial& trial);
/// For a trial that has already run with `Level::everything`.
Trace pictured_trace(explore::TrialRunner& runner, const explore::LessonTrial& trial,
                     const explore::TrialResult& result);

/// How often the most repeated effect or dead letter occurs in the result of `pictured_trace`.
/// Returns 0 for a pipeline with a fan-out.
std::size_t most_copies(const Trace& trace);

/// How the trial ends: its outcome, its violations and its counts.
Json outcome_json(const explore::LessonTrial& trial, const Trace& trace);

Json document_json(const scenarios::json::Value& value);

/// Makes the trace and the code of each trial of one lesson.
class TrialPictures {
public:
    /// `words` and `lesson` must outlive this object.
    TrialPictures(const explore::CourseWords& words, const explore::Lesson& lesson,
                  const explore::LessonTrial& watched);

    Trace trace_of(const explore::LessonTrial& trial) { return pictured_trace(runner_, trial); }
    Trace trace_of(const explore::LessonTrial& trial, const explore::TrialResult& result) {
        return pictured_trace(runner_, trial, result);
    }
    /// Returns the trial's code listing, and marks the lines that the lesson's first trial lacks.
    /// Empty for a pipeline, whose lines are in its trace.
    Json code_of(const explore::LessonTrial& trial, const Trace& trace) const;

private:
    const explore::CourseWords& words_;
    const explore::Lesson& lesson_;
    explore::TrialRunner runner_;
    LessonCode watched_;
};

}  // namespace redeliver::reports
