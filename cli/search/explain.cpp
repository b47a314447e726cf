#include "cli/search/explain.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <thread>

#include "cli/inputs/inputs.h"
#include "cli/io/errors.h"
#include "cli/io/files.h"
#include "cli/io/interruption.h"
#include "cli/io/own_files.h"
#include "cli/io/progress.h"
#include "cli/search/explain_search.h"
#include "cli/search/fix_checks.h"
#include "explore/explain/explained_case.h"
#include "explore/explain/failure_search.h"
#include "explore/trial/judgement.h"
#include "reports/text/words.h"
#include "reports/trial/explanation.h"
#include "reports/trial/repair_stories.h"
#include "scenarios/format/codec.h"
#include "scenarios/format/setting_list.h"
#include "scenarios/json/nearest.h"
#include "scenarios/json/printable.h"
#include "sim/fault_table.h"

namespace redeliver::cli {

namespace {

using scenarios::Case;
using scenarios::Scenario;

void check_promise(const std::optional<std::string>& promise, const Scenario& scenario) {
    if (!promise) return;
    std::vector<std::string_view> names;
    for (const properties::PromiseInfo& info : system_of(scenario).promises()) {
        if (info.name == *promise) return;
        names.push_back(info.name);
    }
    throw UsageError(
        fmt::format("--promise: found '{}'{}", *promise, scenarios::json::advice(*promise, names)));
}

/// One call of `redeliver explain`.
class Explain {
public:
    Explain(const ExplainOptions& options, Streams& streams)
        : options_(options), streams_(streams) {}

    ExitCode run() {
        auto began = std::chrono::steady_clock::now();
        runner_.attend([&](const explore::Whereabouts&) {
            Interruption::check();
            progress_.explain(options_.what, 2 * options_.patience.length() -
                                                 (std::chrono::steady_clock::now() - began));
        });
        const std::optional<Case> broken = read();
        if (!broken) return say_that_nothing_broke();
        progress_.end(0);
        check_file();
        began = std::chrono::steady_clock::now();
        auto explained = explained_so_far(*broken);
        runner_.attend({});
        progress_.end(0);
        if (!explained) return say_that_nothing_broke();
        keep(explained->shrunk.best);
        explained->file = options_.file;
        add_checks(*explained, *broken);
        const ExitCode code = tell(*explained);
        return Interruption::has_come() ? Interruption::exit_code() : code;
    }

private:
    std::string command(std::string_view name, const Scenario& story) const {
        std::string line = fmt::format("{} {} {}", system_of(story).program(), name,
                                       reports::shell_word(options_.what));
        for (const std::string& setting : options_.settings)
            line += " --set " + reports::shell_word(setting);
        return line;
    }

    void add_checks(explore::ExplainedCase& explained, const Case& broken) const {
        const Selected story =
            is_case_
                ? selected_case(options_.what, broken)
                : Selected{
                      options_.what, explored_.value_or(broken.scenario), {}, broken.scenario.name};
        const std::uint32_t jobs = std::max(std::thread::hardware_concurrency(), 1U);
        ExploreOptions search;
        search.jobs = jobs;
        std::optional<std::filesystem::path> file = repaired_story_path({}, options_.format, story);
        if (options_.file)
            file = std::filesystem::path(*options_.file).replace_extension() += "-repaired.json";
        // Without the fault that the search added, `run` would pass with or without a fix.
        add_fix_checks(explained, story,
                       {.command = explored_ ? explore_check(search) : run_check({}, 1, jobs),
                        .settings = options_.settings,
                        .file = file});
    }

    /// After a signal it is the smallest case by then, with no reasons beyond what its trial shows.
    std::optional<explore::ExplainedCase> explained_so_far(const Case& broken) {
        Case smallest = broken;
        const auto improve = [&](const Case& best) {
            smallest = best;
            keep(best);
        };
        try {
            return explore::explain_case(runner_, broken,
                                         {.promise = promise_,
                                          .patience = options_.patience,
                                          .improved = improve,
                                          .simplify = explore::Simplify::kinds_of_faults},
                                         {.patience = options_.patience,
                                          .story = explored_ ? &*explored_ : nullptr,
                                          .hints = options_.hints});
        } catch (const explore::Interrupted&) {
            runner_.attend({});
            return explore::explain_case(runner_, smallest,
                                         {.promise = promise_, .patience = {.trials = 1}},
                                         {.patience = {.trials = 0}, .hints = options_.hints});
        }
    }

