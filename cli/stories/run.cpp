#include "cli/stories/run.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <chrono>
#include <iterator>
#include <limits>
#include <stdexcept>

#include "cli/inputs/inputs.h"
#include "cli/inputs/written.h"
#include "cli/io/errors.h"
#include "cli/io/files.h"
#include "cli/io/interruption.h"
#include "cli/io/own_files.h"
#include "cli/io/progress.h"
#include "cli/results/shard.h"
#include "cli/search/bench.h"
#include "cli/search/overload_warning.h"
#include "cli/stories/findings.h"
#include "explore/explain/forecast.h"
#include "explore/search/campaign.h"
#include "explore/search/enumeration.h"
#include "explore/search/exploration_judgement.h"
#include "explore/search/seed_counts.h"
#include "explore/sweep/overload.h"
#include "reports/campaign/bug_bench.h"
#include "reports/campaign/catalogue_screen.h"
#include "reports/campaign/load_text.h"
#include "reports/campaign/story_lines.h"
#include "reports/campaign/story_notes.h"
#include "reports/campaign/suite.h"
#include "reports/text/words.h"
#include "scenarios/catalog/repair_crashes.h"
#include "scenarios/catalog/settings.h"
#include "scenarios/story/load.h"
#include "sim/fault_table.h"

namespace redeliver::cli {

namespace {

using explore::StoryResult;
using scenarios::Scenario;

/// Whether the setting says that the system lacks something: `database.unique_reply=absent`.
bool removes_a_safeguard(const Scenario& story, const std::string& setting) {
    const auto* const known = scenarios::find_setting(story, setting.substr(0, setting.find('=')));
    return known != nullptr && known->without && setting == known->path + "=" + *known->without;
}

/// One call of `redeliver run`.
class Run {
public:
    Run(const RunOptions& options, Streams& streams)
        : options_(options),
          streams_(streams),
          stories_(select_stories(options.stories, options.settings, streams.err)),
          lines_(scenarios(), most_seeds(), streams.look),
          progress_(watched(), all_trials(), streams.err_look, streams.err),
          findings_(options, progress_, writing_) {}

    ExitCode run() {
        check_seeds();
        if (options_.merge) options_.merge->check(stories_);
        warn_of_hours();
        if (options_.shard) return run_shard(*options_.shard, options_.folder.value());
        if (shows_one_screen()) {
            run_by_system();
        } else {
            run_by_story();
        }
        if (Interruption::has_come()) tell_of_interruption();
        if (!results_.empty()) conclude();
        writing_.finish();
        if (Interruption::has_come()) return Interruption::exit_code();
        if (!refused_.empty()) throw UsageError(fmt::format("{}", fmt::join(refused_, "; ")));
        const bool is_bug_amiss = bugs_ && !bugs_->is_as_it_should_be();
        if (totals_.wrong > 0 || is_bug_amiss || has_headline_failed_)
            return ExitCode::not_as_expected;
        return totals_.unproven > 0 ? ExitCode::inconclusive : ExitCode::as_expected;
    }

private:
    /// With `--set`, the stories no longer show what the screen says of them.
    bool shows_one_screen() const {
        return talks() && options_.talk == RunOptions::Talk::normal && options_.stories.empty() &&
               options_.settings.empty() && scenarios::user_systems().empty();
    }

    void run_by_story() {
        // Notes under hundreds of rows would hide the rows.
        constexpr std::size_t few_stories = 12;
        if (talks()) say(lines_.heading());
        for (const Selected& story : stories_) {
            if (!run(story)) break;
            if (!talks()) continue;
            const StoryResult& result = results_.back();
            std::string lines = lines_.line(story.scenario, result);
            if (story.shares_name) lines += lines_.notes({"from " + story.argument});
            if (stories_.size() <= few_stories) lines += lines_.notes(claims_of(story, result));
            if (!options_.stories.empty()) lines += lines_.notes(notes_of(story, result));
            say(lines);
        }
    }

    void run_by_system() {
        say(reports::systems_heading(streams_.look));
        std::string unexpected;
        for (auto story = stories_.begin(); story != stories_.end() && !Interruption::has_come();) {
            const std::string_view system = system_of(story->scenario).name();
            const std::size_t first = results_.size();
            for (; story != stories_.end() && system_of(story->scenario).name() == system; ++story)
                if (run(*story) && !results_.back().as_expected())
                    unexpected += lines_.line(story->scenario, results_.back());
            if (results_.size() > first)
                say(reports::system_line(system, std::span(results_).subspan(first),
                                         streams_.look));
        }
        say("\n" + headline());
        if (!unexpected.empty()) say(lines_.heading() + unexpected);
    }

