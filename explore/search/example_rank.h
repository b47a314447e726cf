#pragma once

#include <cstdint>
#include <string>

#include "explore/search/strategy.h"
#include "properties/checking/verdict.h"

namespace redeliver::explore {

/// How easy a fault is for a reader to understand, the easiest first.
enum class Plainness : std::uint8_t {
    no_fault,
    crash_between_steps,
    crash_within_step,
    crash_at_poll,
    lost_request_or_reply,
    pause,
    failed_step,
    fault_at_message,
    fault_at_poll,
    several_faults,
    count
};

Plainness plainness_of(const Scenario& story, const sim::Fault& fault);

/// Whether the target of a fault is a broker, a database or a service.
bool is_server(const Scenario& story, const std::string& target);

/// Ranks a violating trial as an example to show. The trial with the lowest rank is chosen.
/// A trial comes last if its violation is a missing effect but no user loses a message. Apart from
/// that, the simplest fault wins.
/// For example, a crash before `ack` comes before a partition during a poll that has the same
/// result. Random plans all count as equally simple, because shrinking simplifies them later.
std::uint8_t example_rank(const Scenario& story, const Attempt& attempt, const TrialResult& result,
                          const properties::Verdict& verdict);

}  // namespace redeliver::explore
