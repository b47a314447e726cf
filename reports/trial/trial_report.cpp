#include "reports/trial/trial_report.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "reports/steps/faults.h"
#include "reports/steps/schedule.h"
#include "reports/text/columns.h"
#include "reports/text/paragraph.h"
#include "reports/text/text_width.h"
#include "reports/text/words.h"
#include "scenarios/json/printable.h"
#include "sim/fault_table.h"

namespace redeliver::reports {

namespace {

using explore::Expected;
using properties::Holds;
using properties::Verdict;
using scenarios::PromiseVerdict;

constexpr std::string_view unnamed_harm = "BROKEN";

bool is_inert(const Trial& trial, std::size_t fault) {
    return std::ranges::find(trial.result.inert_faults, fault) != trial.result.inert_faults.end();
}

/// A suffix such as `; there is no pruner`, if the fault names a node under `faults.absent`.
std::string absence(const Trial& trial, std::size_t fault) {
    for (const std::string& node : trial.scenario.faults.absent)
        if (names_node(trial.plan.faults[fault], node)) return "; there is no " + node;
    return {};
}

std::string joined(const std::vector<std::string>& texts) {
    return fmt::format("{}", fmt::join(texts, ", "));
}

/// The subject and the evidence of a violation: `run-6 has 2 replies`.
std::string finding(const Trial& trial, const Verdict& verdict) {
    const scenarios::Recording* const recording = trial.result.recording.get();
    const std::string whom =
        recording == nullptr ? std::string() : recording->text(verdict.subject);
    return whom.empty() ? verdict.evidence : whom + " " + verdict.evidence;
}

std::string broken_text(const Trial& trial, const PromiseVerdict& promise) {
    const Verdict& verdict = promise.verdict;
    std::string_view expected;
    switch (explore::expected_of(trial.scenario, promise.name)) {
    case Expected::breaks: expected = "; the story expects it"; break;
    case Expected::holds: expected = "; the story expects it to hold"; break;
    case Expected::nothing: break;
    }
    if (verdict.breach == properties::Breach::owed)
        return fmt::format("{}: {}{}", promise.name, finding(trial, verdict), expected);
    return fmt::format("{} at {}, step {}: {}{}", promise.name, moment(verdict.at), verdict.step,
                       finding(trial, verdict), expected);
}

std::vector<std::string> names_with(const Trial& trial, Holds holds) {
    std::vector<std::string> names;
    for (const PromiseVerdict& each : trial.result.verdicts)
        if (each.verdict.holds == holds) names.emplace_back(each.name);
    return names;
}

/// Wraps `text` into a paragraph after a coloured label. Returns "" if `text` is empty.
std::string verdict_lines(std::string_view label, Tone tone, const std::string& text,
                          const Look& look) {
    constexpr std::size_t indent = 11;
    return text.empty() ? "" : paragraph(painted(tone, label, look), label, indent, text, look);
}

std::string broken_lines(const Trial& trial, const Look& look) {
    std::string lines;
    for (const PromiseVerdict& each : trial.result.verdicts)
        if (each.verdict.holds == Holds::violated && !explore::is_a_cost(trial.scenario, each.name))
            lines += verdict_lines("broke", Tone::bad, broken_text(trial, each), look);
    return lines;
}

/// A `cost` line for each violation that is a normal cost of at-least-once delivery.
std::string cost_lines(const Trial& trial, const Look& look) {
    std::string lines;
    for (const PromiseVerdict& each : trial.result.verdicts)
        if (each.verdict.holds == Holds::violated && explore::is_a_cost(trial.scenario, each.name))
            lines += verdict_lines("cost", Tone::plain, finding(trial, each.verdict), look);
    return lines;
}

std::string excused_text(const Trial& trial) {
    std::vector<std::string> texts;
    for (const PromiseVerdict& each : trial.result.verdicts)
        if (each.verdict.excused > 0)
            texts.push_back(fmt::format("{} {}", each.name, counted(each.verdict.excused, "time")));
    return joined(texts);
}

/// Lists the totals that are not zero.
std::string totals_text(const Trial& trial) {
    std::vector<std::string> texts;
    for (const scenarios::Total& total : trial.result.totals)
        if (total.value > 0)
            texts.push_back(fmt::format("{} {}", total.name, grouped(total.value)));
    return joined(texts);
}

std::string reached_text(const Trial& trial) {
    std::vector<std::string> texts;
    for (const scenarios::ReachedPath& path : trial.result.reached)
        if (path.count > 0) texts.push_back(fmt::format("{} {}", path.name, grouped(path.count)));
    return joined(texts);
}

std::string_view ending_word(sim::Ending ending) {
    switch (ending) {
    case sim::Ending::settled: return "settled";
    case sim::Ending::quiet: return "quiet";
    case sim::Ending::drained: return "no event left";
    case sim::Ending::out_of_steps: return "out of steps";
    case sim::Ending::out_of_time: return "out of time";
    }
    return "?";
}

std::string end_text(const Trial& trial) {
    return fmt::format("{} at {} after {}, fingerprint {}", ending_word(trial.result.ending),
                       moment(trial.result.end), counted(trial.result.steps, "step"),
                       fingerprint_text(trial.result.fingerprint));
}

std::string complaint(const explore::Objection& objection) {
    using What = explore::Objection::What;
    switch (objection.what) {
    case What::promise_broken: return objection.name + " was expected to hold and broke";
    case What::promise_unbroken:
        return fmt::format("{} was expected to break, but {}", objection.name, objection.found);
    case What::total_differs: return objection.name + ": " + objection.found;
    case What::cut_short: return "the trial hit a limit before it could be checked";
    }
    return objection.name;
}

std::string check_lines_text(const Trial& trial, const Look& look) {
    std::string text;
    std::size_t number = 0;
    for (const explore::CheckLine& line : check_lines(trial.scenario, trial.result))
        text +=
            verdict_lines(fmt::format("check {}", ++number), line.passes ? Tone::good : Tone::bad,
                          line.text + "  " + std::string(tick(line.passes, look.charset)), look);
    return text;
}

}  // namespace

Judgement judge(const Trial& trial) {
    Judgement judgement{.outcome = Judgement::Outcome::as_expected, .complaints = {}};
    for (const explore::Objection& each : objections(trial.scenario, trial.result)) {
        const bool is_cut_short = each.what == explore::Objection::What::cut_short;
        // A definite failure outranks being cut short.
        if (is_cut_short && !judgement.complaints.empty()) continue;
        judgement.outcome =
            is_cut_short ? Judgement::Outcome::inconclusive : Judgement::Outcome::wrong;
        judgement.complaints.push_back(complaint(each));
    }
    return judgement;
}

std::string harm_shown(const Trial& trial) {
    std::vector<std::string_view> shown;
    for (const PromiseVerdict& each : trial.result.verdicts)
        if (each.verdict.holds == Holds::violated &&
            explore::expected_of(trial.scenario, each.name) == Expected::breaks)
            shown.push_back(each.name);
    const properties::Outcomes& outcomes = trial.result.outcomes;
    return harm_of(shown, outcomes.lost > 0, outcomes.answered_twice > 0);
}

std::string expected_verdict(const Trial& trial) {
    std::uint64_t held = 0;
    bool have_all_held = true;
    std::vector<std::string> on_purpose;
    for (const auto& [name, verdict] : trial.result.verdicts) {
        const Expected expected = explore::expected_of(trial.scenario, name);
        if (expected == Expected::holds) held += verdict.holds == Holds::holds ? 1 : 0;
        if (expected == Expected::holds) have_all_held &= verdict.holds == Holds::holds;
        if (expected == Expected::breaks && verdict.holds == Holds::violated)
            on_purpose.emplace_back(name);
    }
    // If the story exists to demonstrate a design flaw, a loss or a duplicate, name that harm.
    const std::string harm = harm_shown(trial);
    if (!harm.empty() && (harm != unnamed_harm || trial.scenario.repaired_by || held == 0))
        return harm + ", as this story shows";
    if (held == 0) return "as expected";
    std::string text = fmt::format("as expected: {}{} held", have_all_held ? "its " : "",
                                   counted(held, "required promise"));
    if (!on_purpose.empty()) text += fmt::format("; {} broke on purpose", joined(on_purpose));
    return text;
}

std::string harm_of(const std::vector<std::string_view>& broken, bool is_lost, bool is_twice) {
    if (broken.empty()) return {};
    const auto breaks = [&](std::string_view promise) {
        return std::ranges::count(broken, promise) > 0;
    };
    const bool is_about_replies = breaks("exactly_one_reply") || breaks("no_run_lost");
    if (is_about_replies && is_lost) return "LOST";
    if (is_about_replies && is_twice) return "ANSWERED TWICE";
    return breaks("work_is_executed_once") ? "WORKED TWICE" : std::string(unnamed_harm);
}

std::string trial_heading(const Trial& trial, const Look& look) {
    std::string text = painted(Tone::strong, scenarios::printable(trial.scenario.name), look) +
                       fmt::format(", seed {}\n", trial.seed);
    text += paragraph("", "", 2, trial.scenario.story, look);
    const sim::Schedule& schedule = trial.plan.schedule;
    if (!schedule.is_none())
        text += paragraph("  schedule", "  schedule", 12, schedule_text(schedule), look);
    if (trial.plan.faults.empty()) return text + "  no faults\n";
    Columns faults{{{.gap = 2}, {}, {}}};
    for (std::size_t i = 0; i < trial.plan.faults.size(); ++i) {
        const bool inert = is_inert(trial, i);
        faults.add({{fmt::format("fault {}", i + 1)},
                    {inert ? "inert" : "fired", inert ? Tone::faint : Tone::bad},
                    {fault_text(trial.plan.faults[i]) + absence(trial, i),
                     inert ? Tone::faint : Tone::plain}});
    }
    return text + faults.render(look);
}

std::string trial_verdicts(const Trial& trial, Verbosity verbosity, const Look& look) {
    std::string text =
        verdict_lines("held", Tone::good, joined(names_with(trial, Holds::holds)), look);
    text += broken_lines(trial, look) + cost_lines(trial, look);
    text += verdict_lines("untested", Tone::faint, joined(names_with(trial, Holds::vacuous)), look);
    text += verdict_lines("cut short", Tone::uncertain,
                          joined(names_with(trial, Holds::inconclusive)), look);
    text += verdict_lines("excused", Tone::uncertain, excused_text(trial), look);
    if (verbosity == Verbosity::verbose)
        text += verdict_lines("totals", Tone::plain, totals_text(trial), look);
    text += verdict_lines("reached", Tone::plain, reached_text(trial), look);
    text += check_lines_text(trial, look);
    return text + verdict_lines("end", Tone::plain, end_text(trial), look);
}

}  // namespace redeliver::reports
