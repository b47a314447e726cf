#include "reports/campaign/surprise_block.h"

#include <fmt/format.h>

#include <algorithm>

#include "properties/checking/property.h"
#include "reports/steps/describe.h"
#include "reports/steps/faults.h"
#include "reports/text/columns.h"
#include "reports/text/paragraph.h"
#include "reports/text/text_width.h"
#include "reports/text/words.h"
#include "reports/trial/fix_text.h"
#include "reports/trial/outcomes.h"
#include "reports/trial/sentences.h"
#include "scenarios/json/printable.h"
#include "sim/ensure.h"

namespace redeliver::reports {

namespace {

using explore::is_wrong;
using explore::PromiseResult;
using explore::StoryResult;
using explore::Surprise;
using explore::SurpriseReport;

constexpr std::size_t story_indent = 6;
constexpr std::size_t label_column = 12;

const PromiseResult* find_promise(const StoryResult& result, std::string_view name) {
    const auto found = std::ranges::find(result.promises, name, &PromiseResult::name);
    return found == result.promises.end() ? nullptr : &*found;
}

std::uint64_t violations(const SurpriseReport& surprise, const StoryResult& result) {
    const PromiseResult* const promise = find_promise(result, surprise.name);
    return promise == nullptr ? 0 : promise->violated;
}

const properties::Verdict* find_verdict(const Trial& trial, std::string_view promise) {
    const auto found =
        std::ranges::find(trial.result.verdicts, promise, &scenarios::PromiseVerdict::name);
    return found == trial.result.verdicts.end() ? nullptr : &found->verdict;
}

/// `run-6 has 2 replies`, when the trial shows the breach.
std::string breach_text(std::string_view promise, const Trial* trial) {
    if (trial == nullptr || trial->result.recording == nullptr) return {};
    const properties::Verdict* const verdict = find_verdict(*trial, promise);
    if (verdict == nullptr || verdict->holds != properties::Holds::violated) return {};
    const std::string whom = trial->result.recording->text(verdict->subject);
    return whom.empty() ? verdict->evidence : whom + " " + verdict->evidence;
}

/// `FAIL  strict  seed 7  (broke in 12 of 200 seeds)  shrunk 3 -> 1 message`
std::string heading(std::span<const SurpriseReport> surprises, const StoryResult& result,
                    const Look& look, const ExplainedCase* explained) {
    const SurpriseReport& surprise = surprises.front();
    const bool wrong = std::ranges::any_of(surprises, is_wrong);
    const std::string label = wrong ? "FAIL" : "UNPROVEN";
    std::string text = painted(wrong ? Tone::bad : Tone::uncertain, label, look) + "  " +
                       painted(Tone::strong, scenarios::printable(result.name), look);
    if (surprise.seed) text += fmt::format("  seed {}", *surprise.seed);
    if (surprise.what == Surprise::promise_broken)
        text += fmt::format("  (broke in {} of {})", grouped(violations(surprise, result)),
                            counted(result.seeds, "seed"));
    if (explained != nullptr)
        if (const std::string less = shrunk_from(*explained, look); !less.empty())
            text += "  shrunk " + less;
    return text + "\n";
}

}  // namespace

std::string sentence(const SurpriseReport& surprise, const StoryResult& result,
                     const Trial* trial) {
    const std::string seeds = counted(result.seeds, "seed");
    const std::string breach = breach_text(surprise.name, trial);
    switch (surprise.what) {
    case Surprise::promise_broken:
        return fmt::format("{}{}{} should hold, but broke in {} of {}", breach,
                           breach.empty() ? "" : ": ", surprise.name, violations(surprise, result),
                           seeds);
    case Surprise::promise_unbroken:
        return fmt::format("{} should break, but broke in {} of {}", surprise.name,
                           violations(surprise, result), seeds);
    case Surprise::not_repaired:
        return fmt::format("{} should hold in the repaired twin: {}", surprise.name,
                           surprise.detail);
    case Surprise::total_differs:
        return fmt::format("the total of {} differs: {}", surprise.name, surprise.detail);
    case Surprise::promise_vacuous:
        return fmt::format("{} should hold, but was tested in none of {}{}", surprise.name, seeds,
                           surprise.detail.empty() ? "" : ": " + surprise.detail);
    case Surprise::path_unreached:
        return fmt::format("the rare path {} was not reached in {}", surprise.name, seeds);
    case Surprise::no_fault_struck:
        if (result.faults_struck > 0) return surprise.detail;
        return fmt::format("no fault found its target: {}", surprise.detail);
    case Surprise::trial_inconclusive:
        return "a trial hit a limit before it could be judged" +
               (surprise.detail.empty() ? "" : ": " + surprise.detail);
    case Surprise::too_few_behaviours:
        return fmt::format("{} showed only {}{}{}", seeds,
                           counted(result.distinct_behaviours, "distinct behaviour"),
                           surprise.detail.empty() ? "" : ": ", surprise.detail);
    case Surprise::overloaded:
        return fmt::format("no trial was run: {}. --seeds 1 runs one anyway", surprise.detail);
    }
    return surprise.detail;
}

namespace {

/// What broke, and which promise that is: on one line where there is room.
std::string breach_lines(const std::string& breach, std::string_view promise, const Look& look) {
    const std::string margin(story_indent, ' ');
    const std::string what = scenarios::printable(breach);
    const std::string which = fmt::format("promise: {}", promise);
    const std::size_t width = std::min(look.width, readable_width);
    const std::size_t used = story_indent + display_width(what) + which.size();
    if (used + 2 <= width) return margin + what + std::string(width - used, ' ') + which + "\n";
    return paragraph(margin, margin, story_indent, what, look) + margin + which + "\n";
}

/// The trial that a block describes, with an explanation that numbers the faults as its plan does.
struct DescribedTrial {
    Trial trial;
    explore::Explanation explanation;
};

std::optional<DescribedTrial> trial_to_describe(const Trial* whole, const ExplainedCase* explained,
                                                std::span<const explore::FaultNeed> faults) {
    if (explained == nullptr) return {};
    if (explained->file || whole == nullptr)
        return DescribedTrial{trial_of(*explained), explained->explanation};
    DescribedTrial described{*whole, explained->explanation};
    described.explanation.faults.assign(faults.begin(), faults.end());
    return described;
}

/// The causal chain in sentences. The last one would say what the block begins with.
std::string why_sentences(const Trial* trial, const explore::Explanation& explanation,
                          std::string_view promise, const Look& look) {
    if (trial == nullptr || trial->result.recording == nullptr) return {};
    const properties::Verdict* const verdict = find_verdict(*trial, promise);
    if (verdict == nullptr) return {};
    std::vector<Sentence> chain = sentences(*trial, {promise, *verdict}, explanation);
    if (chain.size() > 1) chain.pop_back();
    return sentence_lines(chain, std::string(story_indent, ' ') + "why ", story_indent + 13, look);
}

std::string labelled_line(std::string_view label, const std::string& text) {
    return fmt::format("{:{}}{:{}}{}\n", "", story_indent, label, label_column,
                       scenarios::printable(text));
}

/// The best change that was found, or else a fault without which the promise holds.
std::string nearest_pass(const DescribedTrial& described, const Look& look) {
    if (described.explanation.hints == explore::Hints::hidden) return {};
    if (const auto all = described.explanation.suggestions(); !all.empty()) {
        const explore::Variation& nearest = all.front();
        const bool is_value = nearest.says.empty();
        std::string text = is_value ? fmt::format("{} (now {}){}", set_options(nearest),
                                                  nearest.was, limits_text(nearest))
                                    : fix_summary(nearest);
        if (nearest.price.seeds < explore::Price::most_seeds)
            text += fmt::format(", checked on {} only", counted(nearest.price.seeds, "seed"));
        return labelled_line(fix_label(nearest), text) +
               edits_text(nearest, story_indent + label_column, look) +
               check_text(nearest, story_indent, look);
    }
    const auto& faults = described.explanation.faults;
    for (std::size_t fault = 0; fault < faults.size(); ++fault)
        if (faults[fault].need == explore::FaultNeed::Need::needed)
            return labelled_line("needed",
                                 fmt::format("fault {}: {}", fault + 1,
                                             fault_text(described.trial.plan.faults[fault])));
    return {};
}

/// Beside a change that helps, the rejected ones are left to `explain`.
std::string why_no_fix(const explore::Explanation& explanation, const Look& look) {
    if (explanation.rejected.empty() || !explanation.partial.empty()) return {};
    return no_fix_line(explanation, story_indent, look) +
           rejected_lines(explanation, story_indent, look);
}

std::string replay_lines(const SurpriseReport& surprise, const std::optional<Replays>& replays,
                         const ExplainedCase* explained,
                         const std::optional<DescribedTrial>& described, const Look& look) {
    std::string text;
    if (explained != nullptr && explained->page) text += labelled_line("open", *explained->page);
    if (explained != nullptr && explained->file) {
        text += labelled_line("same trial", replay_command(*explained));
    } else if (replays && replays->by_file) {
        text += labelled_line("same trial", *replays->by_file);
    }
    if (replays) text += labelled_line(surprise.seed ? "same seed" : "one seed", replays->by_seed);
    if (replays && replays->as_page) text += labelled_line("as a page", *replays->as_page);
    if (described)
        text += nearest_pass(*described, look) + why_no_fix(described->explanation, look);
    if (replays && replays->explanation) text += labelled_line("explain", *replays->explanation);
    return text;
}

}  // namespace

std::string brief(const SurpriseReport& surprise, const StoryResult& result) {
    const std::uint64_t violated = violations(surprise, result);
    switch (surprise.what) {
    case Surprise::promise_broken:
        return fmt::format("{} broke {}/{}", surprise.name, violated, result.seeds);
    case Surprise::promise_unbroken:
        return fmt::format("{} broke only {}/{}", surprise.name, violated, result.seeds);
    case Surprise::not_repaired: return fmt::format("{} is not repaired", surprise.name);
    case Surprise::total_differs: return fmt::format("{}: {}", surprise.name, surprise.detail);
    case Surprise::promise_vacuous: return fmt::format("{} was never tested", surprise.name);
    case Surprise::path_unreached: return fmt::format("{} was not reached", surprise.name);
    case Surprise::no_fault_struck:
        return result.faults_struck == 0 ? "no fault fired" : "faults end too soon";
    case Surprise::trial_inconclusive: return "a trial hit a limit";
    case Surprise::too_few_behaviours:
        return fmt::format("only {}", counted(result.distinct_behaviours, "behaviour"));
    case Surprise::overloaded: return "not run: its workers cannot keep up";
    }
    return surprise.name;
}

std::string surprise_block(std::span<const SurpriseReport> surprises, const StoryResult& result,
                           const Trial* trial, const std::optional<Replays>& replays,
                           const Look& look, const ExplainedCase* explained,
                           std::span<const explore::FaultNeed> faults) {
    sim::ensure(!surprises.empty(), "a block tells of a surprise");
    const std::string margin(story_indent, ' ');
    const SurpriseReport& first = surprises.front();
    std::string text = heading(surprises, result, look, explained);
    const auto described = trial_to_describe(trial, explained, faults);
    const std::string breach = breach_text(first.name, described ? &described->trial : trial);
    text += breach.empty()
                ? paragraph(margin, margin, story_indent, sentence(first, result, nullptr), look)
                : breach_lines(breach, first.name, look);
    if (trial != nullptr)
        text += paragraph(margin, margin, story_indent,
                          "whole trial: " + outcomes_text(trial->result.outcomes), look);
    text += described ? why_sentences(&described->trial, described->explanation, first.name, look)
                      : why_sentences(trial, {}, first.name, look);
    text += replay_lines(first, replays, explained, described, look);
    for (const SurpriseReport& also : surprises.subspan(1))
        text += paragraph(margin + "also", margin + "also", story_indent + label_column,
                          sentence(also, result, nullptr), look);
    return text;
}

}  // namespace redeliver::reports
