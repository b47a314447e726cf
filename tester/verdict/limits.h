#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <vector>

#include "tester/evidence/promise.h"

/// How long a program survives an outage or a slow call. Every program gives up at some point, so a
/// limit is no violation.
namespace redeliver::tester {

struct Limit {
    /// `an outage of RabbitMQ`, `a slow POST /charges`
    std::string fault = {};
    /// `up to 15 minutes; then outbox.status stays 'failed'`
    std::string text = {};
    /// Nothing if the trial does not show for how long the program survives the fault.
    std::optional<double> seconds = {};
    /// False if the program has survived all that was tried.
    bool is_reached = false;
};

/// Of a trial that `only_measures`: whether a message has no effect, and no record either.
bool is_gone(const Record& record, std::uint32_t message);

/// Nothing unless the trial had a fault without a length.
std::optional<Limit> limit_of(const Record& record, const Effects& expected);

/// The lowest limit for each fault, in the order of their first mention.
std::vector<Limit> lowest_limits(const std::vector<Limit>& limits);

}  // namespace redeliver::tester
