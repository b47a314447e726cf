// One system for each broker, written as the manual of commit afdbe1a shows: brokers SYSTEM COMMAND...

#include <array>
#include <chrono>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include <redeliver/redeliver.h>
#include <redeliver/scenarios/own/pulsar.h>
#include <redeliver/scenarios/own/rabbitmq.h>
#include <redeliver/scenarios/own/rocketmq.h>
#include <redeliver/scenarios/own/sqs.h>

namespace {

using namespace std::chrono_literals;
using Timer = redeliver::About::Timer;

struct Charged {
    static constexpr std::string_view sentence = "{who} charges {message}";
};

struct OnKafka : redeliver::System {
    static constexpr std::string_view summary = "Orders on Kafka.";
    static constexpr std::array<std::string_view, 1> default_promises = {"charged_none_lost"};
    static constexpr bool runs_in_threads = true;

    int replicas = setting("replication.factor", 3, {.says = "Copies of each partition.", .most = 5});
    int in_sync = setting("min.insync.replicas", 2);
    std::string acks = setting("acks", "all", {"0", "1", "all"}, {.mistakes = {"0"}});
    redeliver::Duration session = setting("session.timeout.ms", 45s, {.timer = Timer::threshold});
    redeliver::Counter charges = total("charges");
    redeliver::Counter polled = rare_path("polled", "A poll returned a record.");
    redeliver::Kafka kafka{*this, {.brokers = 3, .topics = {{.name = "orders"}}}};

    OnKafka() {
        if (in_sync > replicas) refuse("min.insync.replicas", "it exceeds replication.factor");
        workload("order-", "web", [this] {
            auto producer = kafka.producer({.acks = redeliver::kafka::Acks::all});
            while (const auto order = next_arrival()) {
                decided("acks", order->id);
                producer.send("orders", {.key = name_of(order->id), .message = order->id}).get();
            }
        });
        actors("payer", 2, [this](int) {
            auto consumer = kafka.consumer(
                {.group = "payment", .auto_offset_reset = redeliver::kafka::OffsetReset::earliest});
            consumer.subscribe({"orders"});
            while (true)
                for (const auto& each : consumer.poll(1s)) {
                    polled.add();
                    work(each->message, 10ms);
                    charges.add();
                    record(each->message, Charged{});
                }
        });
        none_lost<Charged>();
        in_order<Charged>();
        done_within<Charged>(10min);
        dead_letters_are_deserved();
    }
};

struct OnRabbitMq : redeliver::System {
    redeliver::RabbitMq rabbit{*this, {.queues = {{.name = "orders"}, {.name = "dead", .holds_dead_letters = true}}}};

    OnRabbitMq() {
        workload("order-", [this](const redeliver::Arrival& order) {
            rabbit.channel().publish(order.id, {.routing_key = "orders", .body = "pay"});
        });
        actor("payer", [this] {
            while (true) {
                auto channel = rabbit.channel();
                channel.consume({.queue = "orders", .prefetch = 10});
                while (const auto order = channel.next()) {
                    record(order->message, Charged{});
                    channel.ack(*order);
                }
                sleep_for(1s);
            }
        });
        none_lost<Charged>();
        settled_after<Charged>();
    }
};

struct OnSqs : redeliver::System {
    redeliver::Sqs aws{*this, {{.name = "orders", .settings = {.dead_letter_queue = "orders-dead"}}}};

    OnSqs() {
        workload("order-", [this](const redeliver::Arrival& order) {
            while (!aws.client("orders").send(order.id, {.body = "pay"})) sleep_for(1s);
        });
        actor("payer", [this] {
            auto orders = aws.client("orders");
            while (true) {
                for (const auto& order : orders.receive(10)) {
                    record(order.message, Charged{});
                    orders.delete_message(order);
                }
                sleep_for(100ms);
            }
        });
        none_lost<Charged>();
        settled_after<Charged>();
    }
};

struct OnRocketMq : redeliver::System {
    redeliver::RocketMq mq{*this, {.topics = {{"orders"}},
                                   .groups = {{"billing", "orders"}},
                                   .flush = redeliver::rocketmq::Flush::sync}};

