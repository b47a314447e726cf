#pragma once

#include <array>
#include <cstdint>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "scenarios/orders/order.h"
#include "scenarios/orders/settings.h"
#include "scenarios/own/database.h"
#include "scenarios/own/server.h"
#include "scenarios/story/embedded.h"

namespace redeliver::orders {

struct Charged {
    static constexpr std::string_view sentence = "{who} charges the customer for {message}";
    static constexpr std::string_view noun = "charge";
};
struct Decoded {
    static constexpr std::string_view sentence = "{who} reads the amount of {message}";
    std::uint32_t written_as;
    std::uint32_t read_as;
};
struct Handled {
    static constexpr std::string_view sentence = "{who} starts to handle {message}";
    std::uint32_t order;
    std::uint32_t attempt;
};
struct DuplicateSkipped {
    static constexpr std::string_view sentence =
        "{who} finds {message} in processed_messages, and skips it";
};
struct AttemptFailed {
    static constexpr std::string_view sentence = "the attempt of {who} at {message} fails";
    std::uint32_t attempt;
};

struct ProviderRequest {
    std::string order;
    std::string idempotency_key;
};
struct ProviderReply {
    bool is_charged = false;
};
using Provider = Server<ProviderRequest, ProviderReply>;

/// One trial of the order system. Its members survive crashes, so they hold only state that lives
/// outside the simulated processes: what customers and the payment provider know, and the counters
/// that the promises check.
class Orders final : public Settings {
public:
    static constexpr std::string_view summary =
        "Orders on Kafka, charged by a consumer group with retry topics and processed_messages.";
    static constexpr bool runs_in_threads = true;
    static constexpr auto default_promises = std::to_array<std::string_view>(
        {"nobody_throws", "charged_at_most_once", "charged_none_lost", "charged_before_settling",
         "dead_letters_are_deserved"});
    static std::span<const scenarios::EmbeddedFile> stories();

    /// What has really happened to one order. The promises check the system against this record.
    struct History {
        Arrival arrival = {};
        Duration placed_at{};
        /// The order's rank by arrival time, from 1. It can differ from the order's number.
        std::uint32_t position = 0;
        bool is_confirmed = false;  ///< The customer was told that the order was accepted.
        bool is_rejected = false;   ///< The customer was told that the order failed.
        bool is_paid = false;
        std::uint8_t failures = 0;
        std::uint8_t attempts_started = 0;  ///< A bit mask with one bit for each attempt.
    };

    Orders();

    /// The time since the trial began.
    static Duration elapsed() { return now() - sim::wall_start; }
    /// Starts the history of an order, unless it has arrived before.
    void note_arrival(const Arrival& arrival);
    History& history(std::uint32_t number);
    std::span<const History> histories() const { return histories_; }
    /// The newest version of the schema that the producers write, and that the consumers read.
    std::uint32_t producer_version() const { return version_of(Rollout::producers_first); }
    std::uint32_t consumer_version() const { return version_of(Rollout::consumers_first); }
    /// Whether the next attempt at this order will fail.
    bool will_fail(const Order& order);
    /// Runs the business logic for an order, which takes time and may fail or crash the process.
    /// Returns false if it failed.
    bool do_work(const Order& order);
    void note_paid(const Order& order);
    /// Records that the customer was told that the order is accepted.
    void confirm(std::uint32_t number);
    /// Simulates the job that deletes old rows of processed_messages. The job matters only when a
    /// paid order is delivered again, so it runs only then. Returns false if the DELETE failed or
    /// got no answer.
    bool delete_expired_rows(DatabaseClient& client, const Order& order);
    void note_busy(int number) {
        if (busy_.insert(number).second) busy_consumers_.add();
    }

    Kafka kafka{*this, cluster};
    Database database;
    Provider provider{*this, "provider", 1};

    Counter duplicates_skipped = total("duplicates_skipped");
    Counter retries = total("retries");
    Counter dead_letters = total("dead_letters");
    Counter duplicate_skipped =
        rare_path("duplicate_skipped", "processed_messages kept an order from being paid again.");
    Counter order_parked =
        rare_path("order_parked", "An order waited for an earlier one of its key.");
    Counter charge_reconciled =
        rare_path("charge_reconciled", "An initiated charge turned out to have been made.");
    Counter paused_for_outage =
        rare_path("paused_for_outage", "A consumer paused a partition because a server was down.");
    Counter producer_fenced = rare_path(
        "producer_fenced", "Kafka refused the producer of a partition for its old epoch.");
    Counter alert_fired = rare_path("alert_fired", "The monitor paged an engineer.");

    bool has_failed_send = false;

    // Flags that the operator and the on-call engineer set. They survive crashes.
    bool is_intake_stopped = false;
    std::uint32_t producer_restarts = 0;
    bool is_replay_requested = false;
    bool is_operation_done = false;
    bool is_alert_handled = false;

    /// The next offset that the ledger will book. The ledger stores it together with its balances,
    /// so it survives a crash.
    kafka::Offset ledger_offset = 0;

private:
    std::uint32_t version_of(Rollout first) const;
    void add_provider();
    void add_promises();

    std::uint32_t arrivals_ = 0;
    std::vector<History> histories_;  // Indexed by order number.
    std::set<std::string> provider_keys_;
    std::set<std::string> provider_charges_;
    std::uint64_t paid_in_time_ = 0;
    std::set<int> busy_;
    Counter busy_consumers_ = total("busy_consumers");
    Counter paid_orders_ = total("paid_orders");
    Counter schema_refused_ =
        rare_path("schema_refused", "The registry refused version 2, so nobody was upgraded.");
};

// The entry points of the simulated processes.
void run_order_service(Orders& system);
void run_payment_consumer(Orders& system, int number);
void run_shipping_consumer(Orders& system);
void run_ledger(Orders& system);
void run_operator(Orders& system);
void run_on_call(Orders& system);

}  // namespace redeliver::orders
