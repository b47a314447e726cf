#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "model/handler_line.h"
#include "sim/step.h"

/// A trial as a document of its own: what pages and exports are made of, and nothing else is.
///
/// As a file it is JSON Lines, ASCII: the first line says what the trial was and what came of it,
/// then comes one line for each step. docs/schemas/trace.schema.json describes both kinds of line.
/// There is no path, no wall time and no address in it, so the same trial gives the same bytes on
/// every machine. Times are microseconds since the trial began.
namespace redeliver::reports {

inline constexpr std::uint32_t trace_version = 6;
/// Version 3 adds how far back a last chance was looked for, the checks and the harm that a story
/// is there to show, and tells what is only a cost from what is broken. Version 4 adds the node and
/// the meaning of steps, the node of tables and clocks, and what each column shows.
/// Version 5 adds the steps of a pipeline's handlers, and the place of steps and faults among them.
/// Version 6 adds the changes that came closest to a fix.
inline constexpr std::uint32_t oldest_trace_version = 2;

/// Who has a lane.
struct TraceNode {
    std::string name;
    std::string role;  ///< `user`, `gateway`, `worker`, `relay`, `broker`, `database`, …
};

/// A row of a table that came, went or changed. Applied one after the other, from the first on.
struct RowChange {
    enum class Kind : std::uint8_t { insert, replace, erase } kind = Kind::insert;
    std::uint32_t row = 0;           ///< Its place, from 0, when this change is its turn.
    std::vector<std::string> cells;  ///< Of `erase`, none.
};

/// What a step did to one table. A table comes with its columns and may go.
struct TableChange {
    enum class Kind : std::uint8_t { change, create, drop } kind = Kind::change;
    std::string title;
    std::uint32_t place = 0;           ///< Of `create`: among the tables, from 0.
    std::vector<std::string> columns;  ///< Of `create` only.
    std::vector<RowChange> rows;
    /// Of `create`, for each column: `text`, `message`, `instant` or `age`. See model::Column.
    std::vector<std::string> shows = {};
    /// Of `create`: the node that holds the data. Ages are measured by its clock.
    std::string node = {};
    /// Of `create`: the columns that change all the time and do not mark a row as changed.
    std::vector<std::string> not_compared = {};
};

/// An entry that was given to a consumer, or taken off its list.
struct TraceDelivery {
    std::string entry;     ///< `1767225600203-0`
    std::string consumer;  ///< Who has it now, or had it when it was acknowledged.
    std::string from;      ///< Of a claim, the owner before; else empty.
    std::uint32_t count = 0;
    std::uint32_t idle_ms = 0;  ///< Of a claim: for how long nobody had touched it.
};

struct TraceStep {
    sim::StepNumber number = sim::no_step;
    std::int64_t at_us = 0;
    std::string kind;   ///< `Sent`, `Crashed`, …: docs/reference/reports.md lists them.
    std::string actor;  ///< A node's name; empty for the world.
    std::uint32_t incarnation = 0;
    std::string subject;  ///< A run, or a node; may be empty.
    sim::StepNumber cause = sim::no_step;
    sim::StepNumber previous = sim::no_step;
    std::string mark;  ///< `crash`, `claim`, …; empty for most.
    /// In words, as `replay` has them: the command or verb, the run, the rest.
    std::string what;
    std::string about;
    std::string how;
    /// The other end: whom a request, an answer or a partition is for.
    std::string peer;
    std::uint32_t fault = 0;      ///< Of FaultFired: its number in the plan, from 1.
    std::uint32_t execution = 0;  ///< Of WorkStarted and WorkFinished.
    bool is_shown = false;        ///< Whether a timeline shows it unless told to show all.
    /// Whether a server did anything since the step before. `replay --at` compares with how the
    /// tables were before the last such step.
    bool served = false;
    std::optional<TraceDelivery> delivery;
    std::vector<TableChange> tables;
    /// The node where the step happens, if that is not its actor. A step of a broker or a database
    /// has the client as its actor.
    std::string node = {};
    /// What the step does to its message: `published`, `delivered`, `settled`, `dead_lettered`,
    /// `dropped`, or empty.
    std::string meaning = {};
    /// The path of the line in Trace::handler_lines at which it happens, or empty.
    std::string line = {};
    /// What that line has found: `finds no row to delete`.
    std::string finding = {};
    /// The line of Trace::script whose call has caused the step, or 0.
    std::uint32_t script_line = 0;
};

/// How a node's wall clock goes from a step on: it shows `at_us + ahead_us + at_us
/// * gains_ppm / 1,000,000` microseconds, rounded down, since the beginning.
struct TraceClock {
    sim::StepNumber from = sim::no_step;
    std::int64_t ahead_us = 0;
    std::int64_t gains_ppm = 0;
    std::string node = {};
};

struct TraceSentence {
    sim::StepNumber step = sim::no_step;
    std::int64_t at_us = 0;
    std::string text;
    /// In a race of two real requests: `held` or `other`.
    std::string side = {};
};

struct TracePromise {
    std::string name;
    std::string sentence;
    std::string expected;     ///< `holds`, `breaks` or `nothing`.
    std::string verdict;      ///< `holds`, `violated`, `vacuous` or `inconclusive`.
    bool is_accused = false;  ///< It is not as the story says, and one of the complaints.
    std::uint64_t excused = 0;
    // Of a violation:
    sim::StepNumber step = sim::no_step;
    std::int64_t at_us = 0;
    std::string subject;
    std::string evidence;
    std::vector<TraceSentence> why;
    bool is_cost = false;  ///< And no fault: what at-least-once delivery costs.
    /// The usual remedy for this kind of violation. No trial has tested it.
    std::string advice = {};
    /// Only for real workers: the finding's heading, and lines about its damage.
    std::string title = {};
    std::vector<std::string> damage = {};

