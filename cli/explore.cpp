#include "cli/explore.h"

#include <fmt/format.h>

#include <algorithm>
#include <deque>
#include <filesystem>
#include <memory>

#include "cli/case_page.h"
#include "cli/errors.h"
#include "cli/files.h"
#include "cli/forecast.h"
#include "cli/inputs.h"
#include "cli/interruption.h"
#include "cli/progress.h"
#include "cli/shard.h"
#include "explore/course/crash_points.h"
#include "explore/explain/explained_case.h"
#include "explore/search/enumeration.h"
#include "explore/search/exhaustive.h"
#include "explore/search/exploration.h"
#include "explore/search/mutation.h"
#include "explore/search/replay_settings.h"
#include "explore/search/seeded.h"
#include "reports/campaign/exploration.h"
#include "reports/course/lesson_text.h"
#include "reports/text/words.h"
#include "scenarios/format/codec.h"
#include "sim/fault_table.h"

namespace redeliver::cli {

namespace {

using scenarios::Expected;
using scenarios::Exploration;
using scenarios::ExploredPromise;
using scenarios::Finding;
using Way = ExploreOptions::Strategy;

/// Breaches of what the story promises that are explained; of the others it is said how.
constexpr std::size_t most_explained = 2;

/// Without a budget, a strategy that has no end stops here.
constexpr std::uint64_t default_trials = 10'000;

ExitCode explore_by_step(const ExploreOptions& options, Streams& streams) {
    const scenarios::Scenario story = select_story(options.story, options.settings).scenario;
    // Every cell of the table is a whole trial.
    constexpr std::uint64_t most_messages = 1000;
    if (const std::uint64_t count = message_count(story.workload); count > most_messages)
        throw UsageError(fmt::format(
            "--by-step: found {} messages, allowed are at most {}; add "
            "--set {}",
            count, most_messages, reports::shell_word(small_workload(story.workload, 1))));
    const scenarios::BaseTrial base(story, options.seed);
    const explore::CrashPoints points = explore::crash_points(base);
    if (points.points.empty())
        throw UsageError(fmt::format("--by-step: no step of {} is about a message", options.story));
    streams.out.print(
        reports::crash_table(points.message, try_crashes(base, points), streams.look));
    return ExitCode::as_expected;
}

/// One call of `redeliver explore`.
class Explore {
public:
    Explore(const ExploreOptions& options, Streams& streams)
        : options_(options),
          streams_(streams),
          story_(select_story(options.story, options.settings)),
          strategy_(make_strategy()) {}

    ExitCode run() {
        if (options_.folder) try_folder(*options_.folder);
        warn_of_overload(story_.scenario, streams_);
        if (options_.shard) return run_shard(*options_.shard, options_.folder.value());
        const Exploration result = options_.merge ? merged(*options_.merge) : explore(nullptr);
        const reports::Explored explored{story_.scenario, text(options_.strategy), result,
                                         options_.minimum_hits, fault_choice()};
        // The search for a fix can take longer than the exploration, and the verdict need not wait.
        if (options_.format == Format::text) {
            streams_.out.print(exploration_verdict(explored, streams_.look));
            streams_.out.flush();
        }
        const std::vector<reports::ReplayableBreach> breaches = keep(result);
        const std::string document = exploration_document(explored, breaches);
        if (options_.folder) leave_behind(explored, breaches, document);
        streams_.out.print(options_.format == Format::json ? document
                           : options_.is_verbose
                               ? exploration_text(explored, breaches, streams_.look)
                               : exploration_summary(explored, breaches, streams_.look));
        if (options_.folder && options_.format == Format::text)
            streams_.out.print(opening_line(*options_.folder));
        return Interruption::has_come() ? Interruption::exit_code() : exit_code(explored.judgement);
    }

private:
    ExitCode run_shard(const JournalHeader& shard, const std::string& folder) {
        JournalFile file(folder, with_stories(shard, {&story_, 1}));
        tell_of_journal(file, streams_);
        ShardJournal journal(file, 0);
        const Exploration result = explore(&journal);
        std::vector<std::string> broken;
        for (const ExploredPromise& promise : result.promises)
            if (promise.expected == Expected::holds && promise.violated > 0)
                broken.emplace_back(promise.name);
        return finish_shard(file, result.tried, broken, streams_);
    }

