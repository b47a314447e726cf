#include "reports/tester/summary.h"

#include <algorithm>
#include <map>

#include <fmt/format.h>

#include "reports/tester/advice.h"
#include "reports/tester/application_words.h"
#include "reports/tester/fault_table.h"
#include "reports/tester/race_words.h"
#include "reports/text/columns.h"
#include "reports/text/paragraph.h"
#include "reports/text/words.h"
#include "scenarios/json/printable.h"
#include "tester/topology/setup.h"

namespace redeliver::reports {
namespace {

using tester::CampaignResult;
using tester::Event;
using tester::Promise;
using tester::Record;
using tester::Tried;

constexpr std::size_t label_width = 11;

/// Never wrapped, so that it can be copied.
std::string whole_line(std::string_view label, std::string_view text) {
    return fmt::format("{:{}}{}\n", label, label_width, scenarios::printable(text));
}

std::string whole_lines(std::string_view label, const std::vector<std::string>& lines) {
    std::string text;
    for (const std::string& line : lines) text += whole_line(text.empty() ? label : "", line);
    return text;
}

std::string seconds_text(double seconds) {
    return seconds < 10 ? fmt::format("{:.2f} s", seconds) : fmt::format("{:.0f} s", seconds);
}

bool is_trouble(Event::Kind kind) {
    using Kind = Event::Kind;
    return kind == Kind::crashed || kind == Kind::paused || kind == Kind::cut ||
           kind == Kind::ended || kind == Kind::other_fault || kind == Kind::deaf;
}

/// `XAUTOCLAIM, delivery 2, from worker-1`
std::string what_happened(const Event& event) {
    std::string text = event.what;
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

/// `35 of 35 tried in 12 s`, and how many of them showed nothing.
std::string how_many(const std::vector<Tried>& tried, std::size_t planned, double seconds) {
    std::string text =
        fmt::format("{} of {} tried in {}", tried.size(), planned, seconds_text(seconds));
    if (const std::size_t covered = count_covered(tried); covered > 0)
        text += fmt::format(" ({} run, {} covered by an equivalent trial)", tried.size() - covered,
                            covered);
    if (const auto missed = count_of(tried, Tried::Outcome::not_reached); missed > 0)
        text += fmt::format("; {} of them never fired", missed);
    if (const auto open = count_of(tried, Tried::Outcome::undecided); open > 0)
        text += fmt::format("; {} of them undecided", open);
    return text;
}

std::string trial_tables(const CampaignResult& result, const CampaignWords& words,
                         const Look& look) {
    const auto first_step = [](const Tried& tried) { return tried.fault.at.name(); };
    const auto second_step = [](const Tried& tried) {
        return "then " + tried.then.front().at.name();
    };
    std::string text;
    if (result.is_planned)
        text += labelled("faults", how_many(result.tried, result.planned, words.on_singles), look) +
                fault_table(result.tried, first_step, look);
    if (const auto& starts = result.starts; starts.planned > 0)
        text += labelled("starts", how_many(starts.tried, starts.planned, words.on_starts), look) +
                fault_table(starts.tried, first_step, look);
    if (const auto& pairs = result.pairs; pairs.planned > 0 || pairs.left_out > 0) {
        std::string head = how_many(pairs.tried, pairs.planned, words.on_pairs);
        if (pairs.left_out > 0)
            head += fmt::format("; {} left out, which could show nothing new", pairs.left_out);
        text += labelled("pairs", head, look) + fault_table(pairs.tried, second_step, look);
    }
    if (const auto& random = result.random; random.planned > 0) {
        const std::size_t broken = count_of(random.tried, Tried::Outcome::broken);
        text += labelled("random",
                         how_many(random.tried, random.planned, words.on_random) +
                             (broken > 0 ? fmt::format("; {} of them break", broken) : ""),
                         look);
    }
    std::map<std::string, std::size_t> reasons;
    for (const Tried& each : every_trial(result))
        if (each.outcome == Tried::Outcome::undecided) ++reasons[each.why];
    for (const auto& [why, times] : reasons)
        text += labelled("undecided", fmt::format("{}: {}", counted(times, "trial"), why), look);
    return text;
}

std::string finding_lines(const ToldFinding& told, const Look& look) {
    const tester::Finding& finding = *told.finding;
    std::string lines = labelled(info_of(finding.breach.promise).breach, finding_text(told), look);
    if (told.output) lines += whole_lines("output", *told.output);
    lines += rows_and_questions(told);
    if (told.names_place)
        lines += labelled(
            "", "If that place does not show an effect, choose one with --effects-in.", look);
    if (!told.replay.empty())
        lines += whole_line("replay", told.replay) + whole_line("page", told.page);
    if ((told.output || !finding.is_confirmed()) && !told.logs.empty())
        lines += whole_line("logs", fmt::format("{}", fmt::join(told.logs, " ")));
    if (!told.files.empty()) lines += whole_line("files", told.files);
    return lines + labelled("advice", fmt::format("(not tested) {}", told.advice), look);
}

/// ` after 2 hours`: how long redeliver waited before it said that nothing more will happen.
std::string evidence_of(const Record& record) {
    using namespace std::chrono_literals;
    const std::string waited = tester::time_text(record.waited);
    const std::string on_broker = tester::time_text(record.waited_on_broker);
    if (record.waited == 0ms) return {};
    if (record.waited_on_broker <= record.waited + 1min || on_broker == waited)
        return fmt::format(" after {}{}", waited, record.has_worker_clock ? "" : " of real time");
    return fmt::format(" after {} on the broker's clock and {} {}", on_broker, waited,
                       record.has_worker_clock ? "on the workers'" : "of real time");
}

/// When a fault is injected, in the form that its sentence needs.
std::string moment_of(const tester::PlannedFault& planned, bool names_service) {
    tester::Step at = planned.at;
    if (!names_service) at.service.clear();
    if (at.command == tester::publish_step) return "right away";
    if (planned.fault == tester::Fault::request_repeated) return "after it has succeeded";
    if (planned.fault == tester::Fault::second_replica && !is_request(at))
        return "before the request";
    if (!is_request(at))
        return at.message == 0 ? "while the workers are idle" : "after it has been processed";
    std::string step = at.message == 0 ? "the first " + at.name()
                       : at.occurrence > 1
                           ? fmt::format("the {} {}", ordinal(at.occurrence), at.name())
                           : at.name();
    if (at.request > 0) step += fmt::format(" for request {}", at.request + 1);
    return fires_outside_requests(planned.injected()) ? "at " + step : step;
}

/// The server that an outage is about, or nothing for the broker.
std::string server_of(const tester::Step& step, const Record& record) {
    if (const auto traits = record.traits.find(step); traits != record.traits.end())
        return traits->second.server == record.broker ? "" : traits->second.server;
    const auto name = step.command.find('(');
    return name == std::string::npos
               ? ""
               : step.command.substr(name + 1, step.command.size() - name - 2);
}

/// The sentence for a fault, with `{}` for its step.
std::string_view pattern_of(const tester::PlannedFault& planned, const tester::Finding& finding) {
    if (planned.fault.name == "killed late" && finding.breach.promise == Promise::none_lost)
        return "the committed offset moves past it while {} is under way, and then its worker is "
               "killed";
    // No second attempt came.
    if (planned.fault == tester::Fault::killed_twice && finding.record.fault_positions.size() < 2)
        return first_row(tester::Fault::killed_before).sentence;
    for (const Event& event : finding.record.events)
        if (event.fault == planned.injected() &&
            (finding.plan.then.empty() || event.what.ends_with(planned.at.command)))
            return event.sentence;
    return first_row(planned.injected()).sentence;
}

/// `, up to queue.declare`: how far a worker that has failed got in its recovery.
std::string last_break_of(const Record& record) {
    const std::string worker = !record.deaf.empty() ? record.deaf.front().name : "";
    const auto last = record.last_breaks.find(worker);
    return last == record.last_breaks.end() ? "" : ", up to " + last->second;
}

/// The faults of a finding.
std::string cause_of(const tester::Finding& finding) {
    std::string text;
    for (const tester::PlannedFault& planned : faults_of(finding.plan)) {
        std::string happens(pattern_of(planned, finding));
        const std::string server = server_of(planned.at, finding.record);
        const bool is_cached = finding.record.cached_servers.contains(server);
        const bool starts_with_service = finding.record.application &&
                                         !planned.at.service.empty() &&
                                         happens.starts_with("its worker");
        if (starts_with_service)
            happens = tester::replaced(happens, "its worker", planned.at.service);
        happens = tester::replaced(happens, "{}",
                                   is_cached ? "when new workers get their first message"
                                             : moment_of(planned, !starts_with_service));
        if (constexpr std::string_view any = "the server"; happens.starts_with(any)) {
            happens.replace(0, any.size(),
                            server.empty()     ? "the broker"
                            : server == "HTTP" ? "the HTTP stub"
                            : server == "SMTP" ? "the mail server"
                            : is_cached        ? "the " + server
                                               : server);
        }
        if (planned.fault == tester::Fault::paused && finding.record.paused_for.count() > 0)
            happens = tester::replaced(
                happens, " while others",
                fmt::format(" for {} while others", tester::time_text(finding.record.paused_for)));
        if (planned.fault == tester::Fault::second_replica && !is_request(planned.at))
            happens = tester::replaced(happens, "replica", "replica of " + planned.at.service);
        if (planned.fault == tester::Fault::request_repeated &&
            finding.record.application.value().calls.size() > 2)
            happens = fmt::format("request {} is sent again after all have succeeded",
                                  planned.at.request + 1);
        if (planned.fault == tester::Fault::requests_overlap)
            happens =
                tester::replaced(happens, "another one runs", rival_text(planned, finding.record));
        if (planned.cause) happens += ", and the failed request is retried";
        if (planned.fault.name == "break during recovery") happens += last_break_of(finding.record);
        text += (text.empty() ? "" : "; then ") + happens;
    }
    if (text.empty())
        text = finding.breach.promise == Promise::none_deaf && finding.record.poison > 0
                   ? "the poison message arrives"
                   : "without any fault";
    return text;
}

/// What happens to the message or the worker.
std::string consequence_of(const tester::Finding& finding) {
    const Promise promise = finding.breach.promise;
    const std::uint32_t message = finding.breach.message;
    const Record& record = finding.record;
    if (std::string data = data_consequence(finding); !data.empty()) {
        const bool may_come_later =
            (promise == Promise::none_lost || promise == Promise::none_half_done) &&
            !evidence_of(record).empty();
        return may_come_later ? fmt::format("{} (checked{})", data, evidence_of(record)) : data;
    }
    if (record.application && promise == Promise::none_deaf)
        return fmt::format("{} is alive, but does not do its part of three more requests{}",
                           record.deaf.front().name,
                           record.is_deafness_hidden ? ", which a replica hides" : "");
    std::string text(info_of(promise).consequence);
    if (const std::string place = place_of(finding.breach, record); !place.empty())
        text =
            (promise == Promise::none_lost ? "it is missing from " : "it shows twice in ") + place;
    if (promise == Promise::all_at_work && !record.ended.empty())
        text += " with " + record.ended.front().how;
    if (promise == Promise::none_deaf)
        return fmt::format("{} is alive, but has taken no message{}{}", record.deaf.front().name,
                           evidence_of(record),
                           record.is_deafness_hidden ? ", which another worker hides" : "");
    if (promise == Promise::none_lost && message == record.poison)
        return "this poison message is committed, and reaches no dead-letter topic";
    if (promise == Promise::none_stuck && record.held_up.count() > 0 && message == record.poison)
        return fmt::format("this poison message holds up its partition for {}",
                           tester::time_text(record.held_up));
    if (promise == Promise::none_stuck && record.is_cut_short &&
        finding.plan.has(tester::Fault::always_fails))
        return fmt::format("the job neither ends nor rests: it was attempted {} times",
                           record.fault_positions.size());
    if (promise == Promise::none_stuck && finding.plan.has(tester::Fault::requests_overlap) &&
        record.last_seen_in.empty())
        return "a request has not ended" + evidence_of(record);
    if (promise == Promise::none_stuck && record.outlasts_heartbeats)
        return "the work on it blocks the connection, so its worker misses its heartbeats and is "
               "disconnected at every attempt";
    if (promise == Promise::none_late)
        return fmt::format("it takes effect after {}, and --within allows {}",
                           tester::time_text(finding.delay()),
                           tester::time_text(record.within.value()));
    if (resets_offset(finding.plan) &&
        (promise == Promise::none_lost || promise == Promise::none_twice))
        return promise == Promise::none_lost
                   ? "the next owner of the partition starts at its end, and skips it"
                   : "the next owner of the partition reads it again";
    if (record.has_new_group && (promise == Promise::none_lost || promise == Promise::none_twice))
        return fmt::format("a worker starts in another consumer group, which {}",
                           promise == Promise::none_lost ? "skips it" : "processes it again");
    if (promise == Promise::none_lost && record.is_of_producer)
        text = "it never reaches the broker";
    const auto place = record.last_seen_in.find(message);
    const bool has_place = place != record.last_seen_in.end();
    if (promise == Promise::none_lost)
        return text + (has_place ? fmt::format(", and ends up in '{}'", place->second) : "") +
               (record.in_unread_topic.contains(message) ? ", which no worker reads" : "") +
               (evidence_of(record).empty() ? ""
                                            : fmt::format(" (checked{})", evidence_of(record)));
    if (promise != Promise::none_stuck || !has_place) return text;
    return fmt::format("{} is still unfinished in '{}'{}",
                       message == record.poison ? "this poison message"
                       : record.application     ? "a message"
                                                : "it",
                       place->second, evidence_of(record));
}

/// The end of the result, if it holds for only a part of the work.
std::string limits_of(const CampaignWords& words) {
    std::string text;
    for (const tester::Gap& gap : words.gaps)
        if (gap.limits_result) text += (text.empty() ? "; not tested: " : "; ") + gap.text;
    return text;
}

std::string run_verdict(const CampaignResult& result, const CampaignWords& words) {
    const std::vector<Tried> all = every_trial(result);
    if (words.passes && all.empty() && words.shard)
        return "no fault belongs to it" + limits_of(words);
    if (words.passes && all.empty())
        return "no fault was injected: the kinds that --only names have no injection point" +
               limits_of(words);
    if (words.passes)
        return fmt::format(
            "passed: no {}violation in {} with faults{}{}",
            count_of(all, Tried::Outcome::known) > 0 ? "new " : "",
            counted(all.size() - count_covered(all), "trial"),
            count_covered(all) > 0 ? fmt::format(", which cover {} more", count_covered(all)) : "",
            limits_of(words));
    std::vector<std::string> reasons;
    if (!words.stopped.empty()) reasons.push_back(words.stopped);
    if (std::ranges::any_of(result.findings, &tester::Finding::is_confirmed))
        return reasons.empty() ? ""
                               : "failed, and incomplete: " + reasons.front() + limits_of(words);
    if (!result.findings.empty()) reasons.emplace_back("a violation was seen and not confirmed");
    if (const auto missed = count_of(all, Tried::Outcome::not_reached); missed > 0)
        reasons.push_back(counted(missed, "planned fault") + " never fired");
    if (const auto open = count_of(all, Tried::Outcome::undecided); open > 0)
        reasons.push_back(counted(open, "trial") + " undecided");
    for (const tester::Gap& gap : words.gaps)
        if (gap.prevents_pass) reasons.push_back(gap.text);
    return fmt::format("inconclusive: {}{}", fmt::join(reasons, "; "), limits_of(words));
}

std::string delay_text(const tester::Finding& slowest) {
    if (slowest.delay() < std::chrono::seconds{1}) return "under 1 s in every trial";
    return fmt::format("up to {}, when {}", tester::time_text(slowest.delay()), cause_of(slowest));
}

}  // namespace

RecordFacts record_facts(const CampaignResult& result) {
    RecordFacts facts = {.steps = result.calm.steps.size()};
    for (const auto& [message, times] : result.calm.effects) facts.effects += times;
    if (const auto& slowest = result.slowest)
        facts.delay = RecordFacts::Delay{std::chrono::duration<double>(slowest->delay()).count(),
                                         delay_text(*slowest), faults_of(slowest->plan)};
    return facts;
}

ToldFinding in_words(const tester::Finding& finding) {
    ToldFinding told = {.finding = &finding,
                        .sentence = sentence(finding),
                        .advice = std::string(advice_for(finding)),
                        .rows = row_lines(finding),
                        .race_steps = race_step_lines(finding.record),
                        .race_endings = race_ending_lines(finding.record),
                        .questions = doubts_about(finding),
                        .ignores = suggested_ignores(finding),
                        .names_place = !place_of(finding.breach, finding.record).empty()};
    const auto log =
        finding.breach.promise == Promise::all_at_work ? finding.record.ended.front().log
        : finding.breach.promise == Promise::none_deaf ? finding.record.deaf.front().log
                                                       : nullptr;
    if (log) told.output = tester::failure_lines(log->text());
    return told;
}

std::string labelled(std::string_view label, const std::string& text, const Look& look) {
    return paragraph(painted(Tone::strong, label, look), label, label_width, text, look);
}

std::string baseline_line(const Record& first, const tester::Summary& words, const Look& look) {
    std::string changes;
    for (const std::string& line : change_lines(first)) changes += whole_line("", line);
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
                    const std::vector<ToldFinding>& findings, const Look& look) {
    std::string text = trial_tables(result, words, look);
    if (words.facts.delay) text += labelled("delay", words.facts.delay->text, look);
    constexpr std::size_t most_endings = 8;
    for (std::size_t i = 0; i < std::min(words.endings.size(), most_endings); ++i)
        text += labelled(i == 0 ? "endings" : "", ending_text(words.endings[i]), look);
    if (words.endings.size() > most_endings)
        text += labelled(
            "", fmt::format("and {} more, which --json lists", words.endings.size() - most_endings),
            look);
    std::string_view label = "not tested";
    for (const tester::Gap& gap : words.gaps)
        if (gap.kind != tester::Gap::Kind::option && !gap.limits_result)
            text += labelled(std::exchange(label, ""), gap.text, look);
    for (const tester::Gap& gap : words.gaps)
        if (gap.kind == tester::Gap::Kind::option) text += labelled("note", gap.text, look);
    for (const std::string& note : words.notes) text += labelled("note", note, look);
    if (!findings.empty() && !words.index_page.empty())
        text += whole_line("index", words.index_page);
    for (const ToldFinding& finding : findings) text += finding_lines(finding, look);
    if (const std::string verdict = result_text(result, words); !verdict.empty())
        text += labelled("result", verdict, look);
    else if (!limits_of(words).empty())
        text += labelled("result", shard_prefix(words) + "failed" + limits_of(words), look);
    return text;
}

std::string shard_prefix(const CampaignWords& words) {
    return words.shard ? fmt::format("shard {}, only a part of the test: ", words.shard->text())
                       : "";
}

std::string result_text(const CampaignResult& result, const CampaignWords& words) {
    const std::string verdict = run_verdict(result, words);
    return verdict.empty() ? "" : shard_prefix(words) + verdict;
}

std::string finding_text(const ToldFinding& told) {
    const tester::Finding& finding = *told.finding;
    std::string text = told.key;
    if (finding.extent > 0)
        text += (text.empty() ? "in " : " in ") + counted(finding.extent, "trial");
    text += (text.empty() ? "" : ": ") + told.sentence;
    if (!told.other_keys.empty())
        text += fmt::format(" (the same fault also affects {})", fmt::join(told.other_keys, ", "));
    text += finding.is_race()
                ? fmt::format("; a race, which occurred {} of {} times with fresh processes",
                              finding.hits, finding.tries)
            : finding.is_confirmed()
                ? fmt::format("; {} of {} times with fresh processes", finding.hits, finding.tries)
            : finding.tries == 0 ? "; not confirmed, because the run stopped first"
                                 : fmt::format("; not confirmed in {} with fresh processes",
                                               counted(finding.tries, "trial"));
    return text;
}

std::string rows_and_questions(const ToldFinding& told) {
    return whole_lines("rows", told.rows) + whole_lines("steps", told.race_steps) +
           whole_lines("endings", told.race_endings) + whole_lines("question", told.questions);
}

std::string output_lines(const tester::WorkerLog& log) {
    return whole_lines("output", tester::failure_lines(log.text()));
}

std::string sentence(const tester::Finding& finding) {
    const std::string& service = finding.breach.service;
    return fmt::format("{}; {}{}", cause_of(finding),
                       service.empty() ? "" : fmt::format("in {}, ", service),
                       consequence_of(finding));
}

std::string file_name(const tester::Finding& finding, const std::string& key) {
    std::string name;
    std::string whole(info_of(finding.breach.promise).breach);
    if (!key.empty()) whole += "-" + key;
    if (strikes_at_start(finding.plan)) whole += "-at-start";
    const tester::Theme theme = theme_of(finding.plan, finding.breach.promise);
    if (theme != tester::Theme::faults)
        whole += theme == tester::Theme::races ? "-in-race" : "-on-retry";
    if (!finding.plan.then.empty()) whole += fmt::format("-by-{}", finding.plan.then.size() + 1);
    for (const char c : whole) {
        const bool is_capital = c >= 'A' && c <= 'Z';
        const bool is_plain = (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9');
        if (is_capital)
            name += static_cast<char>(c - 'A' + 'a');
        else
            name += is_plain ? c : '-';
    }
    return name;
}

std::string timeline(const Record& record, const Look& look) {
    Columns table({{.align = Align::right}, {}, {}, {.wraps = true}});
    for (const Event& event : record.events) {
        const std::string key =
            event.message == 0 || record.application ? "" : record.keys.at(event.message - 1);
        table.add({{moment(sim::at(event.at)), Tone::faint},
                   {event.who, Tone::plain},
                   {key, Tone::plain},
                   {what_happened(event), is_trouble(event.kind) ? Tone::bad : Tone::plain}});
    }
    return table.render(look);
}

}  // namespace redeliver::reports
