#include "reports/campaign/story_lines.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>

#include "reports/campaign/surprise_block.h"
#include "reports/text/paragraph.h"
#include "reports/text/text_width.h"
#include "reports/text/words.h"
#include "reports/trial/outcomes.h"
#include "scenarios/json/printable.h"
#include "sim/ensure.h"

namespace redeliver::reports {

namespace {

using explore::Expected;
using explore::PromiseResult;
using explore::StoryResult;
using scenarios::Scenario;

constexpr std::size_t number_width = 6;

std::string rate_text(const StoryResult& result) {
    if (result.seconds <= 0) return "-";
    return grouped(static_cast<std::uint64_t>(
        std::llround(static_cast<double>(result.seeds) / result.seconds)));
}

std::string paths_text(const Scenario& story, const StoryResult& result) {
    if (story.expect.reaches.empty()) return "-";
    const auto was_reached = [&](const std::string& name) {
        const auto found = std::ranges::find(result.reached, name, &scenarios::ReachedPath::name);
        return found != result.reached.end() && found->count > 0;
    };
    const auto reached = std::ranges::count_if(story.expect.reaches, was_reached);
    return fmt::format("{}/{}", reached, story.expect.reaches.size());
}

/// `work_is_executed_once breaks 200/200, 7 hold`.
std::string expected_text(const StoryResult& result) {
    std::vector<std::string> texts;
    std::uint64_t held = 0;
    for (const PromiseResult& promise : result.promises) {
        if (promise.expected == Expected::holds && promise.tested > promise.violated) ++held;
        if (promise.expected == Expected::breaks)
            texts.push_back(
                fmt::format("{} breaks {}/{}", promise.name, promise.violated, result.seeds));
    }
    if (held > 0) texts.push_back(fmt::format("{} {}", held, held == 1 ? "holds" : "hold"));
    return fmt::format("{}", fmt::join(texts, ", "));
}

std::string surprises_text(const StoryResult& result) {
    std::vector<std::string> texts;
    texts.reserve(result.surprises.size());
    for (const auto& surprise : result.surprises) texts.push_back(brief(surprise, result));
    return fmt::format("{}", fmt::join(texts, ", "));
}

}  // namespace

StoryCells cells_of(const Scenario& story, const StoryResult& result) {
    const properties::Outcomes& outcomes = result.outcomes;
    // Where no promise says what must come of a message, nobody knows whether it is lost.
    const bool is_known = outcomes.unawaited == 0;
    return {.seeds = grouped(result.seeds),
            .lost = is_known ? grouped(outcomes.lost) : "-",
            .twice = grouped(outcomes.answered_twice),
            .redone = grouped(outcomes.worked_twice),
            .half = is_known ? wait_text(outcomes.waits.percentile(50)) : "-",
            .most = is_known ? wait_text(outcomes.waits.percentile(99)) : "-",
            .behaviours =
                (result.behaviours_are_estimated ? "~" : "") + grouped(result.distinct_behaviours),
            .rate = rate_text(result),
            .paths = paths_text(story, result),
            .outcome = result.as_expected() ? expected_text(result) : surprises_text(result)};
}

StoryLines::StoryLines(const std::vector<Scenario>& stories, std::uint64_t seeds, const Look& look)
    : look_(look) {
    for (const Scenario& story : stories)
        name_width_ = std::max(name_width_, display_width(scenarios::printable(story.name)));
    seeds_width_ = std::max(seeds_width_, grouped(seeds).size());
}

std::string StoryLines::heading() const {
    const std::string text =
        row({"story", "seeds", "lost", "twice", "redone", "p50", "p99"}, "outcome", Tone::plain);
    return painted(Tone::faint, text.substr(0, text.size() - 1), look_) + "\n";
}

std::string StoryLines::row(const std::vector<std::string>& cells, const std::string& outcome,
                            Tone tone) const {
    std::string start =
        padded(cells.at(0), name_width_) + "  " + right_aligned(cells.at(1), seeds_width_);
    for (std::size_t column = 2; column < cells.size(); ++column)
        start += " " + right_aligned(cells[column], number_width);
    start += "  ";
    const std::size_t used = display_width(start);
    const std::size_t room = look_.width == unlimited_width
                                 ? unlimited_width
                                 : look_.width - std::min(look_.width, used);
    return start +
           painted(tone, fitted(outcome, std::max(room, std::size_t{12}), look_.charset), look_) +
           "\n";
}

std::string StoryLines::line(const Scenario& story, const StoryResult& result) const {
    Tone tone = Tone::good;
    std::string_view word = "as expected";
    if (!result.as_expected()) {
        tone = result.is_wrong() ? Tone::bad : Tone::uncertain;
        word = result.is_wrong() ? "FAIL" : "UNPROVEN";
    }
    const StoryCells cells = cells_of(story, result);
    return row({scenarios::printable(result.name), cells.seeds, cells.lost, cells.twice,
                cells.redone, cells.half, cells.most},
               scenarios::printable(fmt::format("{}: {}", word, cells.outcome)), tone);
}

std::string StoryLines::notes(const std::vector<std::string>& sentences) const {
    constexpr std::size_t indent = 6;
    const std::string margin(indent, ' ');
    std::string text;
    for (const std::string& sentence : sentences)
        text += paragraph(margin, margin, indent, sentence, look_);
    return text;
}

void RunTotals::add(const StoryResult& result) {
    ++stories;
    trials += result.seeds;
    fingerprint += result.fingerprint;
    if (result.as_expected()) return;
    ++(result.is_wrong() ? wrong : unproven);
}

std::string totals_outcome(const RunTotals& totals, const Look& look) {
    std::string outcome = painted(Tone::good, "all as expected", look);
    if (!totals.as_expected()) {
        outcome.clear();
        if (totals.wrong > 0)
            outcome = painted(Tone::bad, fmt::format("{} FAIL", totals.wrong), look);
        if (totals.unproven > 0)
            outcome += (outcome.empty() ? "" : ", ") +
                       painted(Tone::uncertain, fmt::format("{} UNPROVEN", totals.unproven), look);
        if (totals.is_unfinished)
            outcome +=
                (outcome.empty() ? "" : ", ") + painted(Tone::uncertain, "not finished", look);
    }
    return outcome;
}

std::string totals_sentence(const RunTotals& totals) {
    if (totals.as_expected())
        return totals.stories == 1
                   ? "The story gave its expected result"
                   : fmt::format("All {} stories gave their expected results", totals.stories);
    if (totals.is_unfinished && totals.wrong == 0)
        return "Nothing has failed so far, but the run has not finished";
    const std::string all = fmt::format(" of {}", counted(totals.stories, "story", "stories"));
    if (totals.wrong == 0)
        return fmt::format("Nothing failed, but {}{} could not be fully tested", totals.unproven,
                           all);
    std::string text =
        fmt::format("{}{} did not give {}", totals.wrong, all,
                    totals.wrong == 1 ? "its expected result" : "their expected results");
    if (totals.unproven > 0)
        text += fmt::format(", and {} could not be fully tested", totals.unproven);
    return text;
}

std::string summary_line(const RunTotals& totals, const Look& look) {
    return fmt::format("{}, {}, {} in {:.1f} s, fingerprint {}\n",
                       counted(totals.stories, "story", "stories"), counted(totals.trials, "trial"),
                       totals_outcome(totals, look), totals.seconds,
                       fingerprint_text(totals.fingerprint));
}

}  // namespace redeliver::reports
