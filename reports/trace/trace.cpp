#include "reports/trace/trace_of.h"

#include <fmt/format.h>

#include <algorithm>

#include "explore/trial/knobs.h"
#include "model/actor_steps.h"
#include "reports/steps/describe.h"
#include "reports/steps/faults.h"
#include "reports/steps/handler_lines.h"
#include "reports/steps/script_lines.h"
#include "reports/text/words.h"
#include "reports/trace/table_changes.h"
#include "reports/trial/document_words.h"
#include "reports/trial/sentences.h"
#include "scenarios/build_info.h"
#include "scenarios/format/codec.h"
#include "scenarios/story/node_names.h"
#include "sim/happenings.h"

namespace redeliver::reports {

namespace {

using scenarios::Recording;
using sim::Step;

std::string_view word(Mark mark) {
    switch (mark) {
    case Mark::none: return "";
    case Mark::crash: return "crash";
    case Mark::restart: return "restart";
    case Mark::pause: return "pause";
    case Mark::resume: return "resume";
    case Mark::lost: return "lost";
    case Mark::partition: return "partition";
    case Mark::heal: return "heal";
    case Mark::claim: return "claim";
    case Mark::stored: return "stored";
    case Mark::absorbed: return "absorbed";
    case Mark::forgot: return "forgot";
    case Mark::set_aside: return "set_aside";
    case Mark::broken: return "broken";
    }
    return "";
}

std::string_view word(model::Meaning meaning) {
    switch (meaning) {
    case model::Meaning::none:
    case model::Meaning::accepted: return "";
    case model::Meaning::published: return "published";
    case model::Meaning::delivered: return "delivered";
    case model::Meaning::settled: return "settled";
    case model::Meaning::dead_lettered: return "dead_lettered";
    case model::Meaning::dropped: return "dropped";
    }
    return "";
}

// ------------------------------------------------------------------ steps

std::string peer_of(const Recording& recording, const Step& step) {
    const auto text = [&](sim::NodeId node) { return std::string(recording.text(node)); };
    if (const auto* const sent = step.as<sim::Sent>()) return text(sent->server);
    if (const auto* const replied = step.as<sim::Replied>()) return text(replied->client);
    if (const auto* const arrived = step.as<sim::Arrived>()) return text(arrived->server);
    if (const auto* const lost = step.as<sim::Lost>()) return text(lost->server);
    if (const auto* const refused = step.as<sim::Refused>()) return text(refused->server);
    if (const auto* const dropped = step.as<sim::Dropped>()) return text(dropped->receiver);
    if (const auto* const reset = step.as<sim::ConnectionReset>()) return text(reset->server);
    if (const auto* const cut = step.as<sim::Partitioned>()) return text(cut->to);
    if (const auto* const healed = step.as<sim::PartitionHealed>()) return text(healed->to);
    if (const auto* const nobody = step.as<sim::AnsweredNobody>()) return text(nobody->client);
    return {};
}

std::optional<TraceDelivery> delivery_of(const Recording& recording, const Step& step) {
    const auto delivery = info_of(recording, step).delivery;
    if (delivery == nullptr) return {};
    model::Delivery found = delivery({recording, step});
    return TraceDelivery{std::move(found.id), std::move(found.consumer), std::move(found.from),
                         found.count, found.idle_ms};
}

/// Empty if the step happens at its actor.
std::string node_of(const Recording& recording, const Step& step) {
    const auto where = info_of(recording, step).node;
    const sim::NodeId node = where == nullptr ? sim::NodeId::none : where({recording, step});
    return node == sim::NodeId::none || node == step.actor ? "" : std::string(recording.text(node));
}

std::uint32_t execution_of(const Step& step) {
    if (const auto* const started = step.as<model::WorkStarted>()) return started->execution;
    if (const auto* const finished = step.as<model::WorkFinished>()) return finished->execution;
    return 0;
}

// ------------------------------------------------------------------ tables

std::uint64_t rows_in(const std::vector<model::Table>& tables) {
    std::uint64_t rows = 0;
    for (const model::Table& table : tables) rows += table.rows.size();
    return rows;
}

/// Beyond so many rows a trace would take minutes to make, and nobody reads such tables.
constexpr std::uint64_t most_rows = 20'000;

void add_tables(const explore::States& states, Trace& trace) {
    std::optional<std::vector<model::Table>> before;
    const sim::StepNumber first = trace.steps.front().number;
    const auto visit = [&](const scenarios::StateSnapshot& state) {
        const std::vector<model::Table>& after = state.tables;
        trace.rows_left_out = rows_in(after);
        if (trace.rows_left_out > most_rows) return false;
        if (!before) {
            trace.tables = table_changes({}, after);
        } else {
            TraceStep& step = trace.steps.at(std::max(state.after, first) - first);
            step.served = true;
            step.tables = table_changes(*before, after);
            if (step.tables.empty()) return true;
        }
        before = after;
        return true;
    };
    states(first, trace.steps.back().number, visit);
    if (trace.rows_left_out <= most_rows) return void(trace.rows_left_out = 0);
    trace.tables.clear();
    for (TraceStep& step : trace.steps) step.tables.clear();
}

/// The first breach, of a promise of which the story speaks if there is one; else the first fault.
sim::StepNumber middle_of(const Recording& recording, const Trace& trace) {
    if (const TracePromise* const broken = trace.first_broken()) return broken->step;
    sim::StepNumber first = sim::no_step;
    for (const TracePromise& promise : trace.promises)
        if (promise.is_broken() && (first == sim::no_step || promise.step < first))
            first = promise.step;
    if (first != sim::no_step) return first;
    const auto fault = std::ranges::find_if(
        recording.steps, [](const Step& step) { return step.as<sim::FaultFired>() != nullptr; });
    return fault == recording.steps.end() ? sim::no_step : fault->number;
}

/// Adds the steps that the window lets in.
void add_steps(const Recording& recording, const TraceWindow& window, Trace& trace) {
    const auto& steps = recording.steps;
    trace.step_count = static_cast<std::uint32_t>(steps.size());
    std::size_t first = 0;
    const std::size_t count = std::min<std::size_t>(steps.size(), window.most);
    if (count < steps.size()) {
        const sim::StepNumber middle =
            window.around == sim::no_step ? middle_of(recording, trace) : window.around;
        // What led to it is asked for more often than what came of it.
        const std::size_t before = count / 4 * 3;
        first = std::min(middle > before ? middle - before : 0, steps.size() - count);
    }
    trace.steps.reserve(count);
    for (std::size_t i = first; i < first + count; ++i)
        trace.steps.push_back(trace_step(recording, steps[i]));
}

/// Appends how the clock of a node goes, from what was done to it.
void add_clock(const Recording& recording, sim::NodeId node, std::vector<TraceClock>& clock) {
    const auto drifted = [](std::int64_t at, std::int64_t ppm) {
        const std::int64_t scaled = at * ppm;
        return scaled >= 0 ? scaled / 1'000'000 : -((999'999 - scaled) / 1'000'000);
    };
    clock.push_back({.node = std::string(recording.text(node))});
    for (const Step& step : recording.steps) {
        if (step.actor != node) continue;
        TraceClock next = clock.back();
        next.from = step.number;
        const std::int64_t at = microseconds(step.at);
        if (const auto* const stepped = step.as<sim::ClockStepped>()) {
            next.ahead_us += stepped->by;
        } else if (const auto* const disturbed = step.as<sim::Disturbed>()) {
            using What = sim::Disturbed::What;
            if (disturbed->what == What::clock_drift) {
                next.gains_ppm = disturbed->amount;
            } else if (disturbed->what == What::drift_over) {
                next.gains_ppm = 0;
            } else {
                continue;
            }
            // It goes on from where it is.
            next.ahead_us += drifted(at, clock.back().gains_ppm) - drifted(at, next.gains_ppm);
        } else {
            continue;
        }
        clock.push_back(next);
    }
}

/// Those of all broker nodes.

std::vector<TraceClock> clocks_of(const Recording& recording) {
    std::vector<TraceClock> clocks;
    for (std::uint16_t node = 0; node < recording.nodes.size(); ++node)
        if (recording.roles[node] == scenarios::Role::broker)
            add_clock(recording, sim::NodeId{node}, clocks);
    if (clocks.empty()) clocks.emplace_back();
    return clocks;
}

// ------------------------------------------------------------------ what came of it

TracePromise promise_of(const Trial& trial, const scenarios::PromiseVerdict& each,
                        const std::optional<WhyBroken>& why) {
    const Recording& recording = *trial.result.recording;
    const properties::Verdict& verdict = each.verdict;
    TracePromise promise{
        .name = std::string(each.name),
        .sentence = std::string(scenarios::sentence_of(trial.scenario, each.name)),
        .expected = std::string(document_word(explore::expected_of(trial.scenario, each.name))),
        .verdict = std::string(properties::text(verdict.holds)),
        .is_accused = false,
        .excused = verdict.excused,
        .subject = "",
        .evidence = "",
        .why = {}};
    for (const explore::Objection& objection : objections(trial.scenario, trial.result))
        promise.is_accused = promise.is_accused || objection.name == each.name;
    if (verdict.holds != properties::Holds::violated) return promise;
    promise.is_cost = explore::is_a_cost(trial.scenario, each.name);
    promise.step = verdict.step;
    promise.at_us = microseconds(verdict.at);
    promise.subject = recording.text(verdict.subject);
    promise.evidence = verdict.evidence;
    const bool is_explained = why && why->promise == each.name;
    const explore::Explanation nothing;
    for (const Sentence& sentence :
         sentences(trial, each, is_explained ? why->explanation : nothing))
        promise.why.push_back({sentence.step, microseconds(sentence.at), sentence.text});
    return promise;
}

/// A story with nothing left to draw but what a trial draws on its way.
std::string test_of(const Trial& trial, const TracePromise& broken) {
    constexpr std::size_t most_messages = 200;
    if (trial.plan.messages.size() > most_messages) return {};
    scenarios::Scenario story = trial.scenario;
    story.story = fmt::format("{} {}.", broken.subject, broken.evidence);
    story.workload = {.runs = 0,
                      .sessions = story.workload.sessions,
                      .span = story.workload.span,
                      .messages = trial.plan.messages};
    story.faults.random.clear();
    story.faults.pinned = trial.plan.faults;
    story.schedule = trial.plan.schedule;
    story.expect.holds = {broken.name};
    story.expect.breaks.clear();
    story.expect.reaches.clear();
    story.expect.totals.clear();
    story.repaired_by.reset();
    story.seeds = 1;
    return fmt::format("// redeliver run FILE --from {}\n", trial.seed) + write_scenario(story);
}

std::string_view word(scenarios::Role role) {
    using scenarios::Role;
    switch (role) {
    case Role::broker: return "broker";
    case Role::database: return "database";
    case Role::gateway: return "gateway";
    case Role::worker: return "worker";
    case Role::user: return "user";
    case Role::republisher: return "republisher";
    case Role::pruner: return "pruner";
    case Role::relay: return "relay";
    case Role::actor: return "actor";
    case Role::service: return "service";
    case Role::nobody: return "nobody";
    }
    return "";
}

/// Adds what the steps refer to: the nodes, the faults, the code and the messages.
void add_subjects(const Trial& trial, Trace& trace) {
    const Recording& recording = *trial.result.recording;
    const scenarios::SystemKind& system = system_of(trial.scenario);
    trace.end_us = microseconds(trial.result.end);
    trace.idle_us = system.thresholds(trial.scenario).idle.count();
    trace.broker_clock = clocks_of(recording);
    for (std::size_t node = 0; node < recording.nodes.size(); ++node)
        trace.nodes.push_back({recording.nodes[node], std::string(word(recording.roles[node]))});
    for (std::uint32_t fault = 0; fault < trial.plan.faults.size(); ++fault)
        trace.faults.push_back({.number = fault + 1,
                                .text = fault_text(trial.plan.faults[fault]),
                                .fired = std::ranges::count(trial.result.inert_faults, fault) == 0,
                                .need = "",
                                .command = ""});
    trace.handler_lines.assign(recording.handler_lines.begin(), recording.handler_lines.end());
    for (std::uint32_t fault = 0; fault < trial.plan.faults.size(); ++fault)
        if (const auto place = place_of(recording, trial.plan.faults[fault], fault))
            trace.faults[fault].place = {place->line->path, std::string(place->side), place->fired,
                                         place->label};
    for (const auto& total : trial.result.totals)
        trace.totals[std::string(total.name)] = total.value;
    // A pipeline's own totals do not have these. A zero could mislead: they leave out counters.
    if (!system.outline().handler_steps.empty())
        for (const auto& [name, count] :
             {std::pair{"messages_lost", trial.result.outcomes.lost},
              {"messages_done_twice", trial.result.outcomes.answered_twice}})
            if (count > 0) trace.totals[name] = count;
    for (scenarios::MessageLife& life : system.lives(recording))
        trace.runs.push_back({std::move(life.name), std::move(life.first_name), life.key,
                              std::move(life.content), std::move(life.status),
                              std::move(life.reason), life.accepted, life.told, life.forgotten,
                              std::move(life.counts)});
}

}  // namespace

TraceStep trace_step(const Recording& recording, const Step& step) {
    Line line = describe(recording, step);
    const auto* const fired = step.as<sim::FaultFired>();
    const model::HandlerLine* const handler_line = line_of(recording, step);
    const auto remark = recording.remarks.find(step.number);
    return {.number = step.number,
            .at_us = microseconds(step.at),
            .kind = std::string(info_of(recording, step).name),
            .actor = step.actor == sim::NodeId::none ? "" : std::string(recording.text(step.actor)),
            .incarnation = step.incarnation,
            .subject = recording.text(step.subject),
            .cause = step.cause,
            .previous = step.previous,
            .mark = std::string(word(line.mark)),
            .what = std::move(line.what),
            .about = std::move(line.about),
            .how = std::move(line.detail),
            .peer = peer_of(recording, step),
            .fault = fired == nullptr ? 0 : fired->fault + 1,
            .execution = execution_of(step),
            .is_shown = is_shown(recording, step),
            .delivery = delivery_of(recording, step),
            .tables = {},
            .node = node_of(recording, step),
            .meaning = std::string(word(info_of(recording, step).meaning)),
            .line = handler_line == nullptr ? "" : handler_line->path,
            .finding = remark == recording.remarks.end() ? "" : remark->second.finding,
            .script_line = script_line_of(recording, step.number)};
}

void use_story_words(Trace& trace) {
    std::map<std::string_view, const model::HandlerLine*> lines;
    for (const model::HandlerLine& line : trace.handler_lines) lines[line.path] = &line;
    const auto reword = [&](TraceStep& step) {
        const model::HandlerLine* const line = lines[step.line];
        if (line == nullptr) return;
        if (step.meaning == "delivered") step.what = "receives";
        if (step.what == line->request) step.what = line->words;
        step.how = in_story_words(step.how, line);
    };
    std::ranges::for_each(trace.steps, reword);
    // A neighbour that changes the design may have other steps at the same paths.
    for (TraceNeighbour& neighbour : trace.neighbours)
        if (neighbour.path.empty()) std::ranges::for_each(neighbour.shown, reword);
    for (TraceFault& fault : trace.faults)
        if (fault.place) fault.text = in_story_words(fault.text, lines[fault.place->line]);
}

std::string Trace::extent() const {
    if (steps.size() == step_count) return counted(step_count, "step");
    if (steps.empty()) return fmt::format("none of {}", counted(step_count, "step"));
    return fmt::format("steps {}–{} of {}", grouped(steps.front().number),
                       grouped(steps.back().number), grouped(step_count));
}

const TracePromise* Trace::first_broken() const {
    const TracePromise* first = nullptr;
    for (const TracePromise& promise : promises) {
        if (!promise.is_broken() || promise.expected == "nothing") continue;
        const auto rank = [&](const TracePromise& each) {
            const bool is_explained = explanation && explanation->promise == each.name;
            return std::pair(is_explained ? 0 : each.expected == "holds" ? 1 : 2, each.step);
        };
        if (first == nullptr || rank(promise) < rank(*first)) first = &promise;
    }
    return first;
}

Trace trace_of_steps(const Trial& trial, const explore::States& states) {
    Trace trace;
    add_subjects(trial, trace);
    for (const auto& each : trial.result.verdicts) trace.promises.emplace_back().name = each.name;
    add_steps(*trial.result.recording, {}, trace);
    add_tables(states, trace);
    return trace;
}

Trace trace_of(const Trial& trial, const explore::States& states,
               const std::optional<WhyBroken>& why, const TraceWindow& window) {
    const Recording& recording = *trial.result.recording;
    const scenarios::SystemKind& system = system_of(trial.scenario);
    const scenarios::BuildInfo& build = scenarios::build_info();
    const Judgement judgement = judge(trial);
    Trace trace;
    trace.story = trial.scenario.name;
    trace.sentence = trial.scenario.story;
    trace.seed = trial.seed;
    trace.build = std::string(build.version) + " " + std::string(build.commit);
    trace.fingerprint = trial.result.fingerprint;
    trace.outcome = document_word(judgement.outcome);
    trace.complaints = judgement.complaints;
    trace.harm = harm_shown(trial);
    trace.ending = document_word(trial.result.ending);
    trace.heal_us = trial.result.repair_time.time_since_epoch().count();
    trace.deliveries = system.thresholds(trial.scenario).deliveries;
    add_subjects(trial, trace);
    for (explore::CheckLine& line : check_lines(trial.scenario, trial.result))
        trace.checks.push_back({std::move(line.text), line.passes});
    if (recording.script != nullptr)
        std::tie(trace.script_file, trace.script) =
            std::tie(recording.script->name, recording.script->lines);
    for (const auto& each : trial.result.verdicts)
        trace.promises.push_back(promise_of(trial, each, why));
    const auto paths = system.rare_paths();
    for (std::size_t path = 0; path < paths.size(); ++path)
        trace.reached.push_back({std::string(paths[path].name), std::string(paths[path].meaning),
                                 trial.result.reached[path].count});
    for (const explore::Knob& knob : explore::knobs_of(trial.scenario)) {
        TraceKnob& added = trace.knobs.emplace_back(TraceKnob{knob.path, knob.value, {}});
        for (const std::string_view each : knob.words) added.words.emplace_back(each);
    }
    add_steps(recording, window, trace);
    if (const TracePromise* const broken = trace.first_broken())
        trace.test = test_of(trial, *broken);
    add_tables(states, trace);
    return trace;
}

}  // namespace redeliver::reports
