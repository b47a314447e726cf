#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "scenarios/json/value.h"
#include "scenarios/story/embedded.h"

namespace redeliver::scenarios {

/// The embedded files of scenarios/exercises/. An exercise is named without its `.json`, and a code
/// file keeps its extension.
std::span<const EmbeddedFile> embedded_exercises();

}  // namespace redeliver::scenarios

/// Exercises and their grading. docs/guides/exercises.md describes the files.
namespace redeliver::exercises {

/// A requirement on an answer. It is met if all of its checks pass.
struct Part {
    std::string name = {};
    std::uint64_t points = 0;
    std::string text = {};
    /// The checks are hidden from students. story_check.cpp and worker_check.cpp interpret them.
    std::vector<scenarios::json::Value> checks = {};
};

/// The texts of an exercise whose answer is a script.
struct Scripts {
    std::string_view starter;
    /// Declares the messages, tables, services and promises. The answer gives only the handlers.
    std::string_view grader;
};

struct Exercise {
    std::string name = {};
    std::string title = {};
    std::vector<std::string> task = {};  ///< Paragraphs of Markdown.
    /// The broken story that the student gets. Without it or `script`, the student gets a worker.
    std::optional<scenarios::json::Value> story = {};
    std::optional<Scripts> script = {};
    /// The settings that are taken from the student's story.
    std::vector<std::string> may_change = {};
    /// The values that all checks share. A check's own values override them.
    scenarios::json::Value grading = {};
    /// A requirement that the file handed out to students already meets. An answer that breaks it
    /// earns no points.
    std::optional<Part> keeps = {};
    std::vector<Part> parts = {};

    std::uint64_t points() const;
    bool is_simulated() const { return story || script; }
};

struct Language {
    std::string_view name;
    std::string_view ending;
    std::string_view interpreter;
    /// Shell words that make the interpreter print the path of its program.
    std::string_view prints_own_path;
};

/// The languages in which students can write a worker. The first is the default.
std::span<const Language> languages();

/// All built-in exercises, in the order of the lessons.
const std::vector<Exercise>& all_exercises();
/// Null if there is no such exercise.
const Exercise* find_exercise(std::string_view name);

/// Returns the embedded source of a starter file for students or of a client library, such as
/// `lab.py` or `client.mjs`.
std::string_view code_file(std::string_view name);

/// Copies the members of `changes` into `object`. Objects are merged, and other values replaced.
void merge(scenarios::json::Value& object, const scenarios::json::Value& changes);

/// The value of a setting such as `worker.claim` in a story. Null if the story does not have it.
const scenarios::json::Value* setting_in(const scenarios::json::Value& story,
                                         std::string_view path);

}  // namespace redeliver::exercises
