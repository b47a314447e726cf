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

/// Takes one record to its end: paid, forwarded to a retry topic, or dead-lettered. Each thread has
/// its own.
class RecordHandler {
public:
    RecordHandler(Orders& system, kafka::Producer& producer);

    /// Nothing if the record's offset may be committed. Otherwise, how long to wait before handling
    /// it again.
    std::optional<Duration> handle(const kafka::ConsumerRecord& record);
    /// False if the records must be handled one by one.
    bool handle_all(std::span<const kafka::ConsumerRecord> records);
    /// How many payments were interrupted. Each may have sent its result already.
    std::uint32_t outages() const { return outages_; }

private:
    std::optional<Duration> handle_failure(const kafka::ConsumerRecord& record, const Order& order,
                                           std::uint32_t attempts);
    /// To the next retry topic.
    std::optional<Duration> retry_later(const kafka::ConsumerRecord& record, const Order& order,
                                        std::uint32_t attempts);
    std::optional<Duration> dead_letter(const kafka::ConsumerRecord& record,
                                        std::string_view reason);
    std::optional<Duration> forward(const kafka::ConsumerRecord& record, std::string_view topic,
                                    kafka::Headers headers);
    std::optional<Duration> unpark(const Order& order);
    /// The wait grows while a server is down.
    Duration after_outage();

    Orders& system_;
    kafka::Producer& producer_;
    DatabaseClient database_;
    Payments payments_;
    std::map<std::uint32_t, std::uint32_t> attempts_in_place_;  // By order. A crash forgets them.
    Duration outage_backoff_{};
    std::uint32_t outages_ = 0;
};

}  // namespace redeliver::orders
