#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "scenarios/json/bad_input.h"
#include "tester/evidence/ending.h"
#include "tester/evidence/plan.h"

namespace redeliver::tester {

/// After the first line of an ending: it is valid whatever its `Detail`s are.
inline constexpr std::string_view any_details_words = ", with any details";
/// Before a row: it counts only if the trial's ending has rows of that table.
inline constexpr std::string_view optional_word = "maybe ";
/// After a value: it may also be the key of a new row.
inline constexpr std::string_view or_new_row_words = "|<new>";

/// The endings in an --accept file:
///
///     ending  the request succeeds
///       same in POST /charges: cents=999 order={key}
///       missing in POST /parcels: order={key}
///       extra in POST /refunds: cents=999 order={key}
///       different in orders: status=cancelled
///
/// A trial has such an ending only if it has all of these lines, and no other.
class AcceptedEndings {
public:
    /// Returns false if the line is no part of an ending. Throws scenarios::BadInput.
    bool read(std::string_view text, const scenarios::Place& place);
    void add(const Ending& ending, const TrialPlan& example);

    bool has(const Ending& ending) const;
    std::size_t size() const { return all_.size(); }
    /// Names the endings that match none of these.
    std::set<std::string> unmatched(const std::set<Ending>& seen) const;
    std::string text() const;

private:
    struct Entry {
        Ending ending;
        /// Its line in the file, or the faults that have led to it.
        std::string origin;
        bool is_from_file = false;
        bool has_any_details = false;
        std::vector<RowDifference> optional_rows = {};

        bool matches(Ending found) const;
    };

    std::vector<Entry> all_;
};

/// Nothing if the line is no row of an ending. Throws scenarios::BadInput.
std::optional<RowDifference> row_of_ending(std::string_view line, const scenarios::Place& place);
std::string ending_row_text(const RowDifference& row);

/// Whether an ending is the accepted one, which may have `*` and rough numbers.
bool covers(const Ending& accepted, const Ending& found);

}  // namespace redeliver::tester
