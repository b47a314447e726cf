// Sets up the processes of the order system, its payment provider and its promises.

#include "scenarios/orders/orders.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <optional>

#include "model/kafka/part/message_tracker.h"

namespace redeliver::scenarios {
std::span<const EmbeddedFile> embedded_order_stories();
}

namespace redeliver::orders {

namespace {

using namespace std::chrono_literals;
using Found = std::optional<std::string>;

struct NeverRecorded {};

constexpr Duration latency_target = 2s;
constexpr Duration rollout_start = 1s;

constexpr std::string_view schema = R"(
    CREATE TABLE processed_messages (
        consumer text, message_id text, processed_at bigint, PRIMARY KEY (consumer, message_id));
    CREATE TABLE payments (order_id text, customer bigint);
    CREATE TABLE shipments (order_id text);
    CREATE TABLE initiated_charges (order_id text PRIMARY KEY);
    CREATE TABLE parked_orders (order_id text PRIMARY KEY, customer bigint, position bigint);
    CREATE TABLE outbox (order_id text PRIMARY KEY, position bigint, record_key text, payload text))";

int most_database_clients(const Settings& settings) {
    int clients = settings.consumers * settings.threads + settings.shipping_consumers;
    if (settings.transactional_id == TransactionalId::per_partition)
        clients += 3 * settings.cluster.topics.front().partitions + settings.partitions_after;
    return clients;
}

}  // namespace

std::span<const scenarios::EmbeddedFile> Orders::stories() {
    return scenarios::embedded_order_stories();
}

Orders::Orders()
    : database(*this, schema, {.max_connections = 100 + 2 * most_database_clients(*this)}) {
    add_provider();
    workload("order-", "order-service", [this] { run_order_service(*this); });
    actors("payment", consumers, [this](int number) { run_payment_consumer(*this, number); });
    actors("shipping", shipping_consumers, [this](int) { run_shipping_consumer(*this); });
    if (charge == Charge::topic) actor("ledger", [this] { run_ledger(*this); });
    if (operation != Operation::none) {
        actor("operator", [this] { run_operator(*this); });
    }
    if (alert != Alert::none) actor("on-call", [this] { run_on_call(*this); });
    if (schema_rollout != Rollout::none && !is_registered()) schema_refused_.add();
    wait_for(std::max({first_retry_delay, second_retry_delay, 2 * work_time.longest()}));
    // With park_key, keep the much higher default limit, because a parked order is retried until
    // the customer's earlier orders are done.
    if (on_failure != OnFailure::park_key) limits_attempts_to(10);
    const int readers = std::min(consumers, cluster.topics.front().partitions);
    const int each = handling == Handling::batch        ? consumer.max_poll_records
                     : handling == Handling::one_by_one ? 1
                                                        : threads;
    has_capacity(readers * std::min(each, 1'000'000), work_time.mean(),
                 readers < consumers ? "num.partitions" : "consumers");
    add_promises();
}

void Orders::add_provider() {
    provider.on("charge", [this](const ProviderRequest& request) {
        if (request.idempotency_key.empty() ||
            provider_keys_.insert(request.idempotency_key).second) {
            provider_charges_.insert(request.order);
            record(message_named(request.order).value(), Charged{});
        }
        return ProviderReply{true};
    });
    provider.on("look up charge", [this](const ProviderRequest& request) {
        return ProviderReply{provider_charges_.contains(request.order)};
    });
}

