#pragma once

#include <string>
#include <vector>

#include "tester/evidence/ending.h"
#include "tester/verdict/endings/row_pattern.h"

namespace redeliver::tester {

/// Gives the differing rows of one table the values that a reader would find in the database.
class RealRows {
public:
    /// `wanted` are the baseline's rows of that table. Both must outlive this object.
    RealRows(const TrialWrites& trial, const std::vector<const RowPattern*>& wanted)
        : trial_(trial), wanted_(wanted) {}

    RealValues of_missing(const RowPattern& pattern) const;
    RealValues of_extra(const Change& change) const;
    /// `wrong` has the columns that differ.
    RealValues of_different(const RowPattern& pattern, const Change& change,
                            const Row& wrong) const;

private:
    std::string with_key(const std::string& value) const;
    std::vector<std::string> identity_of(const Row& cells, Write::Kind kind,
                                         const std::vector<std::string>& key) const;

    const TrialWrites& trial_;
    const std::vector<const RowPattern*>& wanted_;
};

}  // namespace redeliver::tester
