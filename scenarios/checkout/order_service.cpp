// Six ways to store an order and publish its event.

#include <chrono>
#include <optional>

#include "scenarios/checkout/system.h"
#include "scenarios/own/kafka.h"
#include "scenarios/own/rocketmq.h"

namespace redeliver::checkout {

namespace {

using namespace std::chrono_literals;
using rocketmq::TransactionState;

rocketmq::Message message_of(const Event& event) {
    return {.topic = topic, .body = std::string(event.operation.name)};
}

kafka::Record record_of(const Event& event) {
    return {.value = std::string(event.operation.name), .message = event.order};
}

/// A plain producer for either broker.
class Publisher {
public:
    explicit Publisher(Checkout& system) : attempts_(system.settings.send_attempts) {
        if (system.kafka)
            kafka_.emplace(*system.kafka, kafka::ProducerConfig{});
        else
            rocketmq_.emplace(system.rocketmq->producer());
    }

    /// Returns false if no attempt was confirmed. The broker may still have the event.
    bool send(const Event& event) {
        for (int attempt = 1; !send_once(event); ++attempt) {
            if (attempt == attempts_) return false;
            System::sleep_for(1s);
        }
        return true;
    }

private:
    bool send_once(const Event& event) {
        if (kafka_) return kafka_->send(topic, record_of(event)).get().ok();
        return rocketmq_->send(event.order, message_of(event)) == rocketmq::SendStatus::ok;
    }

    int attempts_;
    std::optional<kafka::Producer> kafka_;
    std::optional<rocketmq::Producer> rocketmq_;
};

class OrderService {
public:
    explicit OrderService(Checkout& system) : system_(system) {
        if (method_ == "half_message") {
            half_messages_.emplace(system.rocketmq->producer("checkout"));
            half_messages_->answer_checks(
                [&system, database = system.database.client()](const auto& half) mutable {
                    return check_back(system, database, {half.message, operation_named(half.body)});
                });
        } else if (method_ == "kafka_transaction") {
            transactions_.emplace(*system.kafka,
                                  kafka::ProducerConfig{.transactional_id = "checkout"});
            restart_transactions();
        } else if (method_ != "outbox") {
            publisher_.emplace(system);
        }
    }

    void run() {
        while (const auto order = system_.next_arrival()) {
            if (!system_.requested.insert(order->id).second) continue;
            is_declined_ = order->content == model::Content::poison;
            if (is_declined_) system_.declined.insert(order->id);
            if (!write({order->id, placed}) || !system_.settings.has_refunds) continue;
            System::sleep_for(100ms);
            write({order->id, refunded});
        }
    }

private:
    /// Returns true if the service knows that its database has committed.
    bool write(const Event& event) {
        system_.decided("method", event.order);
        if (method_ == "send_then_commit") return send_then_commit(event);
        if (method_ == "half_message") return with_half_message(event);
        if (method_ == "kafka_transaction") return with_kafka_transaction(event);
        if (method_ == "outbox") return store(event) == TransactionState::commit;
        return commit_then_send(event);  // best_effort only adds the reconciler.
    }

    bool commit_then_send(const Event& event) {
        if (store(event) != TransactionState::commit) return false;
        publisher_->send(event);  // A crash just before this line loses the event.
        return true;
    }

    bool send_then_commit(const Event& event) {
        if (!publisher_->send(event)) return false;
        // If the commit fails, the event is already published and cannot be recalled.
        return store(event) == TransactionState::commit;
    }

    bool with_half_message(const Event& event) {
        auto state = TransactionState::rollback;
        half_messages_->send_in_transaction(event.order, message_of(event),
                                            [&] { return state = store(event); });
        return state == TransactionState::commit;
    }

    bool with_kafka_transaction(const Event& event) {
        transactions_->begin_transaction();
        const bool is_stored = transactions_->send(topic, record_of(event)).get().ok() &&
                               store(event) == TransactionState::commit;
        // After a crash here, Kafka aborts. Unlike RocketMQ, it never asks what the database did.
        if (!is_stored || transactions_->commit_transaction() != kafka::Error::none)
            restart_transactions();
        return is_stored;
    }

    /// Initializes the producer's transactions, which also aborts an open Kafka transaction.
    void restart_transactions() {
        while (transactions_->init_transactions() != kafka::Error::none) System::sleep_for(1s);
    }

