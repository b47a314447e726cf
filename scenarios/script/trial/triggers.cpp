// The loops that bring messages to a script's handlers: from users, from a queue, or by polling.

#include <fmt/format.h>

#include "scenarios/script/trial/worker.h"

namespace redeliver::script {

namespace {

using namespace std::chrono_literals;

void run_rounds(Worker& worker) {
    const Duration pause = worker.script.design.handlers[worker.index].pause;
    const std::string name(sim::Process::current()->name());
    while (true) {
        const auto run = std::make_shared<Run>();
        worker.execute(run, "round", name);
        System::sleep_for(std::max<Duration>(pause, run->failure.empty() ? 1ms : 1s));
    }
}

/// A consumer of a dead-letter queue may send a message back. If it acknowledges one without doing
/// so, the message stays dead.
void note_dead_letter(Worker& worker, const Run& run) {
    Script& script = worker.script;
    if (!script.design.servers.queues[worker.handler.queue].is_dead_letter_queue ||
        run.answer != Run::Answer::ack || run.has_published)
        return;
    script.transport->dead_letter_owners.emplace(run.message, owner_name(worker.handler));
    script.system_context().promises().on_broker(
        model::Meaning::dead_lettered,
        {script.world().recorder().last(), script.world().now(), run.message});
}

/// Returns false if the handler has failed or refused the message.
bool deliver(Worker& worker, pipeline::Consumer& consumer, std::size_t position,
             MessageId message) {
    Script& script = worker.script;
    const own::SystemContext::WorkInHand in_hand(script.system_context());
    // On Redis, the number of the attempt takes a request.
    const std::uint32_t attempt =
        script.design.reads_attempts ? std::max(consumer.attempt(position), 1U) : 1;
    const std::string body = consumer.body(position);
    const auto run = std::make_shared<Run>(message, &consumer, position);
    worker.execute(run, "deliver",
                   fmt::format(R"([{{"id":"{}","key":"key-{}"}},{}])", script.name_of(message),
                               script.key_of(message), body.empty() ? "{}" : body),
                   std::to_string(attempt));
    run->consumer = nullptr;
    if (!run->failure.empty() && run->answer == Run::Answer::none) {
        run->answer = Run::Answer::nack;
        if (model::Recording* const recording = script.system_context().annotated())
            recording->remarks[script.world().recorder().last_about(message).number].text +=
                "; the handler does not catch the error, so the message is nacked";
        consumer.nack(position);
    }
    note_dead_letter(worker, *run);
    return run->answer != Run::Answer::nack;
}

void consume(Worker& worker) {
    const auto consumer = worker.script.transport->consumer(
        worker.handler, std::string(sim::Process::current()->name()));
    // SQS hands over a whole batch, and leaves it to the worker what follows a failure.
    const auto& servers = worker.script.design.servers;
    const bool keeps_order = servers.queues[worker.handler.queue].is_ordered &&
                             servers.broker.kind != pipeline::BrokerKind::sqs;
    for (std::vector<pipeline::Item> batch; true; batch.clear()) {
        consumer->fetch(batch);
        // Sleep to avoid a busy loop, because a fetch from a broker that is down fails at once.
        if (batch.empty()) System::sleep_for(10ms);
        for (std::size_t position = 0; position < batch.size(); ++position) {
            if (deliver(worker, *consumer, position, batch[position].message) || !keeps_order)
                continue;
            // The later messages must not overtake the one that failed.
            consumer->give_back(position + 1);
            break;
        }
    }
}

}  // namespace

void run_process(Script& script, std::size_t handler) {
    const auto worker = std::make_shared<Worker>(script, handler);
    worker->handler.trigger == pipeline::Trigger::queue ? consume(*worker) : run_rounds(*worker);
}

std::unique_ptr<pipeline::Endpoint> make_api(Script& script, std::size_t handler,
                                             std::uint32_t number) {
    using pipeline::Answer;
    using pipeline::Endpoint;
    constexpr std::uint32_t most_requests = 100;
    // The endpoint's callbacks are created before the endpoint, so they get it through this
    // pointer.
    const auto api = std::make_shared<Endpoint*>();
    const auto start = [&script, handler, api] -> std::function<Endpoint::Serve()> {
        const Endpoint::Serve serve = [&script, api,
                                       worker = std::make_shared<Worker>(script, handler)](
                                          const Endpoint::Inbox::Received& received) {
            const own::SystemContext::WorkInHand in_hand(script.system_context());
            const auto run = std::make_shared<Run>(received.request.message);
            const std::vector<pipeline::Queue>& queues = script.design.servers.queues;
            worker->execute(run, "request", script.checks.fields_of(run->message),
                            queues.empty() ? std::string_view() : queues.front().name);
            const auto* const special = script.system_context().arrivals().special(run->message);
            // A retry helps a flaky message, but no poison.
            const bool is_rejected = run->failure == "BAD_MESSAGE" && special != nullptr &&
                                     special->content == model::Content::poison;
            (*api)->answer(received, run->failure.empty() ? Answer::ok
                                     : is_rejected        ? Answer::rejected
                                                          : Answer::failed);
        };
        return [serve] { return Endpoint::Serve(serve); };
    };
    auto endpoint = std::make_unique<Endpoint>(script, fmt::format("api-{}", number),
                                               scenarios::Role::actor, most_requests, start);
    *api = endpoint.get();
    return endpoint;
}

}  // namespace redeliver::script
