#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "explore/trial/state_snapshot.h"

/// The servers' data around one step as tables of texts, with what the step changed marked.
namespace redeliver::reports {

enum class Change : std::uint8_t { same, added, removed, changed };

struct StateCell {
    std::string text;
    /// What it was before the step, where that differs.
    std::optional<std::string> was = {};
};

struct StateRow {
    Change change = Change::same;
    std::vector<StateCell> cells;
};

struct StateTable {
    std::string title;
    std::vector<std::string> columns;
    std::vector<StateRow> rows;
};

/// The tables of all parts. Rows that the step removed keep their place.
///
/// Instants are since the beginning of the trial by the clock of the server that shows them.
std::vector<StateTable> state_tables(const explore::StateChange& change);

}  // namespace redeliver::reports
