#include "cli/stories/findings.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "cli/io/files.h"
#include "cli/io/interruption.h"
#include "cli/io/own_files.h"
#include "cli/search/case_page.h"
#include "cli/search/fix_checks.h"
#include "reports/text/words.h"
#include "scenarios/format/codec.h"
#include "scenarios/json/limits.h"
#include "sim/ensure.h"

namespace redeliver::cli {

namespace {

/// Blocks of one story; the others are only counted.
constexpr std::size_t most_blocks = 3;

/// A mistake that breaks a promise often cuts off a rare path too. The story's row says so, and a
/// second verdict below the FAIL would only distract.
bool is_overshadowed(const std::vector<explore::SurpriseReport>& group,
                     const explore::StoryResult& result) {
    using explore::Surprise;
    constexpr auto what = &explore::SurpriseReport::what;
    const auto is_a_gap = [](Surprise each) {
        return each == Surprise::path_unreached || each == Surprise::promise_vacuous;
    };
    return std::ranges::all_of(group, is_a_gap, what) &&
           std::ranges::count(result.surprises, Surprise::promise_broken, what) > 0;
}

}  // namespace

Findings::Findings(const RunOptions& options, Progress& progress, Writing& writing)
    : folder_(options.folder),
      options_(options),
      progress_(progress),
      writing_(writing),
      investigator_(options.explaining, options.hints,
                    [&progress](const scenarios::Scenario& story, const explore::Patience& left) {
                        Interruption::check();
                        progress.explain(story.name, left.length());
                    }) {}

std::filesystem::path Findings::path_of(const Selected& story, std::uint64_t seed,
                                        std::string_view file) const {
    sim::ensure(folder_ && is_plain_name(story.folder), "cases have a folder and plain names");
    return *folder_ / story.folder / std::to_string(seed) / file;
}

std::string Findings::by_seed(std::string_view command, const Selected& story,
                              std::uint64_t seed) const {
    std::string text = fmt::format("{} {} {}", system_of(story.scenario).program(), command,
                                   reports::shell_word(story.argument));
    if (!story.seed) text += fmt::format(" --seed {}", seed);  // A case holds its own.
    for (const std::string& setting : options_.settings)
        text += " --set " + reports::shell_word(setting);
    return text;
}

void Findings::keep(const Selected& story, const explore::StoryResult& result) {
    if (!folder_) return;
    std::set<std::uint64_t> seeds;
    for (const explore::SurpriseReport& surprise : result.surprises)
        if (surprise.seed) seeds.insert(*surprise.seed);
    for (const std::uint64_t seed : seeds) {
        if (!folder_) return;
        const explore::RecordedTrial shown = investigator_.record(story.scenario, seed);
        // Of more nobody could read it back; the seed shows the same.
        if (shown.plan.messages.size() > scenarios::json::max_listed_messages) continue;
        const scenarios::Case recorded =
            explore::make_case(story.scenario, shown.plan, seed, shown.result);
        write([&] {
            const auto path = path_of(story, seed, "case.json");
            write_output(path, scenarios::write_case(recorded));
            cases_.insert(path);
        });
    }
}

bool Findings::has_case(const Selected& story, std::uint64_t seed) const {
    return folder_ && cases_.contains(path_of(story, seed, "case.json"));
}

void Findings::write(const std::function<void()>& what) {
    if (!writing_.attempt(what)) folder_.reset();
}

void Findings::keep(const Selected& story, std::uint64_t seed, explore::ExplainedCase& explained) {
    investigator_.spend(story.scenario, [&](explore::TrialRunner& runner) {
        write([&] {
            const auto path = path_of(story, seed, "shrunk.json");
            write_output(path, scenarios::write_case(explained.shrunk.best));
            explained.file = path.string();
            write_page(runner, explained);
        });
    });
}

reports::Replays Findings::replays_of(const Selected& story, const explore::StoryResult& result,
                                      const explore::SurpriseReport& first) const {
    // Where no single trial shows it, the first one is as good a start as any.
    reports::Replays replays{.by_seed =
                                 by_seed("replay", story, first.seed.value_or(result.first_seed))};
    if (!first.seed) return replays;
    const std::string_view no_hints = options_.hints == explore::Hints::hidden ? " --no-hints" : "";
    if (has_case(story, *first.seed)) {
        replays.by_file = system_of(story.scenario).program() + " replay " +
                          reports::shell_word(path_of(story, *first.seed, "case.json").string());
    } else {
        replays.as_page =
            by_seed("report", story, *first.seed) + " --out page" + std::string(no_hints);
    }
    if (first.what == explore::Surprise::promise_broken)
        replays.explanation = fmt::format(
            "{} --promise {}{}", by_seed("explain", story, *first.seed), first.name, no_hints);
    return replays;
}

void Findings::add_page(const Selected& story, const explore::Diagnosis& diagnosis,
                        reports::Finding& finding) const {
    if (!folder_ || !finding.seed) return;
    if (diagnosis.explained && diagnosis.explained->page) {
        finding.page = link_from(*folder_, *diagnosis.explained->page);
    } else if (has_case(story, *finding.seed)) {
        const auto file = path_of(story, *finding.seed, "case.json");
        finding.commands.push_back(
            {"as a page", fmt::format("{} report {} --out {}", system_of(story.scenario).program(),
                                      reports::shell_word(file.string()),
                                      reports::shell_word(file.parent_path().string()))});
    }
}

Told Findings::tell(const Selected& story, const explore::StoryResult& result,
                    const reports::Look& look) {
    Told told;
    bool is_explained = false;
    std::size_t blocks = 0;
    for (const auto& surprises : explore::surprises_by_seed(story.scenario, result)) {
        const explore::SurpriseReport& first = surprises.front();
        const reports::Replays replays = replays_of(story, result, first);
        explore::Diagnosis diagnosis = investigator_.diagnose(
            story.scenario, surprises, !is_explained && !Interruption::has_come());
        if (diagnosis.explained) {
            is_explained = true;
            add_fix_checks(
                *diagnosis.explained, story,
                {.command = run_check(options_.seeds, options_.first_seed, options_.jobs),
                 .settings = options_.settings,
                 .file = repaired_story_path(folder_, options_.format, story),
                 .fixes = folder_ || options_.format == Format::json ? Fixes::all : Fixes::first});
            if (folder_) keep(story, *first.seed, *diagnosis.explained);
        }
        progress_.end(0);

        reports::Rendered rendered =
            reports::render(diagnosis, story.scenario, result, replays, look);
        add_page(story, diagnosis, rendered.finding);
        if (!is_overshadowed(surprises, result) && ++blocks <= most_blocks)
            told.text += rendered.block + "\n";
        told.findings.push_back(std::move(rendered.finding));
    }
    if (blocks > most_blocks)
        told.text += fmt::format("      and {} of {}; --json lists all\n\n",
                                 reports::counted(blocks - most_blocks, "more seed"), story.folder);
    return told;
}

}  // namespace redeliver::cli
