#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "scenarios/own/system_context.h"
#include "scenarios/pipeline/design.h"

namespace redeliver::pipeline {

/// Lists every step of every handler, so that a story can pin a fault to it.
std::vector<scenarios::HandlerStep> steps_to_pin(const Design& design);

/// The name of the operation that the step performs, such as `work`, `BEGIN` or `DeleteMessage`.
/// Empty for `rollback`, `nack`, `reply` and `pause`.
std::string performed_operation(const Step& step, BrokerKind broker);

/// Fires the faults that a trial's plan pins (schedules) just before or after a handler's step.
class PinnedSteps {
public:
    /// One execution of a step.
    struct Execution {
        const Handler& handler;
        const Step& step;
        Item item;
        /// The injection point. `before` sets it if a fault is pinned to the step.
        std::optional<sim::Address> address = {};
    };
    /// The failure to inject into the step, or nullopt if the step runs normally.
    using Failure = std::optional<sim::Fail::With>;

    PinnedSteps(const Design& design, own::SystemContext& system_context)
        : design_(design), system_context_(system_context) {}

    /// Finds the steps that have a pinned fault, and registers each as a sim::OperationKind, so
    /// that the fault injector can refer to it. Call it after all servers have registered theirs.
    void find();

    /// True if no fault is pinned to a step and the trial is not recorded, as in most trials.
    /// `before` and `after` can then be skipped.
    bool is_idle() const { return steps_.empty() && system_context_.annotated() == nullptr; }
    // Call `before` and `after` from the process that runs the step.
    Failure before(Execution& execution);
    Failure after(const Execution& execution) { return fire(execution, sim::Point::after_apply); }

private:
    struct Pinned {
        sim::OperationKind operation = 0;
        /// The request that the step sends, which a fault can drop.
        std::optional<sim::OperationKind> request = {};
    };
    /// An injected failure that has fired, and that repeats on later tries or attempts.
    struct Repeated {
        sim::Fail fault;
        sim::Point point;
        Execution first;
        std::map<std::string_view, std::uint32_t> failures = {};  ///< Counts by handler name.

        bool covers(const Execution& execution) const;
    };

    Failure fire(const Execution& execution, sim::Point point);
    void add_to_recording(const Execution& execution, model::Recording& recording);

    const Design& design_;
    own::SystemContext& system_context_;
    std::map<const Step*, Pinned> steps_;
    std::vector<Repeated> repeated_;
    /// How often each step that can fail has run, by the step's name and the message. Filled only
    /// if the trial is recorded.
    std::map<std::pair<std::string, MessageId>, std::uint32_t> occurrences_;
};

}  // namespace redeliver::pipeline
