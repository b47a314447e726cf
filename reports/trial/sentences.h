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

/// One sentence of how a promise came to be broken, and the step that it tells of.
struct Sentence {
    sim::StepNumber step;
    sim::Instant at;
    std::string text;
};

/// As documents have it.
Json sentence_json(const Sentence& sentence);

/// The chain of `why` in sentences, given what the explanation has found. Each needed fault has a
/// sentence that names it, and the last sentence says which message broke the promise. Empty unless
/// the verdict is a violation that names a step. The trial must have its recording.
std::vector<Sentence> sentences(const Trial& trial, const scenarios::PromiseVerdict& broken,
                                const scenarios::Explanation& explanation);

/// Each after its time, the texts under each other from `column` on, or further on where a time is
/// long; the label stands before the first.
std::string sentence_lines(const std::vector<Sentence>& sentences, std::string_view label,
                           std::size_t column, const Look& look);

/// A step as a sentence: `worker-2 claims run-6 from worker-1 after 30s (delivery 2).`
std::string sentence_of(const scenarios::Recording& recording, const sim::Step& step);

}  // namespace redeliver::reports
