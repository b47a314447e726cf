#pragma once

#include <algorithm>
#include <cstdint>
#include <initializer_list>
#include <string_view>

#include "scenarios/own/kafka.h"

/// The order system: an order service, Kafka, payment consumers, PostgreSQL and a payment provider.
/// It is built on redeliver::System, like a user's own C++ system.
namespace redeliver::orders {

inline constexpr std::string_view orders_topic = "orders";
inline constexpr std::string_view first_retry_topic = "orders.retry.1";
inline constexpr std::string_view second_retry_topic = "orders.retry.2";
inline constexpr std::string_view dead_letter_topic = "orders.dlq";
inline constexpr std::string_view payments_topic = "payments";
inline constexpr std::string_view payment_group = "payment";

// Each enum lists the values of one setting, with the default first. settings.cpp describes them.
enum class Publish : std::uint8_t { direct, outbox };
enum class PartitionKey : std::uint8_t { order, customer };
enum class OnSendFailure : std::uint8_t { resend, give_up };
enum class Commit : std::uint8_t {
    after_work,
    before_work,
    auto_in_poll,
    auto_in_background,
    highest_done,
    in_transaction
};
enum class TransactionalId : std::uint8_t { per_consumer, per_partition };
enum class SendOffsets : std::uint8_t { group_metadata, group_id };
enum class Handling : std::uint8_t { one_by_one, batch, thread_pool, lock_per_key, queue_per_key };
enum class Deduplication : std::uint8_t { consumer_and_id, id_only, none };
enum class Charge : std::uint8_t { provider_with_key, provider, initiated_first, ledger, topic };
enum class OnFailure : std::uint8_t { retry_topics, retry_in_place, park_key };
enum class OnOutage : std::uint8_t { pause, retry_topics };
enum class Poison : std::uint8_t { malformed, always_fails };
enum class Rollout : std::uint8_t { none, consumers_first, producers_first };
enum class SchemaChange : std::uint8_t {
    removed_field,
    added_field,
    added_field_with_default,
    changed_meaning
};
enum class Compatibility : std::uint8_t { none, backward, forward, full };
enum class Operation : std::uint8_t {
    none,
    replay_log,
    replay_dead_letters,
    add_partitions,
    drain_then_add_partitions
};
enum class Alert : std::uint8_t { none, consumer_lag, dead_letter_depth };

/// Everything that a story can set. Names with dots are Kafka's own.
class Settings : public System {
public:
    kafka::ClusterOptions cluster;
    kafka::ProducerConfig producer;
    kafka::ConsumerConfig consumer;

    Publish publish{};
    PartitionKey partition_key{};
    OnSendFailure on_send_failure{};

    int consumers = 0;
    int shipping_consumers = 0;
    Commit commit{};
    TransactionalId transactional_id{};
    SendOffsets send_offsets{};
    Handling handling{};
    int threads = 0;
    Distribution work_time;
    int work_time_spread = 0;
    Deduplication deduplication{};
    Duration deduplication_retention{};
    Charge charge{};

    OnFailure on_failure{};
    OnOutage on_outage{};
    Duration first_retry_delay{};
    Duration second_retry_delay{};
    Poison poison{};
    Rollout schema_rollout{};
    Duration rollout_gap{};
    SchemaChange schema_change{};
    Compatibility compatibility{};

    Operation operation{};
    Duration operation_at{};
    int partitions_after = 0;
    Alert alert{};

    /// Whether a consumer with one version of the schema can decode a record of another.
    bool can_read(std::uint32_t reader, std::uint32_t writer) const {
        return reader == writer || schema_change != (reader < writer ? SchemaChange::removed_field
                                                                     : SchemaChange::added_field);
    }
    /// Whether the schema registry's compatibility check accepts version 2. The check compares only
    /// fields, so it does not notice that a field's meaning has changed.
    bool is_registered() const {
        using enum Compatibility;
        return (can_read(2, 1) || compatibility == none || compatibility == forward) &&
               (can_read(1, 2) || compatibility == none || compatibility == backward);
    }

protected:
    Settings();

private:
    void read_cluster();
    void read_producer();
    void read_consumer();
    void read_application();
    void check_combinations() const;

    /// Declares a setting whose value is one of `words`, and returns the chosen value. `words` must
    /// be in the order of the enum's values. `usual` is the index of the default.
    template <class Enum>
    Enum choice(std::string_view name, std::initializer_list<std::string_view> words,
                const About& about, std::size_t usual = 0) {
        const std::string word = setting(name, words.begin()[usual], words, about);
        return static_cast<Enum>(std::ranges::find(words, word) - words.begin());
    }
};

}  // namespace redeliver::orders
