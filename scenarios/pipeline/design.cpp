#include "scenarios/pipeline/design.h"

namespace redeliver::pipeline {

std::uint32_t most_processes(const Design& design, std::size_t handler) {
    std::uint32_t most = design.handlers[handler].count;
    for (const Operation& each : design.operations)
        if (each.kind == Operation::Kind::scale && each.target == handler)
            most = std::max(most, each.to);
    return most;
}

std::uint32_t children_at(const Design& design, std::string_view effect) {
    const Table* const table = find_named(design.tables, effect);
    return table != nullptr ? table->children : find_named(design.services, effect)->children;
}

std::string noun_of(const Design& design, const Effect& effect) {
    const Table* const table = find_named(design.tables, effect.name);
    if (table == nullptr) return "call to " + effect.name;
    if (table->is_keyed) return "update of " + effect.name;
    return "row in " + effect.name + (effect.status.empty() ? "" : " with status " + effect.status);
}

}  // namespace redeliver::pipeline