    bool is_broken() const { return verdict == "violated" && !is_cost; }
};

/// A check of the story: `sent 4, accepted 3`.
struct TraceCheck {
    std::string text;
    bool passes = false;
};

/// Where in the handlers a fault has fired.
struct TraceFaultPlace {
    std::string line;  ///< A path in Trace::handler_lines.
    std::string side;  ///< `before`, `during` or `after`.
    sim::StepNumber step = sim::no_step;
    std::string label;  ///< `crash`, `failover of postgres`
};

struct TraceFault {
    std::uint32_t number = 0;  ///< In the plan, from 1.
    std::string text;
    bool fired = false;
    std::string need;     ///< `needed`, `not_needed`, or empty where that was not tried.
    std::string command;  ///< That shows the trial without it.
    std::optional<TraceFaultPlace> place = {};
};

/// What became of a run: see properties::Biography.
struct TraceRun {
    std::string run;
    std::string intention;
    std::uint32_t session = 0;
    std::string content;
    std::string status;
    std::string reason;
    bool accepted = false;
    bool told = false;
    bool forgotten = false;
    std::map<std::string, std::uint32_t> counts;  ///< `deliveries`, `executions`, `replies`, …
};

struct TracePath {
    std::string name;
    std::string sentence;
    std::uint64_t count = 0;
};

/// A value of the system that a reader can change.
struct TraceKnob {
    std::string path;   ///< `worker.claim`
    std::string value;  ///< As a file has it.
    std::vector<std::string> words;
};

/// The same trial with one thing changed, really run.
struct TraceNeighbour {
    std::string path;     ///< Of the knob; empty where a fault was left out.
    std::string value;    ///< What it was set to.
    std::string title;    ///< `worker.claim = never`, `without fault 1`.
    std::string command;  ///< That shows it.
    std::string outcome;  ///< `as_expected`, `wrong` or `inconclusive`.
    std::map<std::string, std::string> verdicts;  ///< By promise.
    std::map<std::string, std::uint64_t> totals;
    sim::StepNumber first_difference = sim::no_step;  ///< In its own steps; none if there is none.
    std::uint32_t steps = 0;
    /// Those that a timeline shows, without tables.
    std::vector<TraceStep> shown;
};

/// The last step after which some future kept the promise.
struct TraceChance {
    sim::StepNumber after = sim::no_step;
    std::uint32_t futures = 0;  ///< Tried after each step that was looked at; 0 if none was.
    std::uint32_t keeping = 0;
    std::string command;
    /// The first step that was looked at, where there is no chance; none in traces of older builds.
    sim::StepNumber back_to = sim::no_step;
    bool is_halved = false;  ///< Not every step between was looked at: the way back was halved.
};

/// What was found about the first promise that broke, by running the trial in other ways.
struct TraceExplanation {
    std::string promise;
    std::string shrunk;                ///< How small it became and what 1-minimal means, or empty.
    std::string original;              ///< Of a trial that was shrunk: shows it as it was before.
    std::vector<std::string> passing;  ///< Titles of neighbours that keep it, the nearest first.
    std::optional<TraceChance> chance;
    /// If there is no fix: the changes that came closest, each with its reason.
    std::vector<std::string> closest = {};
};

struct Trace {
    std::string story;
    std::string sentence;  ///< What the story says of itself.
    std::uint64_t seed = 1;
    std::string build;
    std::uint64_t fingerprint = 0;
    std::string outcome;
    std::vector<std::string> complaints;  ///< Those of promises first.
    std::string harm;                     ///< `LOST`, where the story is there to show it.
    std::vector<TraceCheck> checks;
    std::string ending;
    std::int64_t end_us = 0;
    std::int64_t heal_us = 0;      ///< From here on nothing is broken any more.
    std::int64_t idle_us = 0;      ///< The idle threshold.
    std::uint32_t deliveries = 0;  ///< The poison threshold.
    std::vector<TraceNode> nodes;
    std::vector<TraceClock> broker_clock;
    std::vector<TraceFault> faults;
    std::vector<TracePromise> promises;
    std::map<std::string, std::uint64_t> totals;
    std::vector<TraceRun> runs;
    std::vector<TracePath> reached;
    std::vector<TraceKnob> knobs;
    std::vector<std::string>
        commands;  ///< That show this trial again; by file first, then by seed.
    std::optional<TraceExplanation> explanation;
    /// The trial as a story file, which fails until `first_broken` is kept. Empty where nothing
    /// broke, and for more than 200 messages.
    std::string test;
    std::vector<TraceNeighbour> neighbours;
    std::vector<TableChange> tables;  ///< That are there before the first of `steps`.
    /// Rows that the servers held when they became too many for a trace, which then has no tables.
    std::uint64_t rows_left_out = 0;
    std::uint32_t step_count = 0;  ///< Of the whole trial.
    std::vector<TraceStep> steps;  ///< All of them, or a stretch without gaps: see TraceWindow.
    /// Real processes ran the trial. It has no seed and no fingerprint, and both are to be ignored.
    bool is_real = false;
    /// Only a pipeline has them.
    std::vector<model::HandlerLine> handler_lines = {};
    /// The file name and the lines of the script, if the system is one.
    std::string script_file = {};
    std::vector<std::string> script = {};

    /// `269 steps`, or `steps 4,100–24,099 of 1,200,000` where it does not hold all.
    std::string extent() const;

    /// The one that is explained, else one that was to hold, else one that was to break. Nullptr
    /// if none of those broke: of others the story does not speak.
    const TracePromise* first_broken() const;
};

/// Which steps of a long trial a trace keeps. All else in it is about the whole trial.
struct TraceWindow {
    std::uint32_t most = 20'000;
    /// They are round this one. If it is none: round the first broken promise, one of which the
    /// story speaks if there is any, else round the first fault, else the first ones.
    sim::StepNumber around = sim::no_step;
};

std::string write_trace(const Trace& trace);

/// Throws scenarios::BadInput, which names the line, what was found and what is allowed.
Trace read_trace(std::string_view text, const std::string& file);

/// Brings a trace that was read from a file of this version to the newest one.
void migrate(Trace& trace, std::uint32_t version);

/// Gives the meaning `dropped` to the steps that discard a message, but whose kind does not always
/// do so and therefore has no meaning.
void derive_drops(Trace& trace);

/// Names requests as the story does: `ack` in place of `DeleteMessage`.
void use_story_words(Trace& trace);

}  // namespace redeliver::reports