    /// Runs the local database transaction. Returns `unknown` if COMMIT gets an error or no reply.
    TransactionState store(const Event& event) {
        const Operation& operation = event.operation;
        const std::string order = system_.name_of(event.order);
        const std::string insert =
            "INSERT INTO " + std::string(operation.order_table) + " VALUES ($1)";
        bool is_ok =
            succeeded(database_.query("BEGIN")) && succeeded(database_.query(insert, {order}));
        if (is_ok && method_ == "outbox")
            is_ok = succeeded(database_.query("INSERT INTO outbox VALUES ($1, $2, $3)",
                                              {order, operation.name, operation.version}));
        if (is_ok)
            System::sleep_for(system_.time_for(event.order, system_.settings.transaction_time));
        if (!is_ok || is_declined_) {
            database_.query("ROLLBACK");
            return TransactionState::rollback;
        }
        return succeeded(database_.query("COMMIT")) ? TransactionState::commit
                                                    : TransactionState::unknown;
    }

    /// Answers RocketMQ's question about a half message that has no verdict yet.
    static TransactionState check_back(Checkout& system, DatabaseClient& database,
                                       const Event& event) {
        system.checks.add();
        system.decided("check_back", event.order);
        if (system.settings.check_back == "always_unknown") return TransactionState::unknown;
        const auto rows = database.query(
            "SELECT * FROM " + std::string(event.operation.order_table) + " WHERE order_id = $1",
            {system.name_of(event.order)});
        if (!succeeded(rows)) return TransactionState::unknown;
        if (rows->affected > 0) return TransactionState::commit;
        // A missing row does not prove a rollback: the transaction may still be open.
        return system.settings.check_back == "commit_or_rollback" ? TransactionState::rollback
                                                                  : TransactionState::unknown;
    }

    Checkout& system_;
    const std::string& method_ = system_.settings.method;
    DatabaseClient database_ = system_.database.client();
    // At most one of these three is set, depending on the setting `method`.
    std::optional<Publisher> publisher_;
    std::optional<rocketmq::Producer> half_messages_;
    std::optional<kafka::Producer> transactions_;
    /// Set if the payment for the current order is declined. Its transaction then rolls back.
    bool is_declined_ = false;
};

}  // namespace

void run_order_service(Checkout& system) { OrderService(system).run(); }

/// Publishes each row of the outbox, and then deletes it.
void run_relay(Checkout& system) {
    DatabaseClient database = system.database.client();
    Publisher publisher(system);
    while (true) {
        System::sleep_for(system.settings.relay_interval);
        const auto outbox = database.query("SELECT * FROM outbox ORDER BY version");
        if (!succeeded(outbox)) continue;
        for (const auto& row : outbox->rows) {
            const MessageId order = system.message_named(row[0].text()).value();
            if (!publisher.send({order, operation_named(row[1].text())})) break;
            // A crash just before this line publishes the event twice.
            database.query("DELETE FROM outbox WHERE order_id = $1 AND version = $2",
                           {row[0], row[2]});
        }
    }
}

/// Compares the two services, and publishes again what the stock service lacks. Its second query
/// stands for a call to that service's API.
void run_reconciler(Checkout& system) {
    DatabaseClient database = system.database.client();
    Publisher publisher(system);
    // The broker has confirmed these events. A further copy would not help.
    std::set<std::pair<std::string, int>> sent;
    while (true) {
        System::sleep_for(system.settings.reconcile_interval);
        for (const Operation& operation : {placed, refunded}) {
            const auto ours = database.query("SELECT * FROM " + std::string(operation.order_table));
            if (!succeeded(ours) || ours->rows.empty()) continue;
            const auto theirs =
                database.query("SELECT * FROM " + std::string(operation.stock_table));
            if (!succeeded(theirs)) continue;
            const std::set<std::string> applied = order_ids(theirs.value());
            for (const std::string& order : order_ids(ours.value())) {
                if (applied.contains(order) || sent.contains({order, operation.version})) continue;
                if (!publisher.send({system.message_named(order).value(), operation})) break;
                sent.emplace(order, operation.version);
                system.reconciled.add();
            }
        }
    }
}

}  // namespace redeliver::checkout