    Exploration merged(const Merge& merge) {
        merge.check({&story_, 1});
        Merge::Story journal(merge, 0);
        Exploration result = explore(&journal);
        // The findings may still lack their plans, so there is nothing true to print.
        Interruption::check();
        result.seconds += merge.seconds();
        return result;
    }

    std::unique_ptr<scenarios::Strategy> make_strategy() const {
        switch (options_.strategy) {
        case Way::random: return scenarios::random_seeds(story_.scenario, options_.seed);
        case Way::swarm: return scenarios::swarm(story_.scenario, options_.seed);
        case Way::priority:
            return prioritize(story_.scenario,
                              {.seed = options_.seed,
                               .depth = options_.depth,
                               .faults = options_.faults.value_or(0),
                               .slack = options_.slack.value_or(scenarios::usual_slack),
                               .variants = variants()});
        case Way::mutate:
            return mutate(story_.scenario,
                          {.seed = options_.seed,
                           .slack = options_.slack.value_or(scenarios::usual_slack),
                           .variants = variants()});
        case Way::exhaustive: return exhaustive();
        case Way::enumerate: break;
        }
        scenarios::EnumerationOptions enumeration{.faults = options_.faults.value_or(1),
                                                  .seed = options_.seed,
                                                  .variants = variants(),
                                                  .stops_at_broken_baseline = true};
        return enumerate(story_.scenario, enumeration);
    }

    /// `random` and `swarm` have only the story's faults, and `priority` has none by default.
    scenarios::FaultChoice fault_choice() const {
        const bool chooses_faults = options_.strategy == Way::enumerate ||
                                    options_.strategy == Way::mutate || options_.faults > 0U;
        return chooses_faults && options_.variants.empty() && options_.left_out.empty()
                   ? scenarios::FaultChoice::all
                   : scenarios::FaultChoice::narrowed;
    }

    /// A pause past a timer that does not exist would last for no time, and pass.
    void refuse_if_unsuitable(scenarios::FaultVariant kind) const {
        // The other kinds are released, and `--only` has always taken them for any story.
        if (scenarios::info_of(scenarios::kind_of(kind)).placement != model::Placement::never)
            return;
        if (std::ranges::count(variants_of(story_.scenario), kind) == 0)
            throw UsageError(fmt::format(
                "--only: found '{}', which does not apply to {}; it needs a pipeline, and a pause "
                "also needs an older_than or a delay (under 2h for the broker)",
                scenarios::info_of(kind).name, options_.story));
    }

    /// The kinds of fault to try. None leaves the choice to the strategy.
    std::vector<scenarios::FaultVariant> variants() const {
        std::vector<scenarios::FaultVariant> kinds = options_.variants;
        for (const scenarios::FaultVariant kind : kinds) refuse_if_unsuitable(kind);
        const bool tries_few = options_.faults == 2u || options_.strategy == Way::exhaustive;
        if (kinds.empty() && tries_few) {
            kinds = scenarios::cutting_variants();
            // Only a second failed step reaches the error branch of an error branch.
            for (const scenarios::FaultVariant kind : variants_of(story_.scenario))
                if (scenarios::info_of(kind).victim == scenarios::Victim::handler_step)
                    kinds.push_back(kind);
        }
        if (options_.left_out.empty()) return kinds;
        if (kinds.empty()) kinds = variants_of(story_.scenario);
        for (const scenarios::FaultVariant kind : options_.left_out) std::erase(kinds, kind);
        if (kinds.empty()) throw UsageError("--without: no kind of fault is left to try");
        return kinds;
    }

    std::unique_ptr<scenarios::Strategy> exhaustive() const {
        if (const auto why = scenarios::too_large(story_.scenario, options_.seed))
            throw UsageError(fmt::format("--strategy exhaustive: {}: {}", options_.story, *why));
        return exhaust(story_.scenario, {.seed = options_.seed,
                                         .faults = options_.faults.value_or(1),
                                         .slack = options_.slack.value_or(scenarios::simultaneous),
                                         .variants = variants()});
    }

    std::optional<std::uint64_t> trials() const {
        const bool is_endless =
            options_.strategy != Way::enumerate && options_.strategy != Way::exhaustive;
        if (is_endless && !options_.trials && !options_.seconds) return default_trials;
        return options_.trials;
    }

