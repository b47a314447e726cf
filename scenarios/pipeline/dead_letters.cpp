#include "scenarios/pipeline/dead_letters.h"

#include <algorithm>

#include "model/queue/part/steps.h"
#include "model/rocketmq/part/steps.h"

namespace redeliver::pipeline {

namespace {

using QueueDeadLetter = model::queue::Step<model::queue::Happening::dead_lettered>;
using RocketDeadLetter = model::rocketmq::Step<model::rocketmq::Action::dead_lettered>;

/// Whether the handler gets what the step sends, or waits for what it writes.
bool depends_on(const Handler& handler, const Step& step) {
    if (step.verb == Verb::publish)
        return handler.trigger == Trigger::queue && handler.queue == step.target;
    if (step.verb != Verb::insert && step.verb != Verb::update) return false;
    bool reads = handler.poll.table == step.name;
    for_each_step(handler, [&](const Step& other) {
        reads |= other.name == step.name && step.name != inbox_table &&
                 (other.verb == Verb::read || other.if_missing);
    });
    return reads;
}

}  // namespace

DeadLetters::DeadLetters(const Design& design, DeadLetterOwners& owners, sim::World& world)
    : design_(design), owners_(owners), world_(world) {
    if (design.broker.kind == BrokerKind::rocketmq)
        world.recorder().add_sink(*this, sim::kinds_of<RocketDeadLetter>);
    else if (design.broker.kind != BrokerKind::redis && design.broker.kind != BrokerKind::kafka)
        world.recorder().add_sink(*this, sim::kinds_of<QueueDeadLetter>);
}

void DeadLetters::observe(const sim::Step& step) {
    const auto* const rocket = step.as<RocketDeadLetter>();
    const auto* const other = step.as<QueueDeadLetter>();
    if (rocket == nullptr && other == nullptr) return;
    const std::string_view place =
        world_.names().text(rocket != nullptr ? rocket->fields.place : other->fields.queue);
    for (const Queue& queue : design_.queues)
        for (const std::string& group : queue.groups)
            if (place == queue.dead || place == queue.dead + ".fifo" || place == "%DLQ%" + group ||
                place == queue.name + "-" + group + "-DLQ")
                owners_.emplace(step.subject, group);
}

bool DeadLetters::excuse(MessageId message, const std::string& effect) const {
    std::vector<const Handler*> reached;
    for (const Handler& handler : design_.handlers)
        if (owners_.contains({message, handler.group})) reached.push_back(&handler);
    bool has_effect = false;
    for (std::size_t next = 0; next < reached.size() && !has_effect; ++next)
        for_each_step(*reached[next], [&](const Step& step) {
            has_effect |=
                step.name == effect && (step.verb == Verb::insert || step.verb == Verb::call);
            for (const Handler& handler : design_.handlers)
                if (depends_on(handler, step) && std::ranges::count(reached, &handler) == 0)
                    reached.push_back(&handler);
        });
    return has_effect;
}

}  // namespace redeliver::pipeline
