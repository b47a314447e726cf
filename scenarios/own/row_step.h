#pragma once

#include <array>
#include <cstdint>
#include <span>
#include <string>

#include "model/database/rows/results.h"
#include "model/step_info.h"
#include "scenarios/own/sql.h"
#include "sim/world.h"

namespace redeliver::own {

/// The step for a change of a committed row in a system with a workload. It is displayed like
/// model::Noted, but stores the fields in binary, so that millions of rows need no string each.
struct RowChanged {
    static constexpr sim::StepKind kind = 71;
    sim::Name what;     ///< The title, such as `deleted row in payments`.
    sim::Name columns;  ///< The column names, each followed by `=`.
    std::array<std::uint8_t, sim::payload_size - 2 * sizeof(sim::Name)> fields;
};

/// Encodes the row into `step.fields`. Returns false if it does not fit. A text that ends in the
/// number of the message `about` is stored without that number, so that `order-1` and `order-2`
/// share one interned string.
bool pack_row(RowChanged& step, model::database::RowView row, std::span<const ColumnTraits> traits,
              sim::Subject about, sim::World& world);

/// A field as tables and timelines show it.
std::string column_text(const model::database::Value& value, const ColumnTraits& traits = {});

std::span<const model::StepInfo> row_steps();

/// Turns the timeline line of a row change into a sentence, such as `postgres commits a row in
/// payments for order-1`.
std::string row_sentence(const model::Line& line);

}  // namespace redeliver::own