    /// Explores the headline story with crashes. Empty if a signal has come.
    std::string headline() {
        const auto seeds = std::ranges::find(results_, reports::headline_story, &StoryResult::name);
        if (seeds == results_.end() || Interruption::has_come()) return {};
        const Scenario& story =
            stories_[static_cast<std::size_t>(seeds - results_.begin())].scenario;
        const auto strategy =
            explore::enumerate(story, {.variants = {scenarios::FaultVariant::crash}});
        const explore::Exploration crashes =
            explore::explore(story, *strategy, {.jobs = options_.jobs});
        has_headline_failed_ = judge(story, crashes, 0).outcome != explore::Conclusion::as_expected;
        streams_.has_violation |= has_headline_failed_;
        return reports::headline_promises(story, *seeds, crashes, streams_.look) + "\n";
    }

    ExitCode run_shard(const JournalHeader& shard, const std::string& folder) {
        JournalFile file(folder, with_stories(shard, stories_));
        tell_of_journal(file, streams_);
        std::uint64_t trials = 0;
        std::vector<std::string> broken;
        for (std::size_t index = 0; index < stories_.size() && !Interruption::has_come(); ++index) {
            const Selected& story = stories_[index];
            if (is_spared(story)) continue;
            ShardJournal journal(file, index);
            progress_.begin(story.folder);
            try {
                const auto counts = run_seeds(story.scenario, campaign_options(story, &journal));
                progress_.end(counts.seeds);
                trials += counts.seeds;
                for (const explore::PromiseResult& promise : counts.promises)
                    if (promise.expected == explore::Expected::holds && promise.violated > 0)
                        broken.push_back(fmt::format("{} in {}", promise.name, story.folder));
            } catch (const sim::PlanError& error) {
                throw UsageError(fmt::format("{}: {}", story.argument, refusal_of(error)));
            }
        }
        return finish_shard(file, trials, broken, streams_);
    }

    std::uint64_t shards() const { return options_.shard ? options_.shard->shards : 1; }

    /// An overloaded story is skipped, unless the user has chosen its seeds.
    bool is_spared(const Selected& story) const {
        return !story.seed && !options_.seeds &&
               explore::spares_trials(load_of(story.scenario), seeds_of(story));
    }

    static std::string refusal_of(const sim::PlanError& error) {
        return fmt::format("fault {} of its plan: {}", error.fault() + 1, error.what());
    }

    /// The stories under the names that their rows have.
    std::vector<Scenario> scenarios() const {
        std::vector<Scenario> all;
        for (const Selected& story : stories_) all.emplace_back(story.scenario).name = story.folder;
        return all;
    }

    std::uint64_t seeds_of(const Selected& story) const {
        return story.seed ? 1 : options_.seeds.value_or(story.scenario.seeds);
    }

    std::uint64_t most_seeds() const {
        std::uint64_t most = 0;
        for (const Selected& story : stories_) most = std::max(most, seeds_of(story));
        return most;
    }

    std::uint64_t all_trials() const {
        std::uint64_t trials = 0;
        for (const Selected& story : stories_) trials += seeds_of(story);
        return (trials + shards() - 1) / shards();
    }

    void check_seeds() const {
        constexpr std::uint64_t last = std::numeric_limits<std::uint64_t>::max();
        // The seed after the last one is a number as well.
        if (options_.first_seed > last - most_seeds())
            throw UsageError(fmt::format("--from: found '{}', but {} seeds from there go beyond {}",
                                         options_.first_seed, most_seeds(), last));
    }

    /// Whoever typed a zero too many, or has too few workers, should not find out tomorrow.
    void warn_of_hours() {
        for (const Selected& story : stories_) warn_of_overload(story.scenario, streams_);
        if (options_.merge) return;
        constexpr double long_wait = 600;
        double seconds = 0;
        for (const Selected& story : stories_)
            if (!is_spared(story))
                seconds +=
                    explore::seconds_for(story.scenario, seeds_of(story)) /
                    static_cast<double>(std::min<std::uint64_t>(options_.jobs, seeds_of(story)));
        seconds /= static_cast<double>(shards());
        if (seconds < long_wait) return;
        streams_.err.print(fmt::format(
            "redeliver: {} will take about {}; Ctrl-C stops it and prints the results so far\n",
            reports::counted(all_trials(), "trial"), waiting_time(seconds)));
        streams_.err.flush();
    }

    /// Where there is a folder, what was found goes there even if nobody can read it here.
    void say(const std::string& text) {
        const auto print = [&] {
            streams_.out.print(text);
            streams_.out.flush();
        };
        if (!options_.folder) return print();
        writing_.attempt(print);
    }

    void attend(const explore::Whereabouts& trial) {
        Interruption::check();
        progress_.attend(trial);
    }

    bool talks() const {
        return options_.format == Format::text && options_.talk != RunOptions::Talk::surprises;
    }

