#include "reports/tester/finding_words.h"

#include <algorithm>
#include <functional>
#include <map>
#include <ranges>
#include <sstream>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "reports/tester/application_words.h"
#include "reports/tester/race_words.h"
#include "reports/tester/window_words.h"
#include "reports/text/words.h"
#include "scenarios/json/printable.h"
#include "tester/evidence/held_request.h"
#include "tester/setup/setup.h"
#include "tester/verdict/checks.h"

namespace redeliver::reports {
namespace {

using tester::Event;
using tester::Promise;
using tester::Record;

/// Says how long redeliver waited before it concluded that nothing more would happen, such as
/// ` after 2 hours`. Empty if it did not wait.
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

/// The step as a reader knows it, which no plan does.
tester::Step labelled_step(const tester::Step& step, const tester::StepLabels& labels) {
    tester::Step labelled = step;
    labelled.command = labels.of(step);
    labelled.occurrence = labels.occurrence_of(step);
    return labelled;
}

/// The words that say when a fault is injected, such as `the first XACK` or `right away`. They
/// replace the `{}` in the fault's sentence.
std::string moment_of(const tester::PlannedFault& planned, const tester::StepLabels& labels,
                      bool names_service) {
    tester::Step at = labelled_step(planned.at, labels);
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

/// The sentence for a fault, with `{}` for its step.
std::string_view pattern_of(const tester::PlannedFault& planned, const tester::Finding& finding) {
    if (planned.fault.name == "killed late" && finding.breach.promise == Promise::none_lost &&
        !tester::has_given_up_request(finding.record))
        return "the committed offset moves past it while {} is under way, and then its worker is "
               "killed";
    // If the second kill never fired, describe the fault as a single kill.
    if (planned.fault == tester::Fault::killed_twice && finding.record.fault_positions.size() < 2)
        return first_row(tester::Fault::killed_before).sentence;
    for (const Event& event : finding.record.events)
        if (event.fault == planned.injected() &&
            (finding.plan.then.empty() || event.what.ends_with(planned.at.command)))
            return event.sentence;
    return first_row(planned.injected()).sentence;
}

/// Says how far a worker that stopped consuming got in its recovery, such as
/// `, up to queue.declare`. Empty if that is not known.
std::string last_break_of(const Record& record) {
    const std::string worker = !record.deaf.empty() ? record.deaf.front().name : "";
    const auto last = record.last_breaks.find(worker);
    return last == record.last_breaks.end() ? "" : ", up to " + last->second;
}

/// Rewords `at_step` for faults that involve more than one step, such as swapped requests, a second
/// replica or a backlog.
std::string with_circumstances(const std::string& at_step, const tester::PlannedFault& planned,
                               const Record& record) {
    using tester::Fault;
    if (planned.fault == Fault::swapped)
        return fmt::format("request {} arrives before request {}", planned.at.request + 2,
                           planned.at.request + 1);
    if (planned.fault == Fault::second_replica && planned.at.command == tester::schedule_step) {
        const std::string names =
            fmt::format("{}", fmt::join(record.application.value().may_run_twice, " and "));
        return "more than one replica of " + (names.empty() ? "the worker" : names) + " runs";
    }
    if (record.application && record.application->is_scheduled)
        return tester::replaced(at_step, "before the request", "before the run");
    if (planned.fault != Fault::backlog) return at_step;
    const std::string_view waits = first_row(Fault::backlog).sentence;
    if (record.fault_positions.empty()) return std::string(waits);
    return fmt::format("{}, and in the {} one {}", waits, planned.other == 0 ? "first" : "second",
                       at_step);
}

/// Describes the consequence of a finding for the message, the worker or the data.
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
    if (promise == Promise::none_deaf && record.deaf.front().lasted.count() > 0)
        return fmt::format(
            "{} is alive, but takes no work for {}, and goes on only when its silent connection is "
            "reset",
            record.deaf.front().name, tester::time_text(record.deaf.front().lasted));
    if (promise == Promise::none_stuck && record.held_for.contains(message))
        return fmt::format(
            "{} stays with a live worker for {}, until the broker's consumer timeout takes it back",
            message == record.poison ? "this poison message"
            : record.application     ? "a message"
                                     : "it",
            tester::time_text(record.held_for.at(message)));
    if (record.application && promise == Promise::none_deaf)
        return fmt::format(
            "{} is alive{}, but does not do its part of further requests: {}{}",
            record.deaf.front().name, record.deaf.front().takes_work ? " and takes work" : "",
            record.deaf.front().lacked, record.is_deafness_hidden ? ", which a replica hides" : "");
    if (finding.breach.is_stranded)
        return fmt::format("the job is still unfinished in '{}'{}; {}",
                           record.application.value().stranded.front().table, evidence_of(record),
                           difference_text(record.application.value().differences.back()));
    std::string text(info_of(promise).consequence);
    if (const std::string place = place_of(finding.breach, record); !place.empty())
        text =
            (promise == Promise::none_lost ? "it is missing from " : "it shows twice in ") + place;
    if (const tester::WrongWrite* const write = wrong_write_of(finding.breach, record))
        return fmt::format(
            "{}: {}", promise == Promise::none_lost ? "it lacks a write" : "it is written twice",
            write->seen);
    if (promise == Promise::all_at_work && !record.ended.empty())
        text = fmt::format("{} exits with {}",
                           finding.breach.service.empty() ? "the worker" : finding.breach.service,
                           record.ended.front().how);
    if (promise == Promise::none_deaf)
        return fmt::format("{} is alive, but has taken no message{}{}", record.deaf.front().name,
                           evidence_of(record),
                           record.is_deafness_hidden ? ", which another worker hides" : "");
    if (promise == Promise::none_lost && message == record.poison)
        return record.broker == "Kafka"
                   ? "this poison message is committed, and reaches no dead-letter topic"
                   : "this poison message is acknowledged, and leaves no dead letter";
    if (promise == Promise::none_stuck && record.held_up.count() > 0 && message == record.poison)
        return fmt::format("this poison message holds up its partition for {}",
                           tester::time_text(record.held_up));
    if (promise == Promise::none_stuck && record.is_cut_short &&
        finding.plan.has(tester::Fault::always_fails))
        return fmt::format("the job neither ends nor rests: it was attempted {} times",
                           record.fault_positions.size());
    if (promise == Promise::none_stuck && record.is_cut_short && record.application)
        return fmt::format("the job is still taken again and again {} after the fault has ended",
                           tester::time_text(record.waited));
    if (promise == Promise::none_stuck && finding.plan.has(tester::Fault::requests_overlap) &&
        record.last_seen_in.empty())
        return "a request has not ended" + evidence_of(record);
    if (promise == Promise::none_stuck && record.outlasts_heartbeats)
        return "the work on it blocks the connection, so its worker misses its heartbeats and is "
               "disconnected at every attempt";
    if (promise == Promise::none_late)
        return fmt::format("{} takes effect after {}, and --within allows {}",
                           record.application ? "the request's work" : "it",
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

/// Returns a worker whose child process has exited, if that could explain the finding. A missing
/// child can explain work that is not done, but not work that is repeated.
const tester::DeafWorker* without_child(const tester::Finding& finding) {
    const Promise promise = finding.breach.promise;
    const bool lacks_work = promise == Promise::none_lost || promise == Promise::none_stuck ||
                            promise == Promise::none_deaf || promise == Promise::none_late;
    const auto& workers = finding.record.lack_child;
    return lacks_work && !workers.empty() ? &workers.front() : nullptr;
}

std::string damage_of(const tester::Finding& finding) {
    std::string text = consequence_of(finding);
    if (const tester::DeafWorker* const worker = without_child(finding))
        text +=
            fmt::format("; a child process of {} has exited, and was not replaced", worker->name);
    if (finding.record.application || finding.breach.message == 0) return text;
    if (text.starts_with("it "))
        text.replace(0, 2, "{key}");
    else
        text.insert(0, "{key}: ");
    if (const auto count = finding.record.effects.find(finding.breach.message);
        finding.breach.promise == Promise::none_twice && count != finding.record.effects.end() &&
        count->second > 1)
        text += fmt::format(" ({} effects where the baseline has 1)", count->second);
    return finding.breach.service.empty() ? text
                                          : fmt::format("{}, in {}", text, finding.breach.service);
}

std::string why_no_source(const tester::Finding& finding) {
    if (!finding.sources.empty()) return {};
    if (finding.shown_steps.empty()) return "no source lines, because this happens at no step";
    if (!finding.has_stacks)
        return "no source lines, because the trial that finds them did not run";
    const std::string& service = finding.shown_steps.front().service;
    if (!*finding.has_stacks)
        return fmt::format(
            "no source lines, because {} gave no call stacks: redeliver reads only those of Python "
            "3.9+, Node 18.18+, Ruby and the JVM, and none of a native client's own threads",
            service.empty() ? "the worker" : service);
    return "no source lines, because the call stacks do not show which line sent these steps";
}

std::vector<std::string> events_around_fault(const tester::Finding& finding) {
    constexpr std::size_t most_before = 3;
    constexpr std::size_t most_lines = 10;
    std::vector<std::string> lines;
    bool has_begun = !finding.plan.fault;
    for (const Event& event : finding.record.events) {
        const bool is_other_message = finding.breach.message != 0 && event.message != 0 &&
                                      event.message != finding.breach.message && !event.fault;
        if (is_other_message || event.kind == Event::Kind::time_passed ||
            event.kind == Event::Kind::compared)
            continue;
        if (lines.size() == most_lines) {
            lines.emplace_back("and more on the page");
            break;
        }
        has_begun |= event.fault.has_value();
        lines.push_back((event.who.empty() ? "" : event.who + ": ") + finding.labels.of(event));
        if (!has_begun && lines.size() > most_before) lines.erase(lines.begin());
    }
    return lines;
}

/// The start of a step's SQL on one line, which a reader can search the code for.
std::string statement_line(const tester::Step& step, const tester::StepLabels& labels) {
    constexpr std::size_t longest = 84;
    std::istringstream words(labels.sql(step));
    std::string line;
    for (std::string word; words >> word;) line += (line.empty() ? "" : " ") + word;
    return line.contains(' ') ? scenarios::printable(line, longest) : "";
}

/// The last fault of each other trial of the finding.
std::vector<tester::PlannedFault> other_faults(const tester::Finding& finding) {
    std::vector<tester::PlannedFault> faults;
    const tester::WindowGroup group = {.windows = finding.windows};
    for (const tester::Tried& each : group.trials(finding.breach.promise))
        if (faults_of(plan_of(each)) != faults_of(finding.plan))
            faults.push_back(faults_of(plan_of(each)).back());
    return faults;
}

bool is_error_of_call(const tester::Window* window) {
    const tester::Tried& first = window->trials.front();
    return first.site.family == tester::FaultFamily::error &&
           (first.server == "HTTP" || first.server == "SMTP");
}

/// Work that is safe to repeat is so after any fault. A pause or a SIGTERM adds nothing to a kill.
bool needs_own_repair(const tester::Window& window) {
    const Promise worst = window.damage.begin()->kind;
    if (window.lane.kind == tester::Window::Lane::Kind::overlaps) return true;
    if (worst == Promise::none_twice || worst == Promise::none_different) return false;
    return !window.course || window.trials.front().site.family != tester::FaultFamily::pause;
}

/// Windows with the same shape are one to a reader, unless they differ in this.
std::string sort_of(const tester::Window& window) {
    const Promise worst = window.damage.begin()->kind;
    if (window.lane.kind == tester::Window::Lane::Kind::overlaps) return window.course->key;
    if (is_about_process(worst) || (!window.course && !is_stall(worst)))
        return window.lane.fault + window.lane.server;
    return !is_stall(worst) && is_error_of_call(&window) ? window.trials.front().server : "";
}

/// Describes the fault of a trial whose record is not kept.
std::string fault_of(const tester::Tried& tried, const tester::Finding& finding) {
    tester::Finding other = {
        .breach = finding.breach, .plan = plan_of(tried), .record = {}, .labels = finding.labels};
    const tester::Step step = faults_of(other.plan).back().at;
    if (is_request(step)) other.record.traits[step].server = tried.server;
    if (!tried.sentence.empty()) {
        other.record.events.push_back({.what = step.command,
                                       .fault = faults_of(other.plan).back().injected(),
                                       .sentence = tried.sentence});
        // The whole fault is named: both kills, or the error in a backlog.
        other.record.fault_positions.resize(2);
    }
    other.record.application.emplace();
    return cause_of(other);
}

void name_key_in(FindingReport& told) {
    const Record& record = told.finding->record;
    for (std::string* const text : {&told.sentence, &told.damage, &told.when, &told.next_attempt})
        *text = with_key_named(*text, record);
    for (std::vector<std::string>* const lines :
         {&told.facts, &told.rows, &told.short_rows, &told.race_steps, &told.race_endings})
        for (std::string& line : *lines) line = with_key_named(line, record);
}

/// A name such as `COMMIT orders` may be another statement in each request, but a job's is not.
bool is_in_same_code(const FindingReport& one, const FindingReport& other) {
    const tester::Window& first = one.finding->windows.front();
    const tester::Window& second = other.finding->windows.front();
    const tester::Harm& harm = *first.damage.begin();
    if (is_about_process(harm.kind))
        return first.damage == second.damage && first.lane.fault == second.lane.fault;
    if (!first.course || !second.course || first.course->service != second.course->service ||
        first.shape() != second.shape())
        return false;
    if (!first.shape())
        return first.lane.kind == second.lane.kind && first.damage == second.damage &&
               first.trials.front().fault.at.command == second.trials.front().fault.at.command;
    const auto has_same_lines = [&](std::size_t lines) {
        return !one.source.empty() && std::ranges::equal(one.source | std::views::take(lines),
                                                         other.source | std::views::take(lines), {},
                                                         &StepSource::origin, &StepSource::origin);
    };
    // A loop may send different steps from one line.
    if (first.lane.operation == second.lane.operation)
        return first.lane == second.lane && first.shape() == tester::Shape::error &&
               has_same_lines(one.source.size() + 1);
    // What a gap loses depends on the job, but the step that opens it is the same.
    const bool is_gap = first.shape() == tester::Shape::gap && first.first > 0 && second.first > 0;
    if (is_gap ? first.after() != second.after()
               : first.before() != second.before() || harm != *second.damage.begin())
        return false;
    if (one.source.empty() || other.source.empty())
        return first.first > 0 && first.course->effects[first.first - 1].is_job;
    return has_same_lines(is_gap ? 1 : one.source.size() + 1);
}

/// A violation that did not recur has no place of its own, so it goes where its damage is shown.
bool only_echoes(const tester::Finding& unconfirmed, const tester::Finding& known) {
    if (!unconfirmed.is_refuted() || unconfirmed.breach.operation != known.breach.operation)
        return false;
    const tester::Damage damage = unconfirmed.damage();
    const tester::Damage shown = known.damage();
    if (damage.empty() || shown.empty()) return unconfirmed.breach.promise == known.breach.promise;
    return std::ranges::all_of(damage, [&](const tester::Harm& harm) {
        return std::ranges::any_of(shown, std::bind_front(tester::is_same_harm, harm));
    });
}

bool is_same_bug(const FindingReport& one, const FindingReport& other) {
    if (only_echoes(*other.finding, *one.finding)) return true;
    if (one.finding->windows.empty() || other.finding->windows.empty()) return false;
    return one.finding->window_id == other.finding->window_id || is_in_same_code(one, other);
}

}  // namespace

std::string cause_of(const tester::Finding& finding) {
    std::string text;
    for (const tester::PlannedFault& planned : faults_of(finding.plan)) {
        std::string happens(pattern_of(planned, finding));
        std::string server = server_of(planned.at, finding.record);
        if (server == finding.record.broker) server.clear();
        const bool is_cached = finding.record.cached_servers.contains(server);
        const bool starts_with_service = finding.record.application &&
                                         !planned.at.service.empty() &&
                                         happens.starts_with("its worker");
        if (starts_with_service)
            happens = tester::replaced(happens, "its worker", planned.at.service);
        happens =
            tester::replaced(happens, "{}",
                             is_cached ? "when new workers get their first message"
                                       : moment_of(planned, finding.labels, !starts_with_service));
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
        if (const auto& lasting = finding.record.lasting)
            happens = tester::replaced(happens, "a long time",
                                       tester::time_text(lasting->length.measured));
        if (planned.fault == tester::Fault::second_replica && !is_request(planned.at))
            happens = tester::replaced(happens, "replica", "replica of " + planned.at.service);
        if (planned.fault == tester::Fault::request_repeated &&
            finding.record.application.value().calls.size() > 2)
            happens = fmt::format("request {} is sent again after all have succeeded",
                                  planned.at.request + 1);
        if (planned.fault == tester::Fault::requests_overlap)
            happens =
                tester::replaced(happens, "another one runs", rival_text(planned, finding.record));
        if (planned.is_retry() && has_retry(finding.record))
            happens += ", and the failed request is retried";
        happens = with_circumstances(happens, planned, finding.record);
        if (planned.fault.name == "break during recovery") happens += last_break_of(finding.record);
        text += (text.empty() ? "" : "; then ") + happens;
    }
    if (text.empty())
        text = finding.breach.promise == Promise::none_deaf && finding.record.poison > 0
                   ? "the poison message arrives"
                   : "without any fault";
    return text;
}

FindingReport in_words(const tester::Finding& finding) {
    FindingReport told = {
        .finding = &finding,
        .sentence = sentence(finding),
        .damage = damage_of(finding),
        .horizon_warning = horizon_warning(finding),
        .when = cause_of(finding),
        .next_attempt = finding.next_attempt,
        .observations = finding.observations,
        .rows = row_lines(finding, Cells::all),
        .short_rows = row_lines(finding, Cells::telling),
        .race_steps = race_step_lines(finding.record, finding.labels),
        .race_endings = race_ending_lines(finding.record),
        .questions = doubts_about(finding),
        .names_place = wrong_write_of(finding.breach, finding.record) == nullptr &&
                       !place_of(finding.breach, finding.record).empty()};
    if (told.race_steps.empty() && told.next_attempt.empty())
        told.facts = events_around_fault(finding);
    for (const tester::Step& step : finding.shown_steps)
        if (std::string line = statement_line(step, finding.labels);
            !finding.sources.contains(step) && !line.empty() &&
            std::ranges::count(told.statements, line) == 0)
            told.statements.push_back(std::move(line));
    if (finding.is_refuted())
        told.when += ", in processes that had been through other faults, which may be to blame";
    name_key_in(told);
    add_window_words(told);
    const auto log =
        finding.breach.promise == Promise::all_at_work ? finding.record.ended.front().log
        : finding.breach.promise == Promise::none_deaf ? finding.record.deaf.front().log
                                                       : nullptr;
    if (const auto shown = log || !without_child(finding) ? log : without_child(finding)->log)
        told.output = tester::failure_lines(shown->text());
    return told;
}

void add_window_words(FindingReport& told) {
    const tester::Finding& finding = *told.finding;
    told.is_in_library = finding.is_in_library();
    told.why_no_source = why_no_source(finding);
    told.source.clear();
    for (const tester::Step& step : finding.shown_steps)
        if (finding.sources.contains(step))
            told.source.push_back({step.command, finding.sources.at(step)});
    // A violation that did not recur may be an earlier trial's doing, and not that of its window.
    if (finding.windows.empty() || finding.is_refuted()) return;
    const tester::Window& window = finding.windows.front();
    told.title = window_title(window, finding.damage(), told.when);
    // One repair must cover every place that the finding's windows repeat.
    tester::Damage damage = finding.damage();
    for (const tester::Window& other : finding.windows)
        if (window.shape() == tester::Shape::repeat && other.shape() == window.shape() &&
            other.course == window.course && other.lane.kind == window.lane.kind)
            damage.insert_range(other.damage);
    told.advice = requirement_of(window, damage);
}

std::vector<Bug> bugs_of(const std::vector<FindingReport>& findings) {
    std::vector<const FindingReport*> sorted;
    sorted.reserve(findings.size());
    for (const FindingReport& told : findings) sorted.push_back(&told);
    std::ranges::stable_sort(sorted, {},
                             [](const FindingReport* each) { return each->finding->rank(); });
    std::vector<Bug> bugs;
    for (const FindingReport* const told : sorted) {
        const auto same = std::ranges::find_if(
            bugs, [&](const Bug& each) { return is_same_bug(*each.first, *told); });
        constexpr std::size_t letters = 26;
        if (same == bugs.end())
            bugs.push_back({.first = told,
                            .mark = bugs.size() < letters
                                        ? std::string(1, static_cast<char>('A' + bugs.size()))
                                        : std::to_string(bugs.size() + 1)});
        else
            same->others.push_back(told);
    }
    return bugs;
}

std::vector<std::string> finding_notes(const std::vector<FindingReport>& findings) {
    std::vector<std::string> notes;
    const auto add = [&](const std::string& note) {
        if (std::ranges::count(notes, note) == 0) notes.push_back(note);
    };
    for (const FindingReport& told : findings)
        if (const std::string& warning = told.horizon_warning; !warning.empty())
            add("work is missing or unfinished, " + warning.substr(0, warning.rfind(':')));
    std::map<std::string, std::vector<std::string>> marks;
    for (const Bug& bug : bugs_of(findings))
        if (const std::string& why = bug.first->why_no_source;
            !why.empty() && !why.ends_with("at no step"))
            marks[why].push_back(bug.mark);
    for (const auto& [why, own] : marks)
        add(fmt::format("{} {} {} {}", own.size() == 1 ? "finding" : "findings",
                        fmt::join(own, ", "), own.size() == 1 ? "has" : "have", why));
    return notes;
}

std::string heading_text(const FindingReport& told) {
    return told.title.empty() ? damage_text(told) : told.title;
}

std::string other_damage_text(const FindingReport& told) {
    const tester::Finding& finding = *told.finding;
    return fmt::format("{} in {}{}{}: {}", info_of(finding.breach.promise).breach,
                       counted(std::max(finding.extent, 1U), "trial"),
                       told.operation.empty() ? "" : " of " + told.operation,
                       finding.is_confirmed() ? "" : ", not confirmed", damage_text(told));
}

std::vector<std::string> other_fault_lines(const FindingReport& told) {
    std::vector<std::string> lines;
    for (const tester::PlannedFault& each : other_faults(*told.finding)) {
        const tester::Step at = labelled_step(each.at, told.finding->labels);
        std::string line = fmt::format("{}: {}", each.injected().name, at.name());
        if (at.occurrence > 1) line += fmt::format(", the {} time", ordinal(at.occurrence));
        if (each.at.message > 1) line += fmt::format(", message {}", each.at.message);
        if (each.fault == tester::Fault::requests_overlap)
            line +=
                fmt::format(" ({})", tester::rival_names.at(static_cast<std::size_t>(each.rival)));
        if (each.fault == tester::Fault::backlog) line += ", in a backlog";
        lines.push_back(each.is_retry() ? line + ", with a retry if the request fails" : line);
    }
    return lines;
}

std::string damage_text(const FindingReport& told) {
    std::string text =
        told.key.empty() ? told.damage : tester::replaced(told.damage, "{key}", told.key);
    if (!told.other_keys.empty())
        text += fmt::format(" (the same fault also affects {})", fmt::join(told.other_keys, ", "));
    return text;
}

std::vector<std::string> source_lines(const FindingReport& told) {
    constexpr std::size_t longest_code = 70;
    const auto place_of = [](const tester::SourceLine& origin) {
        if (!origin.file.empty()) return fmt::format("{}:{}", origin.file, origin.line);
        if (origin.library_file.empty()) return "inside " + origin.library;
        return fmt::format("inside {}, {}:{}", origin.library, origin.library_file, origin.line);
    };
    std::size_t width = 0;
    for (const StepSource& each : told.source)
        width = std::max(width, place_of(each.origin).size());
    std::vector<std::string> lines;
    for (const auto& [step, origin] : told.source)
        if (std::string line = fmt::format(
                "{:{}}   {}", place_of(origin), width,
                scenarios::printable(origin.code.empty() ? step : origin.code, longest_code));
            std::ranges::count(lines, line) == 0)
            lines.push_back(std::move(line));
    lines.insert(lines.end(), told.statements.begin(), told.statements.end());
    if (told.is_in_library)
        lines.emplace_back(
            "All of this is inside the library, so only its settings or another version can change "
            "it.");
    return lines;
}

std::string also_text(const FindingReport& told) {
    const std::uint32_t extent = told.finding->extent;
    if (extent < 2) return {};
    constexpr std::size_t most_kinds = 3;
    std::vector<std::string> kinds;
    // The least similar faults come last, and say the most.
    for (const tester::PlannedFault& each : other_faults(*told.finding) | std::views::reverse)
        if (std::string kind = fmt::format("'{}'", each.fault.name);
            kinds.size() < most_kinds && !std::ranges::contains(kinds, kind))
            kinds.insert(kinds.begin(), std::move(kind));
    return fmt::format("under {}{}{}", counted(extent - 1, "other fault"),
                       kinds.empty() ? "" : ", such as ", fmt::join(kinds, ", "));
}

std::vector<std::pair<std::string, std::string>> further_windows(const FindingReport& told) {
    if (told.title.empty()) return {};
    std::vector<const tester::Window*> windows;
    for (const tester::Window& window : told.finding->windows)
        if (window.has(told.finding->breach.promise)) windows.push_back(&window);
    // An outside service fails more often than any other fault comes.
    std::ranges::stable_partition(windows | std::views::drop(1), is_error_of_call);
    std::vector<std::pair<std::string, std::string>> texts;
    std::set<std::string> needs = {told.advice};
    std::set<std::pair<std::optional<tester::Shape>, std::string>> sorts;
    tester::Damage shown;
    for (const tester::Window* const window : windows) {
        const bool is_new_place =
            std::ranges::any_of(window->damage, [&](const tester::Harm& harm) {
                return harm.kind != Promise::none_different &&
                       std::ranges::none_of(shown, std::bind_front(tester::is_same_harm, harm));
            });
        shown.insert_range(window->damage);
        const bool is_new_sort = sorts.emplace(window->shape(), sort_of(*window)).second;
        if (window == windows.front() ||
            !(is_new_place || (is_new_sort && needs_own_repair(*window))))
            continue;
        const std::string fault = fault_of(window->trials.front(), *told.finding);
        const std::string need = requirement_of(*window, window->damage);
        texts.emplace_back(is_new_place ? window_title(*window, window->damage, fault)
                                        : "if " + fault_clause(*window, fault),
                           needs.insert(need).second ? need : "");
    }
    return texts;
}

std::string repeats_text(const tester::Finding& finding) {
    if (finding.is_race())
        return fmt::format("a race, which occurred {} of {} times with fresh processes",
                           finding.hits, finding.tries);
    if (finding.hits == 1 && finding.record.application) return "once more with fresh processes";
    if (finding.is_confirmed())
        return fmt::format("{} of {} times with fresh processes", finding.hits, finding.tries);
    if (finding.tries == 0) return "not confirmed, because the run stopped first";
    return fmt::format("not confirmed in {} with fresh processes", counted(finding.tries, "trial"));
}

std::string finding_text(const FindingReport& told) {
    const tester::Finding& finding = *told.finding;
    std::string text = told.key + told.operation;
    if (finding.extent > 0)
        text += (text.empty() ? "in " : " in ") + counted(finding.extent, "trial");
    text += (text.empty() ? "" : ": ") + told.sentence;
    if (!told.other_keys.empty())
        text += fmt::format(" (the same fault also affects {})", fmt::join(told.other_keys, ", "));
    text += "; " + repeats_text(finding);
    return text;
}

std::string sentence(const tester::Finding& finding) {
    const std::string service = finding.breach.message == 0 ? "" : finding.breach.service;
    return fmt::format("{}{}; {}{}", horizon_warning(finding), cause_of(finding),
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

}  // namespace redeliver::reports
