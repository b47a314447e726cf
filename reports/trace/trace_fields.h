#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <vector>

#include "reports/trace/trace.h"

/// The members of each line of a trace file, declared as scenarios/json/members.h describes.
namespace redeliver::reports::trace_format {

template <class Type>
struct Of {};

void members(Of<TraceNode> /*type*/, auto& io, auto& it) {
    io("name", it.name);
    io("role", it.role);
}

void members(Of<RowChange> /*type*/, auto& io, auto& it) {
    io("kind", it.kind);
    io("row", it.row);
    io("cells", it.cells);
}

void members(Of<TableChange> /*type*/, auto& io, auto& it) {
    io("kind", it.kind);
    io("title", it.title);
    io("place", it.place);
    io("node", it.node);
    io("columns", it.columns);
    io("shows", it.shows);
    io("not_compared", it.not_compared);
    io("rows", it.rows);
}

void members(Of<TraceDelivery> /*type*/, auto& io, auto& it) {
    io("entry", it.entry);
    io("consumer", it.consumer);
    io("from", it.from);
    io("count", it.count);
    io("idle_ms", it.idle_ms);
}

void members(Of<TraceStep> /*type*/, auto& io, auto& it) {
    io.always("number", it.number);
    io.always("at_us", it.at_us);
    io.always("kind", it.kind);
    io("actor", it.actor);
    io("node", it.node);
    io("meaning", it.meaning);
    io("line", it.line);
    io("finding", it.finding);
    io("script_line", it.script_line);
    io("incarnation", it.incarnation);
    io("subject", it.subject);
    io("cause", it.cause);
    io("previous", it.previous);
    io("mark", it.mark);
    io("what", it.what);
    io("about", it.about);
    io("how", it.how);
    io("peer", it.peer);
    io("fault", it.fault);
    io("execution", it.execution);
    io("is_shown", it.is_shown);
    io("served", it.served);
    io("delivery", it.delivery);
    io("tables", it.tables);
}

void members(Of<TraceClock> /*type*/, auto& io, auto& it) {
    io.always("from", it.from);
    io.always("ahead_us", it.ahead_us);
    io.always("gains_ppm", it.gains_ppm);
    io("node", it.node);
}

void members(Of<TraceSentence> /*type*/, auto& io, auto& it) {
    io.always("step", it.step);
    io.always("at_us", it.at_us);
    io.always("text", it.text);
    io("side", it.side);
}

void members(Of<TracePromise> /*type*/, auto& io, auto& it) {
    io.always("name", it.name);
    io.always("sentence", it.sentence);
    io.always("expected", it.expected);
    io.always("verdict", it.verdict);
    io("is_accused", it.is_accused);
    io("is_cost", it.is_cost);
    io("excused", it.excused);
    io("step", it.step);
    io("at_us", it.at_us);
    io("subject", it.subject);
    io("evidence", it.evidence);
    io("why", it.why);
    io("advice", it.advice);
    io("title", it.title);
    io("damage", it.damage);
}

void members(Of<TraceFault> /*type*/, auto& io, auto& it) {
    io.always("number", it.number);
    io.always("text", it.text);
    io.always("fired", it.fired);
    io("need", it.need);
    io("place", it.place);
    io("command", it.command);
}

void members(Of<TraceRun> /*type*/, auto& io, auto& it) {
    io.always("run", it.run);
    io("intention", it.intention);
    io("session", it.session);
    io("content", it.content);
    io("status", it.status);
    io("reason", it.reason);
    io("accepted", it.accepted);
    io("told", it.told);
    io("forgotten", it.forgotten);
    io.always("counts", it.counts);
}

void members(Of<TracePath> /*type*/, auto& io, auto& it) {
    io.always("name", it.name);
    io.always("sentence", it.sentence);
    io.always("count", it.count);
}

void members(Of<TraceKnob> /*type*/, auto& io, auto& it) {
    io.always("path", it.path);
    io.always("value", it.value);
    io("words", it.words);
}

void members(Of<TraceNeighbour> /*type*/, auto& io, auto& it) {
    io("path", it.path);
    io("value", it.value);
    io.always("title", it.title);
    io.always("command", it.command);
    io.always("outcome", it.outcome);
    io.always("verdicts", it.verdicts);
    io.always("totals", it.totals);
    io("first_difference", it.first_difference);
    io.always("steps", it.steps);
    io("shown", it.shown);
}

void members(Of<TraceCheck> /*type*/, auto& io, auto& it) {
    io.always("text", it.text);
    io("passes", it.passes);
}

void members(Of<TraceChance> /*type*/, auto& io, auto& it) {
    io("after", it.after);
    io.always("futures", it.futures);
    io("keeping", it.keeping);
    io("command", it.command);
    io("back_to", it.back_to);
    io("is_halved", it.is_halved);
}

void members(Of<TraceExplanation> /*type*/, auto& io, auto& it) {
    io.always("promise", it.promise);
    io("shrunk", it.shrunk);
    io("original", it.original);
    io("passing", it.passing);
    io("closest", it.closest);
    io("chance", it.chance);
}

void members(Of<TraceFaultPlace> /*type*/, auto& io, auto& it) {
    io.always("line", it.line);
    io.always("side", it.side);
    io.always("step", it.step);
    io.always("label", it.label);
}

void members(Of<model::HandlerLine> /*type*/, auto& io, auto& it) {
    io("kind", it.kind);
    io.always("handler", it.handler);
    io.always("path", it.path);
    io.always("words", it.words);
    io("options", it.options);
    io("request", it.request);
    io("depth", it.depth);
}

void members(Of<Trace> /*type*/, auto& io, auto& it) {
    io.always("story", it.story);
    io.always("sentence", it.sentence);
    io.always("seed", it.seed);
    io.always("build", it.build);
    io.fingerprint("fingerprint", it.fingerprint);
    io("is_real", it.is_real);
    io.always("outcome", it.outcome);
    io("complaints", it.complaints);
    io("harm", it.harm);
    io("checks", it.checks);
    io.always("ending", it.ending);
    io.always("end_us", it.end_us);
    io.always("heal_us", it.heal_us);
    io.always("idle_us", it.idle_us);
    io.always("deliveries", it.deliveries);
    io.always("nodes", it.nodes);
    io.always("broker_clock", it.broker_clock);
    io.always("faults", it.faults);
    io.always("promises", it.promises);
    io.always("totals", it.totals);
    io.always("runs", it.runs);
    io.always("reached", it.reached);
    io.always("knobs", it.knobs);
    io.always("commands", it.commands);
    io("explanation", it.explanation);
    io("test", it.test);
    io("handler_lines", it.handler_lines);
    io("script_file", it.script_file);
    io("script", it.script);
    io("neighbours", it.neighbours);
    io.always("tables", it.tables);
    io("rows_left_out", it.rows_left_out);
}

/// The file's first line. `Content` is const while the file is written.
template <class Content>
struct Head {
    Content& trace;
    std::uint32_t version = 0;
    /// The first and the last step, if the file has only some of them.
    std::optional<std::vector<std::uint32_t>> window = {};
};

template <class Content>
void members(Of<Head<Content>> /*type*/, auto& io, auto& it) {
    io.always("trace", it.version);
    io.always("step_count", it.trace.step_count);
    io("window", it.window);
    members(Of<Trace>(), io, it.trace);
}

inline auto words_for(Of<model::HandlerLine::Kind> /*type*/) {
    return std::array{"step", "handler", "branch"};
}
inline auto words_for(Of<RowChange::Kind> /*type*/) {
    return std::array{"insert", "replace", "erase"};
}
inline auto words_for(Of<TableChange::Kind> /*type*/) {
    return std::array{"change", "create", "drop"};
}

}  // namespace redeliver::reports::trace_format
