#include "reports/tester/worker_trace.h"

#include <algorithm>
#include <cctype>
#include <map>
#include <ranges>
#include <set>

#include <fmt/format.h>

#include "reports/tester/application_words.h"
#include "reports/tester/key_steps.h"
#include "reports/tester/race_words.h"
#include "reports/tester/row_words.h"
#include "reports/tester/summary.h"
#include "reports/trace/table_changes.h"
#include "scenarios/build_info.h"
#include "scenarios/json/printable.h"
#include "tester/evidence/overlap.h"
#include "tester/setup/setup.h"
#include "tester/verdict/checks.h"

namespace redeliver::reports {
namespace {

using tester::Breach;
using tester::Event;
using tester::Promise;
using tester::Record;

struct TraceWords {
    std::string_view kind;
    std::string_view mark = {};
    std::string_view meaning = {};
};

bool is_outage(const Event& event) {
    using tester::Fault;
    return event.fault == Fault::short_outage || event.fault == Fault::long_outage ||
           event.fault == Fault::empty_restart;
}

TraceWords words_of(const Event& event) {
    using Kind = Event::Kind;
    if (is_outage(event)) return {"Crashed", "crash"};
    switch (event.kind) {
    case Kind::published: return {"Added", "", "published"};
    case Kind::delivered: return {"Delivered", "", "delivered"};
    case Kind::claimed: return {"Claimed", "claim", "delivered"};
    case Kind::acknowledged: return {"Acknowledged", "", "settled"};
    case Kind::asked: return {"Requested"};
    case Kind::took_effect: return {"TookEffect", "stored"};
    case Kind::crashed:
    case Kind::ended: return {"Crashed", "crash"};
    case Kind::paused: return {"Paused", "pause"};
    case Kind::resumed: return {"Resumed", "resume"};
    case Kind::cut: return {"Dropped", "lost"};
    case Kind::started:
    case Kind::server_back: return {"Restarted", "restart"};
    case Kind::time_passed: return {"TimeSkipped"};
    case Kind::other_fault: return {"Disturbed", "partition"};
    case Kind::stopped: return {"Stopped"};
    case Kind::deaf: return {"Deaf", "pause"};
    case Kind::compared: return {"Compared"};
    }
    return {};
}

/// Extracts the step from the text of a fault's event: `killed before: XACK` gives `XACK`.
std::string step_of_fault(const Event& event) {
    return event.what.substr(event.fault->name.size() + 2);
}

std::string fault_sentence(const Event& event, const std::string& key) {
    const std::string step = step_of_fault(event);
    const bool is_request = tester::is_request({.command = step});
    std::string moment = is_request                          ? step
                         : first_row(*event.fault).when_idle ? "while the workers are idle"
                                                             : "";
    if (is_request && !key.empty()) moment += fmt::format(" for {}", key);
    if (is_request && fires_outside_requests(*event.fault)) moment = fmt::format("at {}", moment);
    std::string text = fmt::format(fmt::runtime(event.sentence), moment);
    for (const auto& [pronoun, name] :
         {std::pair<std::string_view, std::string_view>("its worker", event.who),
          {"it ", key},
          {"the server", event.server}})
        if (text.starts_with(pronoun))
            text = fmt::format("{}{}", name, text.substr(pronoun == "it " ? 2 : pronoun.size()));
    if (text.ends_with(' ')) text.pop_back();
    return text += '.';
}

std::string told(const Event& event, const std::string& key) {
    using Kind = Event::Kind;
    if (event.fault) return fault_sentence(event, key);
    switch (event.kind) {
    case Kind::published: return fmt::format("{} is published.", key);
    case Kind::delivered:
        if (event.deliveries == 0)
            return fmt::format("{} gets {} with {}.", event.who, key, event.what);
        return fmt::format("{} gets {} (delivery {}).", event.who, key, event.deliveries);
    case Kind::claimed:
        return fmt::format("{} claims {}{} (delivery {}).", event.who, key,
                           event.from.empty() ? "" : " from " + event.from, event.deliveries);
    case Kind::acknowledged: return fmt::format("{} acknowledges {}.", event.who, key);
    case Kind::asked: {
        // Such a reply is how a marker or a lock makes a worker skip its work.
        const bool is_refused = event.reply == "(nil)" || event.reply == "(integer) 0";
        return fmt::format("{} sends {} for {}{}.", event.who, event.what, key,
                           is_refused ? ", and gets " + event.reply : "");
    }
    case Kind::took_effect: return fmt::format("{} {}.", key, event.what);
    default: return fmt::format("{}{}{}.", event.who, event.who.empty() ? "" : " ", event.what);
    }
}

/// A place that lacks the effect of a message, which may have taken effect elsewhere.
std::string missing_place(const Record& record, std::uint32_t message) {
    return place_of({.promise = Promise::none_lost, .message = message}, record);
}

bool is_request_command(const Event& event) {
    return event.who == tester::request_name || event.who == tester::rival_name;
}

/// Describes an event of an application's trial. Its steps belong to a request, so the sentence
/// names no message key.
std::string told_of_application(const Event& event) {
    using Kind = Event::Kind;
    if (event.fault) return fault_sentence(event, "");
    if (is_request_command(event))
        return fmt::format("The {}request {}.", event.who == tester::rival_name ? "other " : "",
                           event.what);
    if (event.kind == Kind::asked) return fmt::format("{} sends {}.", event.who, event.what);
    if (event.kind == Kind::delivered)
        return fmt::format("{} gets a message ({}).", event.who, event.what);
    return told(event, "the message");
}

/// Finds the setup requests that a restarted worker sends to its broker. A client library sends
/// dozens of them, so the explanation of a violation leaves them out.
std::set<const Event*> start_up_steps(const Record& record) {
    std::set<std::string> starting;
    std::set<std::pair<std::string, std::string>> known;
    std::set<const Event*> steps;
    for (const Event& event : record.events) {
        if (event.kind == Event::Kind::started) starting.insert(event.who);
        if (event.kind == Event::Kind::published) starting.clear();
        if (event.connection == 0) continue;
        const bool is_own_business = event.kind == Event::Kind::asked &&
                                     event.server == record.broker &&
                                     !known.contains({event.service, event.what});
        if (is_own_business && starting.contains(event.who)) {
            steps.insert(&event);
        } else {
            starting.erase(event.who);
            known.emplace(event.service, event.what);
        }
    }
    return steps;
}

std::string_view sentence_of(Promise promise) {
    switch (promise) {
    case Promise::none_lost: return "Every message is processed.";
    case Promise::none_twice: return "No message is processed twice.";
    case Promise::none_stuck: return "No message stays pending.";
    case Promise::none_taken:
        return "No message is claimed from a worker that is still processing it.";
    case Promise::all_at_work: return "No worker exits.";
    case Promise::none_overtaken: return "Messages that belong together take effect in order.";
    case Promise::none_deaf: return "Every worker goes on taking messages.";
    case Promise::none_late: return "Every message takes effect in time.";
    case Promise::none_half_done: return "A request that fails makes all of its changes, or none.";
    case Promise::none_different: return "The data ends as it does without faults.";
    case Promise::checks_hold: return "Every --check holds at the end.";
    }
    return "";
}

std::string_view evidence_of(Promise promise) {
    switch (promise) {
    case Promise::none_lost: return "is never processed";
    case Promise::none_twice: return "is processed twice";
    case Promise::none_stuck: return "stays pending";
    case Promise::none_taken: return "is claimed while a worker is processing it";
    case Promise::all_at_work: return "A worker exits";
    case Promise::none_overtaken: return "takes effect after a later one";
    case Promise::none_deaf: return "A worker is alive and takes no messages";
    case Promise::none_late: return "takes effect too late";
    case Promise::none_half_done: return "is half done";
    case Promise::none_different: return "leaves other data behind";
    case Promise::checks_hold: return "leaves data that a check rejects";
    }
    return "";
}

std::string_view name_of(Promise promise) {
    switch (promise) {
    case Promise::none_lost: return "every_message_is_done";
    case Promise::none_twice: return "none_is_done_twice";
    case Promise::none_stuck: return "none_stays_pending";
    case Promise::none_taken: return "none_is_claimed_too_early";
    case Promise::all_at_work: return "no_worker_ends";
    case Promise::none_overtaken: return "none_is_overtaken";
    case Promise::none_deaf: return "no_worker_goes_deaf";
    case Promise::none_late: return "none_is_late";
    case Promise::none_half_done: return "none_is_half_done";
    case Promise::none_different: return "data_is_as_in_the_baseline";
    case Promise::checks_hold: return "checks_hold";
    }
    return "";
}

/// The last event that concerns the violation's message. For a repeated, overtaken or late message,
/// only effects and data comparisons count. If the violation has no message, the last event in
/// which a worker exited or stopped consuming.
const Event* last_about(const Record& record, const Breach& breach) {
    const Event* last = nullptr;
    for (const Event& event : record.events) {
        const Event::Kind about_worker =
            breach.promise == Promise::none_deaf ? Event::Kind::deaf : Event::Kind::ended;
        const bool is_about =
            breach.message == 0 ? event.kind == about_worker : event.message == breach.message;
        const bool is_about_effects = breach.promise == Promise::none_twice ||
                                      breach.promise == Promise::none_overtaken ||
                                      breach.promise == Promise::none_late;
        const bool counts = !is_about_effects || event.kind == Event::Kind::took_effect ||
                            event.kind == Event::Kind::compared;
        if (is_about && counts) last = &event;
    }
    return last;
}

/// Builds the steps of a trace from the events and the output of a record, in order of time.
class WorkerSteps {
public:
    WorkerSteps(const tester::Finding& finding, const std::vector<std::string>& shown_keys,
                Trace& trace)
        : record_(finding.record), labels_(finding.labels), shown_keys_(shown_keys), trace_(trace) {
        const Record& record = finding.record;
        auto line = record.output.begin();
        for (const Event& event : record.events) {
            for (; line != record.output.end() && line->at <= event.at; ++line) add_output(*line);
            add_event(event);
        }
        for (; line != record.output.end(); ++line) add_output(*line);
    }

