#include "reports/processes/worker_trace.h"

#include <algorithm>

#include <fmt/format.h>

#include "reports/processes/summary.h"
#include "scenarios/build_info.h"

namespace redeliver::reports {
namespace {

using processes::Breach;
using processes::Event;
using processes::Promise;
using processes::Record;

/// How a kind of event is called in traces, and its sign there.
struct TraceWords {
    std::string_view kind;
    std::string_view mark;
};

TraceWords words_of(Event::Kind kind) {
    using Kind = Event::Kind;
    switch (kind) {
    case Kind::published: return {"Added", ""};
    case Kind::delivered: return {"Delivered", ""};
    case Kind::claimed: return {"Claimed", "claim"};
    case Kind::acknowledged: return {"Acknowledged", ""};
    case Kind::asked: return {"Sent", ""};
    case Kind::took_effect: return {"WorkFinished", "stored"};
    case Kind::crashed:
    case Kind::ended: return {"Crashed", "crash"};
    case Kind::paused: return {"Paused", "pause"};
    case Kind::resumed: return {"Resumed", "resume"};
    case Kind::cut: return {"ConnectionReset", "lost"};
    case Kind::started: return {"Restarted", "restart"};
    case Kind::time_passed: return {"ClockStepped", ""};
    case Kind::other_fault: return {"Disturbed", "partition"};
    case Kind::server_back: return {"Healed", "resume"};
    case Kind::stopped: return {"Stopped", ""};
    case Kind::deaf: return {"Deaf", "pause"};
    }
    return {};
}

/// One thing after the other, as a sentence.
std::string told(const Event& event, const std::string& key) {
    using Kind = Event::Kind;
    switch (event.kind) {
    case Kind::published: return fmt::format("{} is published.", key);
    case Kind::delivered:
        if (event.deliveries == 0)
            return fmt::format("{} gets {} by {}.", event.who, key, event.what);
        return fmt::format("{} gets {}: delivery {}.", event.who, key, event.deliveries);
    case Kind::claimed:
        return fmt::format("{} claims {}{}: delivery {}.", event.who, key,
                           event.from.empty() ? "" : " from " + event.from, event.deliveries);
    case Kind::acknowledged: return fmt::format("{} acknowledges {}.", event.who, key);
    case Kind::asked: return fmt::format("{} sends {} for {}.", event.who, event.what, key);
    case Kind::took_effect: return fmt::format("{} {}.", key, event.what);
    case Kind::crashed:
    case Kind::paused:
    case Kind::cut:
    case Kind::other_fault:
        return fmt::format("A fault fires{} ({}).", event.who.empty() ? "" : " for " + event.who,
                           event.what);
    case Kind::stopped:
    case Kind::deaf:
    case Kind::resumed:
    case Kind::ended:
    case Kind::started: return fmt::format("{} {}.", event.who, event.what);
    case Kind::server_back:
    case Kind::time_passed: return event.what + ".";
    }
    return event.what;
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
    }
    return "";
}

/// The last thing that befell the message, or any worker where it is about none.
const Event* last_about(const Record& record, const Breach& breach) {
    const Event* last = nullptr;
    for (const Event& event : record.events) {
        const Event::Kind about_worker =
            breach.promise == Promise::none_deaf ? Event::Kind::deaf : Event::Kind::ended;
        const bool is_about =
            breach.message == 0 ? event.kind == about_worker : event.message == breach.message;
        const bool is_about_effects =
            breach.promise == Promise::none_twice || breach.promise == Promise::none_overtaken;
        const bool counts = !is_about_effects || event.kind == Event::Kind::took_effect;
        if (is_about && counts) last = &event;
    }
    return last;
}

sim::StepNumber number_of(const Record& record, const Event& event) {
    return static_cast<sim::StepNumber>(&event - record.events.data()) + 1;
}

TracePromise broken_promise(const processes::Finding& finding) {
    const Record& record = finding.record;
    const Breach& breach = finding.breach;
    TracePromise promise;
    promise.name = name_of(breach.promise);
    promise.sentence = sentence_of(breach.promise);
    promise.expected = "holds";
    promise.verdict = "violated";
    promise.is_accused = true;
    promise.subject = breach.message == 0 ? "" : record.keys.at(breach.message - 1);
    promise.evidence = evidence_of(breach.promise);
    const Event* const last = last_about(record, breach);
    if (!last) return promise;
    promise.step = number_of(record, *last);
    promise.at_us = last->at.count();
    for (const Event& event : record.events) {
        const bool overtakes =
            breach.promise == Promise::none_overtaken && event.kind == Event::Kind::took_effect;
        const bool matters = event.message == breach.message || event.message == 0 || overtakes ||
                             breach.promise == Promise::none_deaf;
        if (!matters || &event > last) continue;
        const std::string key = event.message == 0 ? "" : record.keys.at(event.message - 1);
        promise.why.push_back({.step = number_of(record, event),
                               .at_us = event.at.count(),
                               .text = told(event, key)});
    }
    return promise;
}

TraceStep trace_step(const Record& record, const Event& event) {
    const TraceWords words = words_of(event.kind);
    TraceStep step;
    step.number = number_of(record, event);
    step.at_us = event.at.count();
    step.kind = words.kind;
    step.actor = event.who;
    step.mark = words.mark;
    step.what = event.what;
    if (event.message > 0) step.about = record.keys.at(event.message - 1);
    step.subject = event.message > 0 ? step.about : event.who;
    if (event.deliveries > 0) step.how = fmt::format("delivery {}", event.deliveries);
    if (event.kind == Event::Kind::took_effect) step.how = "succeeded";
    if (event.deliveries > 0)
        step.delivery = {.entry = {},
                         .consumer = event.who,
                         .from = event.from,
                         .count = event.deliveries,
                         .idle_ms = 0};
    step.is_shown = true;
    return step;
}

/// `of o-1`
std::string whose(const processes::Step& step, const Record& record) {
    if (step.message > 0) return "of " + record.keys.at(step.message - 1);
    return is_request(step) ? "at the start" : "workers";
}

std::vector<TraceNode> nodes_of(const Record& record) {
    std::vector<TraceNode> nodes = {{"producer", "gateway"}, {"broker", "broker"}};
    for (const Event& event : record.events)
        if (!event.who.empty() && std::ranges::count(nodes, event.who, &TraceNode::name) == 0)
            nodes.push_back({event.who, "worker"});
    return nodes;
}

std::vector<TraceRun> runs_of(const Record& record) {
    std::vector<TraceRun> runs;
    for (std::uint32_t i = 1; i <= record.keys.size(); ++i) {
        if (record.unpublished.contains(i)) continue;
        TraceRun run;
        run.run = record.keys[i - 1];
        const auto effects = record.effects.find(i);
        run.counts["effects"] = effects == record.effects.end() ? 0 : effects->second;
        run.counts["deliveries"] = 0;
        for (const Event& event : record.events)
            if (event.message == i &&
                (event.kind == Event::Kind::delivered || event.kind == Event::Kind::claimed))
                ++run.counts["deliveries"];
        run.status = std::ranges::count(record.left, i) > 0 ? "pending" : "done";
        run.accepted = true;
        runs.push_back(std::move(run));
    }
    return runs;
}

}  // namespace

