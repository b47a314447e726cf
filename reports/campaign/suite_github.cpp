// What GitHub Actions shows of all stories: a summary of a step, and annotations.

#include <fmt/format.h>

#include <algorithm>

#include "reports/campaign/suite.h"
#include "reports/exports/github_text.h"
#include "reports/text/words.h"

namespace redeliver::reports {

namespace {

/// GitHub refuses a summary of more than 1 MiB; the rest is for the note.
constexpr std::size_t most_bytes = (1u << 20) - 1'000;
/// Annotations of a kind that GitHub shows for a step.
constexpr std::size_t most_annotations = 10;

/// What went wrong first, then what was not shown.
std::vector<const StoryReport*> unexpected(const Suite& suite) {
    std::vector<const StoryReport*> stories;
    for (const bool is_wrong : {true, false})
        for (const StoryReport& each : suite.stories)
            if (!each.result.as_expected() && each.result.is_wrong() == is_wrong)
                stories.push_back(&each);
    return stories;
}

std::string_view verdict_word(const StoryReport& story) {
    return story.result.is_wrong() ? "FAIL" : "UNPROVEN";
}

std::string totals_text(const Suite& suite) {
    std::string line = summary_line(suite.totals, {});
    line.pop_back();  // Its end of line.
    return line;
}

std::string seed_text(const Finding& finding) {
    return finding.seed ? fmt::format(", seed {}", *finding.seed) : std::string();
}

// ------------------------------------------------------------------ summary

std::string finding_lines(const Finding& finding) {
    std::string text;
    std::vector<std::string> commands;
    for (const Objection& objection : finding.objections)
        text += fmt::format("\n{}\n", markdown_text(objection.sentence));
    if (!finding.extent.empty())
        text += fmt::format("\nIn this trial, {}.\n", markdown_text(finding.extent));
    text += "\n";
    for (const Sentence& sentence : finding.objections.front().why)
        text += fmt::format("1. {} {}\n", moment(sentence.at), markdown_text(sentence.text));
    for (const Command& command : finding.commands) commands.push_back(command.line);
    return text + "\n" + markdown_code(commands);
}

std::string story_lines(const StoryReport& story) {
    std::string text =
        fmt::format("\n### {}: {}\n", verdict_word(story), markdown_text(story.result.name));
    for (const Finding& finding : story.findings) {
        if (finding.seed) text += fmt::format("\n**seed {}**\n", *finding.seed);
        text += finding_lines(finding);
    }
    return text;
}

std::string bugs_line(const explore::BugBench& bugs) {
    const auto found = std::ranges::count_if(bugs.bugs, &explore::BugResult::is_found);
    return fmt::format("\n{} of {} found.\n", found, counted(bugs.bugs.size(), "planted bug"));
}

// ------------------------------------------------------------------ annotations

std::string annotation(std::string_view kind, const StoryReport& story) {
    const Finding& finding = story.findings.front();
    std::vector<std::string> lines = {finding.objections.front().sentence};
    // Before all else that there is to say, which may be more than GitHub shows.
    for (const Command& command : finding.commands) lines.push_back(command.line);
    for (std::size_t i = 1; i < finding.objections.size(); ++i)
        lines.push_back(finding.objections[i].sentence);
    if (!finding.extent.empty()) lines.push_back("in this trial, " + finding.extent);
    for (const Sentence& sentence : finding.objections.front().why)
        lines.push_back(moment(sentence.at) + " " + sentence.text);
    return workflow_command(
        kind, fmt::format("{}: {}{}", verdict_word(story), story.result.name, seed_text(finding)),
        lines);
}

/// One for each story; where there are too many, the last one names those that have none.
std::string annotations_of(std::string_view kind, const std::vector<const StoryReport*>& stories) {
    const bool fits = stories.size() <= most_annotations;
    const std::size_t told = fits ? stories.size() : most_annotations - 1;
    std::string text;
    for (std::size_t i = 0; i < told; ++i) text += annotation(kind, *stories[i]);
    if (fits) return text;
    std::vector<std::string> names;
    for (std::size_t i = told; i < stories.size(); ++i) names.push_back(stories[i]->result.name);
    return text + workflow_command(kind,
                                   fmt::format("{}: {} more", verdict_word(*stories.back()),
                                               counted(names.size(), "story", "stories")),
                                   names);
}

}  // namespace

std::string suite_summary(const Suite& suite) {
    std::string text = fmt::format("## {}\n", markdown_text(totals_text(suite)));
    if (suite.bugs != nullptr) text += bugs_line(*suite.bugs);
    const std::string end = "\n### Run it again\n\n" + markdown_code({suite.command});
    std::size_t left_out = 0;
    for (const StoryReport* const story : unexpected(suite)) {
        const std::string lines = story_lines(*story);
        if (left_out > 0 || text.size() + lines.size() + end.size() > most_bytes) {
            ++left_out;
        } else {
            text += lines;
        }
    }
    if (left_out > 0)
        text += fmt::format("\n{} omitted: GitHub accepts at most 1 MiB.\n",
                            counted(left_out, "more story", "more stories"));
    return text + end;
}

std::string suite_annotations(const Suite& suite) {
    std::vector<const StoryReport*> wrong;
    std::vector<const StoryReport*> unproven;
    for (const StoryReport* const story : unexpected(suite))
        (story->result.is_wrong() ? wrong : unproven).push_back(story);
    const std::string text = annotations_of("error", wrong) + annotations_of("warning", unproven);
    if (suite.totals.is_unfinished)
        return text + workflow_command("warning", "redeliver", {totals_text(suite)});
    if (!text.empty()) return text;
    return workflow_command("notice", "redeliver", {totals_text(suite)});
}

}  // namespace redeliver::reports
