#pragma once

#include <cstdint>
#include <string>

#include "scenarios/own/database.h"
#include "scenarios/pipeline/design.h"

/// The SQL of a pipeline's tables and steps.
namespace redeliver::pipeline {

/// The row of a session in a keyed table.
struct KeyedRow {
    std::string status = "new";
    /// The sequence number (from 1) of the session's message that last set the version, or 0. A
    /// step that only adds to the counter may leave the version unchanged.
    std::int64_t version = 0;
    std::int64_t counter = 0;
    bool operator==(const KeyedRow&) const = default;
};

/// The values for the placeholders ($1, $2 and so on) in a step's SQL. Each statement uses only
/// those that it needs.
struct Parameters {
    std::string message;
    /// The due time of the polled row. An insert ignores it and computes its own.
    std::int64_t due = 0;
    std::uint32_t child = 0;
    /// The session, or 0 unless the table is keyed.
    std::uint32_t key = 0;
    std::uint32_t version = 0;
    /// What the handler has read from a keyed table.
    KeyedRow seen = {};
};

/// Generates the SQL of all steps and polls. Call it after trace_children.
void write_statements(Design& design);
/// Returns the CREATE TABLE statements. A plain or unique table has the columns message, status and
/// due. A keyed table has message, key, status, version and counter. A table that the children of a
/// fan-out write to also has the column child.
std::string schema_of(const Design& design);
/// The INSERT that creates the initial row of a keyed table. $1 is the key.
std::string initial_row(const Table& table);

Outcome<SqlAnswer> send_statement(DatabaseClient& client, const Step& step,
                                  const Parameters& parameters);
/// Whether a row that a `read` has returned meets the step's conditions.
bool meets_conditions(const Step& step, const KeyedRow& row, std::uint32_t version);

}  // namespace redeliver::pipeline