    sim::StepNumber number_of(const Event& event) const {
        return numbers_.at(static_cast<std::size_t>(&event - record_.events.data()));
    }
    std::string key_of(std::uint32_t message) const {
        return message == 0 ? "" : shown_keys_.at(message - 1);
    }

private:
    TraceStep& add(std::chrono::microseconds at, std::string_view kind, const std::string& actor) {
        TraceStep& step = trace_.steps.emplace_back();
        step.number = static_cast<sim::StepNumber>(trace_.steps.size());
        step.at_us = at.count();
        step.kind = kind;
        step.actor = actor;
        step.is_shown = true;
        // The broker's clock stands still or jumps, so record its offset at every step.
        trace_.broker_clock.push_back(
            {.from = step.number, .ahead_us = (broker_time_ - at).count(), .node = record_.broker});
        return step;
    }

    void add_output(const tester::OutputLine& line) {
        TraceStep& step = add(line.at, "Printed", line.who);
        step.what = "prints";
        step.how = shown(line.text);
    }

    void add_event(const Event& event) {
        const TraceWords words = words_of(event);
        const bool is_of_server = is_outage(event) || event.kind == Event::Kind::server_back;
        broker_time_ = event.broker_time;
        TraceStep& step = add(event.at, words.kind, is_of_server ? event.server : event.who);
        numbers_.push_back(step.number);
        step.mark = words.mark;
        step.meaning = words.meaning;
        step.what = labels_.of(event);
        step.about = key_of(event.message);
        step.subject = step.about.empty() ? step.actor : step.about;
        step.how = shown(event.request);
        if (!event.reply.empty()) step.how += fmt::format(" => {}", shown(event.reply));
        if (event.deliveries > 0)
            step.delivery = {.entry = {},
                             .consumer = event.who,
                             .from = event.kind == Event::Kind::claimed ? event.from : "",
                             .count = event.deliveries,
                             .idle_ms = 0};
        if (record_.application) step.meaning.clear();
        if (is_request_command(event))
            add_request(event, step);
        else if (event.kind == Event::Kind::published)
            step.node = record_.broker;
        else if (event.fault)
            add_fault(event, step);
        else if (!is_of_server)
            step.node = event.server;
        step.served = true;
        if (event.tables) add_tables(*event.tables, step);
        if (event.kind != Event::Kind::compared) return;
        std::vector<model::Table> tables = row_tables(record_.application.value());
        std::ranges::move(race_tables(record_, labels_), std::back_inserter(tables));
        add_tables(std::move(tables), step, true);
    }

