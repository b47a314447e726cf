#pragma once

#include <cstdint>
#include <span>

#include "scenarios/orders/orders.h"

namespace redeliver::orders {

/// Charges orders. Stores each payment in one transaction with its row in processed_messages,
/// unless deduplication=none.
class Payments {
public:
    enum class Result : std::uint8_t {
        done,    ///< The order is paid, by this attempt or an earlier one.
        failed,  ///< The work on this order failed. A retry may succeed.
        outage   ///< A request failed or got no answer, so the order may or may not be paid.
    };

    Payments(Orders& system, DatabaseClient database, kafka::Producer& producer);

    Result pay(const Order& order, MessageId message);
    /// Pays all orders in one transaction. Returns false if the commit was not confirmed.
    bool pay_all(std::span<const Order> orders);

private:
    Result pay_in_transaction(const Order& order, MessageId message, bool was_initiated);
    bool charge(const Order& order, MessageId message, bool was_initiated);
    void note_duplicate(const Order& order);

    Orders& system_;
    DatabaseClient database_;
    Provider::Client provider_;
    kafka::Producer& producer_;
};

inline bool succeeded(const Outcome<SqlAnswer>& outcome) {
    return outcome.arrived() && outcome->ok();
}

inline constexpr std::string_view mark_processed =
    "INSERT INTO processed_messages VALUES ($1, $2, $3) ON CONFLICT DO NOTHING";

/// The value that a consumer group writes into the column `consumer` of processed_messages.
inline std::string_view consumer_column(const Settings& settings, std::string_view group) {
    return settings.deduplication == Deduplication::id_only ? "any" : group;
}

}  // namespace redeliver::orders
