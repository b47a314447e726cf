// The order service takes orders from customers, and publishes them directly or through an outbox.

#include <chrono>
#include <optional>
#include <string>
#include <vector>

#include "scenarios/orders/orders.h"
#include "scenarios/own/waiting_line.h"

namespace redeliver::orders {

namespace {

using namespace std::chrono_literals;

class OrderService {
public:
    explicit OrderService(Orders& system) : system_(system) {
        producer_.emplace(system.kafka, system.producer);
    }

    [[noreturn]] void run() {
        if (system_.publish == Publish::outbox) {
            database_.emplace(system_.database.client());
            System::spawn([this] { relay(); });
        }
        // Customers who got no answer before a crash try again.
        for (std::size_t number = 0; number < system_.histories().size(); ++number)
            if (const Orders::History known = system_.histories()[number];
                known.arrival.number != 0 && !known.is_confirmed && !known.is_rejected)
                accept(known.arrival);

        std::uint32_t restarts = system_.producer_restarts;
        while (const std::optional<Arrival> arrival = system_.next_arrival()) {
            system_.note_arrival(*arrival);
            while (system_.is_intake_stopped) System::sleep_for(100ms);
            if (std::exchange(restarts, system_.producer_restarts) != system_.producer_restarts) {
                producer_->flush();
                producer_.emplace(system_.kafka, system_.producer);
            }
            accept(*arrival);
        }
        own::WaitingLine no_more_orders;
        while (true) no_more_orders.wait();
    }

private:
    kafka::Record record_of(const Arrival& arrival) const {
        const Order order{system_.producer_version(), arrival.number, arrival.key};
        const bool is_malformed =
            arrival.content == model::Content::poison && system_.poison == Poison::malformed;
        return {.key = system_.partition_key == PartitionKey::order
                           ? order.id()
                           : "customer-" + std::to_string(order.customer),
                .value = is_malformed ? "<html>" : encode(order),
                .message = arrival.id};
    }

    void accept(const Arrival& arrival) {
        if (system_.publish == Publish::direct) return send(arrival.number);
        const kafka::Record record = record_of(arrival);
        while (true) {
            const auto stored = database_->query(
                "INSERT INTO outbox VALUES ($1, $2, $3, $4) ON CONFLICT DO NOTHING",
                {system_.name_of(arrival.id), system_.history(arrival.number).position, record.key,
                 record.value});
            if (stored.arrived() && stored->ok()) break;
            System::sleep_for(500ms);
        }
        system_.confirm(arrival.number);
        has_rows_ = true;
        relay_.wake_one();
    }

    void send(std::uint32_t number) {
        const auto on_result = [this, number](const kafka::SendResult& result) {
            Orders::History& known = system_.history(number);
            // Kafka's producer records the order as accepted, so confirm() is not needed.
            if (result.ok()) {
                known.is_confirmed = true;
                return;
            }
            system_.has_failed_send = true;
            system_.decided("on_send_failure", known.arrival.id);
            if (system_.on_send_failure == OnSendFailure::give_up)
                known.is_rejected = true;
            else
                System::spawn([this, number] { send(number); });
        };
        producer_->send(orders_topic, record_of(system_.history(number).arrival), on_result);
    }

    /// The outbox relay: publishes the rows of the outbox and then deletes them. A crash between
    /// the send and the DELETE publishes an order twice.
    [[noreturn]] void relay() {
        DatabaseClient database = system_.database.client();
        kafka::Producer producer = system_.kafka.producer(system_.producer);
        while (true) {
            while (!std::exchange(has_rows_, false)) relay_.wait();
            const auto rows = database.query("SELECT * FROM outbox ORDER BY position");
            bool is_done = rows.arrived() && rows->ok();
            std::vector<kafka::Producer::Future> sends;
            for (std::size_t row = 0; is_done && row < rows->rows.size(); ++row)
                sends.push_back(producer.send(
                    orders_topic,
                    {.key = std::string(rows->at(row, "record_key").text()),
                     .value = std::string(rows->at(row, "payload").text()),
                     .message = system_.message_named(rows->at(row, "order_id").text()).value()}));
            for (std::size_t row = 0; is_done && row < sends.size(); ++row)
                is_done =
                    sends[row].get().ok() && database
                                                 .query("DELETE FROM outbox WHERE order_id = $1",
                                                        {rows->at(row, "order_id")})
                                                 .arrived();
            if (is_done) continue;
            has_rows_ = true;
            System::sleep_for(500ms);
        }
    }

    Orders& system_;
    std::optional<kafka::Producer> producer_;
    std::optional<DatabaseClient> database_;
    bool has_rows_ = true;  // Rows may be left from before a crash.
    own::WaitingLine relay_;
};

}  // namespace

void run_order_service(Orders& system) { OrderService(system).run(); }

}  // namespace redeliver::orders
