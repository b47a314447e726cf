#pragma once

#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "tester/campaign/coverage/coverage.h"
#include "tester/campaign/coverage/open_questions.h"
#include "tester/setup/options.h"
#include "tester/trial/flows/survey.h"
#include "tester/trial/state/start_log.h"
#include "tester/world/process/not_testable.h"

/// What a run of the tester returns.
namespace redeliver::tester {

/// What is known about a campaign besides its trials.
struct Summary {
    std::string effects_from;  ///< `the stream 'done'`, or the command that shows the effects.
    double seconds = 0;
    /// The shares of single faults, faults at start-up, pairs and random trials.
    double on_singles = 0;
    double on_starts = 0;
    double on_pairs = 0;
    double on_random = 0;
    std::vector<std::string> notes;
    std::vector<Gap> gaps;
    std::vector<EndingGroup> endings;
    bool passes = false;
    /// Why it ended early, if it did.
    std::string stopped;
    /// Only for an application.
    std::vector<StartCount> service_starts;
    std::vector<Question> questions;
    /// What the verdict rests on: the answers that were needed, and the patterns of --ignore.
    std::set<std::string> answered;
    std::vector<std::string> ignored;
    /// One for each of the four promises, or none if the run had no baseline.
    std::vector<PromiseRow> promises;
};

struct StoredRun;

struct Result {
    /// The one trial of --case.
    struct Replay {
        TrialPlan plan;
        Record record;
        std::vector<Breach> breaches;
        StepLabels labels = {};
    };

    /// With the broker that the workers turned out to use.
    Setup setup = {};
    /// `the built-in Redis`
    std::string broker = {};
    /// Nothing with --case, and if the run ended before it had anything to show.
    std::optional<CampaignResult> campaign = {};
    std::optional<Replay> replay = {};
    Summary summary = {};
    /// The places in which effects were counted, unless a command or a pattern counts them.
    std::vector<EffectPlace> effect_places = {};
    /// The workers' output in the first undecided trial.
    std::vector<std::shared_ptr<const WorkerLog>> undecided_logs = {};

    /// The output of the last processes of an application, if the run has ended early.
    StartLog::Logs last_logs = {};

    /// Only for the campaign of an application.
    std::shared_ptr<const StoredRun> stored = {};

    /// With flows: one result for each operation of the survey, which has no campaign if it was not
    /// tested. The other members are then their sum.
    std::optional<FlowSurvey> survey = {};
    std::vector<Result> operations = {};

    bool is_interrupted = false;
    /// Why the workers could not be tested, or not to the end.
    std::optional<NotTestable> failure = {};
    /// A bug in redeliver has ended the run. `summary.stopped` describes it.
    bool has_internal_error = false;
    /// Its text, if it came before the end of the first trial.
    std::optional<std::string> error_at_start = {};
};

}  // namespace redeliver::tester
