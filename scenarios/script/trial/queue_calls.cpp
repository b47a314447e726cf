#include "scenarios/script/trial/queue_calls.h"

#include <fmt/format.h>

#include "scenarios/json/printable.h"
#include "scenarios/pipeline/pinned_steps.h"
#include "scenarios/pipeline/read_servers.h"
#include "scenarios/script/trial/worker.h"

namespace redeliver::script {

namespace {

using pipeline::BrokerKind;

/// The arguments of `publish`.
enum PublishArgument : std::uint8_t {
    queue_argument,
    body_argument,
    key_argument,
    after_argument,
    id_argument
};

sim::OperationKind request_for(pipeline::Verb verb, Script& script) {
    return script.world().operation(
        performed_operation({.verb = verb}, script.design.servers.broker.kind));
}

/// The magnitude of Java's String.hashCode, by which RocketMQ's client chooses the queue.
std::uint32_t java_hash(std::string_view key) {
    std::uint32_t hash = 0;
    for (const char letter : key) hash = 31 * hash + static_cast<unsigned char>(letter);
    return std::min(hash, 0 - hash);
}

}  // namespace

void QueueCalls::check_options(const Call& call, const pipeline::Queue& queue) const {
    const Program& program = *worker_.script.design.program;
    const BrokerKind broker = worker_.script.design.servers.broker.kind;
    const bool is_fifo = broker == BrokerKind::sqs && queue.is_ordered;
    if (call.arguments[key_argument] && !is_fifo &&
        !pipeline::is_one_of(broker, {BrokerKind::kafka, BrokerKind::rocketmq, BrokerKind::pulsar}))
        program.refuse(
            call, "found a key, which needs kafka, rocketmq, pulsar, or an ordered queue of sqs");
    if (is_fifo && call.site != 0 && call.text(key_argument).empty())
        program.refuse(call,
                       "found no key, but an ordered queue of sqs needs one as its message group; "
                       "pass {key: m.key}");
    if (call.arguments[id_argument] && !is_fifo)
        program.refuse(call, "found a deduplication id, which needs an ordered queue of sqs");
    const Duration after =
        call.arguments[after_argument] ? duration_in(call, after_argument) : Duration{};
    if (after == Duration{}) return;
    if (queue.delays.empty())
        program.refuse(call, "found a delay, but a dead-letter queue takes its messages at once");
    if (is_fifo || (broker == BrokerKind::sqs && after > std::chrono::minutes{15}))
        program.refuse(
            call,
            "found a delay that SQS refuses: it allows up to 15m, and none on an ordered queue");
}

Reply QueueCalls::publish(Task& task) {
    Script& script = worker_.script;
    const pipeline::Design& servers = script.design.servers;
    const Call& call = task.call;
    const pipeline::Queue* const queue = find_named(servers.queues, call.text(queue_argument));
    if (queue == nullptr)
        script.design.program->refuse(
            call, fmt::format("found the queue {0}, which is not declared; add queues({{{0}: "
                              "{{}}}}) and a broker",
                              scenarios::printable(call.text(queue_argument), 60)));
    check_options(call, *queue);
    const MessageId message = worker_.whose(task, body_argument, 0).owner;
    if (message == MessageId::none)
        script.design.program->refuse(
            call, "this publish belongs to no message; call about(id) before it");
    pipeline::Outgoing sent{
        .queue = static_cast<std::size_t>(queue - servers.queues.data()),
        .message = message,
        .body = call.text(body_argument),
        // Without onRequest, users publish their messages themselves, from no line of the script.
        .key = call.site == 0 ? fmt::format("key-{}", script.key_of(message))
                              : call.text(key_argument),
        .after = call.arguments[after_argument] ? duration_in(call, after_argument) : Duration{},
        .deduplication_id = call.text(id_argument)};
    // Without a key, RocketMQ's client takes the queues in turn.
    sent.sharding_key = sent.key.empty() ? script.keyless_publishes++ : java_hash(sent.key);
    return worker_.with_faults(
        task, message, request_for(pipeline::Verb::publish, script), [&] -> Reply {
            script.lines.note_publish(message, request_for(pipeline::Verb::publish, script));
            script.note_due(sent.after, call.site);
            if (queue->is_final)
                script.transport->dead_letter_owners.emplace(message, owner_name(worker_.handler));
            task.context.run->has_published |= !queue->is_dead_letter_queue;
            if (!publisher_) publisher_ = script.transport->publisher();
            const sim::Fate fate = script.failed_sends.publish(*publisher_, sent);
            if (fate == sim::Fate::arrived) return {};
            return failure_of(fate, "the broker");
        });
}

void QueueCalls::note_answer(const Call& call, Run* holder) {
    if (call.verb == Verb::extend && !pipeline::is_one_of(worker_.script.design.servers.broker.kind,
                                                          {BrokerKind::sqs, BrokerKind::redis}))
        throw std::logic_error(
            "found extend(), which only sqs and redis have; raise the queue's timeout");
    if (holder == nullptr && call.verb != Verb::extend)
        throw std::logic_error(
            "found an ack or a nack after the handler has returned, but a consumer has only one "
            "message at a time; await the work and its ack in the handler");
    // Only the first answer counts, because a broker may close the connection at a second.
    if (holder == nullptr || holder->answer != Run::Answer::none) return;
    if (call.verb != Verb::extend)
        holder->answer = call.verb == Verb::ack ? Run::Answer::ack : Run::Answer::nack;
    tickets_.insert(call.ticket);
    answering_.insert(holder->number);
}

Reply QueueCalls::answer(Task& task) {
    const Run& run = *task.context.run;
    if (tickets_.erase(task.call.ticket) == 0) {
        System::sleep_for(std::chrono::milliseconds{1});
        return {};
    }
    const own::OneAtATime::Turn turn(turns_);
    worker_.with_faults(
        task, run.message, request_for(pipeline::Verb::ack, worker_.script),
        [&] -> Reply {
            if (task.call.verb == Verb::ack) run.consumer->ack({&run.position, 1});
            if (task.call.verb == Verb::nack) run.consumer->nack(run.position);
            if (task.call.verb == Verb::extend) run.consumer->extend(run.position);
            return {};
        },
        false);
    answering_.erase(answering_.find(run.number));
    return {};
}

}  // namespace redeliver::script
