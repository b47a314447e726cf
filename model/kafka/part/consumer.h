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

/// Who commits the consumer's position, which is past all that `poll` has returned.
enum class AutoCommit : std::uint8_t {
    off,
    in_poll,       ///< The next `poll` after each interval, as in the Java client.
    in_background  ///< A timer, even while a record is being processed, as in librdkafka.
};

/// The defaults are those of the Java client.
struct ConsumerConfig {
    std::string group = {};
    std::string client_id = {};  ///< The name of the actor, if it is empty.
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

/// `record->value` is its value, and so on.
struct ConsumerRecord {
    std::string_view topic;
    TopicPartition partition;
    Offset offset = 0;
    std::shared_ptr<const Record> record;

    const Record* operator->() const { return record.get(); }
    /// Empty if it has no such header.
    std::string_view header(std::string_view name) const;
};

/// They run inside `poll` and `close`.
struct RebalanceListener {
    using Callback = std::function<void(const std::vector<TopicPartition>&)>;
    Callback on_assigned = {};
    /// The consumer still owns the partitions, so it can commit.
    Callback on_revoked = {};
    /// Another member may own the partitions already.
    Callback on_lost = {};
};

class ConsumerThreads;

/// A Kafka consumer of the actor that made it. Only one of the actor's processes may use it.
class Consumer {
public:
    /// Throws std::logic_error if the configuration has a refusal.
    Consumer(Cluster& cluster, const ConsumerConfig& config);
    /// Without `close`, the group waits for the session timeout.
    ~Consumer();
    Consumer(const Consumer&) = delete;
    Consumer& operator=(const Consumer&) = delete;

    /// Call it once.
    void subscribe(const std::vector<std::string>& topics, RebalanceListener listener = {});
    /// Takes part in rebalances, and returns records as soon as there are any.
    std::vector<ConsumerRecord> poll(Duration timeout);

    /// Commits the positions that have moved. It blocks, and retries passing errors for a minute.
    Error commit();
    /// Each offset is that of the next record to read.
    Error commit(const std::vector<PartitionOffset>& offsets);

    std::vector<TopicPartition> assignment() const;
    /// The positions that differ from the last commit that this consumer knows of.
    std::vector<PartitionOffset> uncommitted() const;
    /// For `Producer::send_offsets_to_transaction`.
    GroupMember group_metadata() const;

    // These do nothing for a partition that is not assigned. A rebalance that takes a partition
    // away also ends its pause.
    void pause(TopicPartition partition);
    void resume(TopicPartition partition);
    void seek(TopicPartition partition, Offset offset);
    void seek_to_beginning(TopicPartition partition);
    void seek_to_committed(TopicPartition partition);

    /// Commits if auto-commit is on, and leaves the group.
    void close();

private:
    std::shared_ptr<ConsumerThreads> threads_;
};

/// How members of a classic group write subscriptions and assignments.
std::string encode_partitions(const std::vector<TopicPartition>& partitions);
std::vector<TopicPartition> decode_partitions(std::string_view bytes);
/// `payment-1` for the member `payment-1-7`.
std::string_view client_of_member(std::string_view member_id);

}  // namespace redeliver::model::kafka
