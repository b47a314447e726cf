#include "scenarios/orders/record_handler.h"

#include <algorithm>
#include <chrono>
#include <string>
#include <utility>
#include <vector>

namespace redeliver::orders {

namespace {

constexpr std::uint32_t max_attempts = 3;

}  // namespace

Duration time_until_due(const Settings& settings, const kafka::ConsumerRecord& record) {
    if (record.topic == orders_topic) return {};
    const Duration delay = record.topic == first_retry_topic ? settings.first_retry_delay
                                                             : settings.second_retry_delay;
    return record->timestamp + delay - System::now();
}

RecordHandler::RecordHandler(Orders& system, kafka::Producer& producer)
    : system_(system),
      producer_(producer),
      database_(system.database.client(std::chrono::seconds{1} +
                                       2 * system.longest_work(system.work_time))),
      payments_(system, database_, producer) {}

std::optional<Duration> RecordHandler::handle(const kafka::ConsumerRecord& record) {
    // A record that this consumer cannot decode is dead-lettered at once, without a retry.
    const std::optional<Order> order = decode(record->value);
    if (!order) return dead_letter(record, "malformed payload");
    if (order->version > 1) system_.decided("schema_rollout", record->message);
    const std::uint32_t version = system_.consumer_version();
    if (!system_.can_read(version, order->version))
        return dead_letter(record, "unknown schema version");
    if (system_.schema_change != SchemaChange::removed_field)
        system_.record(record->message, Decoded{order->version, version});

    const std::string_view header = record.header("attempts");
    std::uint32_t attempts = header.empty() ? 0 : static_cast<std::uint32_t>(header[0] - '0');
    if (const auto known = attempts_in_place_.find(order->number);
        known != attempts_in_place_.end())
        attempts = known->second;
    if (system_.on_failure == OnFailure::park_key) {
        // Parked orders are kept in a table and not in memory, because another consumer needs them
        // after a rebalance.
        const auto earlier =
            database_.query("SELECT * FROM parked_orders WHERE customer = $1 AND position < $2",
                            {order->customer, system_.history(order->number).position});
        if (!succeeded(earlier)) return after_outage();
        if (!earlier->rows.empty()) {
            system_.order_parked.add();
            return retry_later(record, *order, attempts);
        }
    }

    system_.record(record->message, Handled{order->number, attempts + 1});
    const Payments::Result result = payments_.pay(*order, record->message);
    if (result == Payments::Result::outage) {
        ++outages_;
        system_.decided("on_outage", record->message);
        if (system_.on_outage == OnOutage::pause) return after_outage();
    }
    outage_backoff_ = {};
    if (result != Payments::Result::done) return handle_failure(record, *order, attempts + 1);
    attempts_in_place_.erase(order->number);
    return unpark(*order);
}

bool RecordHandler::handle_all(std::span<const kafka::ConsumerRecord> records) {
    std::vector<Order> orders;
    orders.reserve(records.size());
    const std::uint32_t version = system_.consumer_version();
    for (const kafka::ConsumerRecord& record : records) {
        const std::optional<Order> order = decode(record->value);
        if (!order || order->version > version || record.topic != orders_topic ||
            system_.will_fail(*order) ||
            (system_.schema_change != SchemaChange::removed_field && order->version != version) ||
            (!system_.is_ordinary(record->message) &&
             system_.history(order->number).arrival.content == model::Content::healthy))
            return false;
        orders.push_back(*order);
    }
    for (std::size_t i = 0; i < orders.size(); ++i)
        system_.record(records[i]->message, Handled{orders[i].number, 1});
    return payments_.pay_all(orders);
}

std::optional<Duration> RecordHandler::handle_failure(const kafka::ConsumerRecord& record,
                                                      const Order& order, std::uint32_t attempts) {
    system_.record(record->message, AttemptFailed{attempts});
    if (attempts == max_attempts) {
        if (const auto wait = dead_letter(record, "three attempts failed")) return wait;
        attempts_in_place_.erase(order.number);
        return unpark(order);
    }
    system_.decided("on_failure", record->message);
    system_.retries.add();
    if (system_.on_failure != OnFailure::retry_in_place)
        return retry_later(record, order, attempts);
    attempts_in_place_[order.number] = attempts;
    return attempts == 1 ? system_.first_retry_delay : system_.second_retry_delay;
}

std::optional<Duration> RecordHandler::retry_later(const kafka::ConsumerRecord& record,
                                                   const Order& order, std::uint32_t attempts) {
    if (system_.on_failure == OnFailure::park_key &&
        !succeeded(
            database_.query("INSERT INTO parked_orders VALUES ($1, $2, $3) ON CONFLICT DO NOTHING",
                            {order.id(), order.customer, system_.history(order.number).position})))
        return after_outage();
    return forward(record, record.topic == orders_topic ? first_retry_topic : second_retry_topic,
                   {{"attempts", std::to_string(attempts)}});
}

std::optional<Duration> RecordHandler::dead_letter(const kafka::ConsumerRecord& record,
                                                   std::string_view reason) {
    const auto wait = forward(record, dead_letter_topic, {{"reason", std::string(reason)}});
    if (!wait) system_.dead_letters.add();
    return wait;
}

std::optional<Duration> RecordHandler::forward(const kafka::ConsumerRecord& record,
                                               std::string_view topic, kafka::Headers headers) {
    // Wait for the broker's acknowledgement. The original record's offset is committed next, so the
    // order would be lost if this send failed unnoticed.
    const kafka::SendResult result = producer_
                                         .send(topic, {.key = record->key,
                                                       .value = record->value,
                                                       .headers = std::move(headers),
                                                       .message = record->message})
                                         .get();
    if (result.ok()) return {};
    return after_outage();
}

std::optional<Duration> RecordHandler::unpark(const Order& order) {
    if (system_.on_failure != OnFailure::park_key ||
        succeeded(database_.query("DELETE FROM parked_orders WHERE order_id = $1", {order.id()})))
        return {};
    return after_outage();
}

Duration RecordHandler::after_outage() {
    using namespace std::chrono_literals;
    system_.paused_for_outage.add();
    return outage_backoff_ = std::clamp<Duration>(2 * outage_backoff_, 500ms, 15s);
}

}  // namespace redeliver::orders
