#include "reports/steps/faults.h"

#include <fmt/format.h>

#include "model/request_name.h"
#include "reports/text/words.h"
#include "scenarios/story/system_kind.h"

namespace redeliver::reports {

namespace {

using namespace sim;

std::string operation_text(const AtStep& step) {
    std::string text = model::request_name(step.operation);
    if (step.occurrence != 1) text = fmt::format("the {} {}", ordinal(step.occurrence), text);
    text += (step.operation == "work" ? " on " : " for ") + step.subject;
    if (!step.node.empty()) text += " by " + step.node;
    return text;
}

std::string when_text(const AtStep& step) {
    if (const auto own = scenarios::handler_step_in(step.operation); !own.step.empty())
        return fmt::format("{} {}'{}' in {} for {}",
                           step.point == Point::before_send ? "before" : "after",
                           step.occurrence == 1 ? "" : "the " + ordinal(step.occurrence) + " ",
                           own.step, own.handler, step.subject);
    const std::string operation = operation_text(step);
    switch (step.point) {
    case Point::before_send: return fmt::format("before {} is sent", operation);
    case Point::before_apply: return fmt::format("before {} is applied", operation);
    case Point::after_apply: return fmt::format("after {} was applied", operation);
    case Point::after_reply: return fmt::format("after the reply to {} has arrived", operation);
    case Point::start: return fmt::format("at the start of {}", operation);
    case Point::middle: return fmt::format("in the middle of {}", operation);
    case Point::end: return fmt::format("at the end of {}", operation);
    }
    return operation;
}

std::string when_text(const AtInstant& instant) { return "at " + length(instant.at - Instant{}); }

/// Whether the message that is lost at a step is the request or its answer.
std::string_view lost_message(const Fault& fault) {
    const auto* const step = std::get_if<AtStep>(&fault.when);
    const bool is_request =
        step == nullptr || step->point == Point::before_send || step->point == Point::before_apply;
    return is_request ? "lose the request" : "lose the answer";
}

/// One overload per kind of fault; `whom` is the target.
struct WhatText {
    const Fault& fault;
    std::string whom;

    std::string operator()(const Crash& crash) const {
        return fmt::format("{} {}, restart after {}",
                           crash.of == CrashOf::process ? "crash" : "lose the machine of", whom,
                           length(crash.restart_after));
    }
    std::string operator()(const Pause& pause) const {
        return fmt::format("pause {} for {}", whom, length(pause.lasts));
    }
    std::string operator()(const Drop&) const { return std::string(lost_message(fault)); }
    std::string operator()(const Reset&) const {
        return fmt::format("reset the connections of {}", whom);
    }
    std::string operator()(const Slow& slow) const {
        return fmt::format("let the work of {} take {}% of its time for {}", whom, slow.percent,
                           length(slow.lasts));
    }
    std::string operator()(const Partition& partition) const {
        const std::string far_end =
            partition.to == all_other_nodes ? "any other node" : partition.to;
        if (partition.ways == Ways::both)
            return fmt::format("let nothing get through between {} and {} for {}", whom, far_end,
                               length(partition.lasts));
        return fmt::format("let nothing from {} reach {} for {}", whom, far_end,
                           length(partition.lasts));
    }
    std::string operator()(const ClockStep& step) const {
        return fmt::format("step the clock of {} by {}", whom, length(step.by));
    }
    std::string operator()(const Failover& failover) const {
        return fmt::format("fail {} over to a replica without the last {}", whom,
                           length(failover.lag));
    }
    std::string operator()(const HalfOpen&) const {
        return fmt::format("drop the connections of {}, without telling the other ends", whom);
    }
    std::string operator()(const Latency& latency) const {
        return fmt::format("delay all traffic of {} by {} for {}", whom, length(latency.by),
                           length(latency.lasts));
    }
    std::string operator()(const ClockDrift& drift) const {
        return fmt::format("let the clock of {} gain {} a second for {}", whom, length(drift.gains),
                           length(drift.lasts));
    }
    std::string operator()(const Fail& fail) const {
        return fmt::format("{}{}",
                           fail.with == Fail::With::error ? "fail with an error" : "get no answer",
                           fail.repeat == Fail::Repeat::each_try       ? ", at each try"
                           : fail.repeat == Fail::Repeat::each_attempt ? ", at each attempt"
                                                                       : "");
    }
    std::string operator()(const Order& order) const {
        const std::string told = fmt::format("give {} the admin command \"{}\"", whom, order.words);
        if (order.lasts == Duration{}) return told;
        return fmt::format("{} for {}", told, length(order.lasts));
    }
};

}  // namespace

std::string fault_time_text(const Fault& fault) {
    return std::visit([](const auto& each) { return when_text(each); }, fault.when);
}

std::string fault_text(const Fault& fault) {
    if (scenarios::is_giving_up(fault)) {
        const auto& step = std::get<AtStep>(fault.when);
        return fmt::format("after {} failed request for {}: the user gives up",
                           step.occurrence == 1 ? "a" : "the " + ordinal(step.occurrence),
                           step.subject);
    }
    const std::string whom = fault.target.empty() ? "that process" : fault.target;
    return fault_time_text(fault) + ": " + std::visit(WhatText{fault, whom}, fault.what);
}

}  // namespace redeliver::reports
