#include "scenarios/story/design_outline.h"

#include <algorithm>
#include <utility>
#include <variant>

#include "scenarios/story/plan.h"

namespace redeliver::scenarios {

std::string operation_of(const HandlerStep& step) {
    return std::string(handler_step_prefix) + step.step + ':' + step.handler;
}

HandlerStep handler_step_in(std::string_view operation) {
    if (!operation.starts_with(handler_step_prefix)) return {};
    operation.remove_prefix(handler_step_prefix.size());
    const std::size_t colon = operation.find(':');
    return {std::string(operation.substr(colon + 1)), std::string(operation.substr(0, colon))};
}

sim::Fault giving_up_on(std::string message) {
    return {sim::AtStep{std::string(retry_of_users), std::move(message)}, sim::Fail{}};
}

bool is_giving_up(const sim::Fault& fault) {
    const auto* const step = std::get_if<sim::AtStep>(&fault.when);
    return step != nullptr && step->operation == retry_of_users &&
           std::holds_alternative<sim::Fail>(fault.what);
}

bool DesignOutline::implies(std::string_view promise) const {
    return !declared_promises.empty() && !std::ranges::contains(declared_promises, promise);
}

}  // namespace redeliver::scenarios
