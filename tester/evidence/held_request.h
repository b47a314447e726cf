#pragma once

#include <algorithm>

#include "tester/evidence/record.h"

namespace redeliver::tester {

inline constexpr const char* given_up_event = "has given up the request";

/// Whether a worker had closed the connection of its held request before the hold ended. What it
/// did next is then its reaction to a timeout, and did not happen during the work.
inline bool has_given_up_request(const Record& record) {
    return std::ranges::count(record.events, given_up_event, &Event::what) > 0;
}

}  // namespace redeliver::tester
