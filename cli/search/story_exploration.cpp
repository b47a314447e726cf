#include "cli/search/story_exploration.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <utility>

#include "cli/io/files.h"
#include "cli/io/interruption.h"
#include "cli/io/own_files.h"
#include "cli/io/progress.h"
#include "cli/search/case_page.h"
#include "cli/search/explore_strategy.h"
#include "cli/search/fix_checks.h"
#include "explore/explain/failure_search.h"
#include "explore/search/replay_settings.h"
#include "reports/text/words.h"
#include "scenarios/format/codec.h"

namespace redeliver::cli {

namespace {

std::string as_set_options(const std::vector<std::string>& settings) {
    std::string words;
    for (const std::string& setting : settings) words += " --set " + reports::shell_word(setting);
    return words;
}

}  // namespace

StoryExploration::StoryExploration(const ExploreOptions& options, const Selected& story,
                                   Streams& streams)
    : options_(options),
      story_(story),
      streams_(streams),
      strategy_(make_strategy(options, story.scenario)) {}

const reports::Explored& StoryExploration::search(explore::Journal* journal,
                                                  double earlier_seconds) {
    const auto watched = streams_.err_is_terminal ? Progress::Watched::yes : Progress::Watched::no;
    const std::uint64_t shards = options_.shard ? options_.shard->shards : 1;
    Progress progress(watched, expected_trials(options_, *strategy_) / shards, streams_.err_look,
                      streams_.err);
    progress.begin(story_.scenario.name);
    const auto attend = [&](const explore::Whereabouts& trial) {
        Interruption::check();
        progress.attend(trial);
    };
    result_ = explore::explore(story_.scenario, *strategy_,
                               {.trials = trial_limit(options_),
                                .seconds = options_.seconds,
                                .jobs = options_.jobs,
                                .progress = [&](std::uint64_t done) { progress.update(done); },
                                .attend = attend,
                                .journal = journal});
    progress.end(result_.tried);
    result_.seconds += earlier_seconds;
    reports::Explored& explored =
        explored_.emplace(reports::Explored{story_.scenario, text(options_.strategy), result_,
                                            options_.minimum_hits, fault_choice(options_)});
    std::ranges::move(ignored_key_notes(story_, options_.settings),
                      std::back_inserter(explored.judgement.notes));
    return explored;
}

void StoryExploration::examine_violations(std::size_t most,
                                          const std::filesystem::path& page_folder) {
    std::size_t expected_breaks = 0;
    for (const explore::ExploredPromise* const promise :
         broken_promises(story_.scenario, result_)) {
        const explore::Finding example = example_of(*promise, options_, *strategy_, runner_);
        const scenarios::Scenario& searched = strategy_->scenario();
        scenarios::Case found = explore::make_case(
            searched, example.plan, example.seed,
            runner_.run(searched, example.plan, example.seed, explore::Level::everything));
        reports::ReplayableBreach& breach = breaches_.emplace_back();
        breach.promise = promise->name;
        if (options_.folder)
            breach.commands.push_back(save_case(promise->name, "case.json", found));
        breach.commands.push_back(command_by_settings("replay", example));
        breach.explain =
            fmt::format("{} --promise {}{}", command_by_settings("explain", example), promise->name,
                        options_.hints == explore::Hints::hidden ? " --no-hints" : "");
        // Unexpected violations are explained first. With --out, the promises that the story breaks
        // on purpose have a separate limit, so that they still get their pages.
        const bool has_own_limit =
            options_.folder && promise->expected == explore::Expected::breaks;
        const std::size_t position = has_own_limit ? ++expected_breaks : breaches_.size();
        if (promise->expected == explore::Expected::nothing || position > most ||
            Interruption::has_come())
            continue;
        breach.explanation = explain(promise->name, std::move(found));
        if (breach.explanation != nullptr && breach.explanation->page)
            breach.page = link_from(page_folder, *breach.explanation->page);
    }
}

bool StoryExploration::prints_all_fixes() const {
    return options_.is_verbose || options_.folder || options_.format == Format::json;
}

const explore::ExplainedCase* StoryExploration::explain(std::string_view promise,
                                                        scenarios::Case found) {
    explore::Patience patience = explore::brief;
    // If --seconds is short, shrinking, trying seeds and the proof each get a third of it.
    if (options_.seconds && std::chrono::seconds(*options_.seconds) < 3 * patience.length())
        patience.time = std::chrono::milliseconds(std::chrono::seconds(*options_.seconds)) / 3;
    const bool has_all_faults = options_.variants.empty() && options_.left_out.empty();
    auto explained = explore::explain_briefly(
        runner_, std::move(found), std::string(promise), patience, options_.hints, &story_.scenario,
        has_all_faults ? explore::Simplify::kinds_of_faults : explore::Simplify::plan_only);
    if (!explained) return nullptr;
    add_fix_checks(*explained, story_,
                   {.command = explore_check(options_),
                    .settings = options_.settings,
                    .file = repaired_story_path(options_.folder, options_.format, story_),
                    .fixes = prints_all_fixes() ? Fixes::all : Fixes::first,
                    .is_first_explanation = explained_.empty()});
    if (options_.folder) {
        save_case(promise, "shrunk.json", explained->shrunk.best);
        explained->file = path_of(promise, "shrunk.json").string();
        write_page(runner_, *explained);
    } else if (!prints_all_fixes()) {
        // Without --out, no command replays the shrunk case.
        describe_original(runner_, *explained);
    }
    return &explained_.emplace_back(*std::move(explained));
}

std::filesystem::path StoryExploration::path_of(std::string_view promise,
                                                std::string_view file) const {
    return std::filesystem::path(options_.folder.value()) / story_.folder / promise / file;
}

std::string StoryExploration::save_case(std::string_view promise, std::string_view file,
                                        const scenarios::Case& found) const {
    const auto path = path_of(promise, file);
    write_output(path, write_case(found));
    return system_of(found.scenario).program() + " replay " + reports::shell_word(path.string());
}

std::string StoryExploration::command() const {
    return fmt::format("{} explore {}{}{}", system_of(story_.scenario).program(),
                       reports::shell_word(story_.argument), search_options(options_),
                       as_set_options(options_.settings));
}

std::string StoryExploration::command_by_settings(std::string_view name,
                                                  const explore::Finding& finding) const {
    std::string command = fmt::format("{} {} {} --seed {}{}", system_of(story_.scenario).program(),
                                      name, reports::shell_word(story_.argument), finding.seed,
                                      as_set_options(options_.settings));
    if (options_.strategy != ExploreOptions::Strategy::random)
        command += as_set_options(settings_to_replay(finding, story_.scenario, *strategy_));
    return command;
}

}  // namespace redeliver::cli
