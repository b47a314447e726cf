#pragma once

#include <cstddef>
#include <set>
#include <string>
#include <vector>

#include "tester/evidence/record.h"
#include "tester/trial/decide/snapshot.h"

namespace redeliver::tester {

/// What a conclusion says besides the record.
struct Conclusion {
    std::vector<std::size_t> deaf = {};
    /// Places where only the name said that a message may stay.
    std::set<std::string> taken_for_dead_letters = {};
};

/// Fills in how a settled trial ends, and what has become of each message. `left` is from `End`.
/// The snapshot needs its backlog, and in real time the activity of each live worker.
Conclusion conclude(const Snapshot& snapshot, const Calibration& calibration, const Messages& left,
                    Record& record);

}  // namespace redeliver::tester