    Progress::Watched watched() const {
        return streams_.err_is_terminal && options_.talk != RunOptions::Talk::surprises
                   ? Progress::Watched::yes
                   : Progress::Watched::no;
    }

    /// Of a story of which nothing was tried.
    static StoryResult untried(const Selected& story, explore::Surprise why, std::string detail) {
        StoryResult unproven;
        unproven.surprises = {{why, story.scenario.name, std::move(detail), {}}};
        return unproven;
    }

    explore::CampaignOptions campaign_options(const Selected& story, explore::Journal* journal) {
        return {.first_seed = story.seed.value_or(options_.first_seed),
                .seeds = seeds_of(story),
                .jobs = options_.jobs,
                .progress = [this](std::uint64_t done) { progress_.update(done); },
                .attend = [this](const explore::Whereabouts& trial) { attend(trial); },
                .journal = journal};
    }

    StoryResult merged(const Selected& story) {
        Merge::Story journal(*options_.merge, static_cast<std::uint64_t>(&story - stories_.data()));
        StoryResult result = explore::run_story(story.scenario, campaign_options(story, &journal));
        // Fewer seeds would be judged as an interrupted run, which may pass.
        if (result.seeds != seeds_of(story))
            throw UsageError(fmt::format("{}: found {} seeds in the journals, expected {}",
                                         story.argument, result.seeds, seeds_of(story)));
        result.seconds = 0;  // No speed is shown for trials that ran elsewhere.
        return result;
    }

    StoryResult campaign(const Selected& story) {
        if (is_spared(story))
            return untried(story, explore::Surprise::overloaded,
                           reports::load_text(load_of(story.scenario)));
        try {
            StoryResult result =
                options_.merge
                    ? merged(story)
                    : explore::run_story(story.scenario, campaign_options(story, nullptr));
            // One trial is judged as `replay` does: what takes many to be shown is not missing.
            if (story.seed) std::erase_if(result.surprises, explore::takes_many_trials);
            return result;
        } catch (const sim::PlanError& error) {  // The other stories are judged all the same.
            const std::string why = refusal_of(error);
            refused_.push_back(fmt::format("{}: {}", story.argument, why));
            return untried(story, explore::Surprise::no_fault_struck, why);
        }
    }

    /// Adds the story's result. Returns false if a signal came before its first trial was over.
    bool run(const Selected& story) {
        if (Interruption::has_come()) return false;
        progress_.begin(story.folder);
        StoryResult result = campaign(story);
        result.name = story.folder;
        streams_.has_violation |= result.is_wrong();
        progress_.end(result.seeds);
        if (result.seeds == 0 && result.as_expected()) return false;
        guards_.push_back(guards_of(story, result));
        findings_.keep(story, result);
        totals_.add(result);
        results_.push_back(std::move(result));
        return true;
    }

    std::vector<std::string> claims_of(const Selected& story, const StoryResult& result) const {
        std::vector<std::string> notes = reports::promise_notes(story.scenario, result);
        // The stored result is that of the included story as it stands.
        if (!is_file(story.argument) && options_.settings.empty())
            if (const auto crashes = scenarios::crash_result_of(story.argument))
                notes.push_back("this repair " + *crashes);
        return notes;
    }

    std::vector<std::string> notes_of(const Selected& story, const StoryResult& result) const {
        std::vector<std::string> notes =
            reports::notes_of(story.scenario, result, guards_.back(), streams_.look.charset);
        std::ranges::move(ignored_key_notes(story, options_.settings), std::back_inserter(notes));
        const bool has_trials = result.seeds > 0;
        if (has_trials && !story.seed && (is_file(story.argument) || !options_.settings.empty()))
            for (std::string& note : design_notes(story.scenario, result.coverage))
                notes.push_back(std::move(note));
        if (!is_file(story.argument) || story.seed || !has_trials || Interruption::has_come())
            return notes;
        // If all promises hold, the note shows that the story never tests the missing safeguard.
        // If one breaks, it only distracts from the cause.
        const bool breaks = result.is_wrong() || !story.scenario.expect.breaks.empty();
        for (const std::string& setting :
             explore::without_effect(story.scenario, result.first_seed, result.seeds))
            if (!breaks || !removes_a_safeguard(story.scenario, setting))
                notes.push_back(
                    fmt::format("{} has no effect here{}", setting,
                                result.faults == 0 ? ", where no fault was tried" : ""));
        return notes;
    }

    /// Of a story of the user's own that is green.
    std::optional<explore::Guards> guards_of(const Selected& story,
                                             const StoryResult& result) const {
        if (!is_file(story.argument) || !result.as_expected() ||
            !story.scenario.expect.breaks.empty())
            return {};
        const Written written(story, options_.settings);
        return explore::guards_of(story.scenario, result.first_seed, result.seeds,
                                  [&](std::string_view path) { return written.has(path); });
    }

