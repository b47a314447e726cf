#pragma once

#include <string_view>
#include <vector>

#include "scenarios/pipeline/design.h"

/// The named repairs that fit a design. None removes a lock, a join or a check, or moves a step
/// across one. Some may be invalid, and none has been tried.
namespace redeliver::pipeline {

/// All of them, the best first.
std::vector<scenarios::Redesign> repairs_for(const Design& design, std::string_view promise);
/// Those that rewrite the steps of handlers.
std::vector<scenarios::Redesign> step_repairs(const Design& design);

/// Whether the story promises one of these of the table or service.
bool promises(const Design& design, std::string_view effect,
              std::initializer_list<own::PromiseTerms::Wants> wants);

using WrittenSteps = std::vector<scenarios::json::Value>;

/// Empty for the default handler of requests, which the story does not write.
WrittenSteps written_steps(const Design& design, const Handler& handler,
                           std::string_view key = "steps");
std::string steps_setting(const Handler& handler, const WrittenSteps& steps,
                          std::string_view key = "steps");
/// Turns a step that is a text into an object.
void set_option(scenarios::json::Value& step, const std::string& key, scenarios::json::Value value);

}  // namespace redeliver::pipeline
