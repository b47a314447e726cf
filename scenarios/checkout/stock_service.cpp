// The consumer, and the ways in which it can try to be idempotent.

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "scenarios/checkout/system.h"
#include "scenarios/own/kafka.h"
#include "scenarios/own/rocketmq.h"

namespace redeliver::checkout {

namespace {

using namespace std::chrono_literals;

/// A Bloom filter has no false negatives, but it can report a key that was never added.
class BloomFilter {
public:
    explicit BloomFilter(int bits) : bits_(static_cast<std::size_t>(bits)) {}

    void add(std::string_view key) {
        for (std::uint64_t hash = 0; hash < hashes; ++hash) bits_[position(key, hash)] = true;
    }
    bool may_contain(std::string_view key) const {
        for (std::uint64_t hash = 0; hash < hashes; ++hash)
            if (!bits_[position(key, hash)]) return false;
        return true;
    }

private:
    static constexpr std::uint64_t hashes = 3;

    /// Uses its own hash: std::hash differs between standard libraries, and trials must be
    /// reproducible on all of them.
    std::size_t position(std::string_view key, std::uint64_t hash) const {
        for (const char each : key) {
            hash = (hash ^ static_cast<unsigned char>(each)) * 0x9e3779b97f4a7c15U;
            hash ^= hash >> 32U;
        }
        return hash % bits_.size();
    }

    std::vector<bool> bits_;
};

struct OrderSkipped {
    static constexpr std::string_view sentence =
        "{who} skips the placing of {message} as a duplicate";
};
struct RefundSkipped {
    static constexpr std::string_view sentence =
        "{who} skips the refund of {message} as a duplicate";
};

enum class Result : std::uint8_t { applied, duplicate, failed };

/// Classifies the reply to a statement. If it affected no row, the event is a duplicate.
Result result_of(const Outcome<SqlAnswer>& answer) {
    if (!succeeded(answer)) return Result::failed;
    return answer->affected > 0 ? Result::applied : Result::duplicate;
}

class StockService {
public:
    explicit StockService(Checkout& system) : system_(system) {
        if (system.redis) redis_.emplace(system.redis->client());
        if (settings_.deduplication != "memory") return;
        load_keys();
        System::spawn([this] { flush_keys(); });
    }

    /// Returns true to acknowledge the message, and false to get it again.
    bool handle(const Event& event, std::uint64_t message_id) {
        const std::string key = key_of(event, message_id);
        if (is_filtered(key)) {
            system_.decided("filter", event.order);
            system_.filtered.add();
            note_skipped(event);
            return true;
        }
        // With SETNX, a crash during this work leaves the key in Redis and nothing in the database.
        const Result result = work_on(event.order) ? apply(event, key) : Result::failed;
        if (result == Result::failed) {
            if (settings_.filter == "setnx") redis_->del(key);
            return false;
        }
        if (result == Result::duplicate) note_skipped(event);
        if (settings_.deduplication == "memory" && seen_.insert(key).second)
            unflushed_.emplace(key, system_.name_of(event.order));
        if (settings_.filter == "bloom") bloom_.add(key);
        if (settings_.filter == "set_after_commit") redis_->set(key, "1", key_expiry);
        return true;
    }

private:
    static constexpr Duration key_expiry = 24h;
    static constexpr std::string_view insert_key =
        "INSERT INTO inbox VALUES ($1, $2) ON CONFLICT DO NOTHING";
    static constexpr std::string_view insert_status =
        "INSERT INTO order_status VALUES ($1, $2, $3) ON CONFLICT DO NOTHING";

    /// Simulates the work, and returns false if it fails. For a healthy order without a work time
    /// of its own, it only sleeps and records no work steps. Saved trials lack those steps, and
    /// must still replay.
    bool work_on(MessageId order) {
        if (!system_.is_ordinary(order) && !system_.declined.contains(order))
            return system_.work_or_fail(order, settings_.work_time);
        System::sleep_for(system_.time_for(order, settings_.work_time));
        return true;
    }

    std::string key_of(const Event& event, std::uint64_t message_id) {
        const std::string order = system_.name_of(event.order);
        if (settings_.idempotency_key == "order_and_operation")
            return std::string(event.operation.name) + ':' + order;
        system_.decided("idempotency_key", event.order);
        return settings_.idempotency_key == "order" ? order : "id-" + std::to_string(message_id);
    }

    void note_skipped(const Event& event) {
        system_.duplicate_skipped.add();
        if (event.operation.version == placed.version)
            system_.record(event.order, OrderSkipped{});
        else
            system_.record(event.order, RefundSkipped{});
    }

    /// Whether the filter drops this key as a duplicate. If Redis does not reply, the event passes,
    /// and the database has to detect duplicates.
    bool is_filtered(const std::string& key) {
        if (settings_.filter == "bloom") return bloom_.may_contain(key);
        if (settings_.filter == "setnx") {
            const auto is_new = redis_->set_if_absent(key, "1", key_expiry);
            return is_new.arrived() && !is_new.value();
        }
        if (settings_.filter == "set_after_commit") {
            const auto mark = redis_->get(key);
            return mark.arrived() && mark->has_value();
        }
        return false;
    }

