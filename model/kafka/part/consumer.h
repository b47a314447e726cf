#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "model/kafka/part/network_client.h"

namespace redeliver::model::kafka {

/// When the consumer commits its position automatically. The position is past every record that
/// `poll` has returned.
enum class AutoCommit : std::uint8_t {
    off,
    in_poll,       ///< In the next `poll` after each interval, as in the Java client.
    in_background  ///< On a timer, even during processing, as in librdkafka.
};

/// The defaults are those of the Java client.
struct ConsumerConfig {
    std::string group = {};
    std::string client_id = {};  ///< If empty, the actor's name is used.
    GroupProtocol protocol = GroupProtocol::eager;
    AutoCommit auto_commit = AutoCommit::in_poll;
    Duration auto_commit_interval = std::chrono::seconds{5};
    OffsetReset auto_offset_reset = OffsetReset::latest;
    Isolation isolation = Isolation::read_uncommitted;
    std::int32_t max_poll_records = 500;
    Duration max_poll_interval = std::chrono::minutes{5};
    /// With GroupProtocol::consumer, the cluster's GroupConfig sets these two.
    Duration session_timeout = std::chrono::seconds{45};
    Duration heartbeat_interval = std::chrono::seconds{3};
    Duration request_timeout = std::chrono::seconds{30};
    Duration metadata_max_age = std::chrono::minutes{5};

    static ConsumerConfig defaults_of(Client client, std::string group);
};

std::optional<Refusal> refusal_of(const ConsumerConfig& config);

/// A record that `poll` returned. Reach its fields with `->`, as in `record->value`.
struct ConsumerRecord {
    std::string_view topic;
    TopicPartition partition;
    Offset offset = 0;
    std::shared_ptr<const Record> record;

    const Record* operator->() const { return record.get(); }
    /// The header's value, or an empty string if the record has no such header.
    std::string_view header(std::string_view name) const;
};

/// Callbacks for changes to the assignment. They run inside `poll` and `close`.
struct RebalanceListener {
    using Callback = std::function<void(const std::vector<TopicPartition>&)>;
    Callback on_assigned = {};
    /// The consumer still owns the partitions, so it can commit.
    Callback on_revoked = {};
    /// Another member may own the partitions already.
    Callback on_lost = {};
};

class ConsumerThreads;

/// A simulated Kafka consumer. It belongs to the actor that created it, and only one of that
/// actor's processes may use it.
class Consumer {
public:
    /// Throws std::logic_error if the configuration is invalid (see `refusal_of`).
    Consumer(Cluster& cluster, const ConsumerConfig& config);
    /// Does not leave the group. Unless you call `close`, the group waits for the session timeout.
    ~Consumer();
    Consumer(const Consumer&) = delete;
    Consumer& operator=(const Consumer&) = delete;

    /// Subscribes to the topics. You may call this only once.
    void subscribe(const std::vector<std::string>& topics, RebalanceListener listener = {});
    /// Takes part in rebalances, and returns records as soon as there are any. Returns an empty
    /// list if there are none by the timeout.
    std::vector<ConsumerRecord> poll(Duration timeout);

    /// Commits the positions that have moved. Blocks, and retries transient errors for a minute.
    Error commit();
    /// Commits these offsets. Each is the offset of the next record to read.
    Error commit(const std::vector<PartitionOffset>& offsets);

    std::vector<TopicPartition> assignment() const;
    /// The positions that differ from the last commit that this consumer knows of.
    std::vector<PartitionOffset> uncommitted() const;
    /// The consumer's member id and generation, for `Producer::send_offsets_to_transaction`.
    GroupMember group_metadata() const;

    // These do nothing for a partition that is not assigned. A paused partition is no longer paused
    // if a rebalance revokes it and it is assigned again.
    void pause(TopicPartition partition);
    void resume(TopicPartition partition);
    void seek(TopicPartition partition, Offset offset);
    void seek_to_beginning(TopicPartition partition);
    void seek_to_committed(TopicPartition partition);

    /// Leaves the group. With auto-commit, first commits the partitions that it still owns.
    void close();

private:
    std::shared_ptr<ConsumerThreads> threads_;
};

/// Serializes the subscriptions and assignments that members of a classic group exchange.
std::string encode_partitions(const std::vector<TopicPartition>& partitions);
std::vector<TopicPartition> decode_partitions(std::string_view bytes);
/// The client id within a member id: `payment-1` for the member `payment-1-7`.
std::string_view client_of_member(std::string_view member_id);

}  // namespace redeliver::model::kafka