Trace worker_trace(const processes::Finding& finding, const std::string& broker,
                   const std::string& command, const std::string& replay) {
    const Record& record = finding.record;
    Trace trace;
    trace.story = command;
    trace.sentence = fmt::format("Real workers on {}: {}.", broker, sentence(finding));
    trace.build = scenarios::build_info().version;
    trace.outcome = "wrong";
    trace.ending = record.ending == Record::Ending::settled ? "settled" : "unfinished";
    trace.nodes = nodes_of(record);
    trace.promises.push_back(broken_promise(finding));
    trace.runs = runs_of(record);
    trace.commands = {replay};
    for (const auto& [at, fault, former_names] : faults_of(finding.plan))
        trace.faults.push_back({.number = static_cast<std::uint32_t>(trace.faults.size()) + 1,
                                .text = fmt::format("{}: the {} {}", info_of(fault).name,
                                                    at.command, whose(at, record)),
                                .fired = true,
                                .need = "needed",
                                .command = {}});
    for (const Event& event : record.events) trace.steps.push_back(trace_step(record, event));
    trace.step_count = static_cast<std::uint32_t>(trace.steps.size());
    trace.end_us = record.events.empty() ? 0 : record.events.back().at.count();
    derive_version_4(trace);
    return trace;
}

}  // namespace redeliver::reports
