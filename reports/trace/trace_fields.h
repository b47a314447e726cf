#pragma once

#include <concepts>
#include <string_view>
#include <type_traits>

#include "reports/trace/trace.h"

/// The fields of each line of a trace file. Only for the .cpp files that write and read traces.
namespace redeliver::reports {

// Each type has one list of fields for both reading and writing: `fields(archive, object)` passes
// every field to the archive, which reads or writes it.

template <class A, class T>
void fields(A& in, T& it) requires std::same_as<std::remove_const_t<T>, TraceNode> {
    in("name", it.name);
    in("role", it.role);
}

template <class A, class T>
void fields(A& in, T& it) requires std::same_as<std::remove_const_t<T>, RowChange> {
    in("kind", it.kind);
    in("row", it.row);
    in("cells", it.cells);
}

template <class A, class T>
void fields(A& in, T& it) requires std::same_as<std::remove_const_t<T>, TableChange> {
    in("kind", it.kind);
    in("title", it.title);
    in("place", it.place);
    in("node", it.node);
    in("columns", it.columns);
    in("shows", it.shows);
    in("not_compared", it.not_compared);
    in("rows", it.rows);
}

template <class A, class T>
void fields(A& in, T& it) requires std::same_as<std::remove_const_t<T>, TraceDelivery> {
    in("entry", it.entry);
    in("consumer", it.consumer);
    in("from", it.from);
    in("count", it.count);
    in("idle_ms", it.idle_ms);
}

template <class A, class T>
void fields(A& in, T& it) requires std::same_as<std::remove_const_t<T>, TraceStep> {
    in.always("number", it.number);
    in.always("at_us", it.at_us);
    in.always("kind", it.kind);
    in("actor", it.actor);
    in("node", it.node);
    in("meaning", it.meaning);
    in("line", it.line);
    in("finding", it.finding);
    in("script_line", it.script_line);
    in("incarnation", it.incarnation);
    in("subject", it.subject);
    in("cause", it.cause);
    in("previous", it.previous);
    in("mark", it.mark);
    in("what", it.what);
    in("about", it.about);
    in("how", it.how);
    in("peer", it.peer);
    in("fault", it.fault);
    in("execution", it.execution);
    in("is_shown", it.is_shown);
    in("served", it.served);
    in("delivery", it.delivery);
    in("tables", it.tables);
}

template <class A, class T>
void fields(A& in, T& it) requires std::same_as<std::remove_const_t<T>, TraceClock> {
    in.always("from", it.from);
    in.always("ahead_us", it.ahead_us);
    in.always("gains_ppm", it.gains_ppm);
    in("node", it.node);
}

template <class A, class T>
void fields(A& in, T& it) requires std::same_as<std::remove_const_t<T>, TraceSentence> {
    in.always("step", it.step);
    in.always("at_us", it.at_us);
    in.always("text", it.text);
    in("side", it.side);
}

template <class A, class T>
void fields(A& in, T& it) requires std::same_as<std::remove_const_t<T>, TracePromise> {
    in.always("name", it.name);
    in.always("sentence", it.sentence);
    in.always("expected", it.expected);
    in.always("verdict", it.verdict);
    in("is_accused", it.is_accused);
    in("is_cost", it.is_cost);
    in("excused", it.excused);
    in("step", it.step);
    in("at_us", it.at_us);
    in("subject", it.subject);
    in("evidence", it.evidence);
    in("why", it.why);
    in("advice", it.advice);
    in("title", it.title);
    in("damage", it.damage);
}

template <class A, class T>
void fields(A& in, T& it) requires std::same_as<std::remove_const_t<T>, TraceFault> {
    in.always("number", it.number);
    in.always("text", it.text);
    in.always("fired", it.fired);
    in("need", it.need);
    in("place", it.place);
    in("command", it.command);
}

template <class A, class T>
void fields(A& in, T& it) requires std::same_as<std::remove_const_t<T>, TraceRun> {
    in.always("run", it.run);
    in("intention", it.intention);
    in("session", it.session);
    in("content", it.content);
    in("status", it.status);
    in("reason", it.reason);
    in("accepted", it.accepted);
    in("told", it.told);
    in("forgotten", it.forgotten);
    in.always("counts", it.counts);
}

template <class A, class T>
void fields(A& in, T& it) requires std::same_as<std::remove_const_t<T>, TracePath> {
    in.always("name", it.name);
    in.always("sentence", it.sentence);
    in.always("count", it.count);
}

template <class A, class T>
void fields(A& in, T& it) requires std::same_as<std::remove_const_t<T>, TraceKnob> {
    in.always("path", it.path);
    in.always("value", it.value);
    in("words", it.words);
}

template <class A, class T>
void fields(A& in, T& it) requires std::same_as<std::remove_const_t<T>, TraceNeighbour> {
    in("path", it.path);
    in("value", it.value);
    in.always("title", it.title);
    in.always("command", it.command);
    in.always("outcome", it.outcome);
    in.always("verdicts", it.verdicts);
    in.always("totals", it.totals);
    in("first_difference", it.first_difference);
    in.always("steps", it.steps);
    in("shown", it.shown);
}

template <class A, class T>
void fields(A& in, T& it) requires std::same_as<std::remove_const_t<T>, TraceCheck> {
    in.always("text", it.text);
    in("passes", it.passes);
}

template <class A, class T>
void fields(A& in, T& it) requires std::same_as<std::remove_const_t<T>, TraceChance> {
    in("after", it.after);
    in.always("futures", it.futures);
    in("keeping", it.keeping);
    in("command", it.command);
    in("back_to", it.back_to);
    in("is_halved", it.is_halved);
}

template <class A, class T>
void fields(A& in, T& it) requires std::same_as<std::remove_const_t<T>, TraceExplanation> {
    in.always("promise", it.promise);
    in("shrunk", it.shrunk);
    in("original", it.original);
    in("passing", it.passing);
    in("closest", it.closest);
    in("chance", it.chance);
}

template <class A, class T>
void fields(A& in, T& it) requires std::same_as<std::remove_const_t<T>, TraceFaultPlace> {
    in.always("line", it.line);
    in.always("side", it.side);
    in.always("step", it.step);
    in.always("label", it.label);
}

template <class A, class T>
void fields(A& in, T& it) requires std::same_as<std::remove_const_t<T>, model::HandlerLine> {
    in("kind", it.kind);
    in.always("handler", it.handler);
    in.always("path", it.path);
    in.always("words", it.words);
    in("options", it.options);
    in("request", it.request);
    in("depth", it.depth);
}

/// The fields of the file's first line. The version and the step count are handled separately.
template <class A, class T>
void fields(A& in, T& it) requires std::same_as<std::remove_const_t<T>, Trace> {
    in.always("story", it.story);
    in.always("sentence", it.sentence);
    in.always("seed", it.seed);
    in.always("build", it.build);
    in.fingerprint("fingerprint", it.fingerprint);
    in("is_real", it.is_real);
    in.always("outcome", it.outcome);
    in("complaints", it.complaints);
    in("harm", it.harm);
    in("checks", it.checks);
    in.always("ending", it.ending);
    in.always("end_us", it.end_us);
    in.always("heal_us", it.heal_us);
    in.always("idle_us", it.idle_us);
    in.always("deliveries", it.deliveries);
    in.always("nodes", it.nodes);
    in.always("broker_clock", it.broker_clock);
    in.always("faults", it.faults);
    in.always("promises", it.promises);
    in.always("totals", it.totals);
    in.always("runs", it.runs);
    in.always("reached", it.reached);
    in.always("knobs", it.knobs);
    in.always("commands", it.commands);
    in("explanation", it.explanation);
    in("test", it.test);
    in("handler_lines", it.handler_lines);
    in("script_file", it.script_file);
    in("script", it.script);
    in("neighbours", it.neighbours);
    in.always("tables", it.tables);
    in("rows_left_out", it.rows_left_out);
}

template <class Kind>
struct Words;
template <>
struct Words<model::HandlerLine::Kind> {
    static constexpr std::string_view all[] = {"step", "handler", "branch"};
};
template <>
struct Words<RowChange::Kind> {
    static constexpr std::string_view all[] = {"insert", "replace", "erase"};
};
template <>
struct Words<TableChange::Kind> {
    static constexpr std::string_view all[] = {"change", "create", "drop"};
};

template <class T>
concept Scalar = std::integral<T> || std::same_as<T, std::string>;
template <class T>
concept Record = std::is_class_v<T> && !Scalar<T>;

}  // namespace redeliver::reports
