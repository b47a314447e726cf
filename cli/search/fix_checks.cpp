#include "cli/search/fix_checks.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "cli/io/errors.h"
#include "cli/io/files.h"
#include "cli/io/interruption.h"
#include "cli/search/explore_strategy.h"
#include "cli/search/repaired_files.h"
#include "explore/explain/fix_order.h"
#include "explore/explain/required_promise.h"
#include "explore/search/exploration_judgement.h"
#include "reports/campaign/exploration.h"
#include "reports/campaign/surprise_block.h"
#include "reports/text/words.h"
#include "scenarios/catalog/catalog.h"
#include "scenarios/format/setting_list.h"
#include "scenarios/format/story_text.h"
#include "sim/fault_table.h"

namespace redeliver::cli {

namespace {

using explore::FixCheck;
using explore::Variation;
using scenarios::Scenario;

/// The trial limit for checking a fix. Unlike a time limit, it gives every machine the same output.
constexpr std::uint64_t most_check_trials = 10'000;

void stop_at_signal(const explore::Whereabouts& /*trial*/) { Interruption::check(); }

/// Returns the text of the repaired story. If the original text can be read again, it is edited, so
/// that the result stays as short as the user's file. Otherwise the story is written out in full.
std::string repaired_text(const Selected& original, const Scenario& repaired) try {
    std::optional<std::string> text;
    if (!is_file(original.argument))
        text = scenarios::find_story_text(original.argument);
    else if (std::filesystem::is_regular_file(original.argument))
        text = read_file(original.argument);
    return text ? scenarios::text_changed_to(*text, repaired) : write_scenario(repaired);
} catch (const scenarios::BadInput&) {  // The text is a script, or refers to another file.
    return write_scenario(repaired);
}

FixCheck check_of(const Variation& fix, const std::string& promise, const Selected& story,
                  const FixCheckOptions& options) {
    std::vector<std::string> settings = fix.settings();
    std::ranges::move(explore::settings_to_require(story.scenario, promise),
                      std::back_inserter(settings));
    Selected repaired = story;
    scenarios::apply_settings(repaired.scenario, settings);

    FixCheck check;
    // Save a file only for a proven fix that is a redesign. A single changed value fits into a
    // short `--set` option. A saved case needs its fault plan, which a story file would lose.
    if (options.file && fix.is_fix() && !fix.edits.empty() && !story.seed) {
        Scenario alone = repaired.scenario;
        alone.repaired_by.reset();
        check.file = save_repaired_story(*options.file, repaired_text(story, alone));
        if (check.file) repaired.scenario = std::move(alone);
    }
    check.command = fmt::format(
        "{} {} {}{}", system_of(story.scenario).program(), options.command.name,
        reports::shell_word(check.file.value_or(story.argument)), options.command.options);
    if (!check.file) {
        settings.insert(settings.begin(), options.settings.begin(), options.settings.end());
        for (const std::string& setting : settings)
            check.command += " --set " + reports::shell_word(setting);
    }
    // Run the check only for a proven fix. Other suggestions already say why they fall short.
    if (fix.is_fix()) options.command.run(repaired, promise, check);
    return check;
}

void run_exploration(const ExploreOptions& options, const Selected& story,
                     const std::string& promise, FixCheck& check) {
    check_search(options, story);
    const auto strategy = make_strategy(options, story.scenario);
    const explore::Exploration result = explore::explore(
        story.scenario, *strategy,
        {.trials = std::min(trial_limit(options).value_or(most_check_trials), most_check_trials),
         .seconds = options.seconds ? std::optional(*options.seconds / 3 + 1) : std::nullopt,
         .jobs = options.jobs,
         .attend = stop_at_signal});
    const bool is_stopped =
        has_end(options.strategy)
            ? result.scope.end == explore::Scope::End::ahead && !result.scope.is_baseline_broken
            : result.tried != trial_limit(options);
    if (is_stopped) check.stopped_after = result.tried;
    for (const auto& problem :
         judge(story.scenario, result, options.minimum_hits, fault_choice(options)).problems)
        // If the check stopped early, report only the failures of promises that the story expects
        // to hold. Other problems, such as an unreached path, might go away with more trials.
        if (!is_stopped ||
            (problem.outcome == explore::Conclusion::wrong &&
             explore::expected_of(story.scenario, problem.promise) == explore::Expected::holds))
            check.remains.push_back(problem.sentence);
    check.breaks_same_promise = std::ranges::any_of(result.promises, [&](const auto& each) {
        return each.name == promise && each.violated > 0;
    });
    // Name the faults that still cause a violation. Otherwise the user would think that the fix had
    // failed.
    if (const std::string kinds = reports::breaking_kinds(result);
        !kinds.empty() && !check.remains.empty())
        check.remains.push_back("the faults that still break a promise are " + kinds);
}

}  // namespace

CheckCommand explore_check(ExploreOptions options) {
    std::string words = search_options(options);
    return {"explore", std::move(words),
            [options = std::move(options)](const Selected& story, const std::string& promise,
                                           FixCheck& check) {
                run_exploration(options, story, promise, check);
            }};
}

CheckCommand run_check(std::optional<std::uint64_t> seeds, std::uint64_t first_seed,
                       std::uint32_t jobs) {
    std::string words = seeds ? fmt::format(" --seeds {}", *seeds) : "";
    if (first_seed != 1) words += fmt::format(" --from {}", first_seed);
    const auto run_seeds = [=](const Selected& story, const std::string& promise, FixCheck& check) {
        const std::uint64_t wanted = story.seed ? 1 : seeds.value_or(story.scenario.seeds);
        const explore::StoryResult result =
            explore::run_story(story.scenario, {.first_seed = story.seed.value_or(first_seed),
                                                .seeds = std::min(wanted, most_check_trials),
                                                .jobs = jobs,
                                                .attend = stop_at_signal});
        if (result.seeds < wanted) check.stopped_after = result.seeds;
        for (const explore::SurpriseReport& surprise : result.surprises) {
            if (story.seed && takes_many_trials(surprise)) continue;
            check.breaks_same_promise |=
                surprise.what == explore::Surprise::promise_broken && surprise.name == promise;
            if (surprise.seed || !check.stopped_after)
                check.remains.push_back(reports::sentence(surprise, result, nullptr));
        }
    };
    return {"run", std::move(words), run_seeds};
}

std::optional<std::filesystem::path> repaired_story_path(
    const std::optional<std::filesystem::path>& folder, Format format, const Selected& story) {
    if (!folder && format == Format::json) return {};
    return folder.value_or("out") / story.folder / "repaired.json";
}

void add_fix_checks(explore::ExplainedCase& explained, const Selected& story,
                    const FixCheckOptions& options) {
    const std::string& promise = explained.shrunk.breakage.promise;
    const bool is_required =
        explore::expected_of(story.scenario, promise) == explore::Expected::holds;
    prefer_undoing(explained.explanation.passing, options.settings);
    if (options.file && options.is_first_explanation && !Interruption::has_come() &&
        explained.explanation.hints == explore::Hints::given)
        remove_earlier_repaired_stories(*options.file, story.argument);
    for (auto* const list : {&explained.explanation.passing, &explained.explanation.partial})
        for (Variation& fix : *list) {
            if (Interruption::has_come()) return;
            if (!fix.harm.empty()) continue;
            try {
                // A redesign (a fix with `edits`) gets a check. A fix that only changes a value
                // gets one if it is proven and the story expects the promise to hold.
                if (!fix.edits.empty() || (is_required && fix.is_fix()))
                    fix.check = check_of(fix, promise, story, options);
            } catch (const UsageError&) {  // The command would refuse the changed story.
                fix.check.reset();
            } catch (const scenarios::BadInput&) {
                fix.check.reset();
            } catch (const sim::PlanError&) {
                fix.check.reset();
            }
            if (options.fixes == Fixes::first) return;
        }
}

}  // namespace redeliver::cli
