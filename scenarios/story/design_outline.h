#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "model/recording.h"
#include "scenarios/story/scenario.h"

namespace redeliver::scenarios {

/// A design change that can be suggested as a fix, such as adding an outbox.
struct Redesign {
    std::vector<std::string> settings;  ///< Arguments for `--set`, to be applied in this order.
    std::string says;                   ///< A description, such as `acknowledge last in billing`.
    /// The change only waits longer for an outage to end, so it is never called a fix.
    bool only_retries_longer = false;
    /// Changes with the same `family` differ only in strength.
    std::string family = {};
    /// The tables in which the change skips some writes on purpose, such as stale updates.
    std::vector<std::string> guards = {};
    /// The change adds a branch that finishes a message without running its later steps.
    bool drops_messages = false;
};

/// A step of a pipeline's handler or a line of a script, to which a story can pin a fault.
struct HandlerStep {
    std::string handler;
    std::string step;  ///< For example `call card`.
    bool sends_request = false;
    bool can_fail = false;
};
std::string operation_of(const HandlerStep& step);
/// The inverse of `operation_of`. For any other operation, `handler` and `step` are empty.
HandlerStep handler_step_in(std::string_view operation);

/// A pipeline's users have one step, at which they try a failed request again. If a fault fails
/// that step, the user gives up.
inline constexpr std::string_view retry_of_users = "step:retry:users";
sim::Fault giving_up_on(std::string message);
bool is_giving_up(const sim::Fault& fault);

/// A handler, a step, a branch or a condition that some trial must reach.
struct CoveragePoint {
    std::string path;  ///< Its place in the story: `handlers.pay.steps.0.on_error`.
    /// The message if no trial reaches it: `on_error of 'work' in pay never ran`.
    std::string missed;
    /// The index of the coverage point that must be reached before this one.
    std::optional<std::size_t> follows = {};
    /// Why this point is unreachable, if the design alone shows that.
    std::string mistake = {};
    /// Reaching this point takes at least two failures.
    bool needs_two_faults = false;
};

/// What redeliver has learned by reading a pipeline or a script. It cannot read a system that is
/// written in C++, so such a system has an empty outline.
struct DesignOutline {
    std::vector<HandlerStep> handler_steps = {};
    std::span<const CoveragePoint> coverage_points = {};
    /// The promises that the design itself declares. Each must hold, unless `expect.breaks` lists
    /// it.
    std::vector<std::string> declared_promises = {};
    /// The operations, such as `UPDATE orders`, in which two messages of one session can race
    /// because they use the same row or lock.
    std::vector<std::string> shared_operations = {};
    /// How long a message must be held up for the design's own timers, such as the expiry of a
    /// session lock, to fire. Clean-up jobs and redrives are ignored.
    Duration longest_timer = {};
    /// The `--set` arguments that make the system run other code. A coverage point need not be
    /// reached if one of them reaches it.
    std::vector<std::string> alternative_settings = {};
    /// What the design allows but its author probably did not intend, in one sentence each.
    std::vector<std::string> warnings = {};
    /// Null unless the design is a script.
    const model::SourceFile* script = nullptr;
    /// Lists the fixes that `explain` tries for a violated promise, best first. Without this
    /// function, `explain` tries other values of each setting.
    std::function<std::vector<Redesign>(std::string_view promise)> redesigns = {};

    /// Whether the system checks this promise although the design does not declare it.
    bool implies(std::string_view promise) const;
};

}  // namespace redeliver::scenarios
