#include "tester/trial/decide/calibration.h"

#include <algorithm>

namespace redeliver::tester {

Milliseconds Calibration::work_time() const {
    return std::max({3 * hold, 3 * lateness, timing::least_work});
}

/// In a library's queue, a message is finished when it is only where the baseline left its own.
bool Calibration::is_unfinished(const Location& location) const {
    using State = model::Item::State;
    if (location.state != State::untracked) return location.state != State::settled;
    return !location.is_tracked && has_baseline && !location.is_own && !location.expires &&
           !resting.contains(location.pattern);
}

}  // namespace redeliver::tester
