#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "scenarios/own/system_context.h"
#include "scenarios/script/trial/design.h"
#include "scenarios/script/trial/task.h"

namespace redeliver::script {

/// Lists each line with a call for each handler, so that a story can pin a fault to it.
std::vector<scenarios::HandlerStep> steps_to_pin(const Design& design);

/// Fires the faults that a trial's plan pins just before or after a call for a message.
class FailedCalls {
public:
    struct Execution {
        std::size_t handler = 0;
        std::uint32_t line = 0;
        MessageId message = MessageId::none;
        std::uint64_t run = 0;
        /// The request that the call sends, or `work`.
        sim::OperationKind request = 0;
        bool can_fail = true;
        /// `before` sets this if a fault is pinned to the line.
        std::optional<sim::Address> address = {};
    };

    FailedCalls(const Design& design, own::SystemContext& context)
        : design_(design), context_(context) {}

    /// Registers the lines that have a pinned fault. Call it after all servers have registered
    /// their operations.
    void find();

    // Call these two from the process that makes the call. They return the failure to inject.
    std::optional<Failure> before(Execution& execution);
    std::optional<Failure> after(const Execution& execution) {
        return fire(execution, sim::Point::after_apply);
    }

private:
    /// An injected failure that has fired, and that repeats in later attempts.
    struct Repeated {
        sim::Fail fault;
        sim::Point point;
        Execution first;
        /// How often the call has failed in each run.
        std::map<std::uint64_t, std::uint32_t> failures = {};
    };

    std::optional<Failure> fire(const Execution& execution, sim::Point point);
    bool fails_again(Repeated& repeated, const Execution& execution) const;

    const Design& design_;
    own::SystemContext& context_;
    /// The operations of the plan's faults, by their names.
    std::map<std::string, sim::OperationKind> pinned_;
    std::vector<Repeated> repeated_;
    /// How often each line has run for each message. Filled only if the trial is recorded.
    std::map<std::pair<std::string, MessageId>, std::uint32_t> occurrences_;
};

}  // namespace redeliver::script
