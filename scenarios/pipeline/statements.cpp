#include "scenarios/pipeline/statements.h"

#include <fmt/format.h>

namespace redeliver::pipeline {

namespace {

std::string status_filter(const std::string& status) {
    return status.empty() ? "" : fmt::format(" AND status = '{}'", status);
}

std::string condition_filter(const Condition& condition) {
    using enum Condition::Kind;
    switch (condition.kind) {
    case newer: return " AND version < $5";
    case unchanged: return " AND status = $6 AND version = $7 AND counter = $8";
    case at_least: return fmt::format(" AND counter >= {}", condition.amount);
    case below: return fmt::format(" AND counter < {}", condition.amount);
    case none: break;
    }
    return {};
}

bool checks_version(const Step& step) { return step.condition.kind == Condition::Kind::newer; }
bool only_counts(const Step& step) {
    return step.add != 0 && step.status.empty() && !checks_version(step);
}

/// Whether the step leaves the row's version unchanged. A step that only adds to the counter, such
/// as a view count, must not make the row look older or newer. Such a step still sets the version
/// if the table has no other kind of write, or if nothing uses the version.
bool leaves_version(const Design& design, const Step& step) {
    if (!only_counts(step)) return false;
    bool is_saved_elsewhere = false;
    bool is_version_used = std::ranges::any_of(design.promises, [&](const Promise& each) {
        return each.kind == Promise::Kind::newest_wins && each.effect.name == step.name;
    });
    for (const Handler& handler : design.handlers)
        for_each_step(handler, [&](const Step& other) {
            if (!is_statement(other) || other.name != step.name) return;
            is_saved_elsewhere |= is_write(other) && !only_counts(other);
            is_version_used |= checks_version(other);
        });
    // If nothing uses the version, the step still sets it. This keeps the fingerprints (trace
    // hashes) of released stories unchanged.
    return is_saved_elsewhere && is_version_used;
}

std::string keyed_statement(const Design& design, const Step& step) {
    // `key <> $1` is always true. It only puts the message into the query, so that the trace shows
    // which message the read belongs to.
    if (step.verb == Verb::read)
        return fmt::format(
            "SELECT status, version, counter FROM \"{}\" WHERE key = $4 AND key <> $1", step.name);
    const bool writes_back = step.verb == Verb::write;
    const std::string status = !step.status.empty() ? fmt::format(", status = '{}'", step.status)
                               : writes_back        ? ", status = $6"
                                                    : "";
    const std::string_view version = !leaves_version(design, step) ? ", version = $5"
                                     : writes_back                 ? ", version = $7"
                                                                   : "";
    return fmt::format("UPDATE \"{}\" SET message = $1{}, counter = {}{}{} WHERE key = $4{}{}",
                       step.name, version,
                       writes_back ? "$9" : fmt::format("counter + {}", step.add), status,
                       step.is_for_child ? ", child = $3" : "", status_filter(step.where),
                       condition_filter(step.condition));
}

std::string message_statement(const Step& step, const Table& table, const Poll& poll) {
    if (step.verb == Verb::insert)
        return fmt::format("INSERT INTO \"{}\" VALUES ($1, '{}', $2{}){}", step.name, step.status,
                           table.children > 0 ? ", $3" : "",
                           table.is_unique ? " ON CONFLICT DO NOTHING" : "");
    if (step.verb == Verb::join && !step.where.empty())
        return fmt::format("SELECT status FROM \"{}\" WHERE message = $1", step.name);
    std::string rows = "WHERE message = $1" + status_filter(step.where);
    if (table.children > 0 && step.is_for_child && step.verb != Verb::join)
        rows += " AND child = $3";
    const bool is_polled_row = step.is_for_child == (table.children > 0) && step.name == poll.table;
    if (is_write(step) && is_polled_row && !table.is_unique) rows += " AND due = $2";
    if (step.verb == Verb::update)
        return fmt::format("UPDATE \"{}\" SET status = '{}' {}", step.name, step.status, rows);
    return fmt::format("{} FROM \"{}\" {}", step.verb == Verb::remove ? "DELETE" : "SELECT message",
                       step.name, rows);
}

void write_poll(Handler& handler, const Table& table) {
    Poll& poll = handler.poll;
    const std::string filter = status_filter(poll.where);
    poll.select =
        fmt::format("SELECT message, due{} FROM \"{}\" WHERE due <= $1{} ORDER BY due LIMIT {}",
                    table.children > 0 ? ", child" : "", poll.table, filter, handler.batch);
    poll.lock = fmt::format(
        "SELECT message FROM \"{}\" WHERE message = $1 AND due = $2{}{} FOR UPDATE SKIP LOCKED",
        poll.table, table.children > 0 ? " AND child = $3" : "", filter);
}

}  // namespace

void write_statements(Design& design) {
    for (Handler& handler : design.handlers) {
        if (handler.trigger == Trigger::rows)
            write_poll(handler, *find_named(design.tables, handler.poll.table));
        for_each_step(handler, [&](Step& step) {
            if (!is_statement(step)) return;
            const Table& table = design.tables[step.target];
            step.sql = table.is_keyed ? keyed_statement(design, step)
                                      : message_statement(step, table, handler.poll);
            if (step.locks) step.sql += " FOR UPDATE";
        });
    }
}

std::string schema_of(const Design& design) {
    std::string sql;
    for (const Table& table : design.tables) {
        std::string columns =
            table.is_keyed
                ? "message text, key text PRIMARY KEY, status text, version bigint, counter bigint"
                : "message text, status text, due bigint";
        if (table.children > 0) columns += ", child bigint";
        if (table.is_unique)
            columns += fmt::format(", PRIMARY KEY (message{}{})",
                                   table.name == inbox_table ? ", status" : "",
                                   table.children > 0 ? ", child" : "");
        sql += fmt::format("CREATE TABLE \"{}\" ({});", table.name, columns);
    }
    return sql;
}

std::string initial_row(const Table& table) {
    return fmt::format(
        "INSERT INTO \"{}\" (key, status, version, counter) VALUES ($1, 'new', 0, {})", table.name,
        table.counter);
}

Outcome<SqlAnswer> send_statement(DatabaseClient& client, const Step& step,
                                  const Parameters& parameters) {
    const auto& [message, polled_due, child, key, version, seen] = parameters;
    const std::int64_t due = step.verb == Verb::insert
                                 ? (System::now() - sim::wall_start + step.after).count()
                                 : polled_due;
    if (key == 0) return client.query(step.sql, {message, due, std::int64_t{child}});
    return client.query(
        step.sql, {message, due, std::int64_t{child}, std::to_string(key), std::int64_t{version},
                   seen.status, seen.version, seen.counter, seen.counter + step.add});
}

bool meets_conditions(const Step& step, const KeyedRow& row, std::uint32_t version) {
    using enum Condition::Kind;
    const auto& [kind, amount] = step.condition;
    return (step.where.empty() || row.status == step.where) &&
           (kind != newer || row.version < version) &&
           (kind != at_least || row.counter >= amount) && (kind != below || row.counter < amount);
}

}  // namespace redeliver::pipeline
