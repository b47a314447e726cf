#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "scenarios/own/backstage.h"
#include "scenarios/pipeline/design.h"

namespace redeliver::pipeline {

std::vector<scenarios::HandlerStep> steps_to_pin(const Design& design);

/// `work`, `BEGIN`, `DeleteMessage`. Empty if the step does not always perform the same one.
std::string performed_operation(const Step& step, BrokerKind broker);

/// Fires the faults that a plan pins before or after the steps of handlers.
class PinnedSteps {
public:
    /// One execution of a step.
    struct Execution {
        const Handler& handler;
        const Step& step;
        Item item;
        /// `before` sets it if a fault is pinned to the step.
        std::optional<sim::Address> address = {};
    };
    /// How the step has to fail, if it has to.
    using Failure = std::optional<sim::Fail::With>;

    PinnedSteps(const Design& design, own::Backstage& backstage)
        : design_(design), backstage_(backstage) {}

    /// Gives each such step an operation in the world. Call it after all servers have theirs.
    void find();

    /// True in most trials, which need not call `before` and `after`.
    bool is_idle() const { return steps_.empty() && backstage_.annotated() == nullptr; }
    // Both are for the process that runs the step.
    Failure before(Execution& execution);
    Failure after(const Execution& execution) { return fire(execution, sim::Point::after_apply); }

private:
    struct Pinned {
        sim::OperationKind operation = 0;
        /// What the step sends, which a fault can drop.
        std::optional<sim::OperationKind> request = {};
    };
    /// A failure that has fired, and goes on.
    struct Repeated {
        sim::Fail fault;
        sim::Point point;
        Execution first;
        std::map<std::string_view, std::uint32_t> failures = {};  ///< By handler.

        bool covers(const Execution& execution) const;
    };

    Failure fire(const Execution& execution, sim::Point point);
    void add_to_recording(const Execution& execution, model::Recording& recording);

    const Design& design_;
    own::Backstage& backstage_;
    std::map<const Step*, Pinned> steps_;
    std::vector<Repeated> repeated_;
    /// By operation and message. It stays empty unless the trial is recorded.
    std::map<std::pair<std::string, MessageId>, std::uint32_t> occurrences_;
};

}  // namespace redeliver::pipeline
