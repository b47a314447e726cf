#pragma once

#include <map>
#include <set>
#include <string>

#include "tester/evidence/write.h"

namespace redeliver::tester {

/// What the steps of a trial have left in the data, without the values that differ each time:
/// `a row in jobs with state=active, id=*`. It includes the places that are not compared, because a
/// job may wait in one.
class DataShapes {
public:
    /// A column in which two baselines differ, such as a password's hash, no longer counts.
    void learn(const TrialWrites& baseline);
    std::set<std::string> of(const TrialWrites& trial) const;

private:
    std::map<std::string, std::set<std::string>> first_values_;
    std::set<std::string> random_columns_;
};

}  // namespace redeliver::tester
