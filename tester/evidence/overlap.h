#pragma once

#include <cstdint>
#include <vector>

#include "tester/evidence/record.h"

/// What the record of a trial with `requests overlap` shows about its two requests.
namespace redeliver::tester {

struct OverlapEvent {
    enum class Side : std::uint8_t { held, other, unknown };
    enum class Phase : std::uint8_t { before, hold, during, after };

    const Event* event = nullptr;
    Side side = Side::held;
    Phase phase = Phase::before;
};

/// The steps from the start of the held request on, and the event of the hold. After the hold, it
/// has only the steps of the service that was held. Empty if no request was held.
std::vector<OverlapEvent> overlap_events(const Record& record);

/// How far the other request has come while one was held at this step.
enum class Reach : std::uint8_t { none, service, step };
Reach reach_of_rival(const Record& record, const Step& held);

}  // namespace redeliver::tester