    /// Turns the start of a request into a step. An HTTP request is drawn as going to the service
    /// that takes the next step.
    void add_request(const Event& event, TraceStep& step) const {
        if (event.kind != Event::Kind::published) return;
        step.kind = "Requested";
        const auto next = std::ranges::find_if(record_.events, [&](const Event& each) {
            return &each > &event && each.connection != 0;
        });
        if (next != record_.events.end() && record_.application.value().http_status != 0)
            step.node = next->who;
    }

    void add_fault(const Event& event, TraceStep& step) {
        step.what = event.fault->name;
        for (const TraceFault& fault : trace_.faults)
            if (step.fault == 0 && fault.text.starts_with(event.what + " ") &&
                std::ranges::count(trace_.steps, fault.number, &TraceStep::fault) == 0)
                step.fault = fault.number;
        if (event.kind != Event::Kind::cut) return;
        step.peer = event.server;
        if (event.fault == tester::Fault::answer_lost) std::swap(step.actor, step.peer);
    }

    void add_tables(std::vector<model::Table> tables, TraceStep& step, bool keeps_others = false) {
        for (model::Table& table : tables) {
            table.title = shown(table.title);
            for (auto& row : table.rows)
                for (std::string& cell : row) cell = shown(cell);
        }
        for (const model::Table& table : tables_)
            if (keeps_others && std::ranges::count(tables, table.title, &model::Table::title) == 0)
                tables.push_back(table);
        step.tables = table_changes(tables_, tables);
        tables_ = std::move(tables);
    }

