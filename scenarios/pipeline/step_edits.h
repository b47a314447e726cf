#pragma once

#include <algorithm>
#include <cstddef>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "scenarios/pipeline/design.h"

/// What repairs use to look at a design, and to rewrite its steps as the story has them.
namespace redeliver::pipeline {

/// Whether the story promises one of these of the table or service.
bool promises(const Design& design, std::string_view effect,
              std::initializer_list<Promise::Kind> kinds);
/// A name that nothing in the design has.
std::string free_name(const Design& design, const std::string& wanted);

inline bool is_answer(const Step& step) {
    return step.verb == Verb::ack || step.verb == Verb::reply;
}
inline bool has_branch(const Step& step) { return step.if_exists || step.if_missing; }
inline bool has_error_branch(const Step& step) {
    return step.errors.on_error || step.errors.on_no_answer;
}

using WrittenSteps = std::vector<scenarios::json::Value>;

/// Empty for the default handler of requests, which the story does not write.
WrittenSteps written_steps(const Design& design, const Handler& handler,
                           std::string_view key = "steps");
std::string steps_setting(const Handler& handler, const WrittenSteps& steps,
                          std::string_view key = "steps");

WrittenSteps operator+(WrittenSteps some, const WrittenSteps& more);
WrittenSteps one_step(std::string text);
/// The step that tells the broker or the user that the message is dealt with.
WrittenSteps answer_of(const Handler& handler);
/// The steps from `first` up to `last`, which is left out.
WrittenSteps slice(const WrittenSteps& steps, std::size_t first, std::size_t last);
/// Turns a step that is a text into an object.
void set_option(scenarios::json::Value& step, const std::string& key, scenarios::json::Value value);
WrittenSteps guarded(scenarios::json::Value step, WrittenSteps if_exists);
/// The step with a `rollback` at the start of each branch that a row chooses.
scenarios::json::Value rolling_back(scenarios::json::Value step);

}  // namespace redeliver::pipeline
