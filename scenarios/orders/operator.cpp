// The actions of the operator and the on-call engineer: replays, and adding partitions.

#include <chrono>
#include <string>
#include <utility>

#include "scenarios/orders/payments.h"

namespace redeliver::orders {

namespace {

constexpr std::string_view replay_group = "replay";

struct AlertSilent {
    static constexpr std::string_view sentence =
        "the alert stays silent, although orders.dlq is not empty";
    std::uint64_t consumer_lag;
    std::uint64_t dead_letters;
};
struct AlertFired {
    static constexpr std::string_view sentence = "the alert fires, and pages {who}";
    std::uint64_t consumer_lag;
    std::uint64_t dead_letters;
};

/// Kafka keeps records after they are read, so the depth of orders.dlq is the lag of the group that
/// replays it.
void wait_for_alert(Orders& system) {
    std::uint64_t last_depth = 0;
    while (true) {
        System::sleep_for(std::chrono::minutes{1});
        const std::uint64_t lag = system.kafka.lag(std::string(payment_group), orders_topic);
        const std::uint64_t depth = system.kafka.lag(std::string(replay_group), dead_letter_topic);
        if ((system.alert == Alert::consumer_lag ? lag : depth) > 0) {
            system.alert_fired.add();
            return system.record(MessageId::none, AlertFired{lag, depth});
        }
        // Record an event only when the depth grows. Events count as progress, so an event at every
        // check would keep the trial from ending.
        if (depth > std::exchange(last_depth, depth)) {
            system.decided("alert");
            system.record(MessageId::none, AlertSilent{lag, depth});
        }
    }
}

void replay_log(Orders& system) {
    using namespace std::chrono_literals;
    // Simulate the nightly job that deletes old rows of processed_messages before the replay.
    DatabaseClient database = system.database.client();
    const Duration oldest = Orders::elapsed() - system.deduplication_retention;
    system.decided("deduplication_retention");
    while (!succeeded(
        database.query("DELETE FROM processed_messages WHERE processed_at < $1", {oldest.count()})))
        System::sleep_for(1s);
    system.is_replay_requested = true;
    // Keep the trial running until the consumers see the request, which happens after their current
    // poll. A trial does not end while an actor sleeps.
    System::sleep_for(10s);
}

void replay_dead_letters(Orders& system) {
    using namespace std::chrono_literals;
    const std::string group(replay_group);
    kafka::Producer producer = system.kafka.producer();
    kafka::Consumer consumer =
        system.kafka.consumer({.group = group,
                               .auto_commit = kafka::AutoCommit::off,
                               .auto_offset_reset = kafka::OffsetReset::earliest,
                               .isolation = kafka::Isolation::read_committed});
    consumer.subscribe({std::string(dead_letter_topic)});
    // Replay only as many records as the topic holds now. An order that fails again returns to this
    // topic, and would otherwise be replayed forever.
    for (std::uint64_t left = system.kafka.lag(group, dead_letter_topic); left > 0;) {
        const std::vector<kafka::ConsumerRecord> records = consumer.poll(1s);
        for (const kafka::ConsumerRecord& record : records) {
            const kafka::Record again{
                .key = record->key, .value = record->value, .message = record->message};
            while (!producer.send(orders_topic, again).get().ok()) System::sleep_for(1s);
        }
        consumer.commit();
        left = std::min(left - std::min<std::uint64_t>(left, records.size()),
                        system.kafka.lag(group, dead_letter_topic));
    }
    consumer.close();
}

void add_partitions(Orders& system) {
    using namespace std::chrono_literals;
    system.decided("operation");
    if (system.operation == Operation::drain_then_add_partitions) {
        system.is_intake_stopped = true;
        do System::sleep_for(1s);
        while (system.kafka.lag(std::string(payment_group), orders_topic) > 0);
    }
    const std::int32_t total = system.partitions_after > 0
                                   ? system.partitions_after
                                   : 2 * system.cluster.topics.front().partitions;
    while (system.kafka.create_partitions(orders_topic, total) != kafka::Error::none)
        System::sleep_for(1s);
    // Restart the order service's producer, so that it uses the new partitions before the consumers
    // notice them.
    System::sleep_for(100ms);
    ++system.producer_restarts;
    system.is_intake_stopped = false;
}

}  // namespace

void run_operator(Orders& system) {
    if (system.is_operation_done) return;
    System::sleep_for(system.operation_at - Orders::elapsed());
    switch (system.operation) {
    case Operation::none: break;
    case Operation::replay_log: replay_log(system); break;
    case Operation::replay_dead_letters: replay_dead_letters(system); break;
    case Operation::add_partitions:
    case Operation::drain_then_add_partitions: add_partitions(system); break;
    }
    system.is_operation_done = true;
}

/// The engineer replays only once, because a malformed order comes back after every replay.
void run_on_call(Orders& system) {
    if (system.is_alert_handled) return;
    wait_for_alert(system);
    replay_dead_letters(system);
    system.is_alert_handled = true;
}

}  // namespace redeliver::orders
