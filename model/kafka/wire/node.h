#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "model/kafka/core/group_coordinator.h"
#include "model/kafka/core/replica.h"
#include "model/kafka/core/transaction_coordinator.h"
#include "model/kafka/wire/batch.h"
#include "model/kafka/wire/settings.h"

namespace redeliver::model::kafka::wire {

inline constexpr BrokerId node_id = 1;
/// The id of a second broker, which clients see only after `Node::move_leadership`.
inline constexpr BrokerId second_node_id = 2;

// Kafka error codes that only the wire protocol needs, and that the model's `Error` does not list.
inline constexpr Error corrupt_message{2};
inline constexpr Error message_too_large{10};
inline constexpr Error offset_metadata_too_large{12};
inline constexpr Error invalid_topic{17};
inline constexpr Error invalid_required_acks{21};
inline constexpr Error unsupported_sasl_mechanism{33};
inline constexpr Error sasl_authentication_failed{58};
inline constexpr Error topic_already_exists{36};
inline constexpr Error invalid_partitions{37};
inline constexpr Error invalid_replication_factor{38};
inline constexpr Error invalid_config{40};
inline constexpr Error operation_not_attempted{55};
inline constexpr Error kafka_storage_error{56};
inline constexpr Error unsupported_compression_type{76};
inline constexpr Error invalid_record{87};
inline constexpr Error unknown_topic_id{100};
inline constexpr Error mismatched_endpoint_type{114};

/// One partition. The model's `Replica` validates batches and assigns offsets. `batches` keeps
/// their bytes as the producers sent them, with the base offset and leader epoch filled in.
struct Partition {
    struct Stored {
        std::string bytes;
        std::int64_t max_timestamp_ms = -1;
    };
    Replica replica;
    std::map<Offset, Stored> batches = {};  ///< By base offset.
};

struct HostedTopic {
    /// The default of `max.message.bytes`.
    static constexpr std::size_t default_max_batch_bytes = 1'048'588;

    TopicId id = 0;
    std::string name;
    /// Empty if the topic was deleted, or if a consumer has only subscribed to it so far.
    std::vector<Partition> partitions = {};
    std::map<std::string, std::string> configs = {};
    std::size_t max_batch_bytes = default_max_batch_bytes;

    std::string uuid() const;
};

/// Details of a group that responses report, but that the model's coordinator does not expose.
struct GroupDetails {
    struct Member {
        std::string client_id = {};
        std::string host = {};
        std::optional<std::string> instance_id = {};
        // Only in the consumer protocol.
        Epoch epoch = 0;
        std::optional<std::string> rack = {};
        std::vector<std::string> topics = {};
    };
    /// A member that must give up its partitions in the next rebalance. See `hand_over`.
    struct Handover {
        std::string member = {};
        std::set<TopicPartition> partitions = {};
        bool is_revoked = false;
    };
    std::optional<Handover> handover = {};
    std::string protocol_type = {};
    std::string protocol = {};  ///< The assignor.
    std::map<std::string, Member> members = {};
    /// The metadata strings of offset commits. Each partition keeps the string for its committed
    /// offset, and for the offset that may replace it.
    std::map<TopicPartition, std::map<Offset, std::string>> offset_metadata = {};
};

/// The state of a cluster of one node.
class Node {
public:
    Node(const Settings& settings, Instant now);

    GroupCoordinator groups;
    std::map<std::string, GroupDetails> group_details;
    TransactionCoordinator transactions;
    StartLogin start_login;

    Instant now() const { return now_; }
    /// Moves the clock, ends what has timed out, and writes the markers that are due.
    void advance(Instant now);
    std::optional<Instant> next_deadline() const;
    /// A counter that grows whenever a waiting fetch could get a different answer.
    std::uint64_t log_changes() const { return log_changes_; }

    /// Generates an id for a consumer-protocol member that does not choose its own.
    std::string new_member_id() { return "member-" + std::to_string(++member_ids_); }

    std::int32_t default_partitions() const { return default_partitions_; }

    /// The broker id that currently leads every partition and coordinates every group.
    BrokerId leader() const { return leader_epoch_ % 2 == 0 ? node_id : second_node_id; }
    Epoch leader_epoch() const { return leader_epoch_; }
    /// Switches to the other broker id and raises the leader epoch. To clients, it looks as if
    /// another broker had taken over with all the data.
    void move_leadership();
    /// Returns an error if a request's leader epoch is older or newer than the current one.
    /// `no_epoch` always passes.
    Error check_leader_epoch(Epoch epoch) const;
    /// All topics, indexed by id. Includes topics without partitions, which clients cannot see.
    const std::deque<HostedTopic>& topics() const { return topics_; }
    /// These lookups return null (or nullopt) if the topic or partition does not exist.
    HostedTopic* topic(const std::string& name);
    const HostedTopic* topic_with_uuid(std::string_view uuid) const;
    Partition* partition(TopicPartition which);
    std::optional<TopicPartition> locate(const std::string& name, std::int32_t index);

    /// Returns the topic of this name. If there is none, adds one without partitions.
    HostedTopic& reserve(const std::string& name);
    bool has_room_for(std::int32_t more_partitions) const;
    void grow(HostedTopic& topic, std::int32_t partitions);
    /// Deletes the topic. A later topic of the same name gets a new id, and so has no committed
    /// offsets.
    void remove(HostedTopic& topic);

    /// Retention deletes the records before this offset, which must be the start of a batch.
    void delete_before(Partition& partition, Offset offset);
    /// Whether the logs stay within `Settings::max_memory` with one more batch.
    bool can_store(std::string_view batch) const;
    /// Appends a batch. `bytes` is its serialized form. Verify a transactional batch first.
    AppendResult append(Partition& partition, const WireBatch& batch, std::string bytes,
                        std::optional<TransactionResult> marker = {});

private:
    void write_markers(const Markers& markers);
    void lead(Replica& replica) const;

    Instant now_;
    Epoch leader_epoch_ = 0;
    std::int32_t default_partitions_;
    std::int32_t first_offset_;
    std::size_t max_memory_;
    std::size_t memory_ = 0;
    std::deque<HostedTopic> topics_;
    std::map<std::string, TopicId> topic_ids_;
    std::int32_t partition_count_ = 0;
    std::uint64_t log_changes_ = 0;
    std::uint64_t member_ids_ = 0;
};

/// The batch as the model's log sees it, without its records.
RecordBatch outline_of(const WireBatch& batch);

}  // namespace redeliver::model::kafka::wire
