#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "explore/explain/explain.h"
#include "explore/trial/trial_result.h"
#include "properties/checking/verdict.h"
#include "reports/text/json_text.h"
#include "reports/text/look.h"
#include "reports/trial/trial_report.h"
#include "sim/step.h"

namespace redeliver::reports {

/// One sentence in the explanation of a violation, and the step that it describes.
struct Sentence {
    sim::StepNumber step;
    sim::Instant at;
    std::string text;
    /// If a script's call has caused the step: its place, such as `lease.js:17`, and its code.
    std::string place = {};
    std::string code = {};
};

/// A sentence as it appears in JSON output.
Json sentence_json(const Sentence& sentence);

/// Turns the steps that `why` chooses into sentences, using the explanation's findings. Each needed
/// fault has a sentence that names it, and the last sentence says which message broke the promise.
/// Empty unless the verdict is a violation that names a step. The trial must have its recording.
std::vector<Sentence> sentences(const Trial& trial, const scenarios::PromiseVerdict& broken,
                                const explore::Explanation& explanation);

/// Formats each sentence after its time, with `label` before the first. The texts are aligned at
/// `column`, or further right if a time needs more room. The lines of a script that the sentences
/// refer to follow them.
std::string sentence_lines(const std::vector<Sentence>& sentences, std::string_view label,
                           std::size_t column, const Look& look);

/// The text of `step_sentence` for this step, with a full stop at the end.
std::string sentence_of(const scenarios::Recording& recording, const sim::Step& step);

}  // namespace redeliver::reports
