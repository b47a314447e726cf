#include "cli/search/explore.h"

#include <fmt/format.h>

#include <algorithm>
#include <deque>
#include <filesystem>

#include "cli/inputs/inputs.h"
#include "cli/io/errors.h"
#include "cli/io/files.h"
#include "cli/io/interruption.h"
#include "cli/io/own_files.h"
#include "cli/results/shard.h"
#include "cli/search/explore_strategy.h"
#include "cli/search/overload_warning.h"
#include "cli/search/story_exploration.h"
#include "explore/course/crash_points.h"
#include "explore/search/enumeration.h"
#include "reports/campaign/exploration_suite.h"
#include "reports/course/lesson_text.h"
#include "reports/text/words.h"
#include "scenarios/json/printable.h"
#include "sim/fault_table.h"

namespace redeliver::cli {

namespace {

using Way = ExploreOptions::Strategy;

/// A full report explains this many broken promises of a story. The others get only commands.
constexpr std::size_t most_explained = 2;

ExitCode explore_by_step(const ExploreOptions& options, Streams& streams) {
    const std::string& name = options.stories.front();
    const scenarios::Scenario story = select_story(name, options.settings).scenario;
    // Every cell of the table is a whole trial.
    constexpr std::uint64_t most_messages = 1000;
    if (const std::uint64_t count = message_count(story.workload); count > most_messages)
        throw UsageError(fmt::format(
            "--by-step: found {} messages, allowed are at most {}; add "
            "--set {}",
            count, most_messages, reports::shell_word(small_workload(story.workload, 1))));
    const explore::BaseTrial base(story, options.seed);
    const explore::CrashPoints points = explore::crash_points(base);
    if (points.points.empty())
        throw UsageError(fmt::format("--by-step: no step of {} is about a message", name));
    streams.out.print(
        reports::crash_table(points.message, try_crashes(base, points), streams.look));
    return ExitCode::as_expected;
}

/// Calls `work`, and gives its errors the name of the story.
template <class Work>
void for_story(const Selected& story, const Work& work) try {
    work();
} catch (const explore::BadJournalEntry&) {
    throw UsageError(story.argument + ": the journals do not hold all trials of this command");
} catch (const sim::PlanError& error) {
    throw UsageError(
        fmt::format("{}: fault {} of a plan: {}", story.argument, error.fault() + 1, error.what()));
}

/// One call of `redeliver explore`.
class Explore {
public:
    Explore(const ExploreOptions& options, Streams& streams)
        : options_(options),
          streams_(streams),
          stories_(select_stories(options.stories, options.settings, streams.err, Takes::stories)),
          // A folder is a suite even with one story, so that the shape of its reports is stable.
          is_suite_(stories_.size() > 1 || is_folder(options.stories.front())),
          folder_(options.folder.value_or("")) {}

    ExitCode run() {
        for (const Selected& story : stories_) check_search(options_, story);
        for (const Selected& story : stories_) warn_of_overload(story.scenario, streams_);
        if (options_.shard) return run_shard(*options_.shard);
        if (options_.merge != nullptr) options_.merge->check(stories_);
        for (const Selected& story : stories_) for_story(story, [&] { explore_story(story); });
        const explore::Conclusion outcome = reports::worst_outcome(suite_);
        // A signal after the last trial changes no outcome, but the reports must not turn green.
        const bool stays_unfinished =
            Interruption::has_come() && outcome == explore::Conclusion::as_expected;
        Writing writing;
        const bool has_page =
            options_.folder && !stays_unfinished && writing.attempt([&] { write_reports(); });
        print_results();
        if (has_page && options_.format != Format::json) streams_.out.print(opening_line(folder_));
        streams_.out.flush();
        writing.finish();
        if (Interruption::has_come()) return Interruption::exit_code();
        if (outcome == explore::Conclusion::wrong) return ExitCode::not_as_expected;
        return outcome == explore::Conclusion::inconclusive ? ExitCode::inconclusive
                                                            : ExitCode::as_expected;
    }

private:
    ExitCode run_shard(const JournalHeader& shard) {
        JournalFile file(folder_, with_stories(shard, stories_));
        tell_of_journal(file, streams_);
        std::uint64_t trials = 0;
        std::vector<std::string> broken;
        for (const Selected& story : stories_)
            for_story(story, [&] {
                ShardJournal journal(file, index_of(story));
                StoryExploration exploration(options_, story, streams_);
                const explore::Exploration& result = exploration.search(&journal).result;
                trials += result.tried;
                for (const explore::ExploredPromise& promise : result.promises)
                    if (promise.expected == explore::Expected::holds && promise.violated > 0)
                        broken.push_back(std::string(promise.name) +
                                         (is_suite_ ? " in " + story.folder : ""));
            });
        return finish_shard(file, trials, broken, streams_);
    }

