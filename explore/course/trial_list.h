#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "explore/course/crash_points.h"
#include "explore/course/lesson.h"
#include "scenarios/story/plan.h"

namespace redeliver::explore {

/// Every trial of a lesson has this seed.
inline constexpr std::uint64_t lesson_seed = 1;

struct LessonTrial {
    /// One of the lesson's promises that the trial violates.
    struct Violation {
        std::string promise;
        std::string sentence;
        std::string subject;
        std::string evidence;
        sim::StepNumber step = sim::no_step;
    };

    scenarios::Scenario scenario;
    scenarios::Plan plan;
    properties::Outcomes outcomes;
    std::vector<Violation> violations;
    std::size_t faults_fired = 0;
    Fate fate = Fate::once;

    bool violates(const std::string& promise) const;
};

/// Checks the lesson's promises on a trial that was recorded with `Level::everything`.
LessonTrial lesson_trial(const Lesson& lesson, const scenarios::Scenario& scenario,
                         scenarios::Plan plan, const TrialResult& result);

/// The trials of a page. Many crashes and settings lead to the same trial, which is kept once.
class TrialList {
public:
    /// Returns the index of the trial, or of an equal one that the list already has.
    std::size_t add(LessonTrial trial, std::uint64_t fingerprint);

    const LessonTrial& operator[](std::size_t index) const { return trials_.at(index); }
    std::size_t size() const { return trials_.size(); }

private:
    std::vector<LessonTrial> trials_;
    /// The index of each trial, by its fingerprint and its story's `system`. The fingerprint is not
    /// enough, because the page also shows settings that change no step.
    std::map<std::pair<std::uint64_t, std::string>, std::size_t> indexes_;
};

/// A member of the story's file, such as `system`, with every default spelled out.
scenarios::json::Value story_member(const scenarios::Scenario& scenario, std::string_view key);

}  // namespace redeliver::explore
