#pragma once

#include <algorithm>
#include <cstddef>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "scenarios/pipeline/design.h"

/// Helpers with which repairs inspect a design and rewrite its steps in their JSON form.
namespace redeliver::pipeline {

/// Whether the story makes a promise of one of these `kinds` about the table or service `effect`.
bool promises(const Design& design, std::string_view effect,
              std::initializer_list<Promise::Kind> kinds);
/// Returns `wanted`, with a number appended if a table, service or handler already has that name.
std::string free_name(const Design& design, const std::string& wanted);

inline bool is_answer(const Step& step) {
    return step.verb == Verb::ack || step.verb == Verb::reply;
}
inline bool has_branch(const Step& step) { return step.if_exists || step.if_missing; }
inline bool has_error_branch(const Step& step) {
    return step.errors.on_error || step.errors.on_no_answer;
}

/// A list of steps in the JSON form that the story uses.
using WrittenSteps = std::vector<scenarios::json::Value>;

/// The handler's list `key` as written in the story. Empty for the default request handler, which
/// is not in the story.
WrittenSteps written_steps(const Design& design, const Handler& handler,
                           std::string_view key = "steps");
std::string steps_setting(const Handler& handler, const WrittenSteps& steps,
                          std::string_view key = "steps");

WrittenSteps operator+(WrittenSteps some, const WrittenSteps& more);
WrittenSteps one_step(std::string text);
/// The step that reports success: `ack` for a queue, `reply` for a request, and none for a poll.
WrittenSteps answer_of(const Handler& handler);
/// The steps from index `first` up to, but not including, `last`.
WrittenSteps slice(const WrittenSteps& steps, std::size_t first, std::size_t last);
/// Sets an option of a step. A step in short form (a string) is first expanded to an object.
void set_option(scenarios::json::Value& step, const std::string& key, scenarios::json::Value value);
WrittenSteps guarded(scenarios::json::Value step, WrittenSteps if_exists);
/// Returns the step with a `rollback` at the start of its `if_exists`, `if_missing` and `else`
/// branches.
scenarios::json::Value rolling_back(scenarios::json::Value step);

}  // namespace redeliver::pipeline
