#include "scenarios/orders/payments.h"

#include <string>
#include <utility>
#include <vector>

namespace redeliver::orders {

namespace {

constexpr std::string_view store_payment = "INSERT INTO payments VALUES ($1, $2)";

}  // namespace

Payments::Payments(Orders& system, DatabaseClient database, kafka::Producer& producer)
    : system_(system),
      database_(std::move(database)),
      provider_(system.provider.client()),
      producer_(producer) {}

Payments::Result Payments::pay(const Order& order, MessageId message) {
    if (!system_.delete_expired_rows(database_, order)) return Result::outage;
    bool was_initiated = false;
    if (system_.charge == Charge::initiated_first) {
        const auto initiated = database_.query(
            "INSERT INTO initiated_charges VALUES ($1) ON CONFLICT DO NOTHING", {order.id()});
        if (!succeeded(initiated)) return Result::outage;
        was_initiated = initiated->affected == 0;
    }
    const Result result = succeeded(database_.query("BEGIN"))
                              ? pay_in_transaction(order, message, was_initiated)
                              : Result::outage;
    if (result != Result::done) {
        database_.query("ROLLBACK");
        return result;
    }
    // If the commit succeeds but its reply is lost, the next attempt finds the row in
    // processed_messages and skips the order, unless deduplication=none.
    return succeeded(database_.query("COMMIT")) ? Result::done : Result::outage;
}

Payments::Result Payments::pay_in_transaction(const Order& order, MessageId message,
                                              bool was_initiated) {
    if (system_.deduplication == Deduplication::none) {
        system_.decided("deduplication", message);
    } else {
        // The insert doubles as the duplicate check. A second consumer with the same order blocks
        // here until the first one's transaction ends.
        const auto marked = database_.query(
            mark_processed,
            {consumer_column(system_, payment_group), order.id(), Orders::elapsed().count()});
        if (!succeeded(marked)) return Result::outage;
        if (marked->affected == 0) {
            note_duplicate(order);
            return Result::done;
        }
    }
    if (!system_.do_work(order)) return Result::failed;
    if (!charge(order, message, was_initiated)) return Result::outage;
    // A rollback from here on does not undo a charge at the provider.
    if (!succeeded(database_.query(store_payment, {order.id(), order.customer})))
        return Result::outage;
    system_.note_paid(order);
    return Result::done;
}

bool Payments::charge(const Order& order, MessageId message, bool was_initiated) {
    if (system_.charge == Charge::ledger) return true;  // The row in `payments` is the charge.
    system_.decided("charge", message);
    if (system_.charge == Charge::topic)
        return producer_.send(payments_topic, {.key = order.id(), .message = message}).get().ok();
    if (was_initiated) {
        const auto found = provider_.call("look up charge", {order.id(), {}});
        if (!found.arrived()) return false;
        if (found->is_charged) {
            system_.charge_reconciled.add();
            return true;
        }
    }
    const std::string key = system_.charge == Charge::provider_with_key ? order.id() + ":PAY" : "";
    return provider_.call("charge", {order.id(), key}).arrived();
}

bool Payments::pay_all(std::span<const Order> orders) {
    const auto give_up = [&] {
        database_.query("ROLLBACK");
        return false;
    };
    for (const Order& order : orders)
        if (!system_.delete_expired_rows(database_, order)) return false;
    if (!succeeded(database_.query("BEGIN"))) return give_up();
    std::vector<SqlValue> values;
    values.reserve(3 * orders.size());
    std::vector<std::uint64_t> is_new(orders.size(), 1);
    if (system_.deduplication != Deduplication::none) {
        const SqlValue consumer = consumer_column(system_, payment_group);
        const SqlValue now = Orders::elapsed().count();
        for (const Order& order : orders) values.insert(values.end(), {consumer, order.id(), now});
        auto marked = database_.execute_batch(mark_processed, values);
        if (!marked.arrived() || !marked->ok()) return give_up();
        is_new = std::move(marked->affected);
    }
    if (!system_.do_work(orders.front())) return give_up();

    values.clear();
    for (std::size_t i = 0; i < orders.size(); ++i)
        if (is_new[i] != 0) values.insert(values.end(), {orders[i].id(), orders[i].customer});
    if (!values.empty()) {
        const auto stored = database_.execute_batch(store_payment, values);
        if (!stored.arrived() || !stored->ok()) return give_up();
    }
    if (!succeeded(database_.query("COMMIT"))) return false;
    for (std::size_t i = 0; i < orders.size(); ++i)
        is_new[i] != 0 ? system_.note_paid(orders[i]) : note_duplicate(orders[i]);
    return true;
}

void Payments::note_duplicate(const Order& order) {
    system_.record(system_.history(order.number).arrival.id, DuplicateSkipped{});
    system_.duplicates_skipped.add();
    system_.duplicate_skipped.add();
}

}  // namespace redeliver::orders
