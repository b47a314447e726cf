// Upgrades older traces. Versions 2 and 3 assume one Redis and one database, and expect readers to
// know the kinds of step and the titles of tables.

#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "reports/trace/trace.h"
#include "reports/trace/trace_messages.h"
#include "reports/trial/trial_report.h"
#include "scenarios/json/bad_input.h"
#include "scenarios/json/parse.h"

namespace redeliver::reports {

namespace {

struct OlderKind {
    std::string_view kind;
    std::string_view role;  ///< The role of the node at which such a step happens.
    std::string_view meaning = {};
};

constexpr auto older_kinds = std::to_array<OlderKind>({
    {"Added", "broker", "published"},
    {"Delivered", "broker", "delivered"},
    {"Reread", "broker", "delivered"},
    {"Claimed", "broker", "delivered"},
    {"Acknowledged", "broker", "settled"},
    {"DeadLettered", "broker", "dead_lettered"},
    {"PendingDropped", "broker", "dropped"},
    {"EntryRemoved", "broker"},
    {"ConsumerDeleted", "broker"},
    {"BrokerForgot", "broker"},
    {"Accepted", "database"},
    {"SubmissionAbsorbed", "database"},
    {"StatusChanged", "database"},
    {"ReplyStored", "database"},
    {"ReplyAbsorbed", "database"},
    {"RolledBack", "database"},
    {"DatabaseForgot", "database"},
    {"LeaseTaken", "database"},
    {"StatementFailed", "database"},
});

std::string only_node_with_role(const Trace& trace, std::string_view role) {
    const auto found = std::ranges::find(trace.nodes, role, &TraceNode::role);
    return found == trace.nodes.end() ? std::string() : found->name;
}

/// Whether the step loses a message. Trimming does so only if a group had not read the entry, and
/// the step is then marked `forgot`.
bool loses_an_entry(const TraceStep& step) {
    return (step.kind == "EntryRemoved" && step.mark == "forgot") ||
           (step.kind == "BrokerForgot" && step.how.contains("the entry is gone"));
}

/// Fills in the step's `meaning` and `node`. `cause` is null if the trace does not hold it.
void derive_step(const Trace& trace, const TraceStep* cause, TraceStep& step) {
    const auto known = std::ranges::find(older_kinds, step.kind, &OlderKind::kind);
    if (known == older_kinds.end()) return;
    if (step.meaning.empty()) step.meaning = loses_an_entry(step) ? "dropped" : known->meaning;
    if (!step.node.empty()) return;
    const bool was_requested =
        cause != nullptr && cause->kind == "Sent" && cause->actor == step.actor;
    const std::string server =
        was_requested ? cause->peer : only_node_with_role(trace, known->role);
    if (server != step.actor) step.node = server;
}

std::string_view older_column_shows(std::string_view title, std::string_view column) {
    if (title.starts_with("pending list of ") && column == "idle") return "age";
    if (column == "run_id" || (column == "id" && !title.starts_with("table "))) return "message";
    if (column.ends_with(" at") || column.ends_with("_at") || column == "since") return "instant";
    return "text";
}

void derive_table(const Trace& trace, TableChange& table) {
    if (table.kind != TableChange::Kind::create) return;
    const bool is_of_database = table.title.starts_with("table ") ||
                                table.title == "open transactions" ||
                                table.title == "waiting for a lock";
    if (table.node.empty())
        table.node = only_node_with_role(trace, is_of_database ? "database" : "broker");
    if (!table.shows.empty()) return;
    for (const std::string& column : table.columns) {
        table.shows.emplace_back(older_column_shows(table.title, column));
        if (table.shows.back() == "age" || column == "seen at")
            table.not_compared.push_back(column);
    }
}

void derive_version_3(Trace& trace) {
    std::vector<std::string_view> shown;
    for (TracePromise& promise : trace.promises) {
        promise.is_accused = std::ranges::any_of(trace.complaints, [&](const std::string& each) {
            return each.starts_with(promise.name + " ");
        });
        if (promise.verdict != "violated") continue;
        if (promise.expected == "breaks") shown.push_back(promise.name);
        if (promise.expected == "nothing" && promise.name == "work_is_executed_once")
            promise.is_cost = true;
    }
    trace.harm = harm_of(shown, trace.totals["lost"] > 0, trace.totals["duplicated"] > 0);
}

void derive_version_4(Trace& trace) {
    for (TraceClock& clock : trace.broker_clock)
        if (clock.node.empty()) clock.node = only_node_with_role(trace, "broker");
    for (TableChange& table : trace.tables) derive_table(trace, table);
    for (TraceStep& step : trace.steps) {
        derive_step(trace, find_step(trace, step.cause), step);
        for (TableChange& table : step.tables) derive_table(trace, table);
    }
    for (TraceNeighbour& neighbour : trace.neighbours)
        for (TraceStep& step : neighbour.shown) derive_step(trace, nullptr, step);
}

using scenarios::json::Value;

/// `call card (key: message)`, without the step's branches.
std::string words_of_step(const Value& step) {
    std::string words = step.text;
    for (const Value& member : step.children) {
        if (member.kind == Value::Kind::list) continue;
        std::string text = member.kind == Value::Kind::boolean ? "" : member.text;
        for (const Value& part : member.children) text += (text.empty() ? "" : " to ") + part.text;
        words += words.empty()
                     ? fmt::format("{}{}{}", member.key, text.empty() ? "" : " ", text)
                     : fmt::format(" ({}: {})", member.key, text.empty() ? member.text : text);
    }
    return words;
}

/// The trace of a failure has the whole story in its test. Without that, a page shows no handlers.
void derive_handler_lines(Trace& trace) try {
    const Value story = scenarios::json::parse(trace.test, "test");
    const Value* const system = story.find("system");
    const Value* const handlers = system != nullptr ? system->find("handlers") : nullptr;
    if (handlers == nullptr) return;
    for (const Value& handler : handlers->children) {
        const std::string& name = handler.key;
        trace.handler_lines.push_back({model::HandlerLine::Kind::handler, name, name, name});
        if (const Value* const steps = handler.find("steps"))
            for (const Value& step :
                 steps->kind == Value::Kind::list ? steps->children : std::vector{*steps})
                trace.handler_lines.push_back(
                    {model::HandlerLine::Kind::step, name, name, words_of_step(step)});
    }
} catch (const scenarios::BadInput&) {
    return;
}

}  // namespace

void derive_drops(Trace& trace) {
    for (TraceStep& step : trace.steps)
        if (step.meaning.empty() && loses_an_entry(step)) step.meaning = "dropped";
}

void migrate(Trace& trace, std::uint32_t version) {
    if (version < 3) derive_version_3(trace);
    if (version < 4) derive_version_4(trace);
    if (version < 5 && trace.handler_lines.empty()) derive_handler_lines(trace);
}

}  // namespace redeliver::reports