    std::uint64_t index_of(const Selected& story) const {
        return static_cast<std::uint64_t>(&story - stories_.data());
    }

    const reports::Explored& search(StoryExploration& exploration, const Selected& story) const {
        if (options_.merge == nullptr) return exploration.search(nullptr);
        Merge::Story journal(*options_.merge, index_of(story));
        // The journals have one time for all stories.
        const double seconds = options_.merge->seconds() / static_cast<double>(stories_.size());
        const reports::Explored& explored = exploration.search(&journal, seconds);
        // The findings may still lack their plans, so there is nothing true to print.
        Interruption::check();
        return explored;
    }

    /// After a signal, the later stories try nothing, and the reports show them as untested.
    void explore_story(const Selected& story) {
        StoryExploration& exploration = explorations_.emplace_back(options_, story, streams_);
        const reports::Explored& explored = search(exploration, story);
        streams_.has_violation |= explored.judgement.outcome == explore::Conclusion::wrong;
        // The search for a fix can take longer than the exploration, and the verdict need not wait.
        if (options_.format == Format::text) {
            streams_.out.print(is_suite_
                                   ? suite_row(story.folder, name_width(), explored, streams_.look)
                                   : exploration_verdict(explored, streams_.look));
            if (story.shares_name)
                streams_.out.print("      from " + scenarios::printable(story.argument) + "\n");
            streams_.out.flush();
        }
        exploration.examine_violations(promises_to_explain(explored),
                                       is_suite_ ? folder_ / story.folder : folder_);
        suite_.push_back({story.folder, explored, exploration.breaches(), exploration.command()});
    }

    std::size_t name_width() const {
        std::size_t width = 0;
        for (const Selected& story : stories_) width = std::max(width, story.folder.size());
        return width;
    }

    std::size_t promises_to_explain(const reports::Explored& explored) const {
        const bool has_failed = explored.judgement.outcome == explore::Conclusion::wrong;
        if (is_suite_ && !has_failed && !options_.is_verbose) return 0;
        const bool shows_more =
            options_.is_verbose || options_.folder || options_.format == Format::json;
        return shows_more ? most_explained : 1;
    }

    void write_reports() const {
        for (const reports::ExploredStory& story : suite_) {
            const std::filesystem::path folder = is_suite_ ? folder_ / story.name : folder_;
            write_output(folder / "report.json",
                         exploration_document(story.explored, story.breaches));
            write_output(folder / "report.html",
                         exploration_page(story.explored, story.breaches,
                                          is_suite_ ? story.command : streams_.typed));
        }
        write_output(folder_ / "junit.xml", explorations_junit(suite_));
        if (!is_suite_) return;
        write_output(folder_ / "report.json", explorations_document(suite_));
        write_output(folder_ / "report.html", explorations_page(suite_, streams_.typed));
    }

    std::string details_of(const reports::ExploredStory& story) const {
        return options_.is_verbose
                   ? exploration_text(story.explored, story.breaches, streams_.look)
                   : exploration_summary(story.explored, story.breaches, streams_.look);
    }

    std::string suite_text() const {
        std::string text;
        for (const reports::ExploredStory& story : suite_)
            if (options_.is_verbose ||
                story.explored.judgement.outcome != explore::Conclusion::as_expected)
                text += fmt::format(
                    "\n{}: {}{}", painted(reports::Tone::strong, story.name, streams_.look),
                    exploration_verdict(story.explored, streams_.look), details_of(story));
        return text + "\n" + explorations_total(suite_, streams_.look);
    }

    void print_results() {
        const reports::ExploredStory& first = suite_.front();
        if (options_.format == Format::json)
            return streams_.out.print(is_suite_
                                          ? explorations_document(suite_)
                                          : exploration_document(first.explored, first.breaches));
        streams_.out.print(is_suite_ ? suite_text() : details_of(first));
    }

    const ExploreOptions& options_;
    Streams& streams_;
    const Interruption interruption_;
    const std::vector<Selected> stories_;
    const bool is_suite_;
    const std::filesystem::path folder_;
    std::deque<StoryExploration> explorations_;  // `suite_` refers to their results.
    std::vector<reports::ExploredStory> suite_;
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
    return options.is_by_step ? explore_by_step(options, streams) : Explore(options, streams).run();
}

}  // namespace redeliver::cli
