#include "scenarios/pipeline/pinned_steps.h"

#include <array>

#include "sim/process.h"

namespace redeliver::pipeline {

namespace {

/// Empty unless the step always sends a request about its message.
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

}  // namespace

std::vector<scenarios::HandlerStep> steps_to_pin(const Design& design) {
    std::vector<scenarios::HandlerStep> all;
    for (const Handler& handler : design.handlers)
        for_each_step(handler, [&](const Step& step) {
            all.push_back(
                {handler.name, words_of(step), !request_of(step, design.broker.kind).empty()});
        });
    return all;
}

void PinnedSteps::find(const Design& design, const sim::FaultPlan& faults, sim::World& world) {
    for (const sim::Fault& fault : faults) {
        const auto* const when = std::get_if<sim::AtStep>(&fault.when);
        if (when == nullptr || !when->operation.starts_with(scenarios::handler_step_prefix))
            continue;
        const sim::OperationKind operation = world.operation(when->operation);
        for (const Handler& handler : design.handlers)
            for_each_step(handler, [&](const Step& step) {
                if (scenarios::operation_of({handler.name, words_of(step)}) != when->operation)
                    return;
                Pinned& pinned = steps_[&step] = {operation};
                if (const std::string request = request_of(step, design.broker.kind);
                    !request.empty())
                    pinned.request = world.operation(request);
            });
    }
}

std::optional<sim::Address> PinnedSteps::before(const Step& step, MessageId message) const {
    const auto found = steps_.find(&step);
    if (found == steps_.end()) return {};
    const auto& [operation, request] = found->second;
    sim::Process& self = *sim::Process::current();
    const sim::Address address{operation, message, self.world().count(message, operation)};
    if (request) self.world().redirect_drops(address, *request);
    self.world().strike_within(self, address, sim::Point::before_send);
    return address;
}

void PinnedSteps::after(const sim::Address& address) {
    sim::Process& self = *sim::Process::current();
    self.world().strike_within(self, address, sim::Point::after_apply);
}

}  // namespace redeliver::pipeline