    std::optional<Case> read() {
        Input input = read_input(options_.what);
        is_case_ = std::holds_alternative<Case>(input);
        if (auto* const recorded = std::get_if<Case>(&input))
            return read_case(std::move(*recorded));
        auto& story = std::get<Scenario>(input);
        check_promise(options_.promise, story);
        scenarios::apply_settings(story, options_.settings);
        if (auto found = failing_seed(runner_, story, options_.seed, options_.promise))
            return found;
        return search_further(story);
    }

    /// The seeds of a story without faults show little, so single faults are tried in it.
    std::optional<Case> search_further(const Scenario& story) {
        if (options_.seed || !story.faults.pinned.empty() || !story.faults.random.empty()) {
            notes_ = {"to try every single fault: " + command("explore", story)};
            return {};
        }
        progress_.end(0);
        FailureSearch search = search_single_faults(story, options_, streams_);
        notes_ = std::move(search.notes);
        notes_.push_back("for a verdict on all single faults: " + command("explore", story));
        if (search.broken) {
            explored_ = story;
            promise_ = search.promise;
        }
        return std::move(search.broken);
    }

    Case read_case(Case recorded) const {
        check_promise(options_.promise, recorded.scenario);
        if (options_.seed)
            throw UsageError(fmt::format("--seed: {} is a case, which holds its own seed, {}",
                                         options_.what, recorded.seed));
        scenarios::apply_settings(recorded, options_.settings);
        return recorded;
    }

    void check_file() const {
        if (!options_.file) return;
        const std::string& file = *options_.file;
        // A name without a slash has to end so for `replay` to take it for a file.
        if (!is_file(file))
            throw UsageError(fmt::format(
                "--out: found '{}', allowed is a file with a / or ending in .json", file));
        std::error_code none;
        if (is_file(options_.what) && std::filesystem::equivalent(file, options_.what, none))
            throw UsageError(
                fmt::format("--out: {} is the case to explain, and would be written over", file));
        refuse_foreign_file(file);
    }

    void keep(const Case& best) const {
        if (!options_.file) return;
        // In a folder by name: "small.json" lies in the current one.
        write_output(std::filesystem::absolute(*options_.file), scenarios::write_case(best));
    }

    ExitCode say_that_nothing_broke() {
        progress_.end(0);
        const std::string what = options_.promise.value_or("no promise");
        const std::string verb = options_.promise ? " did not break" : " broke";
        streams_.err.print(fmt::format("redeliver: {}{}: there is nothing to explain in {}\n", what,
                                       verb, options_.what));
        for (const std::string& note : notes_)
            streams_.err.print("  " + scenarios::printable(note) + "\n");
        streams_.err.flush();
        return ExitCode::inconclusive;
    }

    std::string text_of(const explore::ExplainedCase& explained) const {
        std::string text;
        if (explored_)
            text = "The story has no faults, so it was explored to find this failure.\n\n";
        text += explanation_text(explained, options_.verbosity, streams_.look);
        // The repairs are those of the included story as it stands.
        if (options_.hints == explore::Hints::given && options_.settings.empty() &&
            scenarios::user_systems().empty())
            text +=
                repair_story_lines(options_.what, explained.shrunk.breakage.promise, streams_.look);
        return text;
    }

    ExitCode tell(const explore::ExplainedCase& explained) {
        streams_.out.print(options_.format == Format::json
                               ? reports::explanation_document(explained)
                               : text_of(explained));
        return exit_code(explained);
    }

    static ExitCode exit_code(const explore::ExplainedCase& explained) {
        const auto expected =
            explore::expected_of(explained.original.scenario, explained.shrunk.breakage.promise);
        if (expected == explore::Expected::holds) return ExitCode::not_as_expected;
        const bool is_complete =
            explained.shrunk.minimality == explore::Minimality::one_minimal &&
            explained.explanation.extent == explore::Explanation::Extent::complete;
        return is_complete ? ExitCode::as_expected : ExitCode::inconclusive;
    }

    const ExplainOptions& options_;
    Streams& streams_;
    std::optional<std::string> promise_ = options_.promise;
    std::optional<Scenario> explored_;  ///< The story, if exploring it found the failure.
    bool is_case_ = false;
    std::vector<std::string> notes_;  ///< Printed if nothing broke.
    const Interruption interruption_;
    Progress progress_{streams_.err_is_terminal ? Progress::Watched::yes : Progress::Watched::no, 0,
                       streams_.err_look, streams_.err};
    explore::TrialRunner runner_;
};

}  // namespace

ExitCode explain(const ExplainOptions& options, Streams& streams) {
    try {
        return Explain(options, streams).run();
    } catch (const sim::PlanError& error) {
        throw UsageError(fmt::format("{}: fault {} of its plan: {}", options.what,
                                     error.fault() + 1, error.what()));
    }
}

}  // namespace redeliver::cli