void Orders::add_promises() {
    if (charge == Charge::ledger) counts_as<Charged>("payments");
    at_most_once<Charged>();
    none_lost<Charged>();
    if (charge == Charge::topic)
        // The ledger books a charge only after the order's offset is committed, so this promise
        // does not apply. Declare it on an event that never occurs.
        at_every<NeverRecorded>("charged_before_settling", "It does not apply to charge=topic.",
                                [](const NeverRecorded&) { return Found{}; });
    else
        settled_after<Charged>();
    in_sent_order<Charged>();
    dead_letters_are_deserved();

    at_every<Handled>("handled_once", "No attempt at an order is made twice.",
                      [this](const Handled& event) -> Found {
                          std::uint8_t& started = history(event.order).attempts_started;
                          const auto bit = static_cast<std::uint8_t>(1U << event.attempt);
                          if ((std::exchange(started, started | bit) & bit) == 0) return {};
                          return "is handled again";
                      });
    const auto healthy = [this] {
        return static_cast<std::uint64_t>(
            std::ranges::count_if(histories_, [](const History& each) {
                return each.arrival.number != 0 && each.arrival.content == model::Content::healthy;
            }));
    };
    in_the_end(
        "p99_under_2s", "Of the orders that never fail, 99 % are paid within 2 s.",
        [this, healthy] -> Found {
            if (100 * paid_in_time_ >= 99 * healthy()) return {};
            return fmt::format("{} of {} orders were not paid within 2 s",
                               healthy() - paid_in_time_, healthy());
        },
        [healthy] { return healthy() > 0; });
    const auto find = [this](const auto& is_wrong, std::string_view what) -> Found {
        const auto wrong = std::ranges::find_if(histories_, is_wrong);
        if (wrong == histories_.end()) return {};
        return fmt::format("{} {}", name_of(wrong->arrival.id), what);
    };
    in_the_end(
        "rejected_orders_are_not_paid",
        "No order is paid after its customer was told that it failed.",
        [find] {
            return find([](const History& each) { return each.is_rejected && each.is_paid; },
                        "was reported as failed, and was paid");
        },
        [this] { return has_failed_send; });
    in_the_end(
        "paid_orders_are_shipped", "The second group, if there is one, ships every paid order.",
        [this, find] -> Found {
            if (shipping_consumers == 0) return {};
            std::set<std::string, std::less<>> shipped;
            const SqlAnswer rows = database.committed("shipments");
            for (const auto& row : rows.rows) shipped.emplace(row.front().text());
            return find(
                [&](const History& each) {
                    return each.is_paid && !shipped.contains(name_of(each.arrival.id));
                },
                "was paid, and was not shipped");
        },
        [this] {
            return shipping_consumers > 0 && std::ranges::any_of(histories_, &History::is_paid);
        });
    at_every<Decoded>(
        "amounts_are_right", "No consumer reads an amount in the wrong unit.",
        [this](const Decoded& event) -> Found {
            if (schema_change != SchemaChange::changed_meaning || event.written_as == event.read_as)
                return {};
            return fmt::format(
                "has an amount in the unit of version {}, which is "
                "read as version {}",
                event.written_as, event.read_as);
        });
    in_the_end(
        "replicas_agree", "Below their high watermarks, all replicas hold the same records.",
        [this] { return kafka.tracker().divergence(); },
        [this] { return cluster.topics.front().replication_factor > 1 && arrivals_ > 0; });
    each_in_the_end(
        "healthy_orders_are_paid",
        "Every accepted healthy order is paid, even if it was dead-lettered.",
        [this](MessageId order) -> Found {
            const History& known = history(sim::number_of(order));
            if (known.is_paid || !known.is_confirmed ||
                known.arrival.content != model::Content::healthy)
                return {};
            return "was accepted, and is never paid";
        },
        [healthy] { return healthy() > 0; });
}

void Orders::note_arrival(const Arrival& arrival) {
    if (History& known = history(arrival.number); known.arrival.number == 0)
        known = {arrival, elapsed(), ++arrivals_};
}

Orders::History& Orders::history(std::uint32_t number) {
    if (number >= histories_.size()) histories_.resize(number + 1);
    return histories_[number];
}

std::uint32_t Orders::version_of(Rollout first) const {
    if (schema_rollout == Rollout::none || !is_registered()) return 1;
    return elapsed() >= rollout_start + (schema_rollout == first ? 0s : rollout_gap) ? 2 : 1;
}

bool Orders::will_fail(const Order& order) {
    const History& known = history(order.number);
    return known.arrival.content == model::Content::flaky
               ? known.failures < known.arrival.failures
               : known.arrival.content != model::Content::healthy;
}

bool Orders::do_work(const Order& order) {
    const Arrival arrival = history(order.number).arrival;
    const Duration time = time_for(arrival.id, work_time);
    const std::int64_t spread =
        work_time.shape == Distribution::Shape::fixed ? time.count() * work_time_spread / 100 : 0;
    const std::uint64_t bits =
        world().choices().bits(sim::Label{"work time"}, sim::SubjectKey{order.number});
    const auto drawn =
        static_cast<std::int64_t>(sim::below(static_cast<std::uint64_t>(2 * spread + 1), bits));
    const bool fails = will_fail(order);
    work(arrival.id, time + Duration{drawn - spread},
         fails ? model::WorkResult::failed : model::WorkResult::succeeded);
    if (arrival.content == model::Content::killer) crash();
    if (!fails) return true;
    if (arrival.content == model::Content::flaky) ++history(order.number).failures;
    return false;
}

void Orders::confirm(std::uint32_t number) {
    History& known = history(number);
    known.is_confirmed = true;
    record_accepted(known.arrival.id);
}

bool Orders::delete_expired_rows(DatabaseClient& client, const Order& order) {
    const History& known = history(order.number);
    if (!known.is_paid) return true;
    const Duration oldest = elapsed() - deduplication_retention;
    if (known.placed_at >= oldest) return true;
    decided("deduplication_retention", known.arrival.id);
    const auto deleted =
        client.query("DELETE FROM processed_messages WHERE processed_at < $1", {oldest.count()});
    return deleted.arrived() && deleted->ok();
}

void Orders::note_paid(const Order& order) {
    History& known = history(order.number);
    if (std::exchange(known.is_paid, true)) return;
    paid_orders_.add();
    if (known.arrival.content == model::Content::healthy &&
        elapsed() - known.placed_at <= latency_target)
        ++paid_in_time_;
}

}  // namespace redeliver::orders
