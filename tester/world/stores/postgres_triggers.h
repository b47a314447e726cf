#pragma once

namespace redeliver::tester {

/// The statements that give a database its log table, and the functions that fill and revert it.
///
/// Logical decoding would miss unlogged tables and the rows of a TRUNCATE, so triggers write the
/// log. Applications do not notice them: the triggers are marked as internal, like those of foreign
/// keys, and the rest is in information_schema, which tools skip. A client's transaction only
/// appends to the log and uses no sequence, so it gets no new conflict, and keeps its `lastval`.
extern const char* const postgres_triggers;

}  // namespace redeliver::tester
