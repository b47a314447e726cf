#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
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
};

/// All that a lesson shows. Trials are referred to by their index in `trials`.
struct LessonTrials {
    struct Crash {
        CrashPoint point;
        std::size_t trial = 0;
    };
    /// One combination of the switches.
    struct Form {
        std::vector<std::size_t> options;
        std::size_t trial = 0;
        /// The same without faults, if the lesson has crash points.
        std::optional<std::size_t> baseline = {};
        std::vector<Crash> crashes = {};
    };
    struct Proof {
        std::size_t trial = 0;
        std::uint64_t faults = 0;
        /// The name and the sentence of each promise that held.
        std::vector<std::pair<std::string, std::string>> promises = {};
    };

    std::vector<LessonTrial> trials;
    /// The first is the one that is watched.
    std::vector<Form> forms;
    /// One for each value of the slider.
    std::vector<std::size_t> slider;
    Proof proof;
    /// Where the trials contradict the lesson. Such a lesson must not be shown.
    std::vector<std::string> contradictions;
};

/// The member `system` of the story's file, with every default spelled out.
scenarios::json::Value system_settings(const scenarios::Scenario& scenario);

/// Finds the story that a lesson names. It may throw.
using FindStory = std::function<scenarios::Scenario(const std::string& name)>;

/// Throws scenarios::BadInput for a setting or a name that the story does not have.
LessonTrials run_lesson(const Lesson& lesson, const FindStory& find_story, std::uint32_t jobs);

}  // namespace redeliver::explore
