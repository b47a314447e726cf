// Upgrades older traces. Versions 2 and 3 assume one Redis and one database, and expect readers to
// know the kinds of step and the titles of tables.

#include <algorithm>
#include <array>

#include "reports/trace/trace.h"
#include "reports/trace/trace_messages.h"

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
           (step.kind == "BrokerForgot" && step.how.find("the entry is gone") != std::string::npos);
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

}  // namespace

void derive_drops(Trace& trace) {
    for (TraceStep& step : trace.steps)
        if (step.meaning.empty() && loses_an_entry(step)) step.meaning = "dropped";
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

}  // namespace redeliver::reports
