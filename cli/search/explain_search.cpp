#include "cli/search/explain_search.h"

#include <fmt/format.h>

#include <algorithm>
#include <thread>

#include "cli/io/interruption.h"
#include "cli/io/progress.h"
#include "explore/search/enumeration.h"
#include "explore/search/exploration.h"
#include "reports/text/words.h"

namespace redeliver::cli {

namespace {

using scenarios::Expected;
using scenarios::Exploration;
using scenarios::ExploredPromise;
using scenarios::Scenario;

/// Returns the violated promise that the user asked for. If the user named none, returns the first
/// violated promise that the story expects to hold or to break. Null if there is no such promise.
const ExploredPromise* promise_to_explain(const Scenario& story, const Exploration& result,
                                          const std::optional<std::string>& asked_for) {
    for (const ExploredPromise* const promise : broken_promises(story, result))
        if (asked_for ? promise->name == *asked_for : promise->expected != Expected::nothing)
            return promise;
    return nullptr;
}

std::vector<std::string> what_was_tried(const Scenario& story, const Exploration& result) {
    const scenarios::Scope& scope = result.scope;
    std::vector<std::string> notes = {fmt::format(
        "the story has no faults, so {} of {} were tried{}", reports::grouped(scope.singles_tried),
        reports::counted(scope.singles, "single fault"),
        scope.singles_tried < scope.singles ? " before the budget ran out" : "")};
    if (result.inconclusive > 0)
        notes.push_back(reports::counted(result.inconclusive, "trial") +
                        " hit a limit on steps or time");
    for (const ExploredPromise& promise : result.promises)
        if (promise.first && !is_a_cost(story, promise.name))
            notes.push_back(
                fmt::format("not required, but broke: {0}; use --promise {0}", promise.name));
    for (std::string& note : design_notes(story, result.coverage)) notes.push_back(std::move(note));
    return notes;
}

}  // namespace

FailureSearch search_single_faults(const Scenario& story, const ExplainOptions& options,
                                   Streams& streams) {
    // Skip large stories: the enumeration records a whole trial and lists all of its faults before
    // the budget can stop it.
    constexpr std::uint64_t most_messages = 1000;
    if (system_of(story).message_count(story) > most_messages)
        return {.notes = {"the story has no faults, and too many messages to try single faults"}};

    // With --promise, keep searching even if the baseline trial violates a promise, which may be a
    // different one.
    const auto strategy =
        enumerate(story, {.variants = {}, .stops_at_broken_baseline = !options.promise});
    Progress progress(streams.err_is_terminal ? Progress::Watched::yes : Progress::Watched::no, 0,
                      streams.err_look, streams.err);
    progress.begin(story.name);
    const Exploration result = scenarios::explore(
        story, *strategy,
        {.trials = options.patience.trials,
         .seconds = static_cast<std::uint64_t>(options.patience.length().count()),
         .jobs = std::max(std::thread::hardware_concurrency(), 1U),
         .progress = [&](std::uint64_t done) { progress.update(done); },
         .attend = [](const scenarios::Whereabouts&) { Interruption::check(); }});
    progress.end(result.tried);
    Interruption::check();

    const ExploredPromise* const promise = promise_to_explain(story, result, options.promise);
    if (promise == nullptr) return {.notes = what_was_tried(story, result)};
    const scenarios::Finding& finding = promise->example.value();
    const scenarios::TrialResult trial = scenarios::TrialRunner().run(
        strategy->scenario(), finding.plan, finding.seed, scenarios::Level::ledger);
    return {.broken = make_case(strategy->scenario(), finding.plan, finding.seed, trial),
            .promise = std::string(promise->name)};
}

}  // namespace redeliver::cli