    /// Detects a duplicate and changes the stock in one transaction.
    Result apply(const Event& event, const std::string& key) {
        const std::string order = system_.name_of(event.order);
        // `decided` records a step that says that the service acted on `deduplication`.
        // Explanations of failures point at that step, so record it only where the setting can be
        // to blame.
        const bool is_decisive = settings_.deduplication.starts_with("conditional_update")
                                     ? event.operation.version == refunded.version
                                     : settings_.deduplication != "inbox";
        Result result = Result::failed;
        if (succeeded(database_.query("BEGIN"))) {
            if (is_decisive) system_.decided("deduplication", event.order);
            result = settings_.deduplication.ends_with("assignment")
                         ? assign(order, event.operation)
                         : change_stock(order, event.operation, key);
        }
        const bool has_ended =
            succeeded(database_.query(result == Result::failed ? "ROLLBACK" : "COMMIT"));
        return has_ended ? result : Result::failed;
    }

    Result change_stock(const std::string& order, const Operation& operation,
                        const std::string& key) {
        Result guard = Result::applied;
        if (settings_.deduplication == "inbox")
            guard = result_of(database_.query(insert_key, {order, key}));
        else if (settings_.deduplication.starts_with("conditional_update"))
            guard = advance_status(order, operation);
        else if (seen_.contains(key))
            guard = Result::duplicate;
        if (guard != Result::applied) return guard;
        return result_of(database_.query(
            "INSERT INTO " + std::string(operation.stock_table) + " VALUES ($1)", {order}));
    }

    /// A state machine: each step succeeds only once, and only after the step before it.
    Result advance_status(const std::string& order, const Operation& operation) {
        if (operation.version == placed.version)
            return result_of(database_.query(insert_status, {order, placed.name, placed.version}));
        const Result updated =
            result_of(database_.query("UPDATE order_status SET status = 'refunded', version = 2 "
                                      "WHERE order_id = $1 AND status = 'placed'",
                                      {order}));
        if (updated != Result::duplicate || settings_.deduplication == "conditional_update")
            return updated;
        // No row matches if the refund is a duplicate, but also if it has overtaken its order.
        const auto done = database_.query(
            "SELECT * FROM order_status WHERE order_id = $1 AND status = 'refunded'", {order});
        if (!succeeded(done)) return Result::failed;
        if (done->affected > 0) return Result::duplicate;
        system_.early_event_retried.add();
        return Result::failed;
    }

    /// Stores the order's status instead of counting items. Repeating that is harmless, unless a
    /// newer event has come in between.
    Result assign(const std::string& order, const Operation& operation) {
        const std::initializer_list<SqlValue> row = {order, operation.name, operation.version};
        const Result inserted = result_of(database_.query(insert_status, row));
        if (inserted != Result::duplicate) return inserted;
        std::string update =
            "UPDATE order_status SET status = $2, version = $3 WHERE order_id = $1";
        if (settings_.deduplication == "versioned_assignment") update += " AND version < $3";
        return result_of(database_.query(update, row));
    }

    void load_keys() {
        while (true) {
            if (const auto inbox = database_.query("SELECT * FROM inbox"); succeeded(inbox)) {
                for (const auto& row : inbox->rows) seen_.emplace(row[1].text());
                return;
            }
            System::sleep_for(1s);
        }
    }

    /// Periodically stores new keys in the inbox. A crash loses the keys that are not yet stored.
    [[noreturn]] void flush_keys() {
        DatabaseClient database = system_.database.client();
        while (true) {
            System::sleep_for(settings_.flush_interval);
            for (const auto& [key, order] : std::map(unflushed_))
                if (succeeded(database.query(insert_key, {order, key}))) unflushed_.erase(key);
        }
    }

    Checkout& system_;
    const Settings& settings_ = system_.settings;
    DatabaseClient database_ = system_.database.client();
    std::optional<RedisClient> redis_;
    BloomFilter bloom_{settings_.bloom_bits};
    // For deduplication=memory: all keys, and the order of each key that is not stored yet.
    std::set<std::string> seen_;
    std::map<std::string, std::string> unflushed_;
};

[[noreturn]] void consume_from_kafka(Kafka& cluster, StockService& stock) {
    kafka::Consumer consumer = cluster.consumer({.group = "stock",
                                                 .auto_commit = kafka::AutoCommit::off,
                                                 .auto_offset_reset = kafka::OffsetReset::earliest,
                                                 .isolation = kafka::Isolation::read_committed});
    consumer.subscribe({topic});
    while (true) {
        for (const kafka::ConsumerRecord& record : consumer.poll(5s))
            while (!stock.handle({record->message, operation_named(record->value)},
                                 static_cast<std::uint64_t>(record.offset)))
                System::sleep_for(1s);
        consumer.commit();
    }
}

}  // namespace

void run_stock_service(Checkout& system) {
    StockService stock(system);
    if (system.kafka) consume_from_kafka(*system.kafka, stock);
    // RocketMQ first retries a failed message 10 s later, so later messages can overtake it.
    system.rocketmq->consumer({.group = "stock"}).listen([&](const rocketmq::Received& message) {
        return stock.handle({message.message, operation_named(message.body)}, message.message_id);
    });
}

}  // namespace redeliver::checkout
