#include "tester/verdict/endings/serial_orders.h"

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

#include <fmt/format.h>

namespace redeliver::tester {
namespace {

TableDifference other_outcomes(std::size_t successes, std::size_t serial_successes) {
    const std::string table(outcomes_name);
    return {.table = table,
            .details = {{.how = RowDifference::How::different,
                         .table = table,
                         .cells = {{"succeeded", std::to_string(successes)}},
                         .baseline = {{"succeeded", std::to_string(serial_successes)}}}}};
}

std::string order_text(const Calls& calls) {
    std::string text;
    for (const Call& call : calls)
        text += fmt::format("{}{}request {}{}", text.empty() ? "" : " then ",
                            call.is_late ? "its delayed work then " : "", call.request + 1,
                            call.has_other_key ? " with the other key" : "");
    return text;
}

/// A due date differs from every order after midnight. Keys that have changed places show the wrong
/// order.
std::array<std::size_t, 3> distance_of(const Comparison& comparison) {
    std::size_t rows = 0;
    std::size_t cells = 0;
    for (const TableDifference& table : comparison.differences)
        for (const RowDifference& row : table.details) {
            ++rows;
            for (const auto& [column, wanted] : row.baseline)
                if (without_times(wanted) == wanted) cells += has_key_mark(wanted) ? 2U : 1U;
        }
    return {rows, cells, comparison.assumptions.size()};
}

}  // namespace

SerialOrder mirrored(const SerialOrder& order) {
    SerialOrder other = {.calls = mirrored(order.calls), .succeeded = mirrored(order.succeeded)};
    std::ranges::sort(other.succeeded);
    Reference::Evidence evidence = order.reference->evidence();
    for (std::vector<TrialWrites>* const trials : {&evidence.baselines, &evidence.controls})
        for (TrialWrites& trial : *trials) std::swap(trial.key, trial.other_key);
    other.reference = std::make_shared<const Reference>(std::move(evidence));
    return other;
}

void compare_with_orders(const std::vector<SerialOrder>& orders, const TrialWrites& trial,
                         Circumstances circumstances, bool compares_outcomes,
                         ApplicationResult& result) {
    const Calls succeeded = succeeded_calls(result.calls);
    circumstances.has_failed = std::ranges::any_of(result.calls, [](const SentCall& each) {
        return !each.failure.empty() && each.role != SentCall::Role::serial;
    });
    std::optional<Comparison> nearest;
    for (const SerialOrder& order : orders) {
        Comparison comparison = compare(*order.reference, trial, circumstances);
        // Both were told that they have the last seat, although only one can have it.
        if (compares_outcomes && comparison.differences.empty() &&
            !std::ranges::includes(order.succeeded, succeeded))
            comparison.differences.push_back(
                other_outcomes(succeeded.size(), order.succeeded.size()));
        if (nearest && distance_of(*nearest) <= distance_of(comparison)) continue;
        nearest = std::move(comparison);
        result.compared_order = order.calls;
    }
    static_cast<Comparison&>(result) = std::move(nearest.value());
    result.serial_endings.clear();
    if (result.differences.empty())
        excuse(result, Rule::serial_order, order_text(result.compared_order));
    if (result.differences.empty() || !result.calls.back().is_rival()) return;
    for (const SerialOrder& order : orders)
        result.serial_endings.push_back(
            {order.calls, order.succeeded.size(),
             compare(*order.reference, order.reference->evidence().baselines.back(), {}).changes});
}

}  // namespace redeliver::tester
