#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "playground/requests.h"
#include "reports/text/json_text.h"
#include "scenarios/story/fault_kinds.h"
#include "scenarios/story/scenario.h"

/// The requests that run trials. page/engine.js has the types of their results.
namespace redeliver::playground {

/// A story, and how a command line asks for it.
struct OpenStory {
    scenarios::Scenario story;
    /// The name under which the page saves it.
    std::string file;
    /// The `--set` arguments that `story` includes and the file lacks. Only a script has any.
    std::vector<std::string> settings = {};
};

/// Tries the story's seeds with its own faults, as `run` does.
reports::Json run_seeds(const OpenStory& open, const Progress& progress);

/// Tries each fault of these kinds, one at a time, as `explore` does. An empty list means the
/// default kinds.
reports::Json prove(const OpenStory& open, std::vector<scenarios::FaultVariant> kinds,
                    const Progress& progress);

/// One trial of a story.
struct TrialChoice {
    std::uint64_t seed = 1;
    std::vector<std::string> settings = {};
};

/// Returns, as JSON, the TrialChoice whose only fault is a crash `before` or `after` the step at
/// `path`. The crash fires for one message that reaches the step with seed 1. Throws BadInput if
/// none does.
reports::Json crash_trial(const scenarios::Scenario& story, const std::string& path,
                          std::string_view side);

/// Runs one trial. Returns its fingerprint, the CLI command that replays it, where its faults
/// fired, and the promises that it violates.
reports::Json replay(const OpenStory& open, const TrialChoice& choice);

/// Returns the HTML report of a trial. If the trial violates `promise`, it is shrunk first, and the
/// result includes suggested fixes.
reports::Json explain(const OpenStory& open, const TrialChoice& choice,
                      const std::optional<std::string>& promise, bool gives_hints,
                      const Progress& progress);

}  // namespace redeliver::playground
