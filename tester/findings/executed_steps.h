#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "tester/evidence/record.h"

namespace redeliver::tester {

/// A step of a trial, with the event that shows its request and its reply.
struct ExecutedStep {
    const Event* event = nullptr;
    Step step = {};

    /// It only marks where a fault fired. If the step was executed, it has another entry too.
    bool is_fault() const { return event->fault.has_value(); }
    /// The table, key or topic that the request names. It may be empty.
    std::string target() const;
};

/// The steps for one message in the order in which they were executed, and the faults among them.
/// They point into the record.
std::vector<ExecutedStep> executed_steps(const Record& record, std::uint32_t message);

}  // namespace redeliver::tester
