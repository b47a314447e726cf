#include "tester/campaign/state/data_shapes.h"

#include <vector>

#include "tester/evidence/values/changes.h"

namespace redeliver::tester {
namespace {

std::vector<Change> changes_by_steps(const TrialWrites& trial) {
    std::vector<bool> counts;
    counts.reserve(trial.writes.size());
    for (const Write& write : trial.writes) counts.push_back(write.cause == Write::Cause::step);
    return net_changes(trial, counts, {});
}

std::string column_shape(const Change& change, const std::string& column) {
    return shape_of(
        {.operation = change.operation, .place = change.place, .cells = {{column, {}}}});
}

}  // namespace

void DataShapes::learn(const TrialWrites& baseline) {
    std::map<std::string, std::set<std::string>> values;
    for (const Change& change : changes_by_steps(baseline))
        for (const auto& [column, cell] : change.cells)
            values[column_shape(change, column)].insert(shape_of({.cells = {{column, cell}}}));
    for (const auto& [column, own] : values)
        if (first_values_.emplace(column, own).first->second != own) random_columns_.insert(column);
}

std::set<std::string> DataShapes::of(const TrialWrites& trial) const {
    std::set<std::string> shapes;
    for (Change change : changes_by_steps(trial)) {
        for (auto& [column, cell] : change.cells)
            if (random_columns_.contains(column_shape(change, column))) cell.value.clear();
        shapes.insert(shape_of(change));
    }
    return shapes;
}

}  // namespace redeliver::tester
