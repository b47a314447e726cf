#include "scenarios/pipeline/design.h"

namespace redeliver::pipeline {

std::uint32_t most_processes(const Design& design, std::size_t handler) {
    std::uint32_t most = design.handlers[handler].count;
    for (const Operation& each : design.operations)
        if (each.kind == Operation::Kind::scale && each.target == handler)
            most = std::max(most, each.to);
    return most;
}

Duration end_of(const Design& design, const Operation& operation) {
    if (operation.kind == Operation::Kind::scale) return operation.at + grace_period;
    if (operation.kind != Operation::Kind::deploy) return operation.at;
    const std::uint32_t processes = std::max(most_processes(design, operation.target), 1U);
    return operation.at + (processes - 1) * operation.every + grace_period + operation.down;
}

std::uint32_t attempt_limit(const Design& design, const Queue& queue) {
    constexpr std::uint32_t rabbitmq_default = 21;
    constexpr std::uint32_t rocketmq_default = 17;
    if (queue.attempts > 0) return queue.attempts;
    if (design.broker.kind == BrokerKind::rabbitmq) return rabbitmq_default;
    // RocketMQ's orderly listener retries forever.
    return design.broker.kind == BrokerKind::rocketmq && !queue.is_ordered ? rocketmq_default : 0;
}

bool is_session_lock(const Handler& handler, const Step& step) {
    bool is_released = false;
    if (step.verb == Verb::mark && step.is_for_session)
        for_each_step(handler, [&](const Step& other) {
            is_released |= other.verb == Verb::unmark && other.name == step.name;
        });
    return is_released;
}

Duration longest_timer(const Design& design) {
    Duration expiry{};
    Duration age{};
    Duration delay{};
    Duration poll{};
    for (const Handler& handler : design.handlers) {
        for_each_step(handler, [&](const Step& step) {
            if (is_session_lock(handler, step)) expiry = std::max(expiry, step.after);
        });
        // Ignore clean-up jobs and redrives. Some outage is longer than any retention period, so a
        // pause that outlasts a clean-up would prove nothing.
        const bool only_cleans_up = std::ranges::all_of(handler.steps, [](const Step& step) {
            return step.verb == Verb::remove && !step.undoes;
        });
        const bool redrives =
            handler.trigger == Trigger::queue && design.queues[handler.queue].is_dead_letter_queue;
        if (only_cleans_up || redrives) continue;
        age = std::max(age, handler.poll.older_than);
        poll = std::max(poll, handler.poll.every);
        // Only the main steps count. A delay in a branch just retries the same message, so it
        // causes no race.
        for (const Step& step : handler.steps)
            if (step.verb == Verb::insert || step.verb == Verb::publish)
                delay = std::max(delay, step.after);
    }
    return std::max(expiry, age + delay == Duration{} ? Duration{} : age + delay + poll);
}

std::uint32_t children_at(const Design& design, std::string_view effect) {
    const Table* const table = find_named(design.tables, effect);
    return table != nullptr ? table->children : find_named(design.services, effect)->children;
}

std::string noun_of(const Design& design, const Effect& effect) {
    const Table* const table = find_named(design.tables, effect.name);
    if (table == nullptr) return "call to " + effect.name;
    if (table->is_keyed) return "update of " + effect.name;
    return "row in " + effect.name + (effect.status.empty() ? "" : " with status " + effect.status);
}

}  // namespace redeliver::pipeline
