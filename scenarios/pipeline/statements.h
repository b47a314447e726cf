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
    /// Which of the session's messages has updated it last, from 1.
    std::int64_t version = 0;
    std::int64_t counter = 0;
    bool operator==(const KeyedRow&) const = default;
};

/// Every statement of a step takes the same parameters, and uses those that it needs.
struct Parameters {
    std::string message;
    /// That of the polled row. An insert has its own.
    std::int64_t due = 0;
    std::uint32_t child = 0;
    /// The session, or 0 unless the table is keyed.
    std::uint32_t key = 0;
    std::uint32_t version = 0;
    /// What the handler has read from a keyed table.
    KeyedRow seen = {};
};

/// Fills in the SQL of all steps and polls, once the children are traced.
void write_statements(Design& design);
/// A row has the columns message, status and due, and a keyed one has message, key, status, version
/// and counter. In a table that children write, the column child follows.
std::string schema_of(const Design& design);
/// The statement that creates the row of the key $1.
std::string initial_row(const Table& table);

Outcome<SqlAnswer> send_statement(DatabaseClient& client, const Step& step,
                                  const Parameters& parameters);
/// Whether a row that a `read` has returned meets the step's conditions.
bool meets_conditions(const Step& step, const KeyedRow& row, std::uint32_t version);

}  // namespace redeliver::pipeline
