#include "reports/campaign/story_lines.h"

#include <fmt/format.h>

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

using scenarios::Expected;
using scenarios::PromiseResult;
using scenarios::Scenario;
using scenarios::StoryResult;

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
        if (promise.expected == Expected::holds) ++held;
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

std::vector<std::string> notes_of(const StoryResult& result,
                                  const std::optional<scenarios::Guards>& guards, Charset charset) {
    std::vector<std::string> notes;
    notes.reserve(result.checks.size());
    for (const scenarios::CheckLine& check : result.checks)
        notes.push_back(fmt::format("check {}  {}  {}", notes.size() + 1, check.text,
                                    tick(check.passes, charset)));
    if (guards) {
        std::string taken_away;
        for (const std::string& setting : guards->taken_away) taken_away += " --set " + setting;
        notes.push_back(
            fmt::format("{} holds by defaults that the story does not write: it breaks with{}",
                        guards->promise, taken_away));
    }
    std::vector<std::string> broken;
    for (const PromiseResult& promise : result.promises)
        if (promise.expected == Expected::nothing && promise.violated > 0 && !promise.is_cost)
            broken.push_back(fmt::format("{} {}/{}", promise.name, promise.violated, result.seeds));
    if (!broken.empty())
        notes.push_back(fmt::format("not judged, but broke: {}", fmt::join(broken, ", ")));
    const properties::Outcomes& outcomes = result.outcomes;
    if (outcomes.waits.unanswered() > outcomes.lost)
        notes.push_back(fmt::format(
            "{} of {} could have been answered and were not: set aside, or never accepted",
            grouped(outcomes.waits.unanswered() - outcomes.lost),
            counted(outcomes.waits.messages(), "message")));
    std::vector<std::string> excused;
    for (const PromiseResult& promise : result.promises)
        if (promise.expected == Expected::holds && promise.excused > 0)
            excused.push_back(fmt::format("{} {}", promise.name, grouped(promise.excused)));
    if (!excused.empty())
        notes.push_back(fmt::format("excused, because a server lost the message: {}",
                                    fmt::join(excused, ", ")));
    if (result.faults > 0)
        notes.push_back(fmt::format("{} of {} struck", grouped(result.faults_struck),
                                    counted(result.faults, "fault")));
    else if (result.seeds > 0)
        notes.emplace_back("no fault was tried: add \"faults\" to the story, or use explore");
    if (result.faults_cut_short > 0)
        notes.push_back(fmt::format(
            "faults.until cut {} short; with faults.start_until, each lasts as long as it says",
            counted(result.faults_cut_short, "fault")));
    return notes;
}

std::vector<std::string_view> broken_on_purpose(const StoryResult& result) {
    std::vector<std::string_view> names;
    for (const PromiseResult& promise : result.promises)
        if (promise.expected == Expected::breaks && promise.violated > 0)
            names.push_back(promise.name);
    return names;
}

std::vector<std::string> promise_notes(const StoryResult& result) {
    std::vector<std::string_view> held;
    std::vector<std::string_view> untested;
    // A story can be as expected only because it does not list the promise that it breaks.
    bool is_safe =
        result.as_expected() && result.outcomes.lost == 0 && result.outcomes.answered_twice == 0;
    for (const PromiseResult& promise : result.promises) {
        if (promise.violated > 0 && !promise.is_cost) is_safe = false;
        if (promise.violated == 0 && promise.expected == Expected::holds)
            (promise.held > 0 ? held : untested).push_back(promise.name);
    }
    std::vector<std::string> notes;
    const auto add = [&](std::string_view label, const std::vector<std::string_view>& names) {
        if (!names.empty()) notes.push_back(fmt::format("{}: {}", label, fmt::join(names, ", ")));
    };
    add("broken on purpose", broken_on_purpose(result));
    add(is_safe ? "safe in these trials; held" : "held", held);
    add("not tested", untested);
    return notes;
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
    }
    return outcome;
}

std::string summary_line(const RunTotals& totals, const Look& look) {
    return fmt::format("{}, {}, {} in {:.1f} s, fingerprint {}\n",
                       counted(totals.stories, "story", "stories"), counted(totals.trials, "trial"),
                       totals_outcome(totals, look), totals.seconds,
                       fingerprint_text(totals.fingerprint));
}

}  // namespace redeliver::reports
