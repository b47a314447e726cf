#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "tester/verdict/endings/row_pattern.h"

namespace redeliver::tester {

/// Tells the writes that come without any request, such as heartbeats and scheduled jobs, from
/// those of the request. Where both write to one table, it decides row by row.
class Background {
public:
    Background(const std::vector<TrialWrites>& idle, const std::vector<TrialWrites>& baselines,
               ColumnRoles roles);

    /// For each write, whether it belongs to the request. Where a store reports only the sum of
    /// several writes, this also takes the background's cells out of them.
    std::vector<bool> subtract(TrialWrites& trial) const;

    std::set<std::string> places() const;
    bool adds_rows_to(const std::string& place) const {
        return places_.contains(place) && !places_.at(place).added_shapes.empty();
    }
    /// Whether a write of a baseline that `subtract` has dropped or cut is probably the request's.
    bool may_hide(const Write& write, double now) const;

private:
    struct Place {
        std::vector<RowPattern> patterns;
        /// The `shape_of` each row that it inserts.
        std::set<std::string> added_shapes;
        /// The columns that updates change, and the largest change of each that holds numbers.
        std::map<std::string, Number> columns;
        /// The keys of the rows that they change.
        std::set<Row> rows;
        std::size_t writes = 0;
        /// The request writes here too, and does so in a step.
        bool is_shared = false;
        bool has_steps = false;
    };

    std::optional<Change> sample_of(const TrialWrites& trial, std::size_t position) const;
    void find_shared_places(const std::vector<TrialWrites>& baselines);
    bool includes(const TrialWrites& trial, std::size_t position, bool is_shared) const;
    void cut_sum(Write& write) const;

    ColumnRoles roles_;
    std::map<std::string, Place> places_;
};

}  // namespace redeliver::tester
