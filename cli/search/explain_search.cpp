#include "cli/search/explain_search.h"

#include <fmt/format.h>

#include <algorithm>
#include <thread>

#include "cli/io/interruption.h"
#include "cli/io/progress.h"
#include "explore/explain/failure_search.h"
#include "explore/trial/judgement.h"
#include "reports/text/words.h"

namespace redeliver::cli {

namespace {

using explore::Exploration;
using explore::ExploredPromise;
using scenarios::Scenario;

std::vector<std::string> what_was_tried(const Scenario& story, const Exploration& result) {
    const explore::Scope& scope = result.scope;
    std::vector<std::string> notes = {fmt::format(
        "the story has no faults, so {} of {} were tried{}", reports::grouped(scope.singles_tried),
        reports::counted(scope.singles, "single fault"),
        scope.singles_tried < scope.singles ? " before the budget ran out" : "")};
    if (result.inconclusive > 0)
        notes.push_back(reports::counted(result.inconclusive, "trial") +
                        " hit a limit on steps or time");
    for (const ExploredPromise& promise : result.promises)
        if (promise.first && !explore::is_a_cost(story, promise.name))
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

    Progress progress(streams.err_is_terminal ? Progress::Watched::yes : Progress::Watched::no, 0,
                      streams.err_look, streams.err);
    progress.begin(story.name);
    explore::SingleFaultSearch search = failing_single_fault(
        story, options.promise,
        explore::ExplorationOptions{
            .trials = options.patience.trials,
            .seconds = static_cast<std::uint64_t>(options.patience.length().count()),
            .jobs = std::max(std::thread::hardware_concurrency(), 1U),
            .progress = [&](std::uint64_t done) { progress.update(done); },
            .attend = [](const explore::Whereabouts&) { Interruption::check(); }});
    progress.end(search.exploration.tried);
    Interruption::check();

    if (!search.broken) return {.notes = what_was_tried(story, search.exploration)};
    return {.broken = std::move(search.broken), .promise = std::move(search.promise)};
}

}  // namespace redeliver::cli
