// The shipping consumer and the ledger, which only some stories use.

#include <chrono>
#include <string>

#include "scenarios/orders/payments.h"

namespace redeliver::orders {

namespace {

constexpr std::string_view shipping_group = "shipping";

/// Stores a shipment, unless processed_messages already has the order. Returns false if a statement
/// failed or got no answer.
bool ship(Orders& system, DatabaseClient& database, const Order& order) {
    if (!succeeded(database.query("BEGIN"))) return false;
    const auto marked = database.query(mark_processed, {consumer_column(system, shipping_group),
                                                        order.id(), Orders::elapsed().count()});
    bool is_stored = succeeded(marked);
    if (is_stored && marked->affected == 0)
        system.decided("deduplication", system.history(order.number).arrival.id);
    else if (is_stored)
        is_stored = succeeded(database.query("INSERT INTO shipments VALUES ($1)", {order.id()}));
    return succeeded(database.query(is_stored ? "COMMIT" : "ROLLBACK")) && is_stored;
}

}  // namespace

/// Runs a member of `shipping`, a second consumer group on the orders topic.
void run_shipping_consumer(Orders& system) {
    using namespace std::chrono_literals;
    kafka::ConsumerConfig config = system.consumer;
    config.group = shipping_group;
    config.auto_commit = kafka::AutoCommit::off;
    kafka::Consumer consumer = system.kafka.consumer(config);
    DatabaseClient database = system.database.client();
    consumer.subscribe({std::string(orders_topic)});
    while (true) {
        for (const kafka::ConsumerRecord& record : consumer.poll(5s)) {
            const std::optional<Order> order = decode(record->value);
            while (order && !ship(system, database, *order)) System::sleep_for(1s);
        }
        consumer.commit();
    }
}

/// Books each record of the topic `payments` as a charge. The ledger stores its offset with its
/// balances, so it books every record exactly once. A double charge therefore means that the
/// payment consumers wrote the record twice.
void run_ledger(Orders& system) {
    using namespace std::chrono_literals;
    kafka::Consumer consumer =
        system.kafka.consumer({.group = "ledger",
                               .auto_commit = kafka::AutoCommit::off,
                               .auto_offset_reset = kafka::OffsetReset::earliest,
                               .isolation = kafka::Isolation::read_committed});
    consumer.subscribe({std::string(payments_topic)});
    while (true) {
        for (const kafka::ConsumerRecord& record : consumer.poll(5s)) {
            if (record.offset < system.ledger_offset) continue;
            system.ledger_offset = record.offset + 1;
            system.record(record->message, Charged{});
        }
        consumer.commit();
    }
}

}  // namespace redeliver::orders
