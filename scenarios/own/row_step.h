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

/// A change of a committed row in a system with a workload. It reads like model::Noted, but holds
/// the fields themselves, so that millions of rows need no text each.
struct RowChanged {
    static constexpr sim::StepKind kind = 71;
    sim::Name what;     ///< `deleted row in payments`
    sim::Name columns;  ///< Their names, each followed by `=`.
    std::array<std::uint8_t, sim::payload_size - 2 * sizeof(sim::Name)> fields;
};

/// Fills in `step.fields`. Returns false if the row is too wide for them. Texts that end in the
/// number of `about` are stored without it, so that `order-1` and `order-2` share one name.
bool pack_row(RowChanged& step, model::database::RowView row, std::span<const ColumnTraits> traits,
              sim::Subject about, sim::World& world);

/// A field as tables and timelines show it.
std::string column_text(const model::database::Value& value, const ColumnTraits& traits = {});

std::span<const model::StepInfo> row_steps();

/// `postgres commits a row in payments for order-1`, from the line of a changed row.
std::string row_sentence(const model::Line& line);

}  // namespace redeliver::own
