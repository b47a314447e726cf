#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "explore/trial/story_names.h"
#include "scenarios/json/value.h"
#include "scenarios/story/embedded.h"
#include "scenarios/story/fault_kinds.h"

namespace redeliver::scenarios {
/// The files of scenarios/lessons/: the lessons in their order, the challenges, and `course`.
std::span<const EmbeddedFile> embedded_lessons();
}  // namespace redeliver::scenarios

namespace redeliver::explore {

/// A lesson file, which holds a lesson or a challenge. docs/guides/course.md describes its members.
struct Lesson {
    using Settings = std::vector<std::string>;

    struct Predict {
        std::string setup;
        std::string question;
        std::vector<std::string> answers;
        /// The number of the correct answer, from 1.
        std::uint32_t correct = 1;
        std::string explanation;
    };
    /// A control on the lesson's page, with which the student picks a design or a fault. The first
    /// option changes nothing.
    struct Switch {
        struct Option {
            std::string label;
            Settings settings;
        };
        std::string label;
        std::vector<Option> options;
    };
    struct Slider {
        std::string label;
        std::string setting;
        std::vector<std::string> values;
    };
    struct Prove {
        std::string text;
        std::string story;
        Settings settings;
        std::vector<std::string> holds;
        std::vector<std::string> reaches;
        std::vector<scenarios::FaultVariant> only;
    };
    /// What a student must achieve to win a challenge (a puzzle in the course). Exactly one member
    /// is set.
    struct Goal {
        /// A promise that the student must break with one kill.
        std::optional<std::string> breaks;
        /// A prefix of node names. The student's design must survive every crash of these nodes.
        std::optional<std::string> survives;
    };
    /// A promise in everyday words.
    struct Wording {
        std::string promise;
        std::string label;
        /// What a violation means to a user. It may be empty, and may contain `{message}`.
        std::string harm;
        /// `harm` fits only a violation whose text contains this.
        std::string when;
    };

    /// The lesson's file name, used in error messages and to find stories in the same folder.
    std::string file;
    scenarios::json::Value document;

    std::string name;
    std::string title;
    std::string chapter;
    std::string story;
    Settings settings;
    std::vector<std::string> promises;
    /// The promise that the lesson's first trial violates on purpose, if there is one.
    std::optional<std::string> breaks;
    /// If true, a violation of the promise in `breaks` counts as a duplicate, even if each message
    /// has one effect.
    bool is_break_a_duplicate = false;
    Predict predict;
    std::string watch_text;
    std::vector<std::string> hidden_nodes;
    /// The processes of the chat system whose code is shown: `worker`, `gateway` or `relay`.
    std::vector<std::string> shown_code;
    std::string break_text;
    std::vector<Switch> switches;
    /// The name prefix of the nodes that the student can crash.
    std::optional<std::string> crash;
    std::optional<Slider> slider;
    Prove prove;
    std::string takeaway;
    std::vector<Wording> wording;
    /// Set only for a challenge (a puzzle in the course), which has neither `predict` nor `prove`.
    std::optional<Goal> goal;

    /// Whether the lesson's animation and timeline leave out this node.
    bool hides(std::string_view node) const;
};

/// The texts that all lessons share, from course.json.
struct CourseWords {
    /// A built-in script exercise with which the route ends.
    struct Exercise {
        std::string name;
        std::uint32_t minutes = 0;
    };

    std::string title;
    std::string intro;
    std::string language;
    std::map<std::string, std::string> words;
    std::vector<Exercise> exercises;

    /// Returns the text for `key`, or the key itself if there is none.
    std::string word(const std::string& key) const;
};

/// Parses a lesson file. Throws scenarios::BadInput if it is invalid.
Lesson read_lesson(std::string_view text, const std::string& file);
/// Parses course.json, and takes the texts that it leaves out from `defaults`. If `defaults` has
/// words, the file may set only those. Throws scenarios::BadInput if the file is invalid.
CourseWords read_course_words(std::string_view text, const std::string& file,
                              CourseWords defaults = {});

}  // namespace redeliver::explore