    /// Attempts that there will be, if that is known; 0 if not.
    std::uint64_t attempts() const {
        const scenarios::Scope scope = strategy_->scope();
        const bool is_counted = options_.strategy == Way::enumerate && scope.faults == 1;
        if (scope.is_baseline_broken) return 1;
        if (!is_counted) return trials().value_or(0);
        const std::uint64_t all = scope.singles + scope.overlaps.value_or(0);
        return std::min(all, trials().value_or(all));
    }

    Exploration explore(scenarios::Journal* journal) {
        const auto watched =
            streams_.err_is_terminal ? Progress::Watched::yes : Progress::Watched::no;
        const std::uint64_t shards = options_.shard ? options_.shard->shards : 1;
        Progress progress(watched, attempts() / shards, streams_.err_look, streams_.err);
        progress.begin(story_.scenario.name);
        Exploration result =
            scenarios::explore(story_.scenario, *strategy_,
                               {.trials = trials(),
                                .seconds = options_.seconds,
                                .jobs = options_.jobs,
                                .progress = [&](std::uint64_t done) { progress.update(done); },
                                .attend =
                                    [&](const scenarios::Whereabouts& trial) {
                                        Interruption::check();
                                        progress.attend(trial);
                                    },
                                .journal = journal});
        progress.end(result.tried);
        return result;
    }

    void leave_behind(const reports::Explored& explored,
                      const std::vector<reports::ReplayableBreach>& breaches,
                      const std::string& document) const {
        const std::filesystem::path folder(*options_.folder);
        write_file(folder / "report.json", document);
        write_file(folder / "report.html", exploration_page(explored, breaches, streams_.typed));
    }

    std::vector<reports::ReplayableBreach> keep(const Exploration& result) {
        std::vector<reports::ReplayableBreach> breaches;
        for (const ExploredPromise* const promise : broken_promises(result)) {
            const Finding& finding = *promise->first;
            scenarios::Case found = case_of(finding);
            reports::ReplayableBreach& breach = breaches.emplace_back();
            breach.promise = promise->name;
            breach.commands.push_back(by_settings("replay", finding));
            breach.explain =
                fmt::format("{} --promise {}{}", by_settings("explain", finding), promise->name,
                            options_.hints == scenarios::Hints::hidden ? " --no-hints" : "");
            if (options_.folder)
                breach.commands.insert(breach.commands.begin(),
                                       keep_case(promise->name, "case.json", found));
            const bool is_of_the_story = promise->expected != Expected::nothing;
            const bool shows_more =
                options_.is_verbose || options_.folder || options_.format == Format::json;
            if (!is_of_the_story || breaches.size() > (shows_more ? most_explained : 1)) continue;
            if (Interruption::has_come()) continue;
            if (const auto* const told = explained(promise->name, std::move(found)))
                tell(*told, breach);
        }
        return breaches;
    }

    void tell(const explore::ExplainedCase& explained, reports::ReplayableBreach& of) const {
        of.explanation = &explained;
        if (explained.page) of.page = link_from(*options_.folder, *explained.page);
    }

    /// What the story is about first: what it says is to break, then what it says holds.
    static std::vector<const ExploredPromise*> broken_promises(const Exploration& result) {
        std::vector<const ExploredPromise*> broken;
        for (const auto expected : {Expected::breaks, Expected::holds, Expected::nothing})
            for (const ExploredPromise& promise : result.promises)
                if (promise.first && promise.expected == expected) broken.push_back(&promise);
        return broken;
    }

    scenarios::Case case_of(const Finding& finding) {
        const scenarios::TrialResult result = runner_.run(
            strategy_->scenario(), finding.plan, finding.seed, scenarios::Level::everything);
        return make_case(strategy_->scenario(), finding.plan, finding.seed, result);
    }

