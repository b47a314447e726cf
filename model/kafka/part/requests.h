#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "model/kafka/core/group_messages.h"
#include "model/kafka/core/replica.h"
#include "sim/ticket.h"

/// What simulated clients, brokers and the controller send each other.
namespace redeliver::model::kafka {

/// A snapshot of the cluster's metadata, as the controller publishes it.
struct ClusterView {
    Metadata metadata;
    /// The broker that coordinates all groups and transactions.
    BrokerId coordinator = no_broker;
};
using View = std::shared_ptr<const ClusterView>;

/// `auto.offset.reset`
enum class OffsetReset : std::uint8_t { latest, earliest };

/// Tells the broker that the sender of a waiting fetch wants to send a different one. A real fetch
/// that finds nothing returns after `fetch.max.wait.ms`, and is sent again. To make idle time
/// cheap, one simulated fetch replaces up to ten of those. The sender sets this flag once its next
/// real fetch would differ, and the broker then answers at the next multiple of that wait.
using OutdatedFlag = std::shared_ptr<bool>;

struct MetadataRequest {};

struct ProduceRequest {
    struct Entry {
        TopicPartition partition;
        RecordBatch batch;
    };
    Acks acks = Acks::all;
    std::string transactional_id = {};
    std::vector<Entry> entries = {};
};

struct ConsumerFetchRequest {
    struct Entry {
        TopicPartition partition;
        Offset offset = 0;
        Epoch last_epoch = no_epoch;  ///< The leader epoch of the record before that offset.
    };
    std::vector<Entry> entries = {};
    Isolation isolation = Isolation::read_uncommitted;
    OutdatedFlag is_outdated = {};
};

struct ReplicaFetchRequest {
    struct Entry {
        TopicPartition partition;
        FollowerFetch fetch;
        Offset high_watermark = 0;  ///< The follower's high watermark.
    };
    std::vector<Entry> entries = {};
    OutdatedFlag is_outdated = {};
};

struct ListOffsetsRequest {
    struct Entry {
        TopicPartition partition;
        OffsetReset which{};
    };
    std::vector<Entry> entries =
        {};  ///< The answer omits partitions that the broker does not lead.
    Isolation isolation{};
};

struct HeartbeatRequest {
    GroupMember member;
};
struct LeaveGroupRequest {
    GroupMember member;
};
struct OffsetCommitRequest {
    GroupMember member;
    std::vector<PartitionOffset> offsets;
};
struct OffsetFetchRequest {
    std::string group;
    std::vector<TopicPartition> partitions;
};

/// The producer of a transaction.
struct Transactor {
    std::string transactional_id;
    ProducerEpoch producer = {};
};
struct InitProducerIdRequest {
    Transactor who;
    Duration timeout{};
};
struct AddPartitionsToTxnRequest {
    Transactor who;
    TopicPartition partition;
};
struct AddOffsetsToTxnRequest {
    Transactor who;
    std::string group;
};
struct TxnOffsetCommitRequest {
    Transactor who;
    OffsetCommitRequest commit;
};
struct EndTxnRequest {
    Transactor who;
    TransactionResult result{};
};
/// Writes commit or abort markers. Each batch of the inner request is one marker.
struct WriteTxnMarkersRequest {
    ProduceRequest markers;
};

struct BrokerRegistrationRequest {
    BrokerId broker = no_broker;
    std::uint64_t incarnation = 0;
};
/// A broker's heartbeat, which also fetches metadata: the controller answers as soon as it has
/// newer metadata than `known`, or else after the heartbeat interval.
struct BrokerHeartbeatRequest {
    BrokerId broker = no_broker;
    std::int64_t broker_epoch = -1;
    View known = {};
};
struct AlterPartitionRequest {
    struct Entry {
        TopicPartition partition;
        IsrChange change;
    };
    BrokerId broker = no_broker;
    std::int64_t broker_epoch = -1;
    std::vector<Entry> entries = {};
};
struct CreatePartitionsRequest {
    TopicId topic = 0;
    std::int32_t total = 0;
};

using Request =
    std::variant<MetadataRequest, ProduceRequest, ConsumerFetchRequest, ReplicaFetchRequest,
                 ListOffsetsRequest, JoinGroup, SyncGroup, HeartbeatRequest, LeaveGroupRequest,
                 ConsumerHeartbeat, OffsetCommitRequest, OffsetFetchRequest, InitProducerIdRequest,
                 AddPartitionsToTxnRequest, AddOffsetsToTxnRequest, TxnOffsetCommitRequest,
                 EndTxnRequest, WriteTxnMarkersRequest, BrokerRegistrationRequest,
                 BrokerHeartbeatRequest, AlterPartitionRequest, CreatePartitionsRequest>;

/// The name by which a story refers to each request type, in the order of the Request variant.
inline constexpr std::array<std::string_view, std::variant_size_v<Request>> operation_names = {
    "Metadata",
    "Produce",
    "Fetch",
    "Fetch replica",
    "ListOffsets",
    "JoinGroup",
    "SyncGroup",
    "Heartbeat",
    "LeaveGroup",
    "ConsumerGroupHeartbeat",
    "OffsetCommit",
    "OffsetFetch",
    "InitProducerId",
    "AddPartitionsToTxn",
    "AddOffsetsToTxn",
    "TxnOffsetCommit",
    "EndTxn",
    "WriteTxnMarkers",
    "BrokerRegistration",
    "BrokerHeartbeat",
    "AlterPartition",
    "CreatePartitions"};

/// The reply to a `Request`. The body is valid if there is no error. Its vectors are in the order
/// of the request's entries.
struct Reply {
    Error error = Error::none;
    std::variant<std::monostate, View, std::int64_t, std::vector<AppendResult>,
                 std::vector<FetchResult>, JoinAnswer, SyncAnswer, ConsumerHeartbeatAnswer,
                 std::vector<PartitionOffset>, ProducerEpoch, std::vector<IsrAnswer>>
        body = {};
};

using Exchanges = sim::Exchanges<Request, Reply>;
using Ticket = sim::Ticket<Request, Reply>;

/// Blocks until the reply has come. If none comes, the error is NETWORK_EXCEPTION.
inline Reply await_reply(sim::Process& self, Ticket ticket) {
    auto outcome = ticket.await(self);
    if (!outcome.arrived()) return {.error = Error::network_exception};
    return std::move(outcome.value());
}

}  // namespace redeliver::model::kafka
