// The servers, tables, settings and promises of the checkout system.

#include "scenarios/checkout/checkout.h"

#include <chrono>
#include <optional>

#include "model/kafka/part/info.h"
#include "model/redis/part/info.h"
#include "scenarios/checkout/system.h"
#include "scenarios/own/absent_part.h"
#include "scenarios/own/kafka.h"
#include "scenarios/own/own_kind.h"
#include "scenarios/own/rocketmq.h"

namespace redeliver::scenarios {
std::span<const EmbeddedFile> embedded_checkout_stories();
}

namespace redeliver::checkout {

namespace {

using namespace std::chrono_literals;

// The first three tables belong to the order service, and the others to the stock service.
// `reservations` and `releases` have no key: each row stands for a change of the stock by one item.
constexpr std::string_view tables = R"(
    CREATE TABLE orders (order_id text PRIMARY KEY);
    CREATE TABLE refunds (order_id text PRIMARY KEY);
    CREATE TABLE outbox (order_id text, operation text, version bigint);
    CREATE TABLE reservations (order_id text);
    CREATE TABLE releases (order_id text);
    CREATE TABLE inbox (order_id text, idempotency_key text PRIMARY KEY);
    CREATE TABLE order_status (order_id text PRIMARY KEY, status text, version bigint))";

struct Reserved {
    static constexpr std::string_view noun = "reservation";
};
struct Released {
    static constexpr std::string_view noun = "release of its stock";
};

}  // namespace

const scenarios::SystemKind& kind() { return own::kind_of<Checkout>(); }

std::span<const scenarios::EmbeddedFile> Checkout::stories() {
    return scenarios::embedded_checkout_stories();
}

std::set<std::string> order_ids(const SqlAnswer& answer) {
    std::set<std::string> ids;
    for (const auto& row : answer.rows) ids.emplace(row.front().text());
    return ids;
}

Checkout::Checkout() : database(*this, tables) {
    add_servers();
    workload("order-", "checkout", [this] { run_order_service(*this); });
    if (settings.method == "outbox") actor("relay", [this] { run_relay(*this); });
    if (settings.method == "best_effort") actor("reconciler", [this] { run_reconciler(*this); });
    actor("stock", [this] { run_stock_service(*this); });
    wait_for(settings.work_time.longest());
    has_capacity(1, settings.work_time.mean(), "there is one stock service");
    limits_attempts_to(40);  // RocketMQ gives up after 17 for each of an order's two events.
    add_promises();
}

Checkout::~Checkout() = default;

void Checkout::add_servers() {
    // Declare every server, even an unused one: reports need the same kinds of step, faults and
    // rare paths whatever the settings are.
    for (const model::PartInfo* const part :
         {&rocketmq::rocketmq_part(), &kafka::kafka_part(), &model::scripted_redis_part()})
        own::declare_part(*this, *part);

    // Both brokers flush before they answer, so a lost event is never the fault of a disk.
    if (settings.broker == "kafka") {
        kafka = std::make_unique<Kafka>(
            *this, kafka::ClusterOptions{
                       .brokers = 1,
                       .topics = {{.name = topic,
                                   .partitions = 1,
                                   .replication_factor = 1,
                                   .config = {.min_insync_replicas = 1, .flush_messages = 1}}}});
    } else {
        for (const auto& [name, meaning] : kafka::rare_paths)
            rare_path(std::string(name), std::string(meaning));
        rocketmq = std::make_unique<RocketMq>(
            *this, rocketmq::Options{
                       .topics = {{topic}},
                       .groups = {{"stock", topic}},
                       .flush = rocketmq::Flush::sync,
                       .transaction_check_interval = settings.check_interval,
                       .transaction_check_max = static_cast<std::uint32_t>(settings.check_max)});
    }
    if (settings.filter == "setnx" || settings.filter == "set_after_commit")
        redis = std::make_unique<Redis>(*this, Redis::Commands::all);
}

void Checkout::add_promises() {
    counts_as<Reserved>(settings.deduplication.ends_with("assignment") ? "order_status"
                                                                       : "reservations");
    counts_as<Released>("releases");
    at_most_once<Reserved>();
    at_most_once<Released>();
    counts_as_accepted("orders");
    none_lost<Reserved>();
    each_in_the_end(
        "no_event_lost", "The stock service has every committed order and refund.",
        [this](MessageId order) -> std::optional<std::string> {
            for (const Comparison& each : comparisons())
                if (each.committed.contains(name_of(order)) &&
                    !each.applied.contains(name_of(order)))
                    return "is " + each.operation + ", but the stock service lacks that event";
            return {};
        },
        [this] { return !comparisons().front().committed.empty(); });
    each_in_the_end("no_phantom_event", "The stock service has only committed orders and refunds.",
                    [this](MessageId order) -> std::optional<std::string> {
                        for (const Comparison& each : comparisons())
                            if (each.applied.contains(name_of(order)) &&
                                !each.committed.contains(name_of(order)))
                                return "was never " + each.operation +
                                       ", but the stock service has that event";
                        return {};
                    });
}