    /// Prepares a text for display: replaces real message keys with the shown ones, and escapes
    /// binary data.
    std::string shown(std::string_view text) const {
        const auto is_digit = [&](std::size_t at) {
            return at < text.size() && std::isdigit(static_cast<unsigned char>(text[at])) != 0;
        };
        std::string result;
        for (std::size_t at = 0; at < text.size();) {
            const auto starts_here = [&](const std::string& key) {
                return !key.empty() && text.substr(at).starts_with(key) &&
                       !is_digit(at + key.size()) && !(at > 0 && is_digit(at) && is_digit(at - 1));
            };
            const auto key = std::ranges::find_if(record_.keys, starts_here);
            if (key == record_.keys.end()) {
                result += text[at++];
            } else {
                result += shown_keys_.at(static_cast<std::size_t>(key - record_.keys.begin()));
                at += key->size();
            }
        }
        return scenarios::printable(result);
    }

    const Record& record_;
    const tester::StepLabels& labels_;
    const std::vector<std::string>& shown_keys_;
    Trace& trace_;
    /// The trace's step number for each event of the record.
    std::vector<sim::StepNumber> numbers_;
    std::vector<model::Table> tables_;
    std::chrono::microseconds broker_time_{0};
};

/// The text of an event that says how a table differs.
std::string with_real_values(const Event& event, const Record& record) {
    for (const tester::TableDifference& each : record.application.value().differences)
        if (difference_text(each) == event.what) return table_text(each);
    return event.what;
}

/// For a race: whose step each event is, as far as that is known.
std::map<const Event*, std::string> sides_in(const Record& record) {
    using Side = tester::OverlapEvent::Side;
    std::map<const Event*, std::string> sides;
    for (const tester::OverlapEvent& each : tester::overlap_events(record))
        if (each.side != Side::unknown)
            sides[each.event] = each.side == Side::held ? "held" : "other";
    if (!sides.empty())
        for (const Event& event : record.events)
            if (event.who == tester::rival_name) sides[&event] = "other";
    return sides;
}

TracePromise broken_promise(const tester::Finding& finding, const FindingReport& words,
                            const WorkerSteps& steps) {
    const Record& record = finding.record;
    const Breach& breach = finding.breach;
    TracePromise promise;
    promise.name = name_of(breach.promise);
    promise.sentence = sentence_of(breach.promise);
    promise.expected = "holds";
    promise.verdict = "violated";
    promise.is_accused = true;
    promise.subject = steps.key_of(breach.message);
    promise.evidence = evidence_of(breach.promise);
    promise.advice = words.advice;
    promise.title = fmt::format("{}: {}", info_of(breach.promise).breach, heading_text(words));
    if (!words.title.empty()) promise.damage.push_back(damage_text(words));
    if (!words.horizon_warning.empty())
        promise.damage.push_back(
            "This is " + words.horizon_warning.substr(0, words.horizon_warning.rfind(':')) + ".");
    constexpr std::size_t most_rows = 3;
    for (const std::string& row : words.short_rows | std::views::take(most_rows))
        promise.damage.push_back(row);
    if (record.application) {
        promise.subject.clear();
        promise.evidence = words.damage;
    }
    const std::set<const Event*> start_up =
        record.application ? start_up_steps(record) : std::set<const Event*>();
    const Event* const last = last_about(record, breach);
    if (!last) return promise;
    promise.step = steps.number_of(*last);
    promise.at_us = last->at.count();
    std::vector<const Event*> events;
    for (const Event& event : record.events) {
        const bool overtakes =
            breach.promise == Promise::none_overtaken && event.kind == Event::Kind::took_effect;
        const bool matters = event.message == breach.message || event.message == 0 || event.fault ||
                             overtakes || breach.promise == Promise::none_deaf;
        if (matters && &event <= last && !start_up.contains(&event)) events.push_back(&event);
    }
    std::map<const Event*, std::string> sides = sides_in(record);
    for (const Event* const event : key_steps(finding, events)) {
        Event labelled = *event;
        labelled.what = with_key_named(event->kind == Event::Kind::compared
                                           ? "So " + with_real_values(*event, record)
                                           : finding.labels.of(*event),
                                       record);
        if (const std::string place = missing_place(record, event->message);
            event->kind == Event::Kind::took_effect && !place.empty())
            labelled.what += ", but never in " + place;
        promise.why.push_back({.step = steps.number_of(*event),
                               .at_us = event->at.count(),
                               .text = record.application
                                           ? told_of_application(labelled)
                                           : told(labelled, steps.key_of(event->message)),
                               .side = sides[event]});
    }
    return promise;
}

/// Says what a fault's step belongs to: `of o-1`, `at start-up` or `workers`.
std::string whose(const tester::Step& step, const std::vector<std::string>& keys) {
    if (step.message > 0) return "of " + keys.at(step.message - 1);
    return is_request(step) ? "at start-up" : "workers";
}

std::vector<TraceNode> nodes_of(const Record& record) {
    const bool has_request = std::ranges::count(record.events, "request", &Event::who) > 0;
    std::vector<TraceNode> nodes = {{has_request ? "request" : "producer", "gateway"}};
    if (record.uses_broker) nodes.push_back({record.broker, "broker"});
    const auto add = [&](const std::string& name, const char* role) {
        if (!name.empty() && std::ranges::count(nodes, name, &TraceNode::name) == 0)
            nodes.push_back({name, role});
    };
    if (std::ranges::count(record.events, tester::rival_name, &Event::who) > 0)
        add(std::string(tester::rival_name), "gateway");
    for (const auto& log : record.logs) add(log->worker(), "worker");
    for (const Event& event : record.events) {
        add(event.who, "worker");
        add(event.server, "service");
    }
    return nodes;
}

std::vector<TraceRun> runs_of(const Record& record, const std::vector<std::string>& keys) {
    std::vector<TraceRun> runs;
    for (std::uint32_t i = 1; i <= record.keys.size(); ++i) {
        if (record.unpublished.contains(i)) continue;
        TraceRun run;
        run.run = keys.at(i - 1);
        const auto effects = record.effects.find(i);
        run.counts["effects"] = effects == record.effects.end() ? 0 : effects->second;
        run.counts["deliveries"] = 0;
        for (const Event& event : record.events)
            if (event.message == i &&
                (event.kind == Event::Kind::delivered || event.kind == Event::Kind::claimed))
                ++run.counts["deliveries"];
        run.status = std::ranges::count(record.left, i) > 0 ? "pending"
                     : run.counts["effects"] == 0           ? "without an effect"
                     : missing_place(record, i).empty()     ? "done"
                                                            : "done only in part";
        if (record.application && !record.application->differences.empty()) {
            run.counts.erase("effects");
            run.status = "differs from the baseline";
        }
        run.accepted = true;
        runs.push_back(std::move(run));
    }
    return runs;
}

}  // namespace

Trace worker_trace(const tester::Finding& finding, const WorkerTrial& trial) {
    const Record& record = finding.record;
    Trace trace;
    trace.is_real = true;
    trace.story = trial.command;
    FindingReport words = in_words(finding);
    if (!record.application && finding.breach.message > 0)
        words.key = trial.shown_keys.at(finding.breach.message - 1);
    words.other_keys = trial.other_keys;
    trace.sentence = record.application
                         ? fmt::format("This happens when {}.", words.when)
                         : fmt::format("Real workers on {}: {}.", trial.broker, sentence(finding));
    if (!finding.plan.fault && record.application)
        trace.sentence = "This happens without any fault.";
    for (const std::string& line : source_lines(words)) trace.complaints.push_back(line);
    if (!finding.is_confirmed())
        trace.sentence += finding.tries == 0
                              ? " This trial was not repeated."
                              : " The violation did not occur again with fresh processes.";
    if (record.keys != trial.shown_keys && !record.application)
        trace.sentence +=
            fmt::format(" This page numbers the messages from 1: {} is {} in the logs.",
                        trial.shown_keys.front(), record.keys.front());
    trace.build = scenarios::build_info().version;
    trace.outcome = "wrong";
    trace.ending = record.ending == Record::Ending::settled ? "settled" : "unfinished";
    trace.nodes = nodes_of(record);
    trace.runs = runs_of(record, trial.shown_keys);
    trace.commands = {trial.replay};
    trace.rows_left_out = record.items_left_out;
    for (const tester::PlannedFault& each : faults_of(finding.plan))
        trace.faults.push_back(
            {.number = static_cast<std::uint32_t>(trace.faults.size()) + 1,
             .text = fmt::format("{}: {} {}", each.injected().name, each.at.command,
                                 whose(each.at, trial.shown_keys)),
             .fired = true,
             .need = {},
             .command = {}});
    const WorkerSteps steps(finding, trial.shown_keys, trace);
    trace.promises.push_back(broken_promise(finding, words, steps));
    trace.step_count = static_cast<std::uint32_t>(trace.steps.size());
    trace.end_us = trace.steps.empty() ? 0 : trace.steps.back().at_us;
    return trace;
}

}  // namespace redeliver::reports