    OnRocketMq() {
        workload("order-", "shop", [this] {
            auto producer = mq.producer();
            while (const auto order = next_arrival())
                while (producer.send(order->id, {.topic = "orders"}) != redeliver::rocketmq::SendStatus::ok)
                    sleep_for(1s);
        });
        actors("worker", 2, [this](int) {
            mq.consumer({.group = "billing"}).listen([this](const auto& order) {
                record(order.message, Charged{});
                return true;
            });
        });
        none_lost<Charged>();
        settled_after<Charged>();
    }
};

struct OnPulsar : redeliver::System {
    redeliver::Pulsar broker{*this, {
        {.topic = "orders", .name = "billing", .type = redeliver::pulsar::SubscriptionType::key_shared},
        {.topic = "orders-billing-DLQ", .name = "operators", .holds_dead_letters = true}}};
    std::set<redeliver::MessageId> failed_once;

    OnPulsar() {
        workload("order-", [this](const redeliver::Arrival& order) {
            while (!broker.producer("orders").send(order.id, {.key = "user-7", .deliver_after = 30min}))
                sleep_for(1s);
        });
        actor("payer", [this] {
            auto orders = broker.consumer(
                {.topic = "orders", .subscription = "billing", .ack_timeout = 1min, .max_redeliver_count = 3});
            while (true) {
                const auto order = orders.receive();
                if (failed_once.insert(order.message).second) {
                    orders.negative_acknowledge(order);
                    continue;
                }
                record(order.message, Charged{});
                orders.acknowledge(order);
            }
        });
        delays_work_by(31min);
        wait_for(10min);
        none_lost<Charged>();
    }
};

// An outbox in PostgreSQL, with a second process that uses Redis's keys and sorted sets.
struct OnStores : redeliver::System {
    redeliver::Redis redis{*this, redeliver::Redis::Commands::all};
    redeliver::Database database{*this,
                                 "CREATE TABLE orders (order_id text PRIMARY KEY);"
                                 "CREATE TABLE payments (order_id text PRIMARY KEY, cents bigint)",
                                 {.max_connections = 200}};
    std::set<redeliver::MessageId> sent;

    OnStores() {
        workload("order-", "checkout", [this] {
            spawn([this] { use_keys(); });
            auto client = database.client();
            while (const auto order = next_arrival()) {
                const std::string name = name_of(order->id);
                client.query("BEGIN");
                client.query("INSERT INTO orders VALUES ($1) ON CONFLICT DO NOTHING", {name});
                const std::vector<redeliver::SqlValue> rows = {name, 999};
                const auto stored =
                    client.execute_batch("INSERT INTO payments VALUES ($1, $2) ON CONFLICT DO NOTHING", rows);
                client.query("COMMIT");
                if (stored.arrived() && stored->ok() && stored->affected[0] == 1) sent.insert(order->id);
            }
        });
        counts_as<Charged>("payments");
        counts_as_accepted("orders");
        none_lost<Charged>();
        in_sent_order<Charged>();
        each_in_the_end("is_stored", "Every order is stored.",
                        [this](redeliver::MessageId order) -> std::optional<std::string> {
                            if (sent.contains(order)) return {};
                            return "is not stored";
                        });
    }

    void use_keys() {
        auto client = redis.client();
        client.set("key", "1");
        client.increment("key");
        client.del("key");
        client.zadd("due", "job", 1);
        client.zrange_by_score("due", 5);
        client.zclaim("due", "job", 5, 10);
        client.zrem("due", "job");
        client.hold_leases({"lease"}, "me", 10s);
        client.read_heads({"shard"});
    }
};

}  // namespace

int main(int argc, char** argv) {
    const std::string_view system = argc > 1 ? argv[1] : "";
    if (system == "kafka") return redeliver::main<OnKafka>(argc - 1, argv + 1);
    if (system == "rabbitmq") return redeliver::main<OnRabbitMq>(argc - 1, argv + 1);
    if (system == "sqs") return redeliver::main<OnSqs>(argc - 1, argv + 1);
    if (system == "rocketmq") return redeliver::main<OnRocketMq>(argc - 1, argv + 1);
    if (system == "pulsar") return redeliver::main<OnPulsar>(argc - 1, argv + 1);
    if (system == "stores") return redeliver::main<OnStores>(argc - 1, argv + 1);
    return 64;
}