const std::vector<Checkout::Comparison>& Checkout::comparisons() {
    if (!comparisons_.empty()) return comparisons_;
    for (const Operation& operation : {placed, refunded}) {
        SqlAnswer applied = database.committed(operation.stock_table);
        if (settings.deduplication.ends_with("assignment")) {
            applied = database.committed("order_status");
            std::erase_if(applied.rows, [&](const auto& row) {
                return operation_named(row[1].text()).version < operation.version;
            });
        }
        comparisons_.push_back({std::string(operation.name),
                                order_ids(database.committed(operation.order_table)),
                                order_ids(applied)});
    }
    return comparisons_;
}

Settings Checkout::read_settings() {
    constexpr std::int64_t shortest_interval = Duration{100ms}.count();
    Settings all;
    all.method = setting("method", "outbox",
                         {"commit_then_send", "send_then_commit", "outbox", "half_message",
                          "kafka_transaction", "best_effort"},
                         {.says = "how the order service writes to its database and the broker",
                          .mistakes = {"commit_then_send", "send_then_commit", "kafka_transaction"},
                          .without = "commit_then_send"});
    all.broker = setting("broker", "rocketmq", {"rocketmq", "kafka"},
                         {.says = "the broker between the two services",
                          // Moving to another broker is never suggested as a fix.
                          .mistakes = {"rocketmq", "kafka"}});
    all.has_refunds = setting("refunds", "false", {"true", "false"},
                              {.says = "whether each order is refunded 100 ms after it is placed",
                               // Turning refunds off is never suggested as a fix either.
                               .mistakes = {"true", "false"}}) == "true";
    all.transaction_time = setting("transaction_time", sim::fixed(10ms),
                                   {.says = "how long the order's database transaction stays open",
                                    .least = Duration{1ms}.count(),
                                    .timer = About::Timer::no});
    all.work_time = setting(
        "work_time", sim::fixed(30ms),
        {.says = "how long the stock service works on an event", .least = Duration{1ms}.count()});
    all.send_attempts =
        setting("send_attempts", 3,
                {.says = "how often a send is tried, with 1 s in between", .most = 100});
    all.relay_interval =
        setting("relay_interval", 1s,
                {.says = "outbox: how often the relay polls", .least = shortest_interval});
    all.reconcile_interval =
        setting("reconcile_interval", 10s,
                {.says = "best_effort: how often the two services are compared",
                 .least = shortest_interval});
    all.check_back =
        setting("check_back", "commit_or_unknown",
                {"commit_or_unknown", "commit_or_rollback", "always_unknown"},
                {.says = "half_message: the answer to a check if the order is found, or is not",
                 .mistakes = {"commit_or_rollback", "always_unknown"}});
    all.check_interval = setting("transactionCheckInterval", 30s,
                                 {.says = "half_message: how often RocketMQ checks",
                                  .least = Duration{1s}.count(),
                                  .timer = About::Timer::threshold});
    all.check_max =
        setting("transactionCheckMax", 15,
                {.says = "half_message: the checks before RocketMQ gives up", .most = 1000});

    all.deduplication =
        setting("deduplication", "inbox",
                {"inbox", "none", "memory", "conditional_update", "conditional_update_or_retry",
                 "assignment", "versioned_assignment"},
                {.says = "how the stock service makes an event idempotent",
                 .mistakes = {"none", "memory", "conditional_update", "assignment"},
                 .without = "none"});
    all.idempotency_key = setting("idempotency_key", "order_and_operation",
                                  {"order_and_operation", "order", "message_id"},
                                  {.says = "what identifies an event in the inbox and the filter",
                                   .mistakes = {"order", "message_id"}});
    all.flush_interval = setting("flush_interval", 5s,
                                 {.says = "deduplication=memory: how often new keys are stored",
                                  .least = shortest_interval});
    all.filter = setting("filter", "none", {"none", "bloom", "setnx", "set_after_commit"},
                         {.says = "what drops duplicates before they reach the database",
                          .mistakes = {"bloom", "setnx"}});
    all.bloom_bits =
        setting("bloom_bits", 64, {.says = "the size of the Bloom filter", .most = 100'000'000});

    if (all.method == "half_message" && all.broker != "rocketmq")
        refuse("method", "it needs broker=rocketmq");
    if (all.method == "kafka_transaction" && all.broker != "kafka")
        refuse("method", "it needs broker=kafka");
    if (all.deduplication == "conditional_update_or_retry" && all.broker != "rocketmq")
        refuse("deduplication",
               "it needs broker=rocketmq, because a retry blocks a Kafka partition");
    return all;
}

}  // namespace redeliver::checkout
