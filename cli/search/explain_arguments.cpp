#include "cli/search/explain_arguments.h"

#include "cli/io/errors.h"
#include "cli/syntax/help.h"
#include "cli/syntax/numbers.h"

namespace redeliver::cli {

ExplainArguments::ExplainArguments(Syntax command) {
    command.story("STORY|CASE", what_, "a story name, a story file or a case file");
    command.option("--seed", "SEED", seed_,
                   "the seed, for a story (default: the first that breaks a promise)");
    command.option("--promise", "NAME", promise_,
                   "the promise to explain (default: prefer one that should hold)");
    command.option("--set", "PATH=VALUE", settings_, "override a setting, as for run (repeatable)");
    command.option("--budget-trials", "N", trials_,
                   "trial limit for shrinking, and again for finding fixes (default 10000)");
    command.option("--seconds", "N", seconds_,
                   "time limit for shrinking, and again for finding fixes (default: about 60, "
                   "counted in simulated events)");
    command.flag("--verbose", verbose_,
                 "also show the last step after which the violation was avoidable");
    command.flag("--no-hints", no_hints_, "hide the suggested fixes, for exercises");
    command.flag("--json", json_, "print one JSON document");
    command.option("--out", "FILE", out_,
                   "save the shrunk case to this file, and repaired stories beside it");
    command.teach(help::after_explain);
}

ExplainOptions ExplainArguments::options() const {
    ExplainOptions options;
    options.what = what_;
    options.promise = promise_;
    options.settings = settings_;
    if (seed_) options.seed = parse_number("--seed", *seed_, {});
    if (trials_) options.patience.trials = parse_number("--budget-trials", *trials_, trial_bounds);
    if (seconds_) {
        options.patience.time =
            std::chrono::seconds(parse_number("--seconds", *seconds_, second_bounds));
        options.patience.events = explore::Patience::any_events;
    }
    if (no_hints_) options.hints = explore::Hints::hidden;
    if (verbose_) options.verbosity = reports::Verbosity::verbose;
    if (json_) options.format = Format::json;
    options.file = out_;
    return options;
}

}  // namespace redeliver::cli
