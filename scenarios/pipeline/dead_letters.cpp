#include "scenarios/pipeline/dead_letters.h"

#include <algorithm>
#include <tuple>

#include "model/queue/part/steps.h"
#include "model/rocketmq/part/steps.h"

namespace redeliver::pipeline {

namespace {

using QueueDeadLetter = model::queue::Step<model::queue::Happening::dead_lettered>;
using QueuePublished = model::queue::Step<model::queue::Happening::published>;
using RocketDeadLetter = model::rocketmq::Step<model::rocketmq::Action::dead_lettered>;
using RocketPublished = model::rocketmq::Step<model::rocketmq::Action::queued>;
using Handlers = std::vector<const Handler*>;

/// Whether the step sends a message to the handler, through a queue or a polled table. A publish to
/// a dead-letter queue does not count.
bool triggers(const Design& design, const Step& step, const Handler& handler) {
    if (step.verb == Verb::publish)
        return handler.trigger == Trigger::queue && handler.queue == step.target &&
               !design.queues[step.target].is_dead_letter_queue;
    return (step.verb == Verb::insert || step.verb == Verb::update) &&
           handler.poll.table == step.name &&
           (handler.poll.where.empty() || handler.poll.where == step.status);
}

/// Whether the handler consumes what the step publishes, or reads the table that the step writes.
/// Deletes, the inbox table and keyed tables do not count.
bool depends_on(const Design& design, const Step& step, const Handler& handler) {
    if (step.verb == Verb::publish) return triggers(design, step, handler);
    if (!is_write(step) || step.verb == Verb::remove) return false;
    bool reads = handler.poll.table == step.name;
    for_each_step(handler, [&](const Step& other) {
        reads |= other.name == step.name && step.name != inbox_table &&
                 !design.tables[step.target].is_keyed &&
                 (other.verb == Verb::read || other.if_missing);
    });
    return reads;
}

/// Returns the handlers in `reached`, and all handlers downstream of them according to `follows`.
template <class Follows>
Handlers reach(const Design& design, Handlers reached, const Follows& follows) {
    for (std::size_t next = 0; next < reached.size(); ++next)
        for_each_step(*reached[next], [&](const Step& step) {
            for (const Handler& handler : design.handlers)
                if (follows(design, step, handler) && std::ranges::count(reached, &handler) == 0)
                    reached.push_back(&handler);
        });
    return reached;
}

bool is_effect(const Design& design, const Step& step) {
    return step.verb == Verb::insert || step.verb == Verb::call ||
           (is_write(step) && design.tables[step.target].is_keyed);
}

bool has_effect(const Design& design, const Handlers& handlers, const std::string& effect) {
    bool found = false;
    for (const Handler* const handler : handlers)
        for_each_step(*handler, [&](const Step& step) {
            found |= step.name == effect && is_effect(design, step);
        });
    return found;
}

Handlers readers_of(const Design& design, const Queue& queue) {
    Handlers readers;
    for (const Handler& handler : design.handlers)
        if (handler.trigger == Trigger::queue && &design.queues[handler.queue] == &queue)
            readers.push_back(&handler);
    return readers;
}

bool feeds(const Design& design, const Handler& handler, const Queue& dead) {
    bool does = handler.trigger == Trigger::queue && design.queues[handler.queue].dead == dead.name;
    for_each_step(handler, [&](const Step& step) {
        does |= step.verb == Verb::publish && step.name == dead.name;
    });
    return does;
}

/// A set of calls and writes. Each is the service or table, the status that is set, and the amount
/// that is added.
using Work = std::set<std::tuple<std::string, std::string, std::int64_t>>;

void add_work(const Steps& steps, Work& work) {
    for (const Step& step : steps) {
        if ((is_write(step) || step.verb == Verb::call) && step.name != inbox_table)
            work.emplace(step.name, step.status, step.add);
        for (const auto* const branch : {&step.if_exists, &step.if_missing})
            if (*branch) add_work(**branch, work);
    }
}

/// The calls and writes that these handlers and those downstream can make if no step fails.
Work work_of(const Design& design, const Handlers& handlers) {
    Work work;
    for (const Handler* const handler : reach(design, handlers, triggers))
        add_work(handler->steps, work);
    return work;
}

/// Whether the dead-letter queue's `readers` produce this effect in place of the `failed` handlers.
/// On a keyed table only the same update counts, because a different one may be a compensation.
bool make_up_for(const Design& design, const Handlers& readers, const Handlers& failed,
                 const std::string& effect) {
    const Table* const table = find_named(design.tables, effect);
    if (table == nullptr || !table->is_keyed)
        return has_effect(design, reach(design, readers, triggers), effect);
    const Work wanted = work_of(design, failed);
    return std::ranges::any_of(work_of(design, readers), [&](const auto& each) {
        return std::get<0>(each) == effect && wanted.contains(each);
    });
}

}  // namespace

std::vector<std::string> groups_that_feed(const Design& design, const Queue& dead) {
    std::vector<std::string> groups;
    for (const Queue& queue : design.queues)
        if (queue.dead == dead.name)
            groups.insert(groups.end(), queue.groups.begin(), queue.groups.end());
    return groups;
}

void find_final_queues(Design& design) {
    for (Queue& queue : design.queues) {
        if (!queue.is_dead_letter_queue) continue;
        const Handlers readers = readers_of(design, queue);
        const auto retried = work_of(design, readers);
        queue.is_final =
            retried.empty() || std::ranges::any_of(design.handlers, [&](const Handler& handler) {
                return feeds(design, handler, queue) &&
                       !std::ranges::includes(retried, work_of(design, {&handler}));
            });
    }
}

bool gives_up(const Design& design, const Queue& source) {
    const Queue* const dead = find_named(design.queues, source.dead);
    return dead == nullptr || dead->is_final;
}

std::string topic_of(const Design& design, const Queue& queue) {
    if (design.broker.kind != BrokerKind::rocketmq || !queue.is_dead_letter_queue)
        return queue.name;
    const std::vector<std::string> groups = groups_that_feed(design, queue);
    return groups.empty() ? queue.name : "%DLQ%" + groups.front();
}

DeadLetters::DeadLetters(const Design& design, DeadLetterOwners& owners,
                         own::SystemContext& system_context)
    : design_(design), owners_(owners), system_context_(system_context) {
    const bool has_final = std::ranges::any_of(design.queues, &Queue::is_final);
    sim::Recorder& recorder = system_context.world().recorder();
    if (design.broker.kind == BrokerKind::rocketmq)
        recorder.add_sink(*this, has_final ? sim::kinds_of<RocketDeadLetter, RocketPublished>
                                           : sim::kinds_of<RocketDeadLetter>);
    else if (design.broker.kind != BrokerKind::redis && design.broker.kind != BrokerKind::kafka)
        recorder.add_sink(*this, has_final ? sim::kinds_of<QueueDeadLetter, QueuePublished>
                                           : sim::kinds_of<QueueDeadLetter>);
}

void DeadLetters::observe(const sim::Step& step) {
    sim::Name name = sim::Name::none;
    if (const auto* const each = step.as<QueueDeadLetter>()) name = each->fields.queue;
    if (const auto* const each = step.as<QueuePublished>()) name = each->fields.queue;
    if (const auto* const each = step.as<RocketDeadLetter>()) name = each->fields.place;
    if (const auto* const each = step.as<RocketPublished>()) name = each->fields.place;
    if (name == sim::Name::none) return;
    const std::string_view place = system_context_.world().names().text(name);
    // Strip the suffix that brokers add to the name: `.fifo`, a subscription or a queue number.
    const std::string_view stem = place.substr(0, place.find_first_of("./-"));
    for (const Queue& queue : design_.queues)
        if (queue.is_dead_letter_queue && stem == topic_of(design_, queue) &&
            !place.ends_with("-dead") && !place.ends_with("-dead.fifo") && !place.ends_with("-DLQ"))
            return observe_in(queue, step);
    if (step.kind == QueuePublished::kind || step.kind == RocketPublished::kind) return;
    for (const Queue& queue : design_.queues)
        for (const std::string& group : queue.groups)
            if (place == queue.dead || place == queue.dead + ".fifo" || place == "%DLQ%" + group ||
                place == queue.name + "-" + group + "-DLQ")
                owners_.emplace(step.subject, group);
}

void DeadLetters::observe_in(const Queue& dead, const sim::Step& step) {
    if (!dead.is_final) return;
    const std::string_view node = system_context_.world().node(step.actor).spec.name;
    if (const Handler* const sender = find_named(design_.handlers, node.substr(0, node.rfind('-'))))
        owners_.emplace(step.subject, owner_name(*sender));
    else
        for (const std::string& group : groups_that_feed(design_, dead))
            owners_.emplace(step.subject, group);
    // Handlers publish to this queue, so the broker reports an ordinary publish. Report it to the
    // promises as a dead letter.
    if (step.kind == QueuePublished::kind || step.kind == RocketPublished::kind)
        system_context_.promises().on_broker(model::Meaning::dead_lettered,
                                             {step.number, step.at, step.subject});
}

bool DeadLetters::is_given_up(MessageId message) const {
    const auto first = owners_.lower_bound({message, {}});
    return first != owners_.end() && first->first == message;
}

bool DeadLetters::excuse(MessageId message, const std::string& effect) const {
    Handlers failed;
    for (const Handler& handler : design_.handlers)
        if (owners_.contains({message, owner_name(handler)})) failed.push_back(&handler);
    // The effect is still required if the handlers of the dead-letter queue should produce it.
    for (const Queue& queue : design_.queues)
        if (queue.is_final &&
            std::ranges::any_of(
                failed, [&](const Handler* each) { return feeds(design_, *each, queue); }) &&
            make_up_for(design_, readers_of(design_, queue), failed, effect))
            return false;
    return has_effect(design_, reach(design_, failed, depends_on), effect);
}

}  // namespace redeliver::pipeline
