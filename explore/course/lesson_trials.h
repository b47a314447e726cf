#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "explore/course/trial_list.h"

namespace redeliver::explore {

/// All that a lesson shows. Trials are referred to by their index in `trials`.
struct LessonTrials {
    struct Crash {
        CrashPoint point;
        std::size_t trial = 0;
    };
    /// The result of trying every crash on one design of a challenge. Only the nodes that
    /// Lesson::Goal::survives names are crashed.
    struct CrashProof {
        std::size_t tried = 0;
        std::size_t failed = 0;
        /// The first trial that violates a promise.
        std::optional<std::size_t> counterexample = {};
    };
    /// One combination of the options of the lesson's switches (Lesson::Switch).
    struct Form {
        std::vector<std::size_t> options;
        std::size_t trial = 0;
        /// The trial of this combination without faults, if the lesson has crash points.
        std::optional<std::size_t> baseline = {};
        std::vector<Crash> crashes = {};
        std::optional<CrashProof> proof = {};
    };
    struct Proof {
        std::size_t trial = 0;
        std::uint64_t faults = 0;
        /// The name and the sentence of each promise that the fixed design must keep.
        std::vector<std::pair<std::string, std::string>> promises = {};
    };

    TrialList trials;
    /// All combinations of the switches. The first has every switch at its first option, and its
    /// trial is the one that the student watches.
    std::vector<Form> forms;
    /// The index of the trial for each value of the lesson's slider.
    std::vector<std::size_t> slider;
    /// The result of trying single faults on the fixed design. Unused in a challenge, where the
    /// student has to find the fix.
    Proof proof;
    /// Where the trials contradict the lesson. Such a lesson must not be shown.
    std::vector<std::string> contradictions;
};

/// Finds the story that a lesson names. It may throw.
using FindStory = std::function<scenarios::Scenario(const std::string& name)>;

/// Runs the lesson's trials, and checks them against what the lesson claims. Throws
/// scenarios::BadInput for a setting or a name that the story does not have.
LessonTrials run_lesson(const Lesson& lesson, const FindStory& find_story, std::uint32_t jobs);
/// Runs only the trial that the student watches first. Throws like `run_lesson`.
LessonTrial watched_trial(const Lesson& lesson, const FindStory& find_story);

}  // namespace redeliver::explore