    /// What is told of every story. Whatever was unexpected is run again and explained here.
    std::vector<reports::StoryReport> tell_all(std::string& text) {
        std::vector<reports::StoryReport> told_of;
        for (std::size_t i = 0; i < results_.size(); ++i) {
            Told told = findings_.tell(stories_[i], results_[i], streams_.look);
            text += told.text;
            told_of.push_back({stories_[i].scenario, results_[i], std::move(told.findings),
                               command(stories_[i]), guards_[i]});
            for (const explore::PromiseResult& promise : results_[i].promises)
                if (promise.expected != explore::Expected::nothing && promise.first_violating_seed)
                    told_of.back().replays.push_back(
                        {std::string(promise.name),
                         findings_.by_seed("replay", stories_[i], *promise.first_violating_seed)});
        }
        return told_of;
    }

    void conclude() {
        std::string text;
        reports::Suite suite{.stories = tell_all(text), .totals = {}, .command = streams_.typed};
        totals_.seconds =
            std::chrono::duration<double>(std::chrono::steady_clock::now() - began_).count();
        if (options_.merge) totals_.seconds += options_.merge->seconds();
        totals_.is_unfinished = Interruption::has_come();
        suite.totals = totals_;
        const bool is_text = options_.format == Format::text;
        if (talks() && !totals_.as_expected()) text.insert(0, "\n");
        if (findings_.ran_out())
            text += "The time for explanations ran out. Use the 'explain' commands to continue.\n";
        say(is_text ? text + summary_line(totals_, streams_.look) : suite_document(suite));
        if (options_.folder && writing_.attempt([&] { leave_behind(suite); }) && is_text)
            say((bugs_ ? reports::bug_bench_summary(*bugs_) : "") + opening_line(*options_.folder));
    }

    void tell_of_interruption() {
        streams_.err.print(fmt::format("redeliver: interrupted after {} of {}\n",
                                       reports::grouped(totals_.trials),
                                       reports::counted(all_trials(), "trial")));
        streams_.err.flush();
    }

    void leave_behind(reports::Suite& suite) {
        const std::filesystem::path folder(*options_.folder);
        const bool hunts = options_.bugs == RunOptions::Bugs::hunted && !totals_.is_unfinished;
        suite.totals.is_unfinished |= hunts;
        write_reports(folder, suite);
        if (!hunts) return;
        interruption_.reset();  // Nothing is left to tell: a signal may end the hunt at once.
        suite.bug_cases = "planted-bugs";
        bugs_ = hunt_bugs({.repeats = 1, .jobs = options_.jobs}, streams_);
        streams_.has_violation |= !bugs_->is_as_it_should_be();
        keep_bugs(folder / suite.bug_cases, *bugs_, "redeliver bench --bugs --repeats 1");
        suite.bugs = &*bugs_;
        suite.totals = totals_;
        write_reports(folder, suite);
    }

    static void write_reports(const std::filesystem::path& folder, const reports::Suite& suite) {
        write_output(folder / "report.json", suite_document(suite));
        write_output(folder / "report.html", suite_page(suite));
        write_output(folder / "junit.xml", suite_junit(suite));
        write_output(folder / "summary.md", suite_summary(suite));
        write_output(folder / "annotations.txt", suite_annotations(suite));
    }

    /// Runs one of the stories again in the same way.
    std::string command(const Selected& story) const {
        std::string line =
            system_of(story.scenario).program() + " run " + reports::shell_word(story.argument);
        if (story.seed) return line + settings();
        if (options_.seeds) line += fmt::format(" --seeds {}", *options_.seeds);
        if (options_.first_seed != 1) line += fmt::format(" --from {}", options_.first_seed);
        return line + settings();
    }

    std::string settings() const {
        std::string text;
        for (const std::string& setting : options_.settings)
            text += " --set " + reports::shell_word(setting);
        return text;
    }

    const RunOptions& options_;
    Streams& streams_;
    const std::chrono::steady_clock::time_point began_ = std::chrono::steady_clock::now();
    std::optional<Interruption> interruption_{std::in_place};
    std::vector<Selected> stories_;
    reports::StoryLines lines_;
    Writing writing_;
    Progress progress_;
    Findings findings_;
    reports::RunTotals totals_;
    std::vector<StoryResult> results_;
    std::vector<std::optional<explore::Guards>> guards_;  ///< Of each.
    std::vector<std::string> refused_;  ///< Stories with an impossible fault, and why it is.
    std::optional<explore::BugBench> bugs_;
    bool has_headline_failed_ = false;
};

}  // namespace

ExitCode run(const RunOptions& options, Streams& streams) { return Run(options, streams).run(); }

}  // namespace redeliver::cli
