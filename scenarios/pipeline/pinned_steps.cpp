#include "scenarios/pipeline/pinned_steps.h"

#include <array>

#include "sim/process.h"

namespace redeliver::pipeline {

namespace {

/// The name of the request that the step sends, such as `XACK`. Empty unless the step always sends
/// a request about its message.
std::string request_of(const Step& step, BrokerKind broker) {
    // In the order of BrokerKind.
    constexpr std::array publishes = {"XADD",        "Produce",     "basic.publish",
                                      "SendMessage", "SendMessage", "Send"};
    constexpr std::array acks = {"XACK",          "OffsetCommit",         "basic.ack",
                                 "DeleteMessage", "UpdateConsumerOffset", "Ack"};
    switch (step.verb) {
    case Verb::publish: return publishes[static_cast<std::size_t>(broker)];
    case Verb::ack: return acks[static_cast<std::size_t>(broker)];
    case Verb::call: return "call " + step.name;
    case Verb::join:
    case Verb::read: return "SELECT " + step.name;
    case Verb::insert: return "INSERT " + step.name;
    case Verb::write:
    case Verb::update: return "UPDATE " + step.name;
    case Verb::remove: return "DELETE " + step.name;
    case Verb::commit: return "COMMIT";
    case Verb::mark: return "SET NX";
    case Verb::unmark: return "DEL";
    default: return {};
    }
}

/// For how many attempts a repeating injected failure lasts in this handler.
std::uint32_t attempts_in(const Design& design, const Handler& handler) {
    constexpr std::uint32_t without_a_limit = 3;
    std::uint32_t limit = 0;
    if (handler.trigger == Trigger::request) limit = design.user_tries;
    if (handler.trigger == Trigger::queue)
        limit =
            std::max(handler.gives_up_after, attempt_limit(design, design.queues[handler.queue]));
    return limit == 0 ? without_a_limit : limit;
}

/// Whether the step validates its message, as in `{"work": "5ms", "on_error": ["publish dead",
/// "ack"]}`. The design never retries such a step. So an injected failure represents an invalid
/// message, which is rightly dead-lettered.
bool is_validation(const Step& step) {
    return step.verb == Verb::work && step.tries == 1 && step.errors.on_error &&
           std::ranges::count(*step.errors.on_error, Verb::nack, &Step::verb) == 0;
}

/// Whether two steps are copies of each other. The status is compared too: a failure of the update
/// to `paid` must not spread to the update to `failed`.
bool does_the_same(const Step& one, const Step& other) {
    return one.verb == other.verb && one.name == other.name && one.status == other.status &&
           one.add == other.add && one.time.mean() == other.time.mean();
}

}  // namespace

std::string performed_operation(const Step& step, BrokerKind broker) {
    if (step.verb == Verb::work) return "work";
    return step.verb == Verb::begin ? "BEGIN" : request_of(step, broker);
}

std::vector<scenarios::HandlerStep> steps_to_pin(const Design& design) {
    std::vector<scenarios::HandlerStep> all;
    for (const Handler& handler : design.handlers)
        for_each_step(handler, [&](const Step& step) {
            all.push_back({handler.name, words_of(step),
                           !request_of(step, design.broker.kind).empty(), can_fail(step)});
        });
    all.push_back(scenarios::handler_step_in(scenarios::retry_of_users));
    all.back().can_fail = true;
    return all;
}

void PinnedSteps::find() {
    sim::World& world = system_context_.world();
    for (const sim::Fault& fault : system_context_.plan().faults) {
        const auto* const when = std::get_if<sim::AtStep>(&fault.when);
        if (when == nullptr || !when->operation.starts_with(scenarios::handler_step_prefix))
            continue;
        const sim::OperationKind operation = world.operation(when->operation);
        for (const Handler& handler : design_.handlers)
            for_each_step(handler, [&](const Step& step) {
                if (scenarios::operation_of({handler.name, words_of(step)}) != when->operation)
                    return;
                Pinned& pinned = steps_[&step] = {operation};
                if (const std::string request = request_of(step, design_.broker.kind);
                    !request.empty())
                    pinned.request = world.operation(request);
            });
    }
}

PinnedSteps::Failure PinnedSteps::before(Execution& execution) {
    if (model::Recording* const recording = system_context_.annotated())
        add_to_recording(execution, *recording);
    if (const auto found = steps_.find(&execution.step); found != steps_.end()) {
        const auto& [operation, request] = found->second;
        sim::World& world = system_context_.world();
        const MessageId message = execution.item.message;
        execution.address = {operation, message, world.count(message, operation)};
        if (request) world.injector().redirect_drops(*execution.address, *request);
    }
    return fire(execution, sim::Point::before_send);
}

PinnedSteps::Failure PinnedSteps::fire(const Execution& execution, sim::Point point) {
    const std::uint32_t fired =
        execution.address
            ? system_context_.world()
                  .injector()
                  .inject_in_process(*sim::Process::current(), *execution.address, point)
                  .failed_by
            : sim::no_fault;
    if (fired != sim::no_fault) {
        const auto& fault = std::get<sim::Fail>(system_context_.plan().faults[fired].what);
        const bool repeats = fault.repeat != sim::Fail::Repeat::never;
        if (repeats || is_validation(execution.step))
            system_context_.count_as_poison(execution.item.message);
        if (!repeats) return fault.with;
        repeated_.push_back({fault, point, execution});
    }
    for (Repeated& each : repeated_) {
        if (each.point != point || !each.covers(execution)) continue;
        const std::uint32_t attempts = each.fault.repeat == sim::Fail::Repeat::each_try
                                           ? 1
                                           : attempts_in(design_, execution.handler);
        if (each.failures[execution.handler.name]++ < attempts * execution.step.tries)
            return each.fault.with;
    }
    return {};
}

bool PinnedSteps::Repeated::covers(const Execution& execution) const {
    if (execution.item != first.item) return false;
    if (&execution.step == &first.step) return true;
    // The failure follows the message into a retry queue, whose handler has a copy of the step.
    // `begin` and `commit` are exempt. All commits look alike, but a later one may only store that
    // the message failed.
    const Verb verb = first.step.verb;
    return fault.repeat == sim::Fail::Repeat::each_attempt && verb != Verb::begin &&
           verb != Verb::commit && does_the_same(execution.step, first.step);
}

void PinnedSteps::add_to_recording(const Execution& execution, model::Recording& recording) {
    const Step& step = execution.step;
    if (!can_fail(step)) return;
    const std::string operation = scenarios::operation_of({execution.handler.name, words_of(step)});
    recording.executions.push_back(
        {.operation = operation,
         .request = performed_operation(step, design_.broker.kind),
         .message = execution.item.message,
         .occurrence = ++occurrences_[{operation, execution.item.message}],
         .node = sim::Process::current()->node(),
         .next_step = system_context_.world().recorder().last() + 1,
         .has_tries = step.tries > 1});
}

}  // namespace redeliver::pipeline
