#include "reports/tester/summary.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "reports/tester/application_words.h"
#include "reports/tester/effect_words.h"
#include "reports/tester/fault_table.h"
#include "reports/tester/finding_lines.h"
#include "reports/tester/operation_words.h"
#include "reports/tester/promise_words.h"
#include "reports/tester/question_words.h"
#include "reports/text/columns.h"
#include "reports/text/paragraph.h"
#include "reports/text/words.h"
#include "scenarios/json/printable.h"
#include "tester/setup/setup.h"

namespace redeliver::reports {
namespace {

using tester::CampaignResult;
using tester::Event;
using tester::Promise;
using tester::Record;
using tester::Tried;

constexpr std::size_t label_width = 11;

/// Formats a labelled line that is never wrapped, so that it can be copied.
std::string whole_line(std::string_view label, std::string_view text) {
    return fmt::format("{:{}}{}\n", label, label_width, scenarios::printable(text));
}

std::string whole_lines(std::string_view label, const std::vector<std::string>& lines) {
    std::string text;
    for (const std::string& line : lines) text += whole_line(text.empty() ? label : "", line);
    return text;
}

/// Formats labelled lines, truncated to the terminal's width. The HTML page has them in full.
std::string fitted_lines(std::string_view label, std::vector<std::string> lines, const Look& look) {
    constexpr std::size_t narrowest = 40;
    constexpr std::size_t without_terminal = 100;
    const std::size_t room =
        (look.width == unlimited_width ? without_terminal : std::max(look.width, narrowest)) -
        label_width;
    for (std::string& line : lines)
        if (line = scenarios::printable(line); line.size() > room)
            line = scenarios::printable(line, room - 1);
    return whole_lines(label, lines);
}

std::string seconds_text(double seconds) {
    return seconds < 10 ? fmt::format("{:.2f} s", seconds) : fmt::format("{:.0f} s", seconds);
}

bool is_trouble(Event::Kind kind) {
    using Kind = Event::Kind;
    return kind == Kind::crashed || kind == Kind::paused || kind == Kind::cut ||
           kind == Kind::ended || kind == Kind::other_fault || kind == Kind::deaf;
}

/// Describes an event for the timeline: `XAUTOCLAIM, delivery 2, from worker-1`.
std::string what_happened(const Event& event, const tester::StepLabels& labels) {
    std::string text = labels.of(event);
    if (event.deliveries > 0) text += fmt::format(", delivery {}", event.deliveries);
    if (!event.from.empty() && event.from != event.who) text += ", from " + event.from;
    return text;
}

std::size_t count_of(const std::vector<Tried>& tried, Tried::Outcome outcome) {
    return static_cast<std::size_t>(std::ranges::count(tried, outcome, &Tried::outcome));
}

std::size_t count_covered(const std::vector<Tried>& tried) {
    return static_cast<std::size_t>(std::ranges::count_if(tried, &Tried::is_covered));
}

/// Formats `35 of 35 tried in 12 s`, and adds how many trials never fired or stayed undecided.
std::string how_many(const std::vector<Tried>& tried, std::size_t planned, double seconds,
                     bool is_verbose) {
    std::string text =
        fmt::format("{} of {} tried in {}", tried.size(), planned, seconds_text(seconds));
    if (const std::size_t covered = count_covered(tried); covered > 0 && is_verbose)
        text += fmt::format(" ({} run, {} covered by an equivalent trial)", tried.size() - covered,
                            covered);
    if (const auto missed = count_of(tried, Tried::Outcome::not_reached); missed > 0)
        text += fmt::format("; {} of them never fired", missed);
    if (const auto open = count_of(tried, Tried::Outcome::undecided); open > 0)
        text += fmt::format("; {} of them undecided", open);
    return text;
}

/// Whether to omit the fault table because an application's test stopped early. Most of the table
/// would say "not reached".
bool has_stopped_early(const CampaignResult& result, const CampaignWords& words) {
    return result.calm.application && !words.stopped.empty() && !words.is_verbose;
}

/// Lists how often each service was started, and why: `web: 2 times for the baselines, 10 times
/// after a fault has stopped it`.
std::string start_lines(const CampaignWords& words, const Look& look) {
    std::map<std::string, std::vector<std::string>> reasons;
    for (const auto& [service, reason, count] : words.service_starts)
        reasons[service.empty() ? "worker" : service].push_back(
            fmt::format("{} {}", counted(count, "time"), reason));
    std::string text;
    for (const auto& [service, texts] : reasons)
        text += labelled(text.empty() ? "started" : "",
                         fmt::format("{}: {}", service, fmt::join(texts, ", ")), look);
    return text;
}

std::string undecided_lines(const CampaignResult& result, const Look& look) {
    std::string text;
    std::map<std::string, std::size_t> reasons;
    for (const Tried& each : every_trial(result))
        if (each.outcome == Tried::Outcome::undecided) ++reasons[each.why];
    for (const auto& [why, times] : reasons)
        text += labelled("undecided", fmt::format("{}: {}", counted(times, "trial"), why), look);
    return text;
}

std::string trial_tables(const CampaignResult& result, const CampaignWords& words,
                         const Look& look) {
    const auto first_step = [&](const Tried& tried) {
        return with_key_named(tried.fault.at.name(), result.calm);
    };
    const auto second_step = [](const Tried& tried) {
        return "then " + tried.then.front().at.name();
    };
    std::string text;
    if (result.is_planned)
        text += labelled("faults",
                         how_many(result.tried, result.planned, words.on_singles, words.is_verbose),
                         look) +
                (has_stopped_early(result, words)
                     ? ""
                     : fault_table(result.tried, result.untried, first_step, look));
    if (const auto& starts = result.starts; starts.planned > 0)
        text += labelled("starts",
                         how_many(starts.tried, starts.planned, words.on_starts, words.is_verbose),
                         look) +
                fault_table(starts.tried, {}, first_step, look);
    if (const auto& pairs = result.pairs; pairs.planned > 0 || pairs.left_out > 0) {
        std::string head = how_many(pairs.tried, pairs.planned, words.on_pairs, words.is_verbose);
        if (pairs.left_out > 0)
            head += fmt::format("; {} left out, which could show nothing new", pairs.left_out);
        text += labelled("pairs", head, look) + fault_table(pairs.tried, {}, second_step, look);
    }
    if (const auto& random = result.random; random.planned > 0) {
        const std::size_t broken = count_of(random.tried, Tried::Outcome::broken);
        text += labelled("random",
                         how_many(random.tried, random.planned, words.on_random, words.is_verbose) +
                             (broken > 0 ? fmt::format("; {} of them break", broken) : ""),
                         look);
    }
    return text + undecided_lines(result, look);
}

bool has_only_questions(const CampaignResult& result, const CampaignWords& words) {
    const std::vector<Tried> all = every_trial(result);
    return !words.questions.empty() && words.stopped.empty() && result.findings.empty() &&
           count_of(all, Tried::Outcome::undecided) + count_of(all, Tried::Outcome::not_reached) ==
               0;
}

/// One line that counts the trials, faults and steps. The short summary prints it in place of the
/// fault tables.
std::string passed_trials(const CampaignResult& result, const CampaignWords& words,
                          const Look& look) {
    const std::vector<Tried> all = every_trial(result);
    std::set<tester::Fault> kinds;
    std::set<std::string> steps;
    for (const Tried& each : all) {
        kinds.insert(each.fault.fault);
        if (is_request(each.fault.at)) steps.insert(each.fault.at.name());
    }
    const std::size_t accepted = count_of(all, Tried::Outcome::known);
    std::string text = fmt::format("{} of {} tried in {}: {} at {}{}", all.size(),
                                   all.size() + result.untried.size(), seconds_text(words.seconds),
                                   counted(kinds.size(), "kind"), counted(steps.size(), "step"),
                                   accepted > 0 ? fmt::format("; {} accepted", accepted) : "");
    if (result.not_sampled > 0)
        text += "; --all-steps would add " + counted(result.not_sampled, "trial");
    return labelled("faults", text, look);
}

/// The text of a gap (something that was not tested), without its list of the requests that got no
/// fault. The HTML page has that list.
std::string_view without_names(const tester::Gap& gap) {
    const std::string_view text = gap.text;
    return gap.kind == tester::Gap::Kind::requests ? text.substr(0, text.find(": ")) : text;
}

/// Merges the notes that tolerate the same difference for different reasons. The HTML page gives
/// the reasons.
std::vector<std::string> short_notes(const CampaignResult& result, std::vector<std::string> notes) {
    for (const std::string& note : tolerance_notes(result)) std::erase(notes, note);
    std::map<std::string, std::size_t> trials;
    for (const Tried& tried : every_trial(result))
        for (const std::string& text : tried.tolerated)
            ++trials[text.substr(0, text.find(", because"))];
    for (const auto& [text, count] : trials)
        notes.push_back(fmt::format("in {}, {}", counted(count, "trial"), text));
    return notes;
}

/// The `; not tested: …` suffix for a result that covers only part of the work. Used where the
/// result is shown without the list of gaps.
std::string limits_of(const CampaignWords& words) {
    std::string text;
    for (const tester::Gap& gap : words.gaps)
        if (gap.limits_result)
            text += (text.empty() ? "; not tested: " : "; ") +
                    std::string(words.is_verbose ? gap.text : without_names(gap));
    return text;
}

std::string run_verdict(const CampaignResult& result, const CampaignWords& words) {
    const std::vector<Tried> all = every_trial(result);
    if (words.passes && all.empty() && words.shard) return "no fault belongs to it";
    // A whole test without fault trials is inconclusive. So this result is for just one HTTP
    // request of a --flow script.
    if (words.passes && all.empty())
        return "no fault was injected: the chosen kinds have no injection point";
    if (words.passes)
        return fmt::format("passed: no {}violation in {} with faults",
                           count_of(all, Tried::Outcome::known) > 0 ? "new " : "",
                           counted(all.size(), "trial"));
    std::vector<std::string> reasons;
    if (!words.stopped.empty()) reasons.push_back(words.stopped);
    if (std::ranges::any_of(result.findings, &tester::Finding::is_confirmed))
        return reasons.empty() ? "" : "failed, and incomplete: " + reasons.front();
    if (!words.questions.empty())
        reasons.push_back(counted(words.questions.size(), "question") + " to answer");
    if (!result.findings.empty()) reasons.emplace_back("a violation was seen and not confirmed");
    if (const auto missed = count_of(all, Tried::Outcome::not_reached); missed > 0)
        reasons.push_back(counted(missed, "planned fault") + " never fired");
    if (const auto open = count_of(all, Tried::Outcome::undecided); open > 0)
        reasons.push_back(counted(open, "trial") + " undecided");
    for (const tester::Gap& gap : words.gaps)
        if (gap.prevents_pass) reasons.push_back(gap.text);
    return fmt::format("inconclusive: {}", fmt::join(reasons, "; "));
}

std::string limit_lines(const std::vector<tester::Limit>& limits, const Look& look) {
    std::size_t width = 0;
    for (const tester::Limit& limit : limits) width = std::max(width, limit.fault.size());
    std::string text;
    for (const tester::Limit& limit : limits) {
        const std::string_view label = text.empty() ? "survives" : "";
        const std::string fault =
            std::string(label_width - label.size(), ' ') + scenarios::printable(limit.fault);
        text += paragraph(painted(Tone::strong, label, look) + fault, std::string(label) + fault,
                          label_width + width + 3, limit.text, look);
    }
    return text;
}

std::string delay_text(const tester::Finding& slowest) {
    if (slowest.delay() < std::chrono::seconds{1})
        return slowest.record.application ? "under 1 s for all work that took effect"
                                          : "under 1 s for every message that took effect";
    // Jumps of the workers' clock can inflate the measured delay. Only --within keeps them small
    // enough to ignore.
    const bool is_coarse = slowest.record.has_worker_clock && !slowest.record.within;
    return fmt::format("up to {}, when {}{}", tester::time_text(slowest.delay()), cause_of(slowest),
                       is_coarse ? " (clock jumps may have added to it)" : "");
}

}  // namespace

RecordFacts record_facts(const CampaignResult& result) {
    RecordFacts facts = {.steps = result.calm.steps.size()};
    for (const auto& [message, times] : result.calm.effects) facts.effects += times;
    if (const auto& slowest = result.slowest)
        facts.delay = RecordFacts::Delay{std::chrono::duration<double>(slowest->delay()).count(),
                                         delay_text(*slowest), faults_of(slowest->plan)};
    if (result.calm.application) {
        facts.baseline = application_baseline(result.calm);
        facts.changes = change_lines(result.calm);
    }
    return facts;
}

std::string labelled(std::string_view label, const std::string& text, const Look& look) {
    return paragraph(painted(Tone::strong, label, look), label, label_width, text, look);
}

std::string baseline_line(const Record& first, const tester::Summary& words, bool is_verbose,
                          const Look& look) {
    std::vector<std::string> lines = change_lines(first);
    // A passing run should fit in about 15 lines, so a long heading leaves room for fewer rows.
    constexpr std::size_t two_lines = 170;
    const std::size_t most_rows =
        !lines.empty() && application_baseline(first).size() > two_lines ? 2 : 3;
    if (!is_verbose && lines.size() > most_rows) {
        // Show updated rows first, because a wrong amount is the most likely mistake in a baseline.
        std::ranges::stable_partition(
            lines, [](const std::string& line) { return line.starts_with("updated"); });
        lines[most_rows - 1] = fmt::format("and {} more, on the page and with --verbose",
                                           lines.size() - most_rows + 1);
        lines.resize(most_rows);
    }
    const std::string changes = whole_lines("", lines);
    if (!changes.empty()) return labelled("baseline", application_baseline(first), look) + changes;
    std::uint64_t effects = 0;
    for (const auto& [message, times] : first.effects) effects += times;
    return labelled(
        "baseline",
        fmt::format("{}, {} (seen in {}), settled in {}", counted(first.steps.size(), "step"),
                    counted(effects, "effect"), words.effects_from,
                    seconds_text(std::chrono::duration<double>(first.took).count())),
        look);
}

std::string plan_line(const tester::Estimate& estimate, const Look& look) {
    const bool needs_advice = estimate.time >= std::chrono::minutes(1) && !estimate.advice.empty();
    std::string uses;
    for (const auto& [service, purpose, share] : estimate.uses)
        if (estimate.time >= std::chrono::seconds(20))
            uses += labelled("",
                             fmt::format("{} uses about {:.0f}% of that, for {}", service,
                                         std::max(std::floor(share * 10), 1.0) * 10,
                                         purpose == tester::TimeUse::Purpose::starts
                                             ? "its starts"
                                             : "timers that fire while time is skipped"),
                             look);
    return labelled("plan",
                    fmt::format(
                        "{}{}{}, about {} if they find nothing{}",
                        estimate.is_rough ? "about " : "", counted(estimate.trials, "trial"),
                        estimate.is_sample ? " around the effects" : "",
                        tester::time_text(std::chrono::ceil<std::chrono::seconds>(estimate.time)),
                        needs_advice ? "; " + estimate.advice : ""),
                    look) +
           uses;
}

std::string inferred_line(const tester::Baseline& baseline, const Look& look) {
    std::vector<std::string> names;
    for (const tester::Step& step : baseline.points.steps)
        if (step.is_inferred && std::ranges::count(names, step.name()) == 0)
            names.push_back(step.name());
    if (names.empty()) return {};
    return labelled(
        "inferred",
        fmt::format("steps that name no message, tested in trials with a single one: {}",
                    fmt::join(names, ", ")),
        look);
}

std::string summary(const CampaignResult& result, const CampaignWords& words,
                    const std::vector<FindingReport>& findings, const Look& look) {
    // With --flow, print no fault tables: each HTTP request under test has them on its own page.
    const bool is_short =
        !words.operations.empty() ||
        ((words.passes || has_only_questions(result, words)) && !words.is_verbose);
    std::string text =
        is_short ? passed_trials(result, words, look) : trial_tables(result, words, look);
    text += operations_text(words.operations, look);
    if (!words.operations.empty()) text += undecided_lines(result, look);
    if (words.facts.delay)
        text += labelled("delay", with_key_named(words.facts.delay->text, result.calm), look);
    text += limit_lines(limits_in(result), look);
    if (words.is_verbose) text += start_lines(words, look);
    const std::size_t most_endings = is_short || has_stopped_early(result, words) ? 0 : 8;
    for (std::size_t i = 0; i < std::min(words.endings.size(), most_endings); ++i)
        text += labelled(i == 0 ? "endings" : "",
                         with_key_named(ending_text(words.endings[i]), result.calm), look);
    if (most_endings > 0 && words.endings.size() > most_endings)
        text += labelled(
            "", fmt::format("and {} more, which --json lists", words.endings.size() - most_endings),
            look);
    std::string_view label = "excused";
    if (words.is_verbose)
        for (const std::string& line : excuse_lines(result))
            text += labelled(std::exchange(label, ""), line, look);
    for (const tester::Gap& gap : words.gaps)
        if (gap.kind == tester::Gap::Kind::option) text += labelled("note", gap.text, look);
    for (const std::string& note :
         words.is_verbose ? words.notes : short_notes(result, words.notes))
        text += labelled("note", note, look);
    for (const std::string& note : premise_notes(words)) text += labelled("note", note, look);
    for (const std::string& note : finding_notes(findings)) text += labelled("note", note, look);
    if (!words.index_page.empty()) text += whole_line("index", words.index_page);
    const std::vector<Bug> bugs = bugs_of(findings);
    const std::string effects = effects_text(result, bugs, words.is_verbose, look);
    text += (effects.empty() || words.passes ? "" : "\n") + effects;
    for (const Bug& bug : bugs) text += finding_lines(bug, words.is_verbose, look);
    for (const tester::Question& question : words.questions) text += question_lines(question, look);
    if (!words.questions.empty()) text += "\n" + labelled("to answer", how_to_answer(), look);
    const std::string verdict = run_verdict(result, words);
    if (!findings.empty() || !words.questions.empty()) text += '\n';
    return text + promise_lines(words, is_of_application(words), words.is_verbose, look) +
           labelled("result", shard_prefix(words) + (verdict.empty() ? "failed" : verdict), look);
}

std::string question_lines(const tester::Question& question, const Look& look) {
    return "\n" + labelled("QUESTION", question_text(question), look) +
           labelled("risk", risk_text(question), look) +
           whole_lines("answer", answer_lines(question));
}

bool is_of_application(const CampaignWords& words) {
    return !words.facts.baseline.empty() || !words.operations.empty();
}

std::string shard_prefix(const CampaignWords& words) {
    return words.shard ? fmt::format("shard {}, only a part of the test: ", words.shard->text())
                       : "";
}

std::string result_text(const CampaignResult& result, const CampaignWords& words) {
    const std::string verdict = run_verdict(result, words);
    return verdict.empty() ? "" : shard_prefix(words) + verdict + limits_of(words);
}

std::string rows_and_questions(const FindingReport& told, const Look& look) {
    return whole_lines("rows", told.short_rows) + whole_lines("steps", told.race_steps) +
           fitted_lines("endings", told.race_endings, look) + whole_lines("check", told.questions);
}

std::string output_lines(const tester::WorkerLog& log) {
    return whole_lines("output", tester::failure_lines(log.text()));
}

std::string timeline(const Record& record, const tester::StepLabels& labels, const Look& look) {
    Columns table({{.align = Align::right}, {}, {}, {.wraps = true}});
    for (const Event& event : record.events) {
        const std::string key =
            event.message == 0 || record.application ? "" : record.keys.at(event.message - 1);
        table.add(
            {{moment(sim::at(event.at)), Tone::faint},
             {event.who, Tone::plain},
             {key, Tone::plain},
             {what_happened(event, labels), is_trouble(event.kind) ? Tone::bad : Tone::plain}});
    }
    return table.render(look);
}

}  // namespace redeliver::reports
