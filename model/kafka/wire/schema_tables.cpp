// Written by `tests/kafka/wire/tables.py --write`. The names, types and versions are those of the
// message definitions of Apache Kafka (Apache License 2.0). Tagged fields are left out.

#include "model/kafka/wire/schema.h"

// clang-format off
namespace redeliver::model::kafka::wire {
namespace tables {

using enum Field::Type;
using enum Field::Shape;

constexpr Field produce_request[] = {
    {0, "TransactionalId", string, single, {3, 9}, {3, 9}, -1},
    {0, "Acks", int16, single, {3, 9}},
    {0, "TimeoutMs", int32, single, {3, 9}},
    {0, "TopicData", structure, array, {3, 9}},
        {1, "Name", string, single, {3, 9}},
        {1, "PartitionData", structure, array, {3, 9}},
            {2, "Index", int32, single, {3, 9}},
            {2, "Records", bytes, single, {3, 9}, {3, 9}},
};

constexpr Field produce_response[] = {
    {0, "Responses", structure, array, {3, 9}},
        {1, "Name", string, single, {3, 9}},
        {1, "PartitionResponses", structure, array, {3, 9}},
            {2, "Index", int32, single, {3, 9}},
            {2, "ErrorCode", int16, single, {3, 9}},
            {2, "BaseOffset", int64, single, {3, 9}},
            {2, "LogAppendTimeMs", int64, single, {3, 9}, {}, -1},
            {2, "LogStartOffset", int64, single, {5, 9}, {}, -1},
            {2, "RecordErrors", structure, array, {8, 9}},
                {3, "BatchIndex", int32, single, {8, 9}},
                {3, "BatchIndexErrorMessage", string, single, {8, 9}, {8, 9}, -1},
            {2, "ErrorMessage", string, single, {8, 9}, {8, 9}, -1},
    {0, "ThrottleTimeMs", int32, single, {3, 9}},
};

constexpr Field fetch_request[] = {
    {0, "ReplicaId", int32, single, {4, 13}, {}, -1},
    {0, "MaxWaitMs", int32, single, {4, 13}},
    {0, "MinBytes", int32, single, {4, 13}},
    {0, "MaxBytes", int32, single, {4, 13}, {}, 2147483647},
    {0, "IsolationLevel", int8, single, {4, 13}},
    {0, "SessionId", int32, single, {7, 13}},
    {0, "SessionEpoch", int32, single, {7, 13}, {}, -1},
    {0, "Topics", structure, array, {4, 13}},
        {1, "Topic", string, single, {4, 12}},
        {1, "TopicId", uuid, single, {13, 13}},
        {1, "Partitions", structure, array, {4, 13}},
            {2, "Partition", int32, single, {4, 13}},
            {2, "CurrentLeaderEpoch", int32, single, {9, 13}, {}, -1},
            {2, "FetchOffset", int64, single, {4, 13}},
            {2, "LastFetchedEpoch", int32, single, {12, 13}, {}, -1},
            {2, "LogStartOffset", int64, single, {5, 13}, {}, -1},
            {2, "PartitionMaxBytes", int32, single, {4, 13}},
    {0, "ForgottenTopicsData", structure, array, {7, 13}},
        {1, "Topic", string, single, {7, 12}},
        {1, "TopicId", uuid, single, {13, 13}},
        {1, "Partitions", int32, array, {7, 13}},
    {0, "RackId", string, single, {11, 13}},
};

constexpr Field fetch_response[] = {
    {0, "ThrottleTimeMs", int32, single, {4, 13}},
    {0, "ErrorCode", int16, single, {7, 13}},
    {0, "SessionId", int32, single, {7, 13}},
    {0, "Responses", structure, array, {4, 13}},
        {1, "Topic", string, single, {4, 12}},
        {1, "TopicId", uuid, single, {13, 13}},
        {1, "Partitions", structure, array, {4, 13}},
            {2, "PartitionIndex", int32, single, {4, 13}},
            {2, "ErrorCode", int16, single, {4, 13}},
            {2, "HighWatermark", int64, single, {4, 13}},
            {2, "LastStableOffset", int64, single, {4, 13}, {}, -1},
            {2, "LogStartOffset", int64, single, {5, 13}, {}, -1},
            {2, "AbortedTransactions", structure, array, {4, 13}, {4, 13}},
                {3, "ProducerId", int64, single, {4, 13}},
                {3, "FirstOffset", int64, single, {4, 13}},
            {2, "PreferredReadReplica", int32, single, {11, 13}, {}, -1},
            {2, "Records", bytes, single, {4, 13}, {4, 13}},
};

constexpr Field list_offsets_request[] = {
    {0, "ReplicaId", int32, single, {0, 7}},
    {0, "IsolationLevel", int8, single, {2, 7}},
    {0, "Topics", structure, array, {0, 7}},
        {1, "Name", string, single, {0, 7}},
        {1, "Partitions", structure, array, {0, 7}},
            {2, "PartitionIndex", int32, single, {0, 7}},
            {2, "CurrentLeaderEpoch", int32, single, {4, 7}, {}, -1},
            {2, "Timestamp", int64, single, {0, 7}},
            {2, "MaxNumOffsets", int32, single, {0, 0}, {}, 1},
};

constexpr Field list_offsets_response[] = {
    {0, "ThrottleTimeMs", int32, single, {2, 7}},
    {0, "Topics", structure, array, {0, 7}},
        {1, "Name", string, single, {0, 7}},
        {1, "Partitions", structure, array, {0, 7}},
            {2, "PartitionIndex", int32, single, {0, 7}},
            {2, "ErrorCode", int16, single, {0, 7}},
            {2, "OldStyleOffsets", int64, array, {0, 0}},
            {2, "Timestamp", int64, single, {1, 7}, {}, -1},
            {2, "Offset", int64, single, {1, 7}, {}, -1},
            {2, "LeaderEpoch", int32, single, {4, 7}, {}, -1},
};

constexpr Field metadata_request[] = {
    {0, "Topics", structure, array, {0, 12}, {1, 12}},
        {1, "TopicId", uuid, single, {10, 12}},
        {1, "Name", string, single, {0, 12}, {10, 12}},
    {0, "AllowAutoTopicCreation", boolean, single, {4, 12}, {}, 1},
    {0, "IncludeClusterAuthorizedOperations", boolean, single, {8, 10}},
    {0, "IncludeTopicAuthorizedOperations", boolean, single, {8, 12}},
};

constexpr Field metadata_response[] = {
    {0, "ThrottleTimeMs", int32, single, {3, 12}},
    {0, "Brokers", structure, array, {0, 12}},
        {1, "NodeId", int32, single, {0, 12}},
        {1, "Host", string, single, {0, 12}},
        {1, "Port", int32, single, {0, 12}},
        {1, "Rack", string, single, {1, 12}, {1, 12}, -1},
    {0, "ClusterId", string, single, {2, 12}, {2, 12}, -1},
    {0, "ControllerId", int32, single, {1, 12}, {}, -1},
    {0, "Topics", structure, array, {0, 12}},
        {1, "ErrorCode", int16, single, {0, 12}},
        {1, "Name", string, single, {0, 12}, {12, 12}},
        {1, "TopicId", uuid, single, {10, 12}},
        {1, "IsInternal", boolean, single, {1, 12}},
        {1, "Partitions", structure, array, {0, 12}},
            {2, "ErrorCode", int16, single, {0, 12}},
            {2, "PartitionIndex", int32, single, {0, 12}},
            {2, "LeaderId", int32, single, {0, 12}},
            {2, "LeaderEpoch", int32, single, {7, 12}, {}, -1},
            {2, "ReplicaNodes", int32, array, {0, 12}},
            {2, "IsrNodes", int32, array, {0, 12}},
            {2, "OfflineReplicas", int32, array, {5, 12}},
        {1, "TopicAuthorizedOperations", int32, single, {8, 12}, {}, -2147483648},
    {0, "ClusterAuthorizedOperations", int32, single, {8, 10}, {}, -2147483648},
};

constexpr Field offset_commit_request[] = {
    {0, "GroupId", string, single, {2, 9}},
    {0, "GenerationIdOrMemberEpoch", int32, single, {2, 9}, {}, -1},
    {0, "MemberId", string, single, {2, 9}},
    {0, "GroupInstanceId", string, single, {7, 9}, {7, 9}, -1},
    {0, "RetentionTimeMs", int64, single, {2, 4}, {}, -1},
    {0, "Topics", structure, array, {2, 9}},
        {1, "Name", string, single, {2, 9}},
        {1, "Partitions", structure, array, {2, 9}},
            {2, "PartitionIndex", int32, single, {2, 9}},
            {2, "CommittedOffset", int64, single, {2, 9}},
            {2, "CommittedLeaderEpoch", int32, single, {6, 9}, {}, -1},
            {2, "CommittedMetadata", string, single, {2, 9}, {2, 9}},
};

constexpr Field offset_commit_response[] = {
    {0, "ThrottleTimeMs", int32, single, {3, 9}},
    {0, "Topics", structure, array, {2, 9}},
        {1, "Name", string, single, {2, 9}},
        {1, "Partitions", structure, array, {2, 9}},
            {2, "PartitionIndex", int32, single, {2, 9}},
            {2, "ErrorCode", int16, single, {2, 9}},
};

constexpr Field offset_fetch_request[] = {
    {0, "GroupId", string, single, {1, 7}},
    {0, "Topics", structure, array, {1, 7}, {2, 7}},
        {1, "Name", string, single, {1, 7}},
        {1, "PartitionIndexes", int32, array, {1, 7}},
    {0, "Groups", structure, array, {8, 9}},
        {1, "GroupId", string, single, {8, 9}},
        {1, "MemberId", string, single, {9, 9}, {9, 9}, -1},
        {1, "MemberEpoch", int32, single, {9, 9}, {}, -1},
        {1, "Topics", structure, array, {8, 9}, {8, 9}},
            {2, "Name", string, single, {8, 9}},
            {2, "PartitionIndexes", int32, array, {8, 9}},
    {0, "RequireStable", boolean, single, {7, 9}},
};

constexpr Field offset_fetch_response[] = {
    {0, "ThrottleTimeMs", int32, single, {3, 9}},
    {0, "Topics", structure, array, {1, 7}},
        {1, "Name", string, single, {1, 7}},
        {1, "Partitions", structure, array, {1, 7}},
            {2, "PartitionIndex", int32, single, {1, 7}},
            {2, "CommittedOffset", int64, single, {1, 7}},
            {2, "CommittedLeaderEpoch", int32, single, {5, 7}, {}, -1},
            {2, "Metadata", string, single, {1, 7}, {1, 7}},
            {2, "ErrorCode", int16, single, {1, 7}},
    {0, "ErrorCode", int16, single, {2, 7}},
    {0, "Groups", structure, array, {8, 9}},
        {1, "GroupId", string, single, {8, 9}},
        {1, "Topics", structure, array, {8, 9}},
            {2, "Name", string, single, {8, 9}},
            {2, "Partitions", structure, array, {8, 9}},
                {3, "PartitionIndex", int32, single, {8, 9}},
                {3, "CommittedOffset", int64, single, {8, 9}},
                {3, "CommittedLeaderEpoch", int32, single, {8, 9}, {}, -1},
                {3, "Metadata", string, single, {8, 9}, {8, 9}},
                {3, "ErrorCode", int16, single, {8, 9}},
        {1, "ErrorCode", int16, single, {8, 9}},
};

constexpr Field find_coordinator_request[] = {
    {0, "Key", string, single, {0, 3}},
    {0, "KeyType", int8, single, {1, 4}},
    {0, "CoordinatorKeys", string, array, {4, 4}},
};

constexpr Field find_coordinator_response[] = {
    {0, "ThrottleTimeMs", int32, single, {1, 4}},
    {0, "ErrorCode", int16, single, {0, 3}},
    {0, "ErrorMessage", string, single, {1, 3}, {1, 3}},
    {0, "NodeId", int32, single, {0, 3}},
    {0, "Host", string, single, {0, 3}},
    {0, "Port", int32, single, {0, 3}},
    {0, "Coordinators", structure, array, {4, 4}},
        {1, "Key", string, single, {4, 4}},
        {1, "NodeId", int32, single, {4, 4}},
        {1, "Host", string, single, {4, 4}},
        {1, "Port", int32, single, {4, 4}},
        {1, "ErrorCode", int16, single, {4, 4}},
        {1, "ErrorMessage", string, single, {4, 4}, {4, 4}},
};

constexpr Field join_group_request[] = {
    {0, "GroupId", string, single, {0, 7}},
    {0, "SessionTimeoutMs", int32, single, {0, 7}},
    {0, "RebalanceTimeoutMs", int32, single, {1, 7}, {}, -1},
    {0, "MemberId", string, single, {0, 7}},
    {0, "GroupInstanceId", string, single, {5, 7}, {5, 7}, -1},
    {0, "ProtocolType", string, single, {0, 7}},
    {0, "Protocols", structure, array, {0, 7}},
        {1, "Name", string, single, {0, 7}},
        {1, "Metadata", bytes, single, {0, 7}},
};

constexpr Field join_group_response[] = {
    {0, "ThrottleTimeMs", int32, single, {2, 7}},
    {0, "ErrorCode", int16, single, {0, 7}},
    {0, "GenerationId", int32, single, {0, 7}, {}, -1},
    {0, "ProtocolType", string, single, {7, 7}, {7, 7}, -1},
    {0, "ProtocolName", string, single, {0, 7}, {7, 7}},
    {0, "Leader", string, single, {0, 7}},
    {0, "MemberId", string, single, {0, 7}},
    {0, "Members", structure, array, {0, 7}},
        {1, "MemberId", string, single, {0, 7}},
        {1, "GroupInstanceId", string, single, {5, 7}, {5, 7}, -1},
        {1, "Metadata", bytes, single, {0, 7}},
};

constexpr Field heartbeat_request[] = {
    {0, "GroupId", string, single, {0, 4}},
    {0, "GenerationId", int32, single, {0, 4}},
    {0, "MemberId", string, single, {0, 4}},
    {0, "GroupInstanceId", string, single, {3, 4}, {3, 4}, -1},
};

constexpr Field heartbeat_response[] = {
    {0, "ThrottleTimeMs", int32, single, {1, 4}},
    {0, "ErrorCode", int16, single, {0, 4}},
};

constexpr Field leave_group_request[] = {
    {0, "GroupId", string, single, {0, 4}},
    {0, "MemberId", string, single, {0, 2}},
    {0, "Members", structure, array, {3, 4}},
        {1, "MemberId", string, single, {3, 4}},
        {1, "GroupInstanceId", string, single, {3, 4}, {3, 4}, -1},
};

constexpr Field leave_group_response[] = {
    {0, "ThrottleTimeMs", int32, single, {1, 4}},
    {0, "ErrorCode", int16, single, {0, 4}},
    {0, "Members", structure, array, {3, 4}},
        {1, "MemberId", string, single, {3, 4}},
        {1, "GroupInstanceId", string, single, {3, 4}, {3, 4}},
        {1, "ErrorCode", int16, single, {3, 4}},
};

constexpr Field sync_group_request[] = {
    {0, "GroupId", string, single, {0, 5}},
    {0, "GenerationId", int32, single, {0, 5}},
    {0, "MemberId", string, single, {0, 5}},
    {0, "GroupInstanceId", string, single, {3, 5}, {3, 5}, -1},
    {0, "ProtocolType", string, single, {5, 5}, {5, 5}, -1},
    {0, "ProtocolName", string, single, {5, 5}, {5, 5}, -1},
    {0, "Assignments", structure, array, {0, 5}},
        {1, "MemberId", string, single, {0, 5}},
        {1, "Assignment", bytes, single, {0, 5}},
};

constexpr Field sync_group_response[] = {
    {0, "ThrottleTimeMs", int32, single, {1, 5}},
    {0, "ErrorCode", int16, single, {0, 5}},
    {0, "ProtocolType", string, single, {5, 5}, {5, 5}, -1},
    {0, "ProtocolName", string, single, {5, 5}, {5, 5}, -1},
    {0, "Assignment", bytes, single, {0, 5}},
};

constexpr Field describe_groups_request[] = {
    {0, "Groups", string, array, {0, 5}},
    {0, "IncludeAuthorizedOperations", boolean, single, {3, 5}},
};

constexpr Field describe_groups_response[] = {
    {0, "ThrottleTimeMs", int32, single, {1, 5}},
    {0, "Groups", structure, array, {0, 5}},
        {1, "ErrorCode", int16, single, {0, 5}},
        {1, "GroupId", string, single, {0, 5}},
        {1, "GroupState", string, single, {0, 5}},
        {1, "ProtocolType", string, single, {0, 5}},
        {1, "ProtocolData", string, single, {0, 5}},
        {1, "Members", structure, array, {0, 5}},
            {2, "MemberId", string, single, {0, 5}},
            {2, "GroupInstanceId", string, single, {4, 5}, {4, 5}, -1},
            {2, "ClientId", string, single, {0, 5}},
            {2, "ClientHost", string, single, {0, 5}},
            {2, "MemberMetadata", bytes, single, {0, 5}},
            {2, "MemberAssignment", bytes, single, {0, 5}},
        {1, "AuthorizedOperations", int32, single, {3, 5}, {}, -2147483648},
};

constexpr Field list_groups_request[] = {
    {0, "StatesFilter", string, array, {4, 5}},
    {0, "TypesFilter", string, array, {5, 5}},
};

constexpr Field list_groups_response[] = {
    {0, "ThrottleTimeMs", int32, single, {1, 5}},
    {0, "ErrorCode", int16, single, {0, 5}},
    {0, "Groups", structure, array, {0, 5}},
        {1, "GroupId", string, single, {0, 5}},
        {1, "ProtocolType", string, single, {0, 5}},
        {1, "GroupState", string, single, {4, 5}},
        {1, "GroupType", string, single, {5, 5}},
};

constexpr Field sasl_handshake_request[] = {
    {0, "Mechanism", string, single, {0, 1}},
};

constexpr Field sasl_handshake_response[] = {
    {0, "ErrorCode", int16, single, {0, 1}},
    {0, "Mechanisms", string, array, {0, 1}},
};

constexpr Field api_versions_request[] = {
    {0, "ClientSoftwareName", string, single, {3, 3}},
    {0, "ClientSoftwareVersion", string, single, {3, 3}},
};

constexpr Field api_versions_response[] = {
    {0, "ErrorCode", int16, single, {0, 3}},
    {0, "ApiKeys", structure, array, {0, 3}},
        {1, "ApiKey", int16, single, {0, 3}},
        {1, "MinVersion", int16, single, {0, 3}},
        {1, "MaxVersion", int16, single, {0, 3}},
    {0, "ThrottleTimeMs", int32, single, {1, 3}},
};

constexpr Field create_topics_request[] = {
    {0, "Topics", structure, array, {0, 7}},
        {1, "Name", string, single, {0, 7}},
        {1, "NumPartitions", int32, single, {0, 7}},
        {1, "ReplicationFactor", int16, single, {0, 7}},
        {1, "Assignments", structure, array, {0, 7}},
            {2, "PartitionIndex", int32, single, {0, 7}},
            {2, "BrokerIds", int32, array, {0, 7}},
        {1, "Configs", structure, array, {0, 7}},
            {2, "Name", string, single, {0, 7}},
            {2, "Value", string, single, {0, 7}, {0, 7}},
    {0, "timeoutMs", int32, single, {0, 7}, {}, 60000},
    {0, "validateOnly", boolean, single, {1, 7}},
};

constexpr Field create_topics_response[] = {
    {0, "ThrottleTimeMs", int32, single, {2, 7}},
    {0, "Topics", structure, array, {0, 7}},
        {1, "Name", string, single, {0, 7}},
        {1, "TopicId", uuid, single, {7, 7}},
        {1, "ErrorCode", int16, single, {0, 7}},
        {1, "ErrorMessage", string, single, {1, 7}, {0, 7}},
        {1, "NumPartitions", int32, single, {5, 7}, {}, -1},
        {1, "ReplicationFactor", int16, single, {5, 7}, {}, -1},
        {1, "Configs", structure, array, {5, 7}, {5, 7}},
            {2, "Name", string, single, {5, 7}},
            {2, "Value", string, single, {5, 7}, {5, 7}},
            {2, "ReadOnly", boolean, single, {5, 7}},
            {2, "ConfigSource", int8, single, {5, 7}, {}, -1},
            {2, "IsSensitive", boolean, single, {5, 7}},
};

constexpr Field delete_topics_request[] = {
    {0, "TopicNames", string, array, {0, 5}},
    {0, "TimeoutMs", int32, single, {0, 5}},
};

constexpr Field delete_topics_response[] = {
    {0, "ThrottleTimeMs", int32, single, {1, 5}},
    {0, "Responses", structure, array, {0, 5}},
        {1, "Name", string, single, {0, 5}},
        {1, "ErrorCode", int16, single, {0, 5}},
        {1, "ErrorMessage", string, single, {5, 5}, {5, 5}, -1},
};

constexpr Field init_producer_id_request[] = {
    {0, "TransactionalId", string, single, {0, 4}, {0, 4}},
    {0, "TransactionTimeoutMs", int32, single, {0, 4}},
    {0, "ProducerId", int64, single, {3, 4}, {}, -1},
    {0, "ProducerEpoch", int16, single, {3, 4}, {}, -1},
};

constexpr Field init_producer_id_response[] = {
    {0, "ThrottleTimeMs", int32, single, {0, 4}},
    {0, "ErrorCode", int16, single, {0, 4}},
    {0, "ProducerId", int64, single, {0, 4}, {}, -1},
    {0, "ProducerEpoch", int16, single, {0, 4}},
};

constexpr Field offset_for_leader_epoch_request[] = {
    {0, "ReplicaId", int32, single, {3, 4}, {}, -2},
    {0, "Topics", structure, array, {2, 4}},
        {1, "Topic", string, single, {2, 4}},
        {1, "Partitions", structure, array, {2, 4}},
            {2, "Partition", int32, single, {2, 4}},
            {2, "CurrentLeaderEpoch", int32, single, {2, 4}, {}, -1},
            {2, "LeaderEpoch", int32, single, {2, 4}},
};

constexpr Field offset_for_leader_epoch_response[] = {
    {0, "ThrottleTimeMs", int32, single, {2, 4}},
    {0, "Topics", structure, array, {2, 4}},
        {1, "Topic", string, single, {2, 4}},
        {1, "Partitions", structure, array, {2, 4}},
            {2, "ErrorCode", int16, single, {2, 4}},
            {2, "Partition", int32, single, {2, 4}},
            {2, "LeaderEpoch", int32, single, {2, 4}, {}, -1},
            {2, "EndOffset", int64, single, {2, 4}, {}, -1},
};

constexpr Field add_partitions_to_txn_request[] = {
    {0, "V3AndBelowTransactionalId", string, single, {0, 3}},
    {0, "V3AndBelowProducerId", int64, single, {0, 3}},
    {0, "V3AndBelowProducerEpoch", int16, single, {0, 3}},
    {0, "V3AndBelowTopics", structure, array, {0, 3}},
        {1, "Name", string, single, {0, 3}},
        {1, "Partitions", int32, array, {0, 3}},
};

constexpr Field add_partitions_to_txn_response[] = {
    {0, "ThrottleTimeMs", int32, single, {0, 3}},
    {0, "ResultsByTopicV3AndBelow", structure, array, {0, 3}},
        {1, "Name", string, single, {0, 3}},
        {1, "ResultsByPartition", structure, array, {0, 3}},
            {2, "PartitionIndex", int32, single, {0, 3}},
            {2, "PartitionErrorCode", int16, single, {0, 3}},
};

constexpr Field add_offsets_to_txn_request[] = {
    {0, "TransactionalId", string, single, {0, 3}},
    {0, "ProducerId", int64, single, {0, 3}},
    {0, "ProducerEpoch", int16, single, {0, 3}},
    {0, "GroupId", string, single, {0, 3}},
};

constexpr Field add_offsets_to_txn_response[] = {
    {0, "ThrottleTimeMs", int32, single, {0, 3}},
    {0, "ErrorCode", int16, single, {0, 3}},
};

constexpr Field end_txn_request[] = {
    {0, "TransactionalId", string, single, {0, 3}},
    {0, "ProducerId", int64, single, {0, 3}},
    {0, "ProducerEpoch", int16, single, {0, 3}},
    {0, "Committed", boolean, single, {0, 3}},
};

constexpr Field end_txn_response[] = {
    {0, "ThrottleTimeMs", int32, single, {0, 3}},
    {0, "ErrorCode", int16, single, {0, 3}},
};

constexpr Field txn_offset_commit_request[] = {
    {0, "TransactionalId", string, single, {0, 3}},
    {0, "GroupId", string, single, {0, 3}},
    {0, "ProducerId", int64, single, {0, 3}},
    {0, "ProducerEpoch", int16, single, {0, 3}},
    {0, "GenerationIdOrMemberEpoch", int32, single, {3, 3}, {}, -1},
    {0, "MemberId", string, single, {3, 3}},
    {0, "GroupInstanceId", string, single, {3, 3}, {3, 3}, -1},
    {0, "Topics", structure, array, {0, 3}},
        {1, "Name", string, single, {0, 3}},
        {1, "Partitions", structure, array, {0, 3}},
            {2, "PartitionIndex", int32, single, {0, 3}},
            {2, "CommittedOffset", int64, single, {0, 3}},
            {2, "CommittedLeaderEpoch", int32, single, {2, 3}, {}, -1},
            {2, "CommittedMetadata", string, single, {0, 3}, {0, 3}},
};

constexpr Field txn_offset_commit_response[] = {
    {0, "ThrottleTimeMs", int32, single, {0, 3}},
    {0, "Topics", structure, array, {0, 3}},
        {1, "Name", string, single, {0, 3}},
        {1, "Partitions", structure, array, {0, 3}},
            {2, "PartitionIndex", int32, single, {0, 3}},
            {2, "ErrorCode", int16, single, {0, 3}},
};

constexpr Field describe_configs_request[] = {
    {0, "Resources", structure, array, {1, 4}},
        {1, "ResourceType", int8, single, {1, 4}},
        {1, "ResourceName", string, single, {1, 4}},
        {1, "ConfigurationKeys", string, array, {1, 4}, {1, 4}},
    {0, "IncludeSynonyms", boolean, single, {1, 4}},
    {0, "IncludeDocumentation", boolean, single, {3, 4}},
};

constexpr Field describe_configs_response[] = {
    {0, "ThrottleTimeMs", int32, single, {1, 4}},
    {0, "Results", structure, array, {1, 4}},
        {1, "ErrorCode", int16, single, {1, 4}},
        {1, "ErrorMessage", string, single, {1, 4}, {1, 4}},
        {1, "ResourceType", int8, single, {1, 4}},
        {1, "ResourceName", string, single, {1, 4}},
        {1, "Configs", structure, array, {1, 4}},
            {2, "Name", string, single, {1, 4}},
            {2, "Value", string, single, {1, 4}, {1, 4}},
            {2, "ReadOnly", boolean, single, {1, 4}},
            {2, "ConfigSource", int8, single, {1, 4}, {}, -1},
            {2, "IsSensitive", boolean, single, {1, 4}},
            {2, "Synonyms", structure, array, {1, 4}},
                {3, "Name", string, single, {1, 4}},
                {3, "Value", string, single, {1, 4}, {1, 4}},
                {3, "Source", int8, single, {1, 4}},
            {2, "ConfigType", int8, single, {3, 4}},
            {2, "Documentation", string, single, {3, 4}, {1, 4}},
};

constexpr Field sasl_authenticate_request[] = {
    {0, "AuthBytes", bytes, single, {0, 2}},
};

constexpr Field sasl_authenticate_response[] = {
    {0, "ErrorCode", int16, single, {0, 2}},
    {0, "ErrorMessage", string, single, {0, 2}, {0, 2}},
    {0, "AuthBytes", bytes, single, {0, 2}},
    {0, "SessionLifetimeMs", int64, single, {1, 2}},
};

constexpr Field create_partitions_request[] = {
    {0, "Topics", structure, array, {0, 3}},
        {1, "Name", string, single, {0, 3}},
        {1, "Count", int32, single, {0, 3}},
        {1, "Assignments", structure, array, {0, 3}, {0, 3}},
            {2, "BrokerIds", int32, array, {0, 3}},
    {0, "TimeoutMs", int32, single, {0, 3}},
    {0, "ValidateOnly", boolean, single, {0, 3}},
};

constexpr Field create_partitions_response[] = {
    {0, "ThrottleTimeMs", int32, single, {0, 3}},
    {0, "Results", structure, array, {0, 3}},
        {1, "Name", string, single, {0, 3}},
        {1, "ErrorCode", int16, single, {0, 3}},
        {1, "ErrorMessage", string, single, {0, 3}, {0, 3}, -1},
};

constexpr Field describe_cluster_request[] = {
    {0, "IncludeClusterAuthorizedOperations", boolean, single, {0, 1}},
    {0, "EndpointType", int8, single, {1, 1}, {}, 1},
};

constexpr Field describe_cluster_response[] = {
    {0, "ThrottleTimeMs", int32, single, {0, 1}},
    {0, "ErrorCode", int16, single, {0, 1}},
    {0, "ErrorMessage", string, single, {0, 1}, {0, 1}, -1},
    {0, "EndpointType", int8, single, {1, 1}, {}, 1},
    {0, "ClusterId", string, single, {0, 1}},
    {0, "ControllerId", int32, single, {0, 1}, {}, -1},
    {0, "Brokers", structure, array, {0, 1}},
        {1, "BrokerId", int32, single, {0, 1}},
        {1, "Host", string, single, {0, 1}},
        {1, "Port", int32, single, {0, 1}},
        {1, "Rack", string, single, {0, 1}, {0, 1}, -1},
    {0, "ClusterAuthorizedOperations", int32, single, {0, 1}, {}, -2147483648},
};

constexpr Field consumer_group_heartbeat_request[] = {
    {0, "GroupId", string, single, {0, 1}},
    {0, "MemberId", string, single, {0, 1}},
    {0, "MemberEpoch", int32, single, {0, 1}},
    {0, "InstanceId", string, single, {0, 1}, {0, 1}, -1},
    {0, "RackId", string, single, {0, 1}, {0, 1}, -1},
    {0, "RebalanceTimeoutMs", int32, single, {0, 1}, {}, -1},
    {0, "SubscribedTopicNames", string, array, {0, 1}, {0, 1}, -1},
    {0, "SubscribedTopicRegex", string, single, {1, 1}, {1, 1}, -1},
    {0, "ServerAssignor", string, single, {0, 1}, {0, 1}, -1},
    {0, "TopicPartitions", structure, array, {0, 1}, {0, 1}, -1},
        {1, "TopicId", uuid, single, {0, 1}},
        {1, "Partitions", int32, array, {0, 1}},
};

constexpr Field consumer_group_heartbeat_response[] = {
    {0, "ThrottleTimeMs", int32, single, {0, 1}},
    {0, "ErrorCode", int16, single, {0, 1}},
    {0, "ErrorMessage", string, single, {0, 1}, {0, 1}, -1},
    {0, "MemberId", string, single, {0, 1}, {0, 1}, -1},
    {0, "MemberEpoch", int32, single, {0, 1}},
    {0, "HeartbeatIntervalMs", int32, single, {0, 1}},
    {0, "Assignment", structure, single, {0, 1}, {0, 1}, -1},
        {1, "TopicPartitions", structure, array, {0, 1}},
            {2, "TopicId", uuid, single, {0, 1}},
            {2, "Partitions", int32, array, {0, 1}},
};

constexpr Field consumer_group_describe_request[] = {
    {0, "GroupIds", string, array, {0, 0}},
    {0, "IncludeAuthorizedOperations", boolean, single, {0, 0}},
};

constexpr Field consumer_group_describe_response[] = {
    {0, "ThrottleTimeMs", int32, single, {0, 0}},
    {0, "Groups", structure, array, {0, 0}},
        {1, "ErrorCode", int16, single, {0, 0}},
        {1, "ErrorMessage", string, single, {0, 0}, {0, 0}, -1},
        {1, "GroupId", string, single, {0, 0}},
        {1, "GroupState", string, single, {0, 0}},
        {1, "GroupEpoch", int32, single, {0, 0}},
        {1, "AssignmentEpoch", int32, single, {0, 0}},
        {1, "AssignorName", string, single, {0, 0}},
        {1, "Members", structure, array, {0, 0}},
            {2, "MemberId", string, single, {0, 0}},
            {2, "InstanceId", string, single, {0, 0}, {0, 0}, -1},
            {2, "RackId", string, single, {0, 0}, {0, 0}, -1},
            {2, "MemberEpoch", int32, single, {0, 0}},
            {2, "ClientId", string, single, {0, 0}},
            {2, "ClientHost", string, single, {0, 0}},
            {2, "SubscribedTopicNames", string, array, {0, 0}},
            {2, "SubscribedTopicRegex", string, single, {0, 0}, {0, 0}, -1},
            {2, "Assignment", structure, single, {0, 0}},
                {3, "TopicPartitions", structure, array, {0, 0}},
                    {4, "TopicId", uuid, single, {0, 0}},
                    {4, "TopicName", string, single, {0, 0}},
                    {4, "Partitions", int32, array, {0, 0}},
            {2, "TargetAssignment", structure, single, {0, 0}},
                {3, "TopicPartitions", structure, array, {0, 0}},
                    {4, "TopicId", uuid, single, {0, 0}},
                    {4, "TopicName", string, single, {0, 0}},
                    {4, "Partitions", int32, array, {0, 0}},
        {1, "AuthorizedOperations", int32, single, {0, 0}, {}, -2147483648},
};

constexpr Api all[] = {
    {0, "Produce", {3, 9}, {9, 9},
     produce_request, produce_response},
    {1, "Fetch", {4, 13}, {12, 13},
     fetch_request, fetch_response},
    {2, "ListOffsets", {0, 7}, {6, 7},
     list_offsets_request, list_offsets_response},
    {3, "Metadata", {0, 12}, {9, 12},
     metadata_request, metadata_response},
    {8, "OffsetCommit", {2, 9}, {8, 9},
     offset_commit_request, offset_commit_response},
    {9, "OffsetFetch", {1, 9}, {6, 9},
     offset_fetch_request, offset_fetch_response},
    {10, "FindCoordinator", {0, 4}, {3, 4},
     find_coordinator_request, find_coordinator_response},
    {11, "JoinGroup", {0, 7}, {6, 7},
     join_group_request, join_group_response},
    {12, "Heartbeat", {0, 4}, {4, 4},
     heartbeat_request, heartbeat_response},
    {13, "LeaveGroup", {0, 4}, {4, 4},
     leave_group_request, leave_group_response},
    {14, "SyncGroup", {0, 5}, {4, 5},
     sync_group_request, sync_group_response},
    {15, "DescribeGroups", {0, 5}, {5, 5},
     describe_groups_request, describe_groups_response},
    {16, "ListGroups", {0, 5}, {3, 5},
     list_groups_request, list_groups_response},
    {17, "SaslHandshake", {0, 1}, {},
     sasl_handshake_request, sasl_handshake_response},
    {18, "ApiVersions", {0, 3}, {3, 3},
     api_versions_request, api_versions_response},
    {19, "CreateTopics", {0, 7}, {5, 7},
     create_topics_request, create_topics_response},
    {20, "DeleteTopics", {0, 5}, {4, 5},
     delete_topics_request, delete_topics_response},
    {22, "InitProducerId", {0, 4}, {2, 4},
     init_producer_id_request, init_producer_id_response},
    {23, "OffsetForLeaderEpoch", {2, 4}, {4, 4},
     offset_for_leader_epoch_request, offset_for_leader_epoch_response},
    {24, "AddPartitionsToTxn", {0, 3}, {3, 3},
     add_partitions_to_txn_request, add_partitions_to_txn_response},
    {25, "AddOffsetsToTxn", {0, 3}, {3, 3},
     add_offsets_to_txn_request, add_offsets_to_txn_response},
    {26, "EndTxn", {0, 3}, {3, 3},
     end_txn_request, end_txn_response},
    {28, "TxnOffsetCommit", {0, 3}, {3, 3},
     txn_offset_commit_request, txn_offset_commit_response},
    {32, "DescribeConfigs", {1, 4}, {4, 4},
     describe_configs_request, describe_configs_response},
    {36, "SaslAuthenticate", {0, 2}, {2, 2},
     sasl_authenticate_request, sasl_authenticate_response},
    {37, "CreatePartitions", {0, 3}, {2, 3},
     create_partitions_request, create_partitions_response},
    {60, "DescribeCluster", {0, 1}, {0, 1},
     describe_cluster_request, describe_cluster_response},
    {68, "ConsumerGroupHeartbeat", {0, 1}, {0, 1},
     consumer_group_heartbeat_request, consumer_group_heartbeat_response},
    {69, "ConsumerGroupDescribe", {0, 0}, {0, 0},
     consumer_group_describe_request, consumer_group_describe_response},
};

}  // namespace tables

std::span<const Api> served_apis() { return tables::all; }

}  // namespace redeliver::model::kafka::wire
