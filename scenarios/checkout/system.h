#pragma once

#include <array>
#include <memory>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "scenarios/own/database.h"
#include "scenarios/own/system.h"
#include "scenarios/story/embedded.h"

namespace redeliver {
class Kafka;
class RocketMq;
}  // namespace redeliver

/// The checkout system: the order service stores an order, and must notify the stock service
/// through a broker.
namespace redeliver::checkout {

/// Something that happens to an order, and the table in which each service stores it.
struct Operation {
    std::string_view name;
    int version;
    std::string_view order_table;
    std::string_view stock_table;
};

inline constexpr Operation placed{"placed", 1, "orders", "reservations"};
inline constexpr Operation refunded{"refunded", 2, "refunds", "releases"};

inline Operation operation_named(std::string_view name) {
    return name == placed.name ? placed : refunded;
}

/// The content of a message, for example that `order-1` was `placed`.
struct Event {
    MessageId order;
    Operation operation;
};

inline constexpr const char* topic = "orders";

inline bool succeeded(const Outcome<SqlAnswer>& answer) { return answer.arrived() && answer->ok(); }

/// The first column of every row, which is the order id in all tables.
std::set<std::string> order_ids(const SqlAnswer& answer);

/// checkout.cpp says what each setting means.
struct Settings {
    std::string method;
    std::string broker;
    bool has_refunds = false;
    Distribution transaction_time;
    Distribution work_time;
    int send_attempts = 0;
    Duration relay_interval{};
    Duration reconcile_interval{};
    std::string check_back;
    Duration check_interval{};
    int check_max = 0;

    std::string deduplication;
    std::string idempotency_key;
    Duration flush_interval{};
    std::string filter;
    int bloom_bits = 0;
};

/// One trial of the checkout system.
class Checkout final : public System {
public:
    static constexpr std::string_view summary =
        "Store an order and tell the stock service: six ways to write to a database and a broker.";
    static constexpr bool runs_in_threads = true;
    static constexpr auto default_promises = std::to_array<std::string_view>(
        {"nobody_throws", "reserved_at_most_once", "no_event_lost", "no_phantom_event"});
    static std::span<const scenarios::EmbeddedFile> stories();

    Checkout();
    ~Checkout() override;

    const Settings settings = read_settings();
    /// The services share a server, but no transaction touches the tables of both.
    Database database;
    // Only the servers that the settings need exist.
    std::unique_ptr<RocketMq> rocketmq;
    std::unique_ptr<Kafka> kafka;
    std::unique_ptr<Redis> redis;

    /// The orders that customers have submitted. An order is not submitted again after a crash.
    std::set<MessageId> requested;
    /// The orders whose payment is declined. These are the workload's poison messages: they fail in
    /// the order service, not in the stock service.
    std::set<MessageId> declined;

    const Counter checks = total("checks");
    const Counter reconciled = total("reconciled");
    const Counter filtered = total("filtered");
    const Counter duplicate_skipped =
        rare_path("duplicate_skipped", "the stock service skips an event as a duplicate");
    const Counter early_event_retried =
        rare_path("early_event_retried", "a refund comes before its order, and is retried later");

private:
    /// For one operation, the orders that the order service has committed, and those that the stock
    /// service has applied.
    struct Comparison {
        std::string operation;
        std::set<std::string> committed;
        std::set<std::string> applied;
    };

    Settings read_settings();
    void add_servers();
    void add_promises();
    /// The result is cached on the first call, so call this only at the end of a trial.
    const std::vector<Comparison>& comparisons();

    std::vector<Comparison> comparisons_;
};

// order_service.cpp
void run_order_service(Checkout& system);
void run_relay(Checkout& system);
void run_reconciler(Checkout& system);

// stock_service.cpp
void run_stock_service(Checkout& system);

}  // namespace redeliver::checkout
