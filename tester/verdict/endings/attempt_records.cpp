#include "tester/verdict/endings/attempt_records.h"

#include <algorithm>

#include "tester/evidence/excuses/questions.h"

namespace redeliver::tester {
namespace {

bool is_new_row(const Change& change) {
    return change.kind == Write::Kind::row && change.operation == Operation::insert;
}

bool is_mark_of_failure(const std::string& column, const std::string& value) {
    constexpr Number first_error_status = 400;
    constexpr std::size_t longest_state = 24;
    if (value.empty() || value == "NULL") return false;
    if (const std::optional<Number> number = number_in(value))
        return *number >= first_error_status && is_named_like(column, "status code");
    if (value == "false") return is_named_like(column, "ok success successful succeeded delivered");
    return is_named_like(column, info_of(Claim::holds_error).names) ||
           (value.size() <= longest_state &&
            is_named_like(value,
                          "fail failed failure error errored timeout timed_out aborted abandoned "
                          "crashed interrupted retry retried retrying"));
}

}  // namespace

bool records_failure(const Reference& reference, const Change& change) {
    return is_new_row(change) && std::ranges::any_of(change.cells, [&](const auto& each) {
               const auto& [column, cell] = each;
               const auto has_it = [&](const RowPattern& row) {
                   return row.is_for(change) && row.cells.contains(column) &&
                          row.cells.at(column).matches(cell);
               };
               return is_mark_of_failure(column, cell.value) &&
                      std::ranges::none_of(reference.required(), has_it);
           });
}

bool is_finished_job(const Reference& reference, const Change& change) {
    return is_new_row(change) && is_named_like(change.place, "job task") &&
           std::ranges::any_of(change.cells,
                               [](const auto& each) { return each.second.writes > 1; }) &&
           std::ranges::any_of(reference.required(),
                               [&](const RowPattern& row) { return row.matches(change); });
}

bool is_session(const std::string& table) {
    return is_named_like(table, "session access_token refresh_token");
}

bool refers_to(const std::set<std::string>& tables, const Change& change, const Write& write) {
    return is_new_row(change) && std::ranges::any_of(change.cells, [&](const auto& each) {
               return tables.contains(declared(write, each.first).references) ||
                      (each.second.is_reference && tables.contains(each.second.parent));
           });
}

}  // namespace redeliver::tester
