#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "tester/evidence/excuses/questions.h"
#include "tester/verdict/endings/comparison.h"

namespace redeliver::tester {

/// Why a difference need not be damage.
struct Explanation {
    std::set<std::pair<Rule, std::string>> rules = {};
    std::set<Assumption> assumptions = {};

    /// Returns false if there is no other.
    bool add(std::optional<Explanation> other);
};

/// Tells an application's notes about its work, such as counts of attempts, from the work itself.
/// Each function returns nothing if the difference is damage.
class Bookkeeping {
public:
    Bookkeeping(const Reference& reference, const TrialWrites& trial,
                const Circumstances& circumstances)
        : reference_(reference), trial_(trial), circumstances_(circumstances) {}

    /// A cell that does not fit its pattern. Without a pattern, the baseline leaves the row alone.
    std::optional<Explanation> of_cell(const RowPattern* pattern, const Change& change,
                                       const std::string& column) const;
    /// All such cells of a row.
    std::optional<Explanation> of_row(const RowPattern& pattern, const Change& change) const;
    std::optional<Explanation> of_missing(const RowPattern& pattern) const;
    /// One of `count` changes that a table has beyond the baseline's.
    std::optional<Explanation> of_extra(const Change& change, std::size_t count) const;
    /// The row of an attempt that has succeeded, and that only has a higher number than `pattern`.
    std::optional<Explanation> of_later_attempt(const RowPattern& pattern,
                                                const Change& change) const;
    /// `count` rows that a table has beyond the baseline's, although the work was done once.
    std::optional<Explanation> of_attempt_rows(const std::string& table, std::size_t count) const;
    /// All that a failed request has left behind.
    std::optional<Explanation> of_leftovers(const std::vector<const Change*>& changes) const;

private:
    struct Subject {
        std::string table;
        /// Empty for the whole table.
        std::string column = {};
        /// The evidence suggests the claim, whatever the name says.
        bool is_likely = false;
    };

    std::optional<Explanation> assume(Claim claim, const Subject& subject,
                                      const std::string& seen) const;
    std::optional<Explanation> of_repeated_call(const Change& change) const;
    std::optional<Explanation> of_all_cells(const Change& change) const;
    std::optional<Explanation> of_new_row(const Change& change, std::size_t count,
                                          const std::string& seen) const;
    std::optional<Explanation> of_leftover(const Change& change,
                                           const std::set<std::string>& ended_tables) const;
    std::optional<Explanation> of_leftover_update(const Change& change) const;
    bool is_work(const std::string& table) const;
    bool is_expiring_counter(const std::string& place) const;
    bool is_expiring_count(const Change& change) const;
    /// The cells with which the application may have ended a new row, such as `status=expired`.
    Row final_state(const Change& change) const;

    const Reference& reference_;
    const TrialWrites& trial_;
    const Circumstances& circumstances_;
};

}  // namespace redeliver::tester