    const explore::ExplainedCase* explained(std::string_view promise, scenarios::Case found) {
        scenarios::Patience patience = explore::brief;
        // Shrinking, the seeds and the proof each get this time.
        if (options_.seconds && std::chrono::seconds(*options_.seconds) < 3 * patience.length())
            patience.time = std::chrono::milliseconds(std::chrono::seconds(*options_.seconds)) / 3;
        auto explanation = explore::explain_briefly(runner_, std::move(found), std::string(promise),
                                                    patience, options_.hints, &story_.scenario);
        if (!explanation) return nullptr;
        explanation->run_command = system_of(story_.scenario).program() + " explore " +
                                   reports::shell_word(story_.argument);
        for (const std::string& setting : options_.settings)
            add_setting(explanation->run_command, setting);
        if (options_.folder) {
            keep_case(promise, "shrunk.json", explanation->shrunk.best);
            explanation->file = path_of(promise, "shrunk.json").string();
            write_page(runner_, *explanation);
        } else if (options_.format == Format::text && !options_.is_verbose) {
            describe_original(*explanation);
        }
        return &explained_.emplace_back(*std::move(explanation));
    }

    /// Without a file, no command replays the shrunk case. So the summary keeps its fixes, but
    /// describes the trial that was found, with the same names and times as the replay.
    void describe_original(explore::ExplainedCase& explained) {
        const scenarios::Case& original = explained.shrunk.best = explained.original;
        explained.result = runner_.run(original.scenario, original.plan, original.seed,
                                       scenarios::Level::everything);
        // The trial itself, and then one without each fault and without the schedule.
        const scenarios::Patience patience{.trials = original.plan.faults.size() + 2};
        const scenarios::Explanation needs =
            scenarios::explain(runner_, original, explained.shrunk.breakage,
                               {.patience = patience, .hints = scenarios::Hints::hidden});
        explained.explanation.faults = needs.faults;
        explained.explanation.schedule = needs.schedule;
    }

    std::filesystem::path path_of(std::string_view promise, std::string_view file) const {
        return std::filesystem::path(*options_.folder) / story_.scenario.name /
               std::string(promise) / file;
    }

    /// Writes a case and says how it is replayed.
    std::string keep_case(std::string_view promise, std::string_view file,
                          const scenarios::Case& found) const {
        const auto path = path_of(promise, file);
        write_file(path, write_case(found));
        return system_of(found.scenario).program() + " replay " +
               reports::shell_word(path.string());
    }

    /// A command about the same trial with nothing but the story at hand.
    std::string by_settings(std::string_view what, const Finding& finding) const {
        std::string command =
            fmt::format("{} {} {} --seed {}", system_of(story_.scenario).program(), what,
                        reports::shell_word(story_.argument), finding.seed);
        for (const std::string& setting : options_.settings) add_setting(command, setting);
        if (options_.strategy == Way::random) return command;
        for (const std::string& setting : settings_to_replay(finding, story_.scenario, *strategy_))
            add_setting(command, setting);
        return command;
    }

    static void add_setting(std::string& command, const std::string& setting) {
        command += " --set " + reports::shell_word(setting);
    }

    static ExitCode exit_code(const reports::ExplorationJudgement& judgement) {
        using Outcome = reports::ExplorationJudgement::Outcome;
        if (judgement.outcome == Outcome::wrong) return ExitCode::not_as_expected;
        return judgement.outcome == Outcome::inconclusive ? ExitCode::inconclusive
                                                          : ExitCode::as_expected;
    }

    const ExploreOptions& options_;
    Streams& streams_;
    const Interruption interruption_;
    Selected story_;
    std::unique_ptr<scenarios::Strategy> strategy_;
    scenarios::TrialRunner runner_;
    std::deque<explore::ExplainedCase> explained_;  // What breaches refer to stays where it is.
};

}  // namespace

std::string_view text(ExploreOptions::Strategy strategy) {
    switch (strategy) {
    case Way::random: return "random";
    case Way::swarm: return "swarm";
    case Way::enumerate: return "enumerate";
    case Way::priority: return "priority";
    case Way::mutate: return "mutate";
    case Way::exhaustive: return "exhaustive";
    }
    return "?";
}

ExitCode explore(const ExploreOptions& options, Streams& streams) {
    try {
        return options.is_by_step ? explore_by_step(options, streams)
                                  : Explore(options, streams).run();
    } catch (const scenarios::BadJournalEntry&) {
        throw UsageError(options.story + ": the journals do not hold all trials of this command");
    } catch (const sim::PlanError& error) {
        throw UsageError(fmt::format("{}: fault {} of a plan: {}", options.story, error.fault() + 1,
                                     error.what()));
    }
}

}  // namespace redeliver::cli
