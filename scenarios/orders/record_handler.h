#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string_view>

#include "scenarios/orders/payments.h"

namespace redeliver::orders {

/// How long a record of a retry topic must still wait. Zero or less once it is due.
Duration time_until_due(const Settings& settings, const kafka::ConsumerRecord& record);

/// Processes records: pays the order, forwards it to a retry topic, or dead-letters it. Each thread
/// has its own RecordHandler.
class RecordHandler {
public:
    RecordHandler(Orders& system, kafka::Producer& producer);

    /// Returns nullopt if the record's offset may be committed. Otherwise returns how long to wait
    /// before handling the record again.
    std::optional<Duration> handle(const kafka::ConsumerRecord& record);
    /// Pays the records as one batch. Returns false if they must be handled one by one instead.
    bool handle_all(std::span<const kafka::ConsumerRecord> records);
    /// How many payments an outage has interrupted. With charge=topic, each of them may already
    /// have sent its charge to Kafka.
    std::uint32_t outages() const { return outages_; }

private:
    std::optional<Duration> handle_failure(const kafka::ConsumerRecord& record, const Order& order,
                                           std::uint32_t attempts);
    /// Forwards the record to the first retry topic if it comes from `orders`, or else to the
    /// second.
    std::optional<Duration> retry_later(const kafka::ConsumerRecord& record, const Order& order,
                                        std::uint32_t attempts);
    std::optional<Duration> dead_letter(const kafka::ConsumerRecord& record,
                                        std::string_view reason);
    std::optional<Duration> forward(const kafka::ConsumerRecord& record, std::string_view topic,
                                    kafka::Headers headers);
    std::optional<Duration> unpark(const Order& order);
    /// Returns how long to wait after a request failed or got no answer. Each call doubles the
    /// wait, from 500 ms up to 15 s. `handle` resets it after each payment attempt, unless that
    /// attempt ends in an outage with on_outage=pause.
    Duration after_outage();

    Orders& system_;
    kafka::Producer& producer_;
    DatabaseClient database_;
    Payments payments_;
    // Failed attempts by order number, for on_failure=retry_in_place. A crash loses the counts.
    std::map<std::uint32_t, std::uint32_t> attempts_in_place_;
    Duration outage_backoff_{};
    std::uint32_t outages_ = 0;
};

}  // namespace redeliver::orders
